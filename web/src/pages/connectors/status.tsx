// SPDX-License-Identifier: Apache-2.0
// The Status tab of a connector.
import { count, nameOf, size, withQuery } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { duration } from '../../time.ts';
import {
  Age,
  Grid,
  Loaded,
  Notice,
  quoteValue,
  Section,
  Skeleton,
  State,
  Text,
  Time,
  type Column,
} from '../../ui/index.ts';
import { Plot } from '../../ui/plot.tsx';
import { RecentEvents } from '../events/recent.tsx';
import { eventFilter, fieldHref, queueHref } from './links.ts';
import { chosenRange, rangeMs, RangePicker, stepText } from './range.tsx';
import { RefusalFacts } from './refusal.tsx';
import { HOUR_MS, useFittedSpan, useSeries } from './series.ts';
import { TestConnection } from './test.tsx';

interface Props {
  connector: Api.Connector;
}

function Closed({ connector: c }: Props) {
  if (!c.enabled)
    return <>Disabled: outbound mail is queued, and inbound connections are rejected.</>;
  if (c.pause) {
    const { user, 'until-ms': until, 'urgent-passes': passes } = c.pause;
    return (
      <>
        Paused {c.pause['from-ms'] && 'for maintenance '}by <Text>{user}</Text> until{' '}
        {until ? <Time ms={until} precision="minute" age /> : 'it is resumed'}.{' '}
        {passes ? 'Urgent mail is still sent.' : 'Urgent mail is queued too.'}
      </>
    );
  }
  return (
    <>
      Closed by its <a href={fieldHref(c.connector, 'schedule')}>schedule</a>
      {c['next-open-ms'] > 0 && (
        <>
          {' '}
          until <Time ms={c['next-open-ms']} precision="minute" age />
        </>
      )}
      .
    </>
  );
}

function NextCollection({ state }: { state: Api.Collecting }) {
  if (state['under-way']) return <>Collecting now.</>;
  if (!state['next-ms']) return <>No collection is scheduled.</>;
  return (
    <>
      Next collection <Time ms={state['next-ms']} precision="minute" age />.
    </>
  );
}

function Collecting({ state }: { state: Api.Collecting }) {
  const { failure, 'last-ms': last } = state;
  return (
    <Notice tone={failure ? 'bad' : 'idle'}>
      {failure && (
        <>
          Mail collection has been failing since{' '}
          <Time ms={state['failing-since-ms']} precision="minute" />: <Text>{failure}</Text>.{' '}
        </>
      )}
      {last && (
        <>
          Last collection <Time ms={last} precision="minute" />: {count(state['last-count'] ?? 0)}{' '}
          received.{' '}
        </>
      )}
      <NextCollection state={state} />
    </Notice>
  );
}

function ConditionNotice({ condition }: { condition?: Api.Condition }) {
  if (condition?.tone !== 'warn' && condition?.tone !== 'bad') return null;
  return (
    <Notice tone={condition.tone}>
      <Text>{condition.text}</Text>
    </Notice>
  );
}

export function Situation({ connector: c }: Props) {
  const { in: inbound, out: outbound = c.condition } = c.condition;
  const isClosed = ['disabled', 'paused', 'scheduled'].includes(c.state) || c.schedule === 'never';
  // The overall condition also covers alerts that have no direction.
  const isAboutOneDirection = [inbound?.text, outbound.text].includes(c.condition.text);
  return (
    <>
      {isClosed && (
        <Notice tone="off">
          <Closed connector={c} />
        </Notice>
      )}
      {c['planned-pause'] && (
        <Notice tone="off">
          Maintenance is planned from{' '}
          <Time ms={c['planned-pause']['from-ms']} precision="minute" age /> until{' '}
          <Time ms={c['planned-pause']['until-ms']} precision="minute" />.
        </Notice>
      )}
      {c.failure && (
        <div class="connector-failure" data-tone={outbound.tone}>
          <p>
            <strong>
              <Text>{c.failure.summary}</Text>
            </strong>{' '}
            since <Time ms={c['failing-since-ms']} precision="minute" />.
            {!isClosed && c['next-open-ms'] > 0 && (
              <>
                {' '}
                Next attempt <Time ms={c['next-open-ms']} precision="minute" age />.
              </>
            )}
          </p>
          <RefusalFacts refusal={c.failure} href={(field) => fieldHref(c.connector, field)} />
        </div>
      )}
      {!c.failure && <ConditionNotice condition={outbound} />}
      {c.gateway && (
        <p>
          This connector sends mail to the gateway{' '}
          <a href={`/gateways/${encodeURIComponent(nameOf(c.gateway))}`}>
            <Text>{nameOf(c.gateway)}</Text>
          </a>
          .
        </p>
      )}
      {c.collecting && <Collecting state={c.collecting} />}
      {inbound?.text !== outbound.text && <ConditionNotice condition={inbound} />}
      {!isAboutOneDirection && <ConditionNotice condition={c.condition} />}
    </>
  );
}

function Figures({ connector: c }: Props) {
  const link = (n = 0, terms = '') =>
    n ? <a href={queueHref(c.connector, terms)}>{count(n)}</a> : 0;
  const of = (priority: Api.Priority) =>
    link(c.priorities?.[priority].count, `priority:${priority} -state:held`);
  const figures = {
    Queued: link(c.queued),
    Urgent: of('urgent'),
    Normal: of('normal'),
    'Non-urgent': of('non-urgent'),
    Held: link(c.held, 'state:held'),
    Oldest: c.queued ? <Age ms={c['oldest-ms']} /> : '–',
    Volume: c.queued ? size(c['queued-octets']) : '–',
    ...(c.home !== undefined && {
      'Home node': (
        <a href="/cluster">
          <Text>{c.home ?? 'none'}</Text>
        </a>
      ),
    }),
  };
  return (
    <dl class="connector-figures">
      {Object.entries(figures).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function History({ dn }: { dn: Api.Dn }) {
  const fitted = useFittedSpan(dn);
  const hours = (rangeMs(chosenRange()) || fitted) / HOUR_MS;
  const series = useSeries(hours * HOUR_MS, hours <= 1 ? 361 : 121, dn); // an hour by 10 s
  const filter = `${eventFilter(dn)} severity:warning,error since:-${Math.round(hours * 60)}m`;
  const events = useApi('GET /v1/events/search', hours ? { query: { filter, limit: 200 } } : null, {
    every: 30_000,
  });
  const marks = events.data?.items.map((event) => ({
    ms: event['time-ms'],
    label: `event ${event.number}`,
  }));
  function plots({ counts, levels, 'from-ms': fromMs, 'step-s': step }: Api.Series) {
    const axis = { fromMs, stepMs: step * 1000, marks };
    const level = (name: string) => [
      { label: 'max', values: levels[name]?.max ?? [] },
      { label: 'mean', values: levels[name]?.mean ?? [] },
    ];
    return (
      <div class="connector-plots">
        <Plot {...axis} title="Queued" lines={level('queued')} />
        <Plot
          {...axis}
          title={`Messages per ${stepText(step)}`}
          lines={[
            { label: 'out', values: counts.sent ?? [] },
            { label: 'in', values: counts.received ?? [] },
          ]}
        />
        <Plot {...axis} title="Associations" lines={level('associations')} />
      </div>
    );
  }
  return (
    <Section title="History" actions={<RangePicker />}>
      {hours ? <Loaded resource={series}>{plots}</Loaded> : <Skeleton />}
    </Section>
  );
}

function activity({ transfer, receiving, 'idle-s': idle }: Api.Association) {
  if (!transfer) return receiving ? 'receiving' : `idle for ${duration(idle * 1000)}`;
  const { octets, of, 'elapsed-s': elapsed } = transfer;
  const speed = elapsed >= 1 ? `, ${size(octets / elapsed)}/s` : '';
  return (
    <a href={withQuery('/track', { q: `id:${quoteValue(transfer['mts-id'])}` })}>
      {Math.floor((100 * octets) / of)} % of {size(of)}
      {speed}
    </a>
  );
}

const ASSOCIATIONS: Column<Api.Association>[] = [
  { title: 'No.', width: 56, numeric: true, optional: true, cell: (a) => a.association },
  {
    title: 'State',
    width: 116,
    cell: (a) => <State tone={a.state === 'open' ? 'ok' : 'busy'}>{a.state}</State>,
  },
  {
    title: 'Direction',
    width: 84,
    cell: (a) => (a.direction === 'outgoing' ? 'outbound' : 'inbound'),
  },
  { title: 'Peer', width: 170, grow: 1, cell: (a) => a.peer },
  { title: 'TLS', width: 52, cell: (a) => a.tls?.version ?? (a.state === 'open' && 'no') },
  { title: 'Turn', width: 60, cell: (a) => a.state === 'open' && (a.turn ? 'local' : 'remote') },
  { title: 'In', width: 64, numeric: true, cell: (a) => count(a.received) },
  { title: 'Out', width: 64, numeric: true, cell: (a) => count(a.sent) },
  { title: 'Transfer', width: 180, grow: 1, cell: activity },
  { title: 'Local', width: 170, grow: 1, optional: true, cell: (a) => a.local },
  { title: 'Mode', width: 240, optional: true, cell: (a) => a.mode && `${a.mode}, ${a.dialogue}` },
];

const AT_NODES: Column<Api.Association>[] = [
  { title: 'Node', width: 80, optional: true, cell: (a) => a.node },
  ...ASSOCIATIONS,
];

export function Status({ dn }: { dn: Api.Dn }) {
  const connector = live.connectorsByDn.value[dn];
  if (!connector) return <Notice tone="off">This connector does not run on this server.</Notice>;
  const associations = live.associations.value.filter((a) => a.connector === dn);
  return (
    <div class="stack">
      <Situation connector={connector} />
      {connector.condition.untested && connector.condition.tone === 'idle' && (
        <Notice tone="off" actions={<TestConnection dn={dn} />}>
          There has been no successful connection with this partner yet.
        </Notice>
      )}
      <Figures connector={connector} />
      <History dn={dn} />
      <Section title="Associations">
        <Grid
          label="Associations"
          columns={connector.home === undefined ? ASSOCIATIONS : AT_NODES}
          rows={associations}
          id={(a) => `${a.node ?? ''} ${a.association}`}
          empty={<p class="dim">No associations are open.</p>}
        />
      </Section>
      <Section title="Events">
        <RecentEvents filter={eventFilter(dn)} limit={8} />
      </Section>
    </div>
  );
}
