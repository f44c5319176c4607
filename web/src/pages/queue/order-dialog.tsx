// SPDX-License-Identifier: Apache-2.0
// Shows what an order would touch, and asks for what it needs.
import { useState } from 'preact/hooks';
import { personOf } from '../../address';
import { count, nameOf, plural } from '../../format';
import { live } from '../../live';
import { useApi, useLoad } from '../../resource';
import {
  Age,
  Checkbox,
  CopyAsCtl,
  Dialog,
  Loaded,
  Notice,
  SelectField,
  Text,
  TextField,
} from '../../ui';
import { AffectedFacts, useAffected, type Affected } from '../bulk/affected';
import { useSubject } from '../track/subject';
import { begin, preview, reasons, WORDS } from './jobs';

export type Target = Pick<Api.Order, 'ids' | 'filter' | 'state' | 'connector'>;

const UNDO_SECONDS = 20;
const TYPED_ABOVE = 100;
const NAMED_MOST = 5;

const EFFECTS: Record<Api.OrderAction, string> = {
  hold: 'Held mail remains in the queue until it is released or expires.',
  release:
    'Held messages are released, and messages that were deferred after a failed transfer are queued again.',
  reroute: 'Recipients with no alternative route remain in their current queue.',
  priority: 'This changes only the order in this queue, not the priority on the envelope.',
  return: 'Each originator gets a non-delivery report. This cannot be undone.',
  delete: `No non-delivery reports are sent. The mail is held for ${UNDO_SECONDS} seconds first, so that you can undo the deletion.`,
};

const PRESETS: Partial<Record<Api.OrderAction, Partial<Api.Order>>> = {
  priority: { priority: 'urgent' },
  return: { reason: 1 },
};

interface Editing {
  order: Api.Order;
  change: (changes: Partial<Api.Order>) => void;
}

function CodeFields({ order, change }: Editing) {
  const codes = useApi('GET /v1/codes').data;
  const options = (list: Api.Code[] = []) =>
    list.map(({ code, name }) => [String(code), `${name.replaceAll('-', ' ')} (${code})`] as const);
  return (
    <>
      <SelectField
        label="Reason in the report"
        value={String(order.reason)}
        options={options(codes?.reasons)}
        onChange={(code) => change({ reason: Number(code) })}
      />
      <SelectField
        label="Diagnostic"
        value={String(order.diagnostic ?? '')}
        options={[['', 'none'], ...options(codes?.diagnostics)]}
        onChange={(code) => change({ diagnostic: code ? Number(code) : undefined })}
      />
    </>
  );
}

function RouteFields({ order, change }: Editing) {
  const connectors = live.connectors.value.map(({ connector, name }) => [connector, name] as const);
  return (
    <>
      <SelectField
        label="Move to"
        value={order.to ?? ''}
        options={[['', 'the connector chosen by the current routes'], ...connectors]}
        onChange={(to) => change({ to: to || undefined })}
      />
      <Checkbox
        label="Include messages that the remote MTA may already have received"
        value={Boolean(order['in-doubt'])}
        onChange={(on) => change({ 'in-doubt': on })}
      />
    </>
  );
}

function OrderFields({ order, change }: Editing) {
  const priorities = (['urgent', 'normal', 'non-urgent'] as const).map((p) => [p, p] as const);
  switch (order.action) {
    case 'return':
      return <CodeFields {...{ order, change }} />;
    case 'reroute':
      return <RouteFields {...{ order, change }} />;
    case 'priority':
      return (
        <SelectField
          label="Queue as"
          value={order.priority ?? 'urgent'}
          options={priorities}
          onChange={(priority) => change({ priority })}
        />
      );
    case 'release':
      return (
        <Checkbox
          label="Release even if the deferred delivery time has not been reached"
          value={Boolean(order.now)}
          onChange={(now) => change({ now })}
        />
      );
    default:
      return null;
  }
}

/** Names a chosen item, so that the operator sees whether it is the one that was meant. */
function Chosen({ id }: { id: Api.Id }) {
  const item = useApi('GET /v1/queue/{id}', { path: { id } }).data;
  const subject = useSubject(item?.['mts-id']);
  if (!item?.to[0]) return null;
  const others = (item.recipients?.length ?? 1) - 1;
  const from = item.originator ? `From ${personOf(item.originator)}` : 'Report';
  return (
    <p class="card">
      <Text>{`${from} to ${personOf(item.to[0])}`}</Text>
      {others > 0 && ` and ${count(others)} more`}
      {subject && (
        <>
          :{' '}
          <b>
            <Text>{subject}</Text>
          </b>
        </>
      )}
    </p>
  );
}

function addressesOf(shown: Api.OrderPreview): Api.SelectedAddresses {
  const { by, approximate, matched, examined = 0 } = shown;
  const unexamined = matched - examined;
  return { list: 'queue', from: by.sender, to: by.recipient, approximate, unexamined };
}

function Summary({ shown, affected }: { shown: Api.OrderPreview; affected: Affected }) {
  const list = (counts: Record<string, number>) =>
    Object.entries(counts)
      .map(([name, n]) => `${nameOf(name)}: ${count(n)}`)
      .join(', ');
  const oldest = shown['oldest-ms'];
  return (
    <>
      <AffectedFacts
        affected={affected}
        facts={{
          Connectors: list(shown.by.connector),
          Priorities: list(shown.by.priority),
          Oldest: oldest && <Age ms={oldest} />,
        }}
      />
      {reasons(shown.skipped).map((text) => (
        <Notice key={text} tone="warn">
          {text}
        </Notice>
      ))}
    </>
  );
}

/** x400ctl's options have the names of the order's members. */
function ctlWords({ action, ids = [], ...members }: Api.Order): string[] {
  const options = Object.entries(members).flatMap(([name, value]) => {
    if (value === true) return [`--${name}`];
    return value || value === 0 ? [`--${name}`, String(value)] : [];
  });
  return ['queue', action, ...(members.filter === '' ? ['--all'] : []), ...options, ...ids];
}

interface OrderDialogProps {
  action: Api.OrderAction;
  target: Target;
  onClose: () => void;
  /** The job has begun; it has ended. */
  onBegun?: () => void;
  onDone?: () => void;
}

export function OrderDialog({ action, target, onClose, onBegun, onDone }: OrderDialogProps) {
  const [order, setOrder] = useState<Api.Order>({ action, ...PRESETS[action] });
  const [typed, setTyped] = useState('');
  const change = (changes: Partial<Api.Order>) => setOrder({ ...order, ...changes });
  const question = JSON.stringify([target, order.to, order.now, order['in-doubt']]);
  const previewed = useLoad(question, (signal) => preview({ ...order, ...target }, signal));
  const shown = previewed.view === question ? previewed.data : undefined;
  const matched = shown?.matched ?? 0;
  const affected = useAffected(shown && matched ? addressesOf(shown) : undefined);
  const mustType = action === 'delete' && matched > TYPED_ABOVE;
  const label = `${WORDS[action].verb} ${shown ? plural(matched, 'message') : 'messages'}`;
  async function run() {
    if (!shown) return;
    try {
      await begin(
        { ...order, ...(action === 'delete' && { 'delay-s': UNDO_SECONDS }) },
        shown,
        onDone,
      );
    } catch (error) {
      previewed.reload(); // the selection may have expired
      throw error;
    }
    onBegun?.();
    onClose();
  }
  const disabled =
    !matched ||
    affected.isPending ||
    (mustType &&
      typed.replace(/\D/g, '') !== String(matched) &&
      'Enter the number of messages to confirm');
  const kind = action === 'delete' || action === 'return' ? 'danger' : 'primary';
  return (
    <Dialog
      title={label}
      onClose={onClose}
      submit={{ label, run, kind, disabled, need: 'operate' }}
      footer={<CopyAsCtl args={ctlWords({ ...order, ...target })} />}
    >
      <p class="dim">{EFFECTS[action]}</p>
      {target.ids &&
        target.ids.length <= NAMED_MOST &&
        target.ids.map((id) => <Chosen key={id} id={id} />)}
      <Loaded resource={previewed}>{(data) => <Summary shown={data} affected={affected} />}</Loaded>
      <OrderFields {...{ order, change }} />
      <TextField
        label="Comment (logged)"
        autofocus
        maxLength={250}
        value={order.comment ?? ''}
        onChange={(comment) => change({ comment })}
      />
      {mustType && (
        <TextField
          label={`Type ${matched} to confirm`}
          inputMode="numeric"
          value={typed}
          onChange={setTyped}
        />
      )}
    </Dialog>
  );
}
