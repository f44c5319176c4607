// SPDX-License-Identifier: Apache-2.0
// The form for a message, and the way of what it has sent.
import { useState } from 'preact/hooks';
import { asApiError, type ApiError } from '../../api.ts';
import { plural } from '../../format.ts';
import { param, setParams } from '../../router.ts';
import { may } from '../../session.ts';
import { Button, Dialog, ErrorNotice, Notice, Section, toast } from '../../ui/index.ts';
import { Previews } from '../aftn/preview.tsx';
import { trackLink } from '../message/envelope.tsx';
import { Label } from '../message/label.tsx';
import { TimeLine } from '../track/timeline.tsx';
import { useAftnPreview } from './aftn-preview.ts';
import { ComposeFields, FIELDS } from './compose-fields.tsx';
import { composing, mailboxChanges, submit, typedRecipients, type Draft } from './draft.ts';
import { Receipts } from './receipts.tsx';

/** By how they began. Closing the form, perhaps by a slip of the finger, loses nothing. */
const unsent = new Map<string, Draft>();

function Form({ start }: { start: Draft }) {
  const key = JSON.stringify(start);
  const [draft, setDraft] = useState(unsent.get(key) ?? start);
  const [error, setError] = useState<ApiError>();
  const { previews, hasUnseenProblem } = useAftnPreview(draft);
  const close = () => (composing.value = null);
  function edit(change: Partial<Draft>) {
    const next = { ...draft, ...change };
    unsent.set(key, next);
    setDraft(next);
  }
  function showSent({ sent, ipm, stopped, warnings }: Api.SentMessage, probe: boolean) {
    const blind = sent.filter((copy) => copy.blind).length;
    if (stopped) {
      const missing = typedRecipients(draft, 'bcc').slice(blind).join(', ');
      throw new Error(
        `Sent to all recipients except ${missing}: ${stopped}. Send the message again unchanged to retry only the remaining recipients.`,
      );
    }
    if (probe)
      edit({}); // the message may follow, or another probe with a new key
    else unsent.delete(key);
    if (blind) toast(`${plural(blind, 'blind copy', 'blind copies')} sent.`);
    for (const warning of warnings ?? []) toast(`Warning: ${warning}.`);
    mailboxChanges.value++;
    const awaited = (draft.receipt || draft.priority === 'SS') && !probe;
    setParams({
      sent: sent[0]?.['mts-id'],
      receipt: awaited && ipm,
      by: awaited && draft.from.trim(),
    });
    close();
  }
  async function send(probe: boolean) {
    setError(undefined);
    try {
      if (!probe && (await hasUnseenProblem()))
        throw new Error('Not sent yet. Read the warning about the AFTN first.');
      showSent(await submit(draft, probe), probe);
    } catch (thrown) {
      setError(asApiError(thrown));
    }
  }
  const footer = (
    <>
      <Button
        need="operate"
        title="Check whether the message could be delivered, without sending it to the recipients"
        onClick={() => send(true)}
      >
        Probe only
      </Button>
      {unsent.has(key) && (
        <Button kind="quiet" onClick={() => unsent.delete(key) && close()}>
          Discard draft
        </Button>
      )}
    </>
  );
  return (
    <Dialog
      wide
      title={draft.title}
      onClose={close}
      footer={footer}
      submit={{ label: 'Send', need: 'operate', run: () => send(false) }}
    >
      <ComposeFields draft={draft} edit={edit} refusal={error?.body}>
        {!FIELDS.includes(error?.body.where ?? '') && <ErrorNotice error={error} />}
        <Previews of={previews} />
      </ComposeFields>
      {draft.labelled && <Label of={draft.labelled} />}
      {draft.warning && <Notice tone="warn">Note that {draft.warning}.</Notice>}
    </Dialog>
  );
}

export const Compose = () => composing.value && <Form start={composing.value} />;

export function Sent() {
  const id = param('sent');
  if (!id) return null;
  const actions = (
    <>
      <small>{trackLink(id)}</small>
      <Button small onClick={() => setParams({ sent: null, receipt: null, by: null })}>
        Hide
      </Button>
    </>
  );
  return (
    <div class="mailboxes-sent">
      <Section title="Just sent" actions={actions}>
        <TimeLine key={id} mtsId={id} follow />
        {param('receipt') && may('contents') && (
          <Receipts key={`receipts ${id}`} from={param('by')} ipm={param('receipt')} />
        )}
      </Section>
    </div>
  );
}
