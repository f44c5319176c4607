// SPDX-License-Identifier: Apache-2.0
// What an operator can do with one connector, or with several.
import { useState } from 'preact/hooks';
import { asApiError, call } from '../../api.ts';
import { now, timeText } from '../../clock.ts';
import { nameOf, plural } from '../../format.ts';
import { live } from '../../live.ts';
import { preferences } from '../../preferences.ts';
import {
  Button,
  Checkbox,
  Dialog,
  Menu,
  Notice,
  TextField,
  toast,
  type MenuItem,
} from '../../ui/index.ts';
import { OrderDialog } from '../queue/orders.tsx';
import { queueFilter } from './links.ts';

type Dns = readonly Api.Dn[];
const MINUTE_MS = 60_000;
const DONE = {
  open: 'Trying',
  collect: 'Collecting mail via',
  close: 'Closing the associations of',
  enable: 'Enabled',
  disable: 'Disabled',
  resume: 'Resumed',
};

export const named = (dns: Dns): string =>
  dns.length === 1 ? `“${dns.map(nameOf).join()}”` : plural(dns.length, 'connector');

/**
 * Goes on after a refusal, and shows x400d's warnings. Returns those with which it worked, and throws
 * if there is none.
 */
async function withEach(dns: Dns, request: (dn: Api.Dn) => Promise<{ warnings?: string[] }>) {
  const done: Api.Dn[] = [];
  let refusal = '';
  for (const dn of dns) {
    await request(dn).then(
      ({ warnings }) => {
        done.push(dn);
        if (warnings?.length)
          toast(`${named([dn])}: ${warnings.join(' ')}`, { tone: 'warn', seconds: 30 });
      },
      (error) => (refusal = asApiError(error).message.replace(dn, () => nameOf(dn))),
    );
  }
  if (!done.length) throw new Error(refusal);
  if (refusal)
    toast(`${dns.length - done.length} failed. ${refusal}`, { tone: 'bad', seconds: 30 });
  return done;
}

export async function act(action: keyof typeof DONE, dns: Dns): Promise<void> {
  const done = await withEach(dns, (dn) =>
    call(`POST /v1/connectors{dn}/${action}`, { path: { dn } }),
  );
  toast(`${DONE[action]} ${named(done)}`, {
    undo: action === 'disable' ? () => act('enable', done) : undefined,
  });
}

const hasWindow = (c?: Api.Connector) => Boolean(c?.['planned-pause'] ?? c?.pause?.['from-ms']);

async function cancelMaintenance(dns: Dns): Promise<void> {
  const query = { 'only-maintenance': true };
  const done = await withEach(dns, (dn) =>
    call('POST /v1/connectors{dn}/resume', { path: { dn }, query }),
  );
  toast(`Maintenance cancelled for ${named(done)}`);
}

async function pause(
  dns: Dns,
  until: number | undefined,
  urgentPasses = true,
  from?: number,
): Promise<void> {
  const before = live.connectorsByDn.peek();
  const body = {
    'from-ms': from,
    'until-ms': until && Math.round(until),
    'urgent-passes': urgentPasses,
  };
  const done = await withEach(dns, (dn) =>
    call('POST /v1/connectors{dn}/pause', { path: { dn }, body }),
  );
  const hadPause = done.some((dn) => before[dn]?.pause ?? before[dn]?.['planned-pause']);
  const undo = hadPause ? undefined : () => act('resume', done);
  const action = from ? 'Maintenance planned for' : 'Paused';
  const ending = until ? ` until ${timeText(until, 'minute')}` : '';
  toast(`${action} ${named(done)}${ending}`, { undo });
}

function PauseDialog(props: { dns: Dns; planned: boolean; onClose: () => void }) {
  const { dns, planned, onClose } = props;
  const [from, setFrom] = useState('');
  const [until, setUntil] = useState('');
  const [urgentPasses, setUrgentPasses] = useState(!planned);
  const [error, setError] = useState<string>();
  const replaced = dns.filter((dn) => planned && hasWindow(live.connectorsByDn.value[dn]));
  const local = preferences.value.localTime;
  function parse(time: string) {
    if (!time) return undefined;
    return Date.parse(local ? time : `${time}Z`);
  }
  async function run() {
    const ms = parse(until);
    const start = planned ? (parse(from) ?? Math.round(now.peek() - MINUTE_MS)) : undefined;
    if (start && !(ms && ms > start)) return setError('The end time must be after the start time.');
    if (ms !== undefined && !(ms > now.peek())) return setError('Choose a time in the future.');
    await pause(dns, ms, urgentPasses, start);
    onClose();
  }
  return (
    <Dialog
      title={`${planned ? 'Plan maintenance for' : 'Pause'} ${named(dns)}`}
      onClose={onClose}
      submit={{ label: planned ? 'Plan' : 'Pause', run }}
    >
      {replaced.length > 0 && (
        <Notice tone="warn">This replaces the maintenance window of {named(replaced)}.</Notice>
      )}
      {planned && (
        <TextField
          label={`From (${local ? 'local time' : 'UTC'})`}
          type="datetime-local"
          hint="Leave empty to start now."
          value={from}
          onChange={setFrom}
        />
      )}
      <TextField
        label={`Until (${local ? 'local time' : 'UTC'})`}
        type="datetime-local"
        hint={
          planned
            ? 'During maintenance, mail is queued without an alert. Only mail that is about to expire, and urgent air traffic mail, still raise one.'
            : 'Leave empty to pause until resumed manually. Inbound mail is still accepted.'
        }
        value={until}
        onChange={setUntil}
        error={error}
      />
      <Checkbox
        label="Continue to send urgent messages, reports and probes"
        value={urgentPasses}
        onChange={setUrgentPasses}
      />
    </Dialog>
  );
}

const pauseMenuItems = (
  all: Dns,
  planned: Dns,
  setDialog: (dialog: 'pause' | 'plan') => void,
): MenuItem[] => [
  {
    label: 'For 10 minutes, except urgent mail',
    run: () => pause(all, now.peek() + 10 * MINUTE_MS),
  },
  {
    label: 'For 1 hour, except urgent mail',
    run: () => pause(all, now.peek() + 60 * MINUTE_MS),
  },
  { label: 'Until…', run: () => setDialog('pause') },
  { label: 'Plan maintenance…', run: () => setDialog('plan') },
  {
    label: 'Cancel planned maintenance',
    disabled: !planned.length && 'No maintenance is planned',
    run: () => cancelMaintenance(planned),
  },
];

/** If `counted` is set, each button shows the number of connectors that it applies to. */
export function ConnectorActions(props: {
  connectors: readonly Api.Connector[];
  counted?: boolean;
  more?: readonly MenuItem[];
  onTest: () => void;
}) {
  const [dialog, setDialog] = useState<'pause' | 'plan' | 'reroute'>();
  const close = () => setDialog(undefined);
  const dnsWhere = (test: (connector: Api.Connector) => unknown) =>
    props.connectors.filter(test).map((c) => c.connector);
  const all = dnsWhere(() => true);
  const paused = dnsWhere((c) => c.pause);
  const enabled = dnsWhere((c) => c.enabled);
  const disabled = dnsWhere((c) => !c.enabled);
  const open = dnsWhere((c) => c.associations);
  const queued = dnsWhere((c) => c.queued);
  const planned = dnsWhere(hasWindow);
  const label = (verb: string, dns: Dns) =>
    props.counted && dns.length ? `${verb} ${dns.length}` : verb;
  const common = { need: 'operate', disabled: !all.length && 'Select connectors first' } as const;
  const more: MenuItem[] = [
    {
      label: 'Reroute queued mail…',
      disabled: !queued.length && 'No mail is queued',
      run: () => setDialog('reroute'),
    },
    { label: 'Collect mail now', run: () => act('collect', all) },
    {
      label: 'Close associations',
      disabled: !open.length && 'No associations are open',
      run: () => act('close', open),
    },
    {
      label: label('Disable', enabled),
      danger: true,
      disabled: !enabled.length,
      run: () => act('disable', enabled),
    },
  ];
  return (
    <>
      {disabled.length > 0 && (
        <Button {...common} kind="primary" onClick={() => act('enable', disabled)}>
          {label('Enable', disabled)}
        </Button>
      )}
      {paused.length > 0 && (
        <Button {...common} kind="primary" onClick={() => act('resume', paused)}>
          {label('Resume', paused)}
        </Button>
      )}
      <Button
        {...common}
        title="Test the connection and, if it succeeds, send queued mail"
        onClick={props.onTest}
      >
        {label('Test', all)}
      </Button>
      <Button {...common} title="Skip the retry delay" onClick={() => act('open', all)}>
        {label('Retry', all)}
      </Button>
      <Menu
        {...common}
        label={label('Pause', all)}
        items={pauseMenuItems(all, planned, setDialog)}
      />
      <Menu {...common} label="More" items={[...more, ...(props.more ?? [])]} />
      {(dialog === 'pause' || dialog === 'plan') && (
        <PauseDialog planned={dialog === 'plan'} dns={all} onClose={close} />
      )}
      {dialog === 'reroute' && (
        <OrderDialog
          action="reroute"
          target={all.length === 1 ? { connector: all[0] } : { filter: queueFilter(...all) }}
          onClose={close}
        />
      )}
    </>
  );
}
