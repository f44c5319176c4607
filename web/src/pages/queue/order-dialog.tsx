// SPDX-License-Identifier: Apache-2.0
// Shows what an order would touch, and asks for what it needs.
import { useState } from 'preact/hooks';
import { count, nameOf, plural } from '../../format';
import { live } from '../../live';
import { useApi, useLoad } from '../../resource';
import {
  Age,
  Checkbox,
  CopyAsCtl,
  Dialog,
  Facts,
  Loaded,
  Notice,
  SelectField,
  TextField,
} from '../../ui';
import { begin, preview, reasons, WORDS } from './jobs';

export type Target = Pick<Api.Order, 'ids' | 'filter' | 'state' | 'connector'>;

const UNDO_SECONDS = 20;
const TYPED_ABOVE = 100;

const EFFECTS: Record<Api.OrderAction, string> = {
  hold: 'They stay in the queue until they are released or expire.',
  release: 'Held messages go on, and those whose transfer has failed are ready again.',
  reroute: 'Recipients that no other connector can take stay where they are.',
  priority: 'This changes their place in this queue. The envelopes keep their priority.',
  return: 'The originators get non-delivery reports. This cannot be undone.',
  delete: `Nobody is told. They are held for ${UNDO_SECONDS} seconds first, in which you can undo it.`,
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
        options={[['', 'where the address spaces lead now'], ...connectors]}
        onChange={(to) => change({ to: to || undefined })}
      />
      <Checkbox
        label="Also those that the peer may have already"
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
          label="Also before their deferred delivery time"
          value={Boolean(order.now)}
          onChange={(now) => change({ now })}
        />
      );
    default:
      return null;
  }
}

function Summary({ shown }: { shown: Api.OrderPreview }) {
  const list = (counts: Record<string, number>) =>
    Object.entries(counts)
      .map(([name, n]) => `${nameOf(name)}: ${count(n)}`)
      .join(', ');
  const oldest = shown['oldest-ms'];
  return (
    <>
      <Facts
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
    (mustType && typed.replace(/\D/g, '') !== String(matched) && 'Type the number first');
  const kind = action === 'delete' || action === 'return' ? 'danger' : 'primary';
  return (
    <Dialog
      title={label}
      onClose={onClose}
      submit={{ label, run, kind, disabled, need: 'operate' }}
      footer={<CopyAsCtl args={ctlWords({ ...order, ...target })} />}
    >
      <p class="dim">{EFFECTS[action]}</p>
      <Loaded resource={previewed}>{(data) => <Summary shown={data} />}</Loaded>
      <OrderFields {...{ order, change }} />
      <TextField
        label="Why, for the log"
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
