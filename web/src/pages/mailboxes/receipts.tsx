// SPDX-License-Identifier: Apache-2.0
// The receipts that come back for a message that has just been sent.
import { personOf } from '../../address.ts';
import { call } from '../../api.ts';
import { useLoad } from '../../resource.ts';
import { quoteValue, State, Text, Time } from '../../ui/index.ts';
import { loadMailbox, mailboxHref } from './names.ts';

const SHOWN_MOST = 20;

/** A search by a message's identifier also finds the notifications about that message. */
async function findReceipts(dn: Api.Dn, ipm: string, signal: AbortSignal) {
  const query = { filter: `message-id:${quoteValue(ipm)}`, limit: SHOWN_MOST };
  const { items } = await call('GET /v1/mailboxes{dn}/entries', { path: { dn }, query, signal });
  if (!items.length) return [];
  const received = await call('GET /decode/receipts', {
    query: { of: `/v1/mailboxes${dn}/heads`, ids: items.map(({ id }) => id).join() },
    signal,
  });
  // The search may also find the message itself.
  return items
    .map((entry) => ({ ...entry, isRead: received[entry.id] }))
    .filter(({ isRead }) => typeof isRead === 'boolean');
}

/** `from` is the name of the mailbox that has sent it, and `ipm` the message's identifier. */
export function Receipts({ from, ipm }: { from: string; ipm: string }) {
  const box = useLoad(from, () => loadMailbox(from), { every: 2000 }).data;
  // Each search leaves an event, so it is repeated only when the mailbox has changed.
  const found = useLoad(
    box ? ipm : null,
    (signal) => findReceipts(box?.mailbox ?? '', ipm, signal),
    { on: [box?.entries] },
  ).data;
  return (
    <div role="status">
      {!found?.length && (
        <p>
          <State tone="busy">No receipt yet.</State>{' '}
          <span class="dim">
            A receipt is delivered to this mailbox when a recipient acknowledges the message.
          </span>
        </p>
      )}
      {found?.map((entry) => (
        <p key={entry.id}>
          <State tone={entry.isRead ? 'ok' : 'warn'}>
            <a href={`${mailboxHref(from)}/${entry.id}`}>
              {entry.isRead ? 'Receipt' : 'Non-receipt'} from{' '}
              <Text>{personOf(entry.originator ?? '')}</Text>
            </a>
          </State>{' '}
          <Time ms={entry['delivered-ms']} />
        </p>
      ))}
    </div>
  );
}
