// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import { withAddresses } from '../../address.ts';
import { call } from '../../api.ts';
import { plural } from '../../format.ts';
import { Button, Dialog, SelectField, Text, TextField, toast } from '../../ui/index.ts';
import { notesChanged } from './notes-changed.ts';

/** What the operator saw when deciding: the last event of each group. */
export interface Seen {
  events: number[];
  count?: number;
  text?: string;
}

const AT_ONCE = 100;
const QUIET = [
  ['', 'Alert again'],
  ['3600', "Don't alert for 1 hour"],
  ['28800', "Don't alert for 8 hours"],
  ['86400', "Don't alert for 24 hours"],
] as const;

export function AcknowledgeDialog({
  seen,
  onClose,
  onDone,
}: {
  seen: Seen;
  onClose: () => void;
  onDone?: () => void;
}) {
  const [comment, setComment] = useState('');
  const [quiet, setQuiet] = useState<string>('');
  const what = seen.count ? plural(seen.count, 'event') : 'these events';
  async function run() {
    for (let from = 0; from < seen.events.length; from += AT_ONCE) {
      const events = seen.events.slice(from, from + AT_ONCE);
      await call('POST /v1/events/ack', {
        body: { events, comment, 'quiet-s': Number(quiet) || undefined },
      });
    }
    notesChanged.value++;
    toast(`Acknowledged ${what}`);
    onDone?.();
    onClose();
  }
  return (
    <Dialog
      title={`Acknowledge ${what}`}
      onClose={onClose}
      submit={{ label: 'Acknowledge', need: 'operate', run }}
    >
      {seen.text && (
        <p class="card">
          <Text>{withAddresses(seen.text)}</Text>
        </p>
      )}
      <p class="dim">
        This includes earlier events with the same number and connector. Events logged after you
        opened this dialog remain unacknowledged.
      </p>
      <TextField
        label="Comment"
        hint="Shown in the event log and the shift report"
        maxLength={300}
        value={comment}
        onChange={setComment}
      />
      <SelectField label="If it happens again" options={QUIET} value={quiet} onChange={setQuiet} />
    </Dialog>
  );
}

/** A button for the groups that end with these events. */
export function Acknowledge(props: Seen) {
  const [seen, setSeen] = useState<Seen>();
  return (
    <>
      <Button small need="operate" onClick={() => setSeen({ ...props })}>
        Acknowledge
      </Button>
      {seen && <AcknowledgeDialog seen={seen} onClose={() => setSeen(undefined)} />}
    </>
  );
}
