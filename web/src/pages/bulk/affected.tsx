// SPDX-License-Identifier: Apache-2.0
// Shows whose mail a bulk action affects. The console counts the addresses, and x400d describes them.
import { call } from '../../api';
import { count, plural } from '../../format';
import { useLoad } from '../../resource';
import { ErrorNotice, Facts } from '../../ui';

const ADDRESSES_MOST = 1000;

/** The addresses of one item. */
export interface Addresses {
  /** "" for a report; undefined if unknown. */
  from?: string;
  to?: string[];
  /** The item has more recipients than `to` lists. */
  isCut?: boolean;
}

export const addressesOfEntry = (entry: Api.EntrySummary): Addresses => ({
  from: entry.kind === 'report' ? '' : entry.originator,
});

export function countAddresses(items: Addresses[]): Omit<Api.SelectedAddresses, 'list'> {
  let approximate = items.some(({ isCut }) => isCut);
  function commonest(counted: string[]) {
    const counts = new Map<string, number>();
    for (const address of counted) counts.set(address, (counts.get(address) ?? 0) + 1);
    if (counts.size > ADDRESSES_MOST) approximate = true;
    return Object.fromEntries([...counts].sort((a, b) => b[1] - a[1]).slice(0, ADDRESSES_MOST));
  }
  const senders = items.flatMap(({ from }) => from ?? []);
  const from = commonest(senders);
  const to = commonest(items.flatMap((item) => item.to ?? []));
  return { from, to, approximate, unexamined: items.length - senders.length };
}

/** Without a selection, nothing is requested. */
export function useAffected(selection?: Api.SelectedAddresses) {
  const question = selection ? JSON.stringify(selection) : null;
  const { data, error, view } = useLoad(question, (signal) =>
    call('POST /v1/affected', { body: selection, signal }),
  );
  const description = question && view === question ? data : undefined;
  // The action must not be confirmed before the operator has seen whose mail it affects.
  const isPending = Boolean(question) && !description && !error;
  // An x400d before 0.8.0 lacks the route, but the action itself works.
  return { description, error: error?.status === 404 ? undefined : error, isPending };
}

export type Affected = ReturnType<typeof useAffected>;

function listParties({ commonest, others }: Api.AffectedParties, noun: string): string {
  const named = commonest.map((party) => `${party.name}: ${count(party.count)}`).join(', ');
  return others ? `${named}, and ${plural(others, `more ${noun}`)}` : named;
}

/** `facts` are further rows of the table. */
export function AffectedFacts(props: {
  affected: Affected;
  facts?: Parameters<typeof Facts>[0]['facts'];
}) {
  const { description, error } = props.affected;
  return (
    <>
      <Facts
        facts={{
          From: description && listParties(description.from, 'sender'),
          To: description && listParties(description.to, 'recipient'),
          ...props.facts,
        }}
      />
      {description?.notes.map((note) => (
        <p key={note} class="dim">
          {note}
        </p>
      ))}
      <ErrorNotice error={error} />
    </>
  );
}
