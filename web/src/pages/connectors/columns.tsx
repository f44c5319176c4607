// SPDX-License-Identifier: Apache-2.0
// The table of connectors, on Now and on Connectors.
import { count, size } from '../../format';
import { connectorHref } from '../../live';
import { Age, sortRows, State, Text, Time, type Column } from '../../ui';
import { badness, health, worstFirst } from './health';
import { queueHref } from './links';
import { rate } from './rates';

interface Props {
  connector: Api.Connector;
}

export function ConnectorState({ connector }: Props) {
  const { tone, word } = health(connector);
  return <State tone={tone}>{word}</State>;
}

function NextTry({ connector: { pause, enabled, 'next-open-ms': next } }: Props) {
  if (!enabled) return null;
  if (pause && !pause['until-ms']) return <>when resumed</>;
  return <Time ms={pause?.['until-ms'] ?? next} precision="minute" age />;
}

const figure = (n: number) => <span class={n ? undefined : 'dim'}>{count(n)}</span>;

export const COLUMNS: Column<Api.Connector>[] = [
  { title: 'State', width: 116, sort: 'state', cell: (c) => <ConnectorState connector={c} /> },
  {
    title: 'Connector',
    width: 140,
    grow: 1,
    sort: 'name',
    cell: (c) => (
      <a href={connectorHref(c.connector)} tabIndex={-1}>
        <Text>{c.name}</Text>
      </a>
    ),
  },
  {
    title: 'Queued',
    width: 88,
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
    width: 96,
    numeric: true,
    sort: 'oldest',
    cell: (c) => <Age ms={c['oldest-ms']} />,
  },
  { title: 'In/s', width: 64, numeric: true, cell: (c) => figure(rate(c, 'received')) },
  { title: 'Out/s', width: 64, numeric: true, cell: (c) => figure(rate(c, 'sent')) },
  { title: 'Next try', width: 200, grow: 1, cell: (c) => <NextTry connector={c} /> },
];

export const ALL_COLUMNS: Column<Api.Connector>[] = [
  ...COLUMNS,
  {
    title: 'Last failure',
    width: 280,
    grow: 3,
    optional: true,
    cell: (c) => <Text>{c.failure?.summary ?? c.attention?.summary ?? ''}</Text>,
  },
  {
    title: 'Last in',
    width: 88,
    numeric: true,
    optional: true,
    cell: (c) => <Age ms={c.flows?.in['succeeded-ms'] ?? 0} />,
  },
  {
    title: 'Last out',
    width: 88,
    numeric: true,
    optional: true,
    cell: (c) => <Age ms={c.flows?.out['succeeded-ms'] ?? 0} />,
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
  ...ALL_COLUMNS.slice(0, 2),
  { title: 'Home', width: 70, cell: (c) => c.home },
  ...ALL_COLUMNS.slice(2),
];

export function sorted(connectors: readonly Api.Connector[], sort: string) {
  return sortRows(worstFirst(connectors), sort, {
    state: (c) => -badness(c),
    name: (c) => c.name,
    queued: (c) => c.queued,
    oldest: (c) => -(c['oldest-ms'] || Number.MAX_SAFE_INTEGER),
  });
}
