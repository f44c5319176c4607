// SPDX-License-Identifier: Apache-2.0
// Marking and deleting entries.
import type { ComponentChildren } from 'preact';
import { personOf } from '../../address.ts';
import { call } from '../../api.ts';
import { nameOf, type Query } from '../../format.ts';
import type { SelectedProps } from '../bulk/bar.tsx';
import { BulkDialog } from '../bulk/dialog.tsx';
import { mailboxChanges } from './draft.ts';

export const CHANGE = ['contents', 'operate'] as const;

/** API_ENTRIES_AT_ONCE */
const BATCH_SIZE = 200;
const NOUNS = { one: 'entry', many: 'entries' };
export const DELETE = { ...NOUNS, verb: 'Delete', done: 'deleted' };
const ACTIONS = {
  read: {
    words: { ...NOUNS, verb: 'Mark as read:', done: 'marked as read' },
    effect: 'If the mailbox sends receipts automatically, they are sent on behalf of its owner.',
  },
  unread: {
    words: { ...NOUNS, verb: 'Mark as unread:', done: 'marked as unread' },
    effect: 'The owner of the mailbox sees the entries as new.',
  },
  delete: {
    words: DELETE,
    effect:
      'This cannot be undone. Copies in the queue and in the archive are kept. The originator is not notified unless the mailbox sends non-receipt notifications.',
  },
};

type Located = Pick<Api.EntrySummary, 'id' | 'delivered-ms' | 'originator' | 'subject'> & {
  kind?: string;
  mailbox: Api.Dn;
};

export async function loadEntries(dn: Api.Dn, query: Query, signal?: AbortSignal) {
  const page = await call('GET /v1/mailboxes{dn}/entries', { path: { dn }, query, signal });
  return { ...page, items: page.items.map((entry) => ({ ...entry, mailbox: dn })) };
}

/** Filters match parts of names and subjects, so the preview shows what has matched. */
function describe({ kind, originator, subject }: Located) {
  if (kind === 'report') return 'from an MTA: delivery or non-delivery report';
  const sender = originator ? personOf(originator) : 'an unknown sender';
  return subject ? `from ${sender}: ${subject}` : `from ${sender}`;
}

export const planEntries = (rows: Located[]) =>
  [...rows].reverse().map((row) => ({
    id: row.id,
    ms: row['delivered-ms'],
    group: describe(row),
    place: `in ${nameOf(row.mailbox)}`,
    addresses: { from: row.kind === 'report' ? '' : row.originator },
    request: { mailbox: row.mailbox, id: row.id },
  }));

export function ChangeEntries(
  props: SelectedProps<Located> & {
    action: Api.EntryOrder['action'];
    children?: ComponentChildren;
  },
) {
  const { action } = props;
  const send = async (entries: Api.EntryOrder['entries']) =>
    (await call('POST /v1/mailboxes/orders', { body: { action, entries } })).items;
  function onDone() {
    mailboxChanges.value++;
    props.onDone();
  }
  return (
    <BulkDialog
      {...props}
      plan={planEntries}
      onDone={onDone}
      words={ACTIONS[action].words}
      list="entries"
      sender={{ size: BATCH_SIZE, send }}
      isDestructive={action === 'delete'}
    >
      <p class="dim">{ACTIONS[action].effect}</p>
      {props.children}
    </BulkDialog>
  );
}
