// SPDX-License-Identifier: Apache-2.0
// The button that acknowledges an alert together with its events, and its dialog.
import { useState } from 'preact/hooks';
import { withAddresses } from '../../address.ts';
import { isNotice, type Alert } from '../../alert-rows.ts';
import { call } from '../../api.ts';
import { Button, Checkbox, Dialog, Menu, Text, TextField } from '../../ui/index.ts';
import { AcknowledgeDialog, type Seen } from '../events/acknowledge.tsx';
import type { ShowDialog } from './offers.tsx';

const offerOf = (entry: Api.Attention, action: Api.Offer['action']) =>
  entry.offers.find((offer) => offer.action === action);

function eventsOf(alert: Alert): Seen {
  const events = [alert, ...alert.parts].flatMap((entry) => {
    const last = offerOf(entry, 'acknowledge')?.with;
    return last ? [Number(last), ...(entry.event?.related ?? [])] : [];
  });
  const count = events.length === 1 ? alert.count : undefined;
  return { events, count, text: alert.summary ?? alert.text };
}

function AlertDialog({ alert, onClose }: { alert: Alert; onClose: () => void }) {
  const [comment, setComment] = useState(alert.comment ?? '');
  const [dismiss, setDismiss] = useState(false);
  const staysOpen = alert.clears !== 'acknowledgement';
  async function run() {
    await call('POST /v1/attention', {
      body: { id: alert.id, acknowledge: true, dismiss, comment },
    });
    onClose();
  }
  return (
    <Dialog
      title="Acknowledge alert"
      onClose={onClose}
      submit={{ label: 'Acknowledge', need: 'operate', run }}
    >
      <p class="card">
        <Text>{withAddresses(alert.summary ?? alert.text)}</Text>
      </p>
      <p class="dim">
        {staysOpen && !dismiss
          ? 'Your colleagues will see that you are handling this alert. It remains open until the fault is resolved.'
          : 'This closes the alert.'}
      </p>
      <TextField
        label="Comment"
        hint="Shown in the event log and the shift report"
        maxLength={160}
        value={comment}
        onChange={setComment}
      />
      {staysOpen && offerOf(alert, 'dismiss') && (
        <Checkbox
          label="Close the alert now. It reopens if the fault recurs."
          value={dismiss}
          onChange={setDismiss}
        />
      )}
    </Dialog>
  );
}

export function AcknowledgeAlert({ alert, show }: { alert: Alert; show: ShowDialog }) {
  const close = () => show(null);
  function open() {
    // For plain events, the dialog of the event log can also mute further occurrences.
    const isPlainEvent = alert.event && isNotice(alert);
    if (isPlainEvent) show(<AcknowledgeDialog seen={eventsOf(alert)} onClose={close} />);
    else show(<AlertDialog alert={alert} onClose={close} />);
  }
  if (!alert.owner || alert.event)
    return (
      <Button small need="operate" onClick={open}>
        Acknowledge
      </Button>
    );
  const withdraw = () =>
    call('POST /v1/attention', { body: { id: alert.id, take: false, comment: '' } });
  const items = [
    { label: 'Update…', run: open },
    { label: 'Unacknowledge', run: withdraw },
  ];
  return <Menu small kind="quiet" need="operate" label="Acknowledged" items={items} />;
}
