// SPDX-License-Identifier: Apache-2.0
// Shows what an order would touch, and asks for what it needs.
import { useState } from 'preact/hooks';
import { asApiError, isCancelled } from '../../api.ts';
import { count, nameOf } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi, useLoad } from '../../resource.ts';
import {
  Checkbox,
  CopyAsCtl,
  Loaded,
  SelectField,
  TextField,
  type Selection,
} from '../../ui/index.ts';
import { Confirm, type Summary } from '../bulk/confirm.tsx';
import { begin, Described, preview, WORDS } from './jobs.tsx';

export type Target = Pick<Api.Order, 'ids' | 'filter' | 'except' | 'state' | 'connector'> &
  Partial<Pick<Selection, 'allAt'>>;

const UNDO_SECONDS = 20;
const NAMED_MOST = 5;

const EFFECTS: Record<Api.OrderAction, string> = {
  hold: 'Held mail remains in the queue until it is released or expires.',
  release:
    'Held messages are released, and messages that were deferred after a failed transfer are queued again.',
  reroute: 'Recipients with no alternative route remain in their current queue.',
  priority: 'This changes only the order in this queue, not the priority on the envelope.',
  return: 'Each originator gets a non-delivery report. This cannot be undone.',
  delete: `No non-delivery reports are sent. The mail is held for ${UNDO_SECONDS} seconds first, so that you can undo the deletion. A restart of x400d in that time also cancels it.`,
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

function summarize(shown: Api.OrderPreview): Summary {
  const { by, approximate, matched, skipped, examined = 0 } = shown;
  const list = (counts: Record<string, number>) =>
    Object.entries(counts)
      .map(([name, n]) => `${nameOf(name)}: ${count(n)}`)
      .join(', ');
  const unexamined = matched - examined;
  return {
    count: matched,
    oldest: shown['oldest-ms'],
    newest: shown['newest-ms'],
    addresses: { list: 'queue', from: by.sender, to: by.recipient, approximate, unexamined },
    facts: { Connectors: list(by.connector), Priorities: list(by.priority) },
    skipped,
  };
}

/** x400ctl's options have the names of the order's members. */
function ctlWords({ action, ids = [], ...members }: Api.Order & Target): string[] {
  const options = Object.entries(members).flatMap(([name, value]) => {
    if (name === 'allAt') return [];
    if (value === true) return [`--${name}`];
    return value || value === 0 ? [`--${name}`, String(value)] : [];
  });
  return ['queue', action, ...(members.filter === '' ? ['--all'] : []), ...options, ...ids];
}

interface OrderDialogProps {
  action: Api.OrderAction;
  target: Target;
  /** Of the list in which the target was selected. */
  filter?: string;
  onClose: () => void;
  /** The job has begun; it has ended. */
  onBegun?: () => void;
  onDone?: () => void;
}

export function OrderDialog(props: OrderDialogProps) {
  const { action, target, filter = target.filter, onClose, onBegun, onDone } = props;
  const [order, setOrder] = useState<Api.Order>({ action, ...PRESETS[action] });
  const change = (changes: Partial<Api.Order>) => setOrder({ ...order, ...changes });
  const question = JSON.stringify([target, order.to, order.now, order['in-doubt']]);
  const previewed = useLoad(question, (signal) => preview({ ...order, ...target }, signal));
  // x400d runs a selection only once. So one that got no response is kept for the next click.
  const [unanswered, setUnanswered] = useState<Api.OrderPreview>();
  const shown = unanswered ?? (previewed.view === question ? previewed.data : undefined);
  async function run() {
    if (!shown) return;
    try {
      const delay = action === 'delete' && { 'delay-s': UNDO_SECONDS };
      await begin({ ...order, ...delay }, shown, onDone);
    } catch (error) {
      const isRefused = [400, 404, 409].includes(asApiError(error).status);
      setUnanswered(isRefused || isCancelled(error) ? undefined : shown);
      if (isRefused) previewed.reload(); // the selection may have expired
      throw error;
    }
    onBegun?.();
    onClose();
  }
  const named = target.ids && target.ids.length <= NAMED_MOST ? target.ids : [];
  return (
    <Confirm
      {...{ filter, run, onClose }}
      words={{ ...WORDS[action], one: 'message', many: 'messages' }}
      summary={shown && summarize(shown)}
      isDanger={action === 'delete' || action === 'return'}
      isDestructive={action === 'delete'}
      footer={!target.except?.length && <CopyAsCtl args={ctlWords({ ...order, ...target })} />}
    >
      <p class="dim">{EFFECTS[action]}</p>
      {named.map((id) => (
        <p key={id} class="card">
          <Described id={id} />
        </p>
      ))}
      <Loaded resource={previewed}>{() => null}</Loaded>
      <OrderFields {...{ order, change }} />
      <TextField
        label="Comment (logged)"
        autofocus
        maxLength={250}
        value={order.comment ?? ''}
        onChange={(comment) => change({ comment })}
      />
    </Confirm>
  );
}
