// SPDX-License-Identifier: Apache-2.0
// Deletes the entries that match a filter from all mailboxes.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { useLoad } from '../../resource.ts';
import { Button, Dialog, Hints, TextField } from '../../ui/index.ts';
import { allRows } from '../bulk/plan.ts';
import { CHANGE, ChangeEntries, loadEntries } from './entry-actions.tsx';

async function find(filter: string, signal: AbortSignal) {
  let hints: string[] | undefined;
  const found = [];
  const mailboxes = await allRows((query) =>
    call('GET /v1/mailboxes/search', { query: { ...query, filter: 'entries>0' }, signal }),
  );
  for (const { mailbox } of mailboxes) {
    const rows = await allRows(async (query) => {
      const checks = { 'for-action': true, 'for-deletion': true };
      const page = await loadEntries(mailbox, { ...query, ...checks, filter }, signal);
      hints = page.hints;
      return page;
    });
    found.push(rows);
  }
  const items = found.flat();
  return { items, hints: items.length ? undefined : hints };
}

export function DeleteEverywhere() {
  const [step, setStep] = useState<'filter' | 'search'>();
  const [text, setText] = useState('');
  const filter = text.trim();
  const found = useLoad(step === 'search' ? filter : null, (signal) => find(filter, signal));
  const close = () => setStep(undefined);
  function edit(typed: string) {
    setText(typed);
    setStep('filter');
  }
  return (
    <>
      <Button need={CHANGE} onClick={() => setStep('filter')}>
        Delete mail…
      </Button>
      {step && !found.data && (
        <Dialog
          title="Delete mail from all mailboxes"
          onClose={close}
          submit={{
            label: found.loading ? 'Searching…' : 'Search',
            run: found.error ? found.reload : () => setStep('search'),
            disabled: filter ? found.loading : 'Enter a filter',
          }}
        >
          <TextField
            label="Messages to delete"
            hint="A Message-ID, or a filter such as from:smith subject:invoice since:today"
            error={found.error?.message}
            value={text}
            onChange={edit}
          />
        </Dialog>
      )}
      {found.data && (
        <ChangeEntries
          action="delete"
          rows={{ ...found, data: found.data.items }}
          filter={filter}
          onClose={close}
          onDone={close}
        >
          <Hints hints={found.data.hints} />
        </ChangeEntries>
      )}
    </>
  );
}
