// SPDX-License-Identifier: Apache-2.0
// Confirms an action on many messages: how many, by which filter, from when, and whose they are.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { count, plural } from '../../format.ts';
import { useLoad } from '../../resource.ts';
import {
  Button,
  Dialog,
  ErrorNotice,
  Facts,
  Notice,
  Text,
  TextField,
  Time,
} from '../../ui/index.ts';

const TYPED_ABOVE = 100;
const LINES_SHOWN = 8;

export interface Words {
  verb: string;
  done: string;
  one: string;
  many: string;
}

export interface Summary {
  count: number;
  oldest?: number | null;
  newest?: number;
  addresses: Api.SelectedAddresses;
  /** Further rows of the table. */
  facts: Parameters<typeof Facts>[0]['facts'];
  /** The number of items that are left alone, by reason. */
  skipped: Record<string, number>;
}

export const reasons = (counts: Record<string, number>): string[] =>
  Object.entries(counts).map(([why, n]) => `${count(n)} skipped: ${why}.`);

export function Lines({ lines }: { lines: string[] }) {
  const [limit, setLimit] = useState(LINES_SHOWN);
  return (
    <>
      {lines.slice(0, limit).map((line) => (
        <div key={line}>
          <Text>{line}</Text>
        </div>
      ))}
      {lines.length > limit && (
        <Button small onClick={() => setLimit(Infinity)}>
          Show {count(lines.length - limit)} more
        </Button>
      )}
    </>
  );
}

function listParties({ commonest, others }: Api.AffectedParties, noun: string): string {
  const named = commonest.map((party) => `${party.name}: ${count(party.count)}`).join(', ');
  return others ? `${named}, and ${plural(others, `more ${noun}`)}` : named;
}

interface ConfirmProps {
  words: Words;
  /** Absent while the selection is being determined. */
  summary?: Summary;
  /** Of the list in which the items were selected. */
  filter?: string;
  /** The fields are not complete yet. A text is the reason. */
  disabled?: boolean | string;
  isDanger?: boolean;
  /** The number of items must be typed if it is large. */
  isDestructive?: boolean;
  run: () => unknown;
  onClose: () => void;
  footer?: ComponentChildren;
  /** An explanation, and the fields of the action. */
  children: ComponentChildren;
}

export function Confirm(props: ConfirmProps) {
  const { words, summary, filter, isDestructive, isDanger = isDestructive, run } = props;
  const [typed, setTyped] = useState('');
  const number = summary?.count ?? 0;
  const question = number ? JSON.stringify(summary?.addresses) : null;
  const affected = useLoad(question, (signal) =>
    call('POST /v1/affected', { body: summary?.addresses, signal }),
  );
  const whose = affected.view === question ? affected.data : undefined;
  const mustType = isDestructive && number > TYPED_ABOVE;
  const isUntyped = mustType && typed.replace(/\D/g, '') !== String(number);
  const label = `${words.verb} ${summary ? plural(number, words.one, words.many) : words.many}`;
  // The action must not be confirmed before the operator has seen whose mail it affects.
  const disabled =
    props.disabled ||
    !number ||
    affected.loading ||
    (isUntyped && `Enter the number of ${words.many} to confirm`);
  const skipped = reasons(summary?.skipped ?? {});
  const time = (ms?: number | null) => (ms ? <Time ms={ms} /> : undefined);
  return (
    <Dialog
      title={label}
      onClose={props.onClose}
      footer={props.footer}
      submit={{ label, run, disabled, kind: isDanger ? 'danger' : 'primary', need: 'operate' }}
    >
      {props.children}
      <Facts
        facts={{
          Filter: filter === '' ? 'none' : filter,
          [number === 1 ? 'Time' : 'Oldest']: time(summary?.oldest),
          Newest: number > 1 && time(summary?.newest),
          From: whose && listParties(whose.from, 'sender'),
          To: whose && listParties(whose.to, 'recipient'),
          ...summary?.facts,
        }}
      />
      {whose?.notes.map((note) => (
        <p key={note} class="dim">
          {note}
        </p>
      ))}
      <ErrorNotice error={affected.error} />
      {skipped.length > 0 && (
        <Notice tone="warn">
          <Lines lines={skipped} />
        </Notice>
      )}
      {mustType && (
        <TextField
          label={`Type ${number} to confirm`}
          inputMode="numeric"
          value={typed}
          onChange={setTyped}
        />
      )}
    </Dialog>
  );
}
