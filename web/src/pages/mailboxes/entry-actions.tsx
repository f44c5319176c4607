// SPDX-License-Identifier: Apache-2.0
// Marking and deleting entries.
import { useState } from 'preact/hooks';
import { asApiError, call } from '../../api';
import { nameOf, plural } from '../../format';
import { Button, Dialog, toast } from '../../ui';
import { addressesOfEntry, AffectedFacts, countAddresses, useAffected } from '../bulk/affected';
import { mailboxChanges } from './draft';

export const CHANGE = ['contents', 'operate'] as const;

const ROUTES = {
  read: 'POST /v1/mailboxes{dn}/{id}/read',
  unread: 'POST /v1/mailboxes{dn}/{id}/unread',
  delete: 'DELETE /v1/mailboxes{dn}/{id}',
} as const;

/** An entry that somebody else has deleted meanwhile is no error. */
export async function changeEntries(
  change: keyof typeof ROUTES,
  dn: Api.Dn,
  ids: readonly Api.Id[],
): Promise<void> {
  try {
    for (const id of ids) {
      await call(ROUTES[change], { path: { dn, id } }).catch((error: unknown) => {
        if (asApiError(error).status !== 404) throw error;
      });
    }
  } finally {
    mailboxChanges.value++;
  }
}

export function DeleteEntries({
  dn,
  ids,
  rows = [],
  onDone,
}: {
  dn: Api.Dn;
  ids: readonly Api.Id[];
  /** The summaries of the entries, if they were chosen in a list. */
  rows?: Api.EntrySummary[];
  onDone: () => void;
}) {
  const [asked, setAsked] = useState(false);
  const what = plural(ids.length, 'entry', 'entries');
  const addresses = countAddresses(rows.map(addressesOfEntry));
  // A selected entry may have left the page since it was ticked.
  const unexamined = (addresses.unexamined ?? 0) + ids.length - rows.length;
  const affected = useAffected(
    asked && rows.length ? { list: 'entries', ...addresses, unexamined } : undefined,
  );
  async function run() {
    await changeEntries('delete', dn, ids);
    toast(`${what} deleted.`);
    setAsked(false);
    onDone();
  }
  return (
    <>
      <Button need={CHANGE} onClick={() => setAsked(true)}>
        Delete…
      </Button>
      {asked && (
        <Dialog
          title={`Delete ${what} from ${nameOf(dn)}?`}
          onClose={() => setAsked(false)}
          submit={{ label: `Delete ${what}`, kind: 'danger', run }}
        >
          <p>
            This cannot be undone. The originator is not notified unless the mailbox sends
            non-receipt notifications.
          </p>
          {rows.length > 0 && <AffectedFacts affected={affected} />}
        </Dialog>
      )}
    </>
  );
}
