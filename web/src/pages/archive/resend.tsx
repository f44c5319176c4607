// SPDX-License-Identifier: Apache-2.0
// Resends many archived messages.
import { useState } from 'preact/hooks';
import { call } from '../../api';
import { useApi, useSettled } from '../../resource';
import { TextField } from '../../ui';
import { BulkBar, type ListProps, type SelectedProps } from '../bulk/bar';
import { BulkDialog, RESEND } from '../bulk/dialog';
import { A_COPY, type Item } from '../bulk/plan';
import { CHANGE } from '../mailboxes/entry-actions';

type Row = Api.ArchiveEntry;

const RECIPIENTS = { sent: 'to all original recipients', received: 'to the local recipient only' };

/** The size is included, because some remote MTAs reuse their identifiers. */
const messageKey = (row: Row) => `${row['content-length']} ${row['mts-id']}`;

/**
 * A message has an entry for its local sender and for each local recipient. One of them stands for
 * all others if it is the sender's, or if the recipients are replaced.
 */
function plan(rows: Row[], address?: string): Item[] {
  const body = address ? { recipients: [{ address }] } : {};
  const representatives = new Map(
    rows.filter((row) => address || row.direction === 'sent').map((row) => [messageKey(row), row]),
  );
  const deliveries = new Map(rows.map((row) => [`${messageKey(row)} ${row.to[0]}`, row]));
  // A mailbox with deliver-to-both forwards the resent message by itself.
  const isForwarded = (row: Row) =>
    row['redirected-from']?.some(
      (from) => (deliveries.get(`${messageKey(row)} ${from}`) ?? row) !== row,
    );
  function whySkipped(row: Row) {
    if (row.kind === 'report') return 'a report';
    const representative = representatives.get(messageKey(row));
    if (representative) return representative === row ? undefined : A_COPY;
    return isForwarded(row) ? 'a forwarded copy of a selected message' : undefined;
  }
  return [...rows].reverse().map((row) => ({
    id: row.id,
    ms: row['time-ms'],
    group: address ? `to ${address}` : RECIPIENTS[row.direction],
    addresses: {
      from: row.originator,
      to: row.to,
      isCut: row.direction === 'sent' && row.recipients > row.to.length,
    },
    skip: whySkipped(row),
    apply: (key) =>
      call('POST /v1/archive/{id}/resend', {
        path: { id: row.id },
        headers: { 'Idempotency-Key': `${key}-${row.id}` },
        body,
      }),
  }));
}

function ResendArchived(props: SelectedProps<Row>) {
  const [to, setTo] = useState('');
  const text = useSettled(to);
  const meant = useApi('GET /v1/address', text ? { query: { text } } : null);
  return (
    <BulkDialog
      words={RESEND}
      list="archive"
      plan={(rows) => plan(rows, meant.data?.address)}
      resumeAs={`${location.pathname} ${meant.data?.address ?? ''}`}
      disabled={text !== to || meant.loading || Boolean(meant.error)}
      {...props}
    >
      <p class="dim">New copies are sent on behalf of the original senders, oldest first.</p>
      <TextField
        label="To"
        hint="Enter a name or an address, or leave empty to keep the recipients."
        error={meant.error?.message}
        value={to}
        onChange={setTo}
      />
    </BulkDialog>
  );
}

export function ArchiveBar({ filter, selection, shown }: ListProps<Row>) {
  return (
    <BulkBar
      label="Send again…"
      need={CHANGE}
      selection={selection}
      shown={shown}
      id={(row) => row.id}
      load={(query, signal) => call('GET /v1/archive', { query: { ...query, filter }, signal })}
      dialog={(selected) => <ResendArchived {...selected} />}
    />
  );
}
