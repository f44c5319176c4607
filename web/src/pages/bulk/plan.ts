// SPDX-License-Identifier: Apache-2.0
// An action on many journal entries, cases or stored messages. As in x400ctl, the selection is fixed
// first, and the requests are then sent one after the other, oldest item first.
import { asApiError } from '../../api.ts';
import { count, type Query } from '../../format.ts';
import type { Summary } from './confirm.tsx';

const ADDRESSES_MOST = 1000;

export interface Item<R = unknown> {
  id: Api.Id;
  ms: number;
  /** The preview counts the items of each group. */
  group: string;
  /** A second breakdown for the preview, such as "in ann". */
  place?: string;
  /** Undefined if the item is not about a message. */
  addresses?: {
    /** "" for a report; undefined if unknown. */
    from?: string;
    to?: string[];
    /** The item has more recipients than `to` lists. */
    isCut?: boolean;
  };
  /** Why the item is left alone. */
  skip?: string;
  request: R;
}

export type Outcome = Omit<Api.EntryOutcome, 'id'>;

export interface Sender<R> {
  /** The most items in one request. */
  size: number;
  /** `key` is the same if the request has to be repeated. */
  send: (requests: R[], key: string) => Promise<Outcome[]>;
}

interface Repeatable {
  repeated?: boolean;
  'already-ms'?: number;
}

export const oneByOne = <R>(send: (request: R, key: string) => Promise<object>): Sender<R> => ({
  size: 1,
  async send([request], key) {
    const answer: Repeatable = await send(request as R, key);
    return [{ outcome: (answer.repeated ?? answer['already-ms']) ? 'already-done' : 'done' }];
  },
});

export const A_COPY = 'a copy of a selected message';

export const newKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-');

/** Returns the rows of all pages. */
export async function allRows<T>(
  load: (query: Query) => Promise<{ items: T[]; next: string | null }>,
): Promise<T[]> {
  const rows: T[] = [];
  let cursor: string | null = null;
  do {
    const query: Query = { cursor, limit: 1000 };
    const page = await load(query);
    rows.push(...page.items);
    cursor = page.next;
  } while (cursor);
  return rows;
}

/** Counts equal names; the commonest comes first. */
function tally(names: string[]): [string, number][] {
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1]);
}

export const countedLines = (names: string[]): string[] =>
  tally(names).map(([name, n]) => `${count(n)} ${name}`);

export function summarize(
  plan: Item[],
  list: Api.SelectedAddresses['list'],
): Omit<Summary, 'facts'> {
  const items = plan.filter((item) => !item.skip);
  const times = items.map(({ ms }) => ms).sort((a, b) => a - b);
  const all = items.flatMap((item) => item.addresses ?? []);
  const senders = all.flatMap(({ from }) => from ?? []);
  const [from, to] = [tally(senders), tally(all.flatMap((item) => item.to ?? []))];
  return {
    count: items.length,
    oldest: times[0],
    newest: times.at(-1),
    skipped: Object.fromEntries(tally(plan.flatMap(({ skip }) => skip ?? []))),
    addresses: {
      list,
      from: Object.fromEntries(from.slice(0, ADDRESSES_MOST)),
      to: Object.fromEntries(to.slice(0, ADDRESSES_MOST)),
      approximate:
        all.some(({ isCut }) => isCut) || Math.max(from.length, to.length) > ADDRESSES_MOST,
      unexamined: all.length - senders.length,
    },
  };
}

export interface Progress {
  /** Of the first items. */
  outcomes: Outcome[];
  /** The error that has stopped the run, and the number of items that it leaves in doubt. */
  error?: { why: string; inDoubt: number };
}

/** These statuses concern only one request. After any other, later messages must not overtake it. */
const REFUSALS = [400, 404, 409, 413, 500];

export async function sendNext<R>(
  { items, sender, key }: { items: Item<R>[]; sender: Sender<R>; key: string },
  { outcomes }: Progress,
): Promise<Progress> {
  const requests = items
    .slice(outcomes.length, outcomes.length + sender.size)
    .map((item) => item.request);
  try {
    return { outcomes: outcomes.concat(await sender.send(requests, key)) };
  } catch (thrown) {
    const { status, message: why } = asApiError(thrown);
    if (REFUSALS.includes(status))
      return { outcomes: outcomes.concat(requests.map(() => ({ outcome: 'failed', error: why }))) };
    return {
      outcomes,
      error: { why, inDoubt: status === 0 || status > 500 ? requests.length : 0 },
    };
  }
}
