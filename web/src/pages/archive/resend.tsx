// SPDX-License-Identifier: Apache-2.0
// Resends messages from the archive or from a mailbox.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { useApi, useSettled } from '../../resource.ts';
import { Button, TextField } from '../../ui/index.ts';
import type { SelectedProps } from '../bulk/bar.tsx';
import { BulkDialog, RESEND } from '../bulk/dialog.tsx';
import { A_COPY, oneByOne, type Item } from '../bulk/plan.ts';
import { mailboxChanges } from '../mailboxes/draft.ts';
import { CHANGE } from '../mailboxes/entry-actions.tsx';

type Row = Pick<
  Api.ArchiveEntry,
  'id' | 'time-ms' | 'direction' | 'originator' | 'to' | 'recipients'
> &
  Partial<Pick<Api.ArchiveEntry, 'kind' | 'mts-id' | 'content-length' | 'redirected-from'>>;

const RECIPIENTS = { sent: 'to all original recipients', received: 'to the local recipient only' };

/** The size is included, because some remote MTAs reuse their identifiers. */
const messageKey = (row: Row) => `${row['content-length']} ${row['mts-id']}`;

/**
 * A message has an entry for its local sender and for each local recipient. One of them stands for
 * all others if it is the sender's, or if the recipients are replaced.
 */
function plan(rows: Row[], address?: string): Item<Api.Id>[] {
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
      to: address ? [address] : row.to,
      isCut: !address && row.direction === 'sent' && row.recipients > row.to.length,
    },
    skip: whySkipped(row),
    request: row.id,
  }));
}

/** The rows are from the mailbox `dn`, or from the archive if `dn` is not set. */
export function ResendDialog({ dn, ...props }: SelectedProps<Row> & { dn?: Api.Dn }) {
  const [to, setTo] = useState('');
  const text = useSettled(to.trim());
  const meant = useApi('GET /v1/address', text ? { query: { text } } : null);
  const address = meant.data?.address;
  const sender = oneByOne((id: Api.Id, key) =>
    call(dn ? 'POST /v1/mailboxes{dn}/{id}/resend' : 'POST /v1/archive/{id}/resend', {
      path: { dn: dn ?? '', id },
      headers: { 'Idempotency-Key': `${key}-${id}` },
      body: address ? { recipients: [{ address }] } : {},
    }),
  );
  return (
    <BulkDialog
      words={RESEND}
      list="archive"
      plan={(rows) => plan(rows, address)}
      sender={sender}
      resumeAs={`${location.pathname} ${address ?? ''}`}
      disabled={text !== to.trim() || meant.loading || Boolean(meant.error)}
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

export function Resend({ dn, row }: { dn?: Api.Dn; row: Row }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button need={CHANGE} onClick={() => setOpen(true)}>
        Send again…
      </Button>
      {isOpen && (
        <ResendDialog
          dn={dn}
          rows={{ data: [row], loading: false }}
          onClose={() => setOpen(false)}
          onDone={() => mailboxChanges.value++}
        />
      )}
    </>
  );
}
