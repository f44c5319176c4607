// SPDX-License-Identifier: Apache-2.0
// The remaining mail of removed mailboxes. It can be moved to another mailbox, deleted or erased.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { count, nameOf, plural } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { Button, Dialog, ErrorNotice, Grid, Section, toast, type Column } from '../../ui/index.ts';
import { RecipientField } from '../directory/widgets/recipient.tsx';
import { Confirm } from '../bulk/confirm.tsx';
import { summarize } from '../bulk/plan.ts';
import { mailboxChanges } from './draft.ts';
import { DELETE, planEntries } from './entry-actions.tsx';
import { EraseDialog } from './erase.tsx';
import { loadMailbox } from './names.ts';

const ALL_RIGHTS = ['configure', 'contents'] as const;

const entries = (n: number) => plural(n, 'entry', 'entries');

/** x400d deletes some entries at a time. */
export async function deleteOrphans(first?: Api.Id): Promise<void> {
  let deleted = 0;
  for (let id = first; id;) {
    const { removed, next } = await call('DELETE /v1/remains/{id}', { path: { id } });
    deleted += removed;
    id = next ?? undefined;
  }
  toast(`${entries(deleted)} permanently deleted.`);
}

interface Asking {
  orphans: Api.Remains;
  onClose: () => void;
}

function GiveDialog({ orphans, onClose }: Asking) {
  const [target, setTarget] = useState('');
  async function run() {
    const { mailbox } = await loadMailbox(target.trim());
    await call('POST /v1/remains/{id}/give', { path: { id: orphans.id }, query: { to: mailbox } });
    toast(`${entries(orphans.entries)} moved to ${nameOf(mailbox)}.`);
    onClose();
  }
  return (
    <Dialog
      title={`Move mail from “${nameOf(orphans.mailbox)}”`}
      onClose={onClose}
      submit={{ label: 'Move', run, disabled: !target.trim() && 'Enter a mailbox name' }}
    >
      <RecipientField
        label="Target mailbox"
        kinds={['mailbox']}
        dn={orphans.mailbox}
        text={target}
        onChange={setTarget}
      />
    </Dialog>
  );
}

function DeleteDialog({ orphans, onClose }: Asking) {
  const run = () => deleteOrphans(orphans.id).then(onClose);
  const { data: rows, error } = useApi('GET /v1/remains/{id}', { path: { id: orphans.id } });
  const items = planEntries(rows?.map((row) => ({ ...row, mailbox: orphans.mailbox })) ?? []);
  const summary = rows && {
    ...summarize(items, 'entries'),
    facts: { Mailbox: nameOf(orphans.mailbox) },
  };
  return (
    <Confirm words={DELETE} isDanger {...{ summary, run, onClose }}>
      <p>This cannot be undone.</p>
      <ErrorNotice error={error} />
    </Confirm>
  );
}

export function Orphans() {
  const on = [mailboxChanges.value, live.revision.value];
  const all = useApi('GET /v1/remains', {}, { on }).data ?? [];
  const [asked, ask] = useState<{ Ask: typeof GiveDialog; orphans: Api.Remains }>();
  const action = (title: string, Ask: typeof GiveDialog): Column<Api.Remains> => ({
    title,
    width: 96,
    cell: (orphans) => (
      <Button small need={ALL_RIGHTS} onClick={() => ask({ Ask, orphans })}>
        {title}…
      </Button>
    ),
  });
  const columns: Column<Api.Remains>[] = [
    { title: 'Mailbox', cell: ({ mailbox }) => nameOf(mailbox) },
    {
      title: 'Removed in',
      width: 130,
      optional: true,
      cell: ({ revision }) => revision && `revision #${revision}`,
    },
    { title: 'Entries', width: 84, numeric: true, cell: (orphans) => count(orphans.entries) },
    action('Move', GiveDialog),
    action('Delete', DeleteDialog),
    action('Erase', EraseDialog),
  ];
  function close() {
    ask(undefined);
    mailboxChanges.value++;
  }
  if (!all.length) return null;
  return (
    <Section title="Mail in removed mailboxes">
      <Grid label="Mail in removed mailboxes" columns={columns} rows={all} id={({ id }) => id} />
      {asked && <asked.Ask orphans={asked.orphans} onClose={close} />}
    </Section>
  );
}
