// SPDX-License-Identifier: Apache-2.0
// The operator's orders to an AFTN gateway, and the dialogs in which they are given.
import { signal } from '@preact/signals';
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { plural } from '../../format.ts';
import type { Need } from '../../session.ts';
import {
  attempt,
  Button,
  Dialog,
  SelectField,
  TextArea,
  TextField,
  toast,
} from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { ChangeDialog } from '../changes/edit.tsx';
import { applyCommand, asYaml } from '../directory/values.ts';
import { OrderPreview } from './preview.tsx';

/** Counts the orders of this browser, so that what is shown follows them at once. */
export const ordersGiven = signal(0);

export async function order(gateway: string, body: Api.AftnOrder): Promise<void> {
  // A refusal may mean that another operator was first, so it refreshes the page too.
  const answer = await call('POST /v1/aftn/orders', { query: { gateway }, body }).finally(
    () => ordersGiven.value++,
  );
  toast(`You ${answer['already-ms'] ? 'had already' : 'have'} ${answer.done}`);
}

/** After a failure the key stays, also across a reload, so the same order is not sent twice. */
async function send(gateway: string, body: Api.AftnOrder): Promise<void> {
  const key =
    sessionStorage.getItem('aftn-order') ?? crypto.getRandomValues(new Uint32Array(4)).join('-');
  sessionStorage.setItem('aftn-order', key);
  await order(gateway, { ...body, key });
  sessionStorage.removeItem('aftn-order');
}

type About = Pick<Api.AftnOrder, 'case' | 'entry'>;

interface DialogProps {
  gateway: string;
  onClose: () => void;
}

type ActionProps = DialogProps & { action: Api.AftnAction; about?: About };

const PRIORITIES = ['SS', 'DD', 'FF', 'GG', 'KK'].map((p) => [p, p] as const);
export const WORLDS = [
  ['aftn', 'AFTN'],
  ['amhs', 'AMHS'],
] as const;

export function DraftDialog({ gateway, action, about, onClose }: ActionProps) {
  // Only changes are sent, so that all else stays as it was, octet for octet.
  const [changes, setChanges] = useState<Api.AftnDraft>({});
  const draft = { ...action.draft, ...changes };
  const bind = (name: keyof Api.AftnDraft) => ({
    value: draft[name] ?? '',
    onChange: (value: string) => setChanges((before) => ({ ...before, [name]: value })),
  });
  async function run() {
    await send(gateway, { ...about, action: action.action, draft: changes });
    onClose();
  }
  const keepsText = ['again', 'pass-on'].includes(action.action);
  return (
    <Dialog
      wide={!keepsText}
      title={`${action.label} (${gateway})`}
      onClose={onClose}
      submit={{ label: 'Send', run }}
    >
      <TextField label="Addressees" hint="Eight-letter AFTN addresses" {...bind('addressees')} />
      {keepsText ? (
        <p>
          The message is sent to the {draft.into?.toUpperCase()} with its origin and text unchanged.
        </p>
      ) : (
        <>
          <div class="aftn-heading">
            <SelectField label="Network" options={WORLDS} {...bind('into')} />
            <SelectField label="Priority" options={PRIORITIES} {...bind('priority')} />
            <TextField label="Filing time" placeholder="now" {...bind('filing-time')} />
            <TextField label="Originator" {...bind('originator')} />
            <TextField label="Optional data" {...bind('optional-data')} />
          </div>
          <TextArea label="Text" class="aftn-text" rows={6} {...bind('text')} />
          {draft.text && (action.action !== 'correct' || Object.keys(changes).length > 0) && (
            <OrderPreview
              gateway={gateway}
              order={{ ...about, action: action.action, draft: { ...changes, text: draft.text } }}
            />
          )}
        </>
      )}
    </Dialog>
  );
}

function UserDialog({ gateway, action, about, row, onClose }: ActionProps & { row: Api.Dn }) {
  const [text, setText] = useState('');
  async function change() {
    const { address } = await call('GET /v1/address', { query: { text } });
    const body = { class: 'aftn-user', 'or-address': address };
    return changeOf('PUT /v1/objects{dn}', {
      path: { dn: row },
      body,
      headers: { 'If-None-Match': '*' },
    });
  }
  return (
    <ChangeDialog
      title={action.label}
      label="Add and convert"
      fields={['or-address']}
      command={applyCommand(asYaml(row, { 'or-address': text }))}
      onApplied={() => attempt(() => order(gateway, { ...about, action: action.action }))}
      {...{ change, onClose }}
    >
      {(errors) => (
        <TextField
          label="O/R address"
          hint={`The O/R address or mailbox name to map ${row.slice(-8)} to`}
          value={text}
          onChange={setText}
          error={errors['or-address']}
        />
      )}
    </ChangeDialog>
  );
}

export function NumbersDialog(props: DialogProps & { channel: Api.AftnChannel }) {
  const [typed, setTyped] = useState({ in: '', out: '' });
  async function run() {
    const number = (text: string) => (text ? Number(text) : undefined);
    await order(props.gateway, {
      action: 'numbers',
      'next-in': number(typed.in),
      'next-out': number(typed.out),
    });
    props.onClose();
  }
  const field = (way: 'in' | 'out', label: string) => (
    <TextField
      label={label}
      hint={`Currently ${props.channel[way].next}. Leave empty to keep this value.`}
      inputMode="numeric"
      pattern="[0-9]{1,4}"
      value={typed[way]}
      onChange={(value) => setTyped((before) => ({ ...before, [way]: value }))}
    />
  );
  return (
    <Dialog
      title={`Set sequence numbers for ${props.gateway}`}
      onClose={props.onClose}
      submit={{ label: 'Set', run }}
    >
      {field('in', 'Next number expected')}
      {field('out', 'Next number to send')}
    </Dialog>
  );
}

export function CloseDialog({ gateway, centre, onClose }: DialogProps & { centre: string }) {
  const [comment, setComment] = useState('');
  async function run() {
    await order(gateway, { action: 'close-channel', comment: comment || undefined });
    onClose();
  }
  return (
    <Dialog
      title={`Close the channel from ${gateway} to ${centre}`}
      onClose={onClose}
      submit={{ label: 'Close channel', kind: 'danger', run }}
    >
      <p>
        No messages are sent or received until the channel is reopened, including distress messages.
        They are queued here and at the remote centre, or use an alternate route.
      </p>
      <TextField label="Reason" value={comment} onChange={setComment} />
    </Dialog>
  );
}

const ALIKE_BUTTONS: Record<string, string> = {
  'again-alike': 'Send all',
  'confirm-alike': 'Confirm all',
  'give-up-alike': 'Abandon all',
};

const notification = (abandoned?: Api.AftnCase) =>
  abandoned?.kind === 'unconfirmed'
    ? 'An originator in the AMHS gets a non-delivery report.'
    : 'This action does not notify any originator.';

function AlikeDialog({
  gateway,
  action,
  about,
  like,
  onClose,
}: ActionProps & { like: Api.AftnWholeCase }) {
  const sends = action.action === 'again-alike';
  const givesUp = action.action === 'give-up-alike';
  const count = like['alike-alarms'] ?? like.alike;
  async function run() {
    await order(gateway, { ...about, action: action.action });
    onClose();
  }
  return (
    <Dialog
      title={action.label}
      onClose={onClose}
      submit={{ label: ALIKE_BUTTONS[action.action] ?? 'Close all', kind: 'danger', run }}
    >
      <p>
        This closes the {plural(count, 'open case')} “{like.title}”
        {like.address && ` about ${like.address}`} at {gateway}, including any that have not been
        read. Closed cases cannot be reopened.
      </p>
      {sends && (
        <p>The affected messages are resent unchanged, oldest first, regardless of their age.</p>
      )}
      {givesUp && (
        <p>
          <strong>The affected messages will not be sent.</strong> {notification(like)}
        </p>
      )}
    </Dialog>
  );
}

function GiveUpDialog(props: ActionProps & { ofCase?: Api.AftnCase }) {
  const { gateway, action, about, ofCase, onClose } = props;
  const listed = ofCase?.listed;
  const distress = listed?.distress
    ? `, including ${plural(listed.distress, 'distress message')}`
    : '';
  const [comment, setComment] = useState('');
  async function run() {
    await order(gateway, { ...about, action: action.action, comment: comment || undefined });
    onClose();
  }
  return (
    <Dialog
      title={action.label}
      onClose={onClose}
      submit={{ label: 'Abandon', kind: 'danger', run }}
    >
      <p>
        <strong>
          {listed
            ? `${plural(listed.total, 'listed message')} will not be sent again${distress}.`
            : 'The message will not be sent.'}
        </strong>{' '}
        {notification(ofCase)}
      </p>
      <TextField label="Reason" value={comment} onChange={setComment} />
    </Dialog>
  );
}

const isForAlike = ({ action }: Api.AftnAction) => action.endsWith('-alike');
const hasDialog = (action: Api.AftnAction) =>
  Boolean(action.draft) || isForAlike(action) || action.action === 'give-up';

const NEEDS: Record<string, Need> = { 'add-user': 'configure', correct: ['operate', 'contents'] };

/** What the gateway offers for a case or an entry. */
export function Actions(props: {
  gateway: string;
  actions: Api.AftnAction[];
  about: About;
  ofCase?: Api.AftnWholeCase;
}) {
  const { gateway, about, ofCase } = props;
  const row = ofCase?.['user-row'];
  const [chosen, choose] = useState<Api.AftnAction>();
  const common = { gateway, about, onClose: () => choose(undefined) };
  return (
    <div class="row">
      {props.actions.map((action) => (
        <Button
          key={action.action}
          kind={action.action === 'confirm' ? 'primary' : undefined}
          need={NEEDS[action.action] ?? 'operate'}
          onClick={() =>
            hasDialog(action) ? choose(action) : order(gateway, { ...about, action: action.action })
          }
        >
          {action.label}
          {hasDialog(action) && '…'}
        </Button>
      ))}
      {chosen &&
        (chosen.action === 'add-user' && row ? (
          <UserDialog {...common} action={chosen} row={row} />
        ) : chosen.action === 'give-up' ? (
          <GiveUpDialog {...common} action={chosen} ofCase={ofCase} />
        ) : isForAlike(chosen) && ofCase ? (
          <AlikeDialog {...common} action={chosen} like={ofCase} />
        ) : (
          <DraftDialog {...common} action={chosen} />
        ))}
    </div>
  );
}
