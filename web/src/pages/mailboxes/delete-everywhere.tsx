// SPDX-License-Identifier: Apache-2.0
// Deletes the entries that match a filter from all mailboxes.
import { useState } from 'preact/hooks';
import { asApiError, call } from '../../api';
import { useLoad } from '../../resource';
import { Button, Dialog, Hints, Text, TextField } from '../../ui';
import { addressesOfEntry } from '../bulk/affected';
import { BulkDialog } from '../bulk/dialog';
import { allRows, type Item } from '../bulk/plan';
import { asFilter } from '../track/filter';
import { mailboxChanges } from './draft';
import { CHANGE } from './entry-actions';

const WORDS = { verb: 'Delete', done: 'deleted', one: 'entry', many: 'entries' };

/** until:-6m means six minutes. If six months were meant, nearly all mail would be selected. */
const AMBIGUOUS_TIME = /(^|\s)-?(since|until)[:=]"?[-+]?\s*\d+\s*m\b/i;

async function deleteEntry(dn: Api.Dn, id: Api.Id) {
  try {
    await call('DELETE /v1/mailboxes{dn}/{id}', { path: { dn, id } });
  } catch (error) {
    if (asApiError(error).status !== 404) throw error;
    // Its owner may have deleted the entry. But if the mailbox is gone, its mail may have been kept.
    await call('GET /v1/mailboxes{dn}/entries', { path: { dn }, query: { limit: 1 } });
  }
}

/** Filters match parts of names and subjects, so the preview shows what has matched. */
function describe({ kind, originator = 'an unknown sender', subject }: Api.EntrySummary) {
  if (kind === 'report') return 'from an MTA: delivery or non-delivery report';
  return subject ? `from ${originator}: ${subject}` : `from ${originator}`;
}

async function find(filter: string, signal: AbortSignal) {
  const items: Item[] = [];
  let hints: string[] | undefined;
  const mailboxes = await allRows((query) =>
    call('GET /v1/mailboxes/search', { query: { ...query, filter: 'entries>0' }, signal }),
  );
  for (const { mailbox: dn, name } of mailboxes) {
    const rows = await allRows(async (query) => {
      const page = await call('GET /v1/mailboxes{dn}/entries', {
        path: { dn },
        query: { ...query, filter, sort: 'delivered', 'for-action': true },
        signal,
      });
      hints = page.hints;
      return page;
    });
    for (const row of rows) {
      const { id, 'delivered-ms': ms } = row;
      items.push({
        id,
        ms,
        group: describe(row),
        place: `in ${name}`,
        addresses: addressesOfEntry(row),
        apply: () => deleteEntry(dn, id),
      });
    }
  }
  return { items, hints: items.length ? undefined : hints };
}

export function DeleteEverywhere() {
  const [step, setStep] = useState<'filter' | 'preview'>();
  const [text, setText] = useState('');
  const filter = asFilter(text).trim();
  const found = useLoad(step === 'preview' ? filter : null, (signal) => find(filter, signal));
  const error = AMBIGUOUS_TIME.test(filter)
    ? 'Ambiguous unit. Specify minutes as 6min, or months in days, as 180d.'
    : undefined;
  const close = () => setStep(undefined);
  return (
    <>
      <Button need={CHANGE} onClick={() => setStep('filter')}>
        Delete mail…
      </Button>
      {step === 'filter' && (
        <Dialog
          title="Delete mail from all mailboxes"
          onClose={close}
          submit={{
            label: 'Search',
            run: () => setStep('preview'),
            disabled: filter ? Boolean(error) : 'Enter a filter',
          }}
        >
          <TextField
            label="Messages to delete"
            hint="A Message-ID, or a filter such as from:smith subject:invoice since:today"
            error={error}
            value={text}
            onChange={setText}
          />
        </Dialog>
      )}
      {step === 'preview' && (
        <BulkDialog
          words={WORDS}
          rows={{ ...found, data: found.data?.items }}
          list="entries"
          plan={(items) => items}
          isDestructive
          needsPassword
          onClose={close}
          onDone={() => mailboxChanges.value++}
        >
          <p>
            The entries that match{' '}
            <code>
              <Text>{filter}</Text>
            </code>{' '}
            are deleted permanently. Copies in the queue and in the archive are kept.
          </p>
          {!found.loading && <Hints hints={found.data?.hints} />}
        </BulkDialog>
      )}
    </>
  );
}
