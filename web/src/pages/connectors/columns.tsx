// SPDX-License-Identifier: Apache-2.0
// The columns of the connector table on the Overview and Connectors pages.
import { count, size } from '../../format.ts';
import { connectorHref } from '../../live.ts';
import { Age, Card, sortRows, State, Text, Time, type Column } from '../../ui/index.ts';
import { roundTop } from '../../ui/plot-scale.ts';
import { Lines } from '../../ui/sparkline.tsx';
import { queueHref } from './links.ts';
import { HOUR_MS, useSeries } from './series.ts';

interface Props {
  connector: Api.Connector;
}

export function ConnectorState({ connector, direction }: Props & { direction?: 'in' | 'out' }) {
  const { condition } = connector;
  const { tone, word, text } = (direction && condition[direction]) ?? condition;
  if (tone === 'idle' && condition.untested) return <State tone="off">never connected</State>;
  return (
    <span title={text}>
      <State tone={tone}>{['look', 'soon'].includes(word) ? 'warning' : word}</State>
    </span>
  );
}

const lastSuccess = (flow?: Api.Flow) =>
  flow?.['succeeded-ms'] ? <Age ms={flow['succeeded-ms']} /> : <span class="dim">not yet</span>;

function DailyTraffic({ dn }: { dn: Api.Dn }) {
  const { sent, received = [] } = useSeries(24 * HOUR_MS, 25, dn).data?.counts ?? {};
  if (!sent) return null;
  const total = (values: number[]) => count(values.reduce((sum, n) => sum + n, 0));
  const both = sent.map((n, i) => n + (received[i] ?? 0));
  return (
    <span class="sparkline" role="img" title={`${total(received)} received, ${total(sent)} sent`}>
      <Lines all={[both]} top={roundTop(both)} />
    </span>
  );
}

function NextTry({ connector }: Props) {
  const { pause, enabled, 'next-open-ms': next, 'planned-pause': plan } = connector;
  if (!enabled) return null;
  if (plan && !next)
    return (
      <>
        pauses <Time ms={plan['from-ms']} precision="minute" />
      </>
    );
  if (pause && !pause['until-ms']) return <>when resumed</>;
  return <Time ms={pause?.['until-ms'] ?? next} precision="minute" age />;
}

const figure = (n: number) => <span class={n ? undefined : 'dim'}>{count(n)}</span>;

const nameLink = (c: Api.Connector) => (
  <a href={connectorHref(c.connector)} tabIndex={-1}>
    <Text>{c.name}</Text>
  </a>
);

/** Replaces the columns on a phone, where the state of outbound mail would be out of sight. */
export function connectorCard(c: Api.Connector) {
  const facts = (
    <>
      <strong>{nameLink(c)}</strong>
      {c.home && (
        <span class="dim">
          on <Text>{c.home}</Text>
        </span>
      )}
      {c.queued > 0 && (
        <a href={queueHref(c.connector)} tabIndex={-1}>
          {count(c.queued)} queued
        </a>
      )}
    </>
  );
  return (
    <Card facts={facts}>
      <div class="grid-facts">
        <span>
          <span class="dim">Inbound</span> <ConnectorState connector={c} direction="in" />
        </span>
        <span>
          <span class="dim">Outbound</span> <ConnectorState connector={c} direction="out" />
        </span>
      </div>
      {c.failure && <Text>{c.failure.summary}</Text>}
    </Card>
  );
}

export const COLUMNS: Column<Api.Connector>[] = [
  {
    title: 'Connector',
    width: 120,
    grow: 1,
    sort: 'name',
    cell: nameLink,
  },
  {
    title: 'Inbound',
    width: 108,
    grow: 1,
    wraps: true,
    sort: 'incoming',
    cell: (c) => <ConnectorState connector={c} direction="in" />,
  },
  { title: 'Last in', width: 92, grow: 0.3, cell: (c) => lastSuccess(c.flows?.in) },
  {
    title: 'Outbound',
    width: 108,
    grow: 1,
    wraps: true,
    sort: 'outgoing',
    cell: (c) => <ConnectorState connector={c} direction="out" />,
  },
  { title: 'Last out', width: 92, grow: 0.3, cell: (c) => lastSuccess(c.flows?.out) },
  {
    title: 'Queued',
    width: 80,
    numeric: true,
    sort: 'queued',
    cell: (c) =>
      c.queued ? (
        <a href={queueHref(c.connector)} tabIndex={-1}>
          {count(c.queued)}
        </a>
      ) : (
        figure(0)
      ),
  },
  {
    title: 'Oldest',
    width: 88,
    optional: true,
    numeric: true,
    sort: 'oldest',
    cell: (c) => <Age ms={c['oldest-ms']} />,
  },
  {
    title: '24 h',
    width: 80,
    grow: 0.5,
    optional: true,
    cell: (c) => <DailyTraffic dn={c.connector} />,
  },
  {
    title: 'Next attempt',
    width: 170,
    grow: 1,
    optional: true,
    cell: (c) => <NextTry connector={c} />,
  },
];

export const ALL_COLUMNS: Column<Api.Connector>[] = [
  ...COLUMNS,
  {
    title: 'Last failure',
    width: 280,
    grow: 3,
    wraps: true,
    optional: true,
    cell: (c) => (
      <Text>
        {c.failure?.summary ?? (c.attention?.level === 'soon' ? '' : c.attention?.summary)}
      </Text>
    ),
  },
  {
    title: 'Associations',
    width: 110,
    numeric: true,
    optional: true,
    cell: (c) => figure(c.associations),
  },
  {
    title: 'Volume',
    width: 80,
    numeric: true,
    optional: true,
    cell: (c) => c.queued > 0 && size(c['queued-octets']),
  },
  { title: 'Peer', optional: true, cell: (c) => c['remote-mta-name'] },
];

export const COLUMNS_WITH_HOME: Column<Api.Connector>[] = [
  ...ALL_COLUMNS.slice(0, 1),
  { title: 'Home', width: 70, cell: (c) => c.home },
  ...ALL_COLUMNS.slice(1),
];

const BADNESS: Partial<Record<Api.Tone, number>> = { bad: 3, warn: 2, off: 1 };
export const badness = (condition?: Api.Condition) => BADNESS[condition?.tone ?? 'idle'] ?? 0;
export const isWorking = ({ condition }: Api.Connector) =>
  !condition.untested && (condition['passes-mail'] ?? !badness(condition));
const byName = new Intl.Collator('en', { numeric: true });

/** Healthy connectors are sorted by name, because their queues change too fast to sort by. */
export function sorted(connectors: readonly Api.Connector[], sort: string) {
  const worstFirst = [...connectors].sort(
    (a, b) => badness(b.condition) - badness(a.condition) || byName.compare(a.name, b.name),
  );
  return sortRows(worstFirst, sort, {
    state: (c) => -badness(c.condition),
    incoming: (c) => -badness(c.condition.in),
    outgoing: (c) => -badness(c.condition.out),
    name: (c) => c.name,
    queued: (c) => c.queued,
    oldest: (c) => -(c['oldest-ms'] || Number.MAX_SAFE_INTEGER),
  });
}
