// SPDX-License-Identifier: Apache-2.0
// Which nodes run the MTA, when that changed, and how the other MTAs are.
import { live, liveState } from '../../live.ts';
import { useApi, useLoad } from '../../resource.ts';
import { session } from '../../session.ts';
import { duration } from '../../time.ts';
import {
  Empty,
  Grid,
  Loaded,
  Notice,
  PageHead,
  Section,
  State,
  Text,
  Time,
  type Column,
} from '../../ui/index.ts';
import './cluster.css';
import { Members } from './members.tsx';
import { ActiveNode, OtherNode } from './nodes.tsx';
import { askPeers, type Peer } from './peers.ts';
import { loadStarts, type Start } from './starts.ts';

const STARTS_SHOWN = 10;
const CLOCK_PRECISION_S = 2;

function PeerLink({ name, label = name }: { name: string; label?: string }) {
  return (
    <a href={session.value?.['peer-urls']?.[name]}>
      <Text>{label}</Text>
    </a>
  );
}

const observedAs = (name: string) => liveState.value.peers?.find((peer) => peer.name === name);

function PeerState({ name, status, tone, headline, detail }: Peer) {
  // A node that has never been active answers, but knows no accounts.
  const observed = observedAs(name);
  const reticent = !status && tone === 'bad' && observed?.standby && !observed.missing;
  return (
    <>
      <State tone={reticent ? 'off' : tone}>
        <Text>{reticent ? 'Web console is running' : headline}</Text>
      </State>{' '}
      <span class="dim">
        · <Text>{detail}</Text>
      </span>
    </>
  );
}

function Clock({ name }: { name: string }) {
  const ahead = observedAs(name)?.['ahead-s'];
  if (ahead === undefined) return null;
  if (Math.abs(ahead) <= CLOCK_PRECISION_S) return <>in sync</>;
  return <>{`${duration(Math.abs(ahead) * 1000)} ${ahead > 0 ? 'ahead' : 'behind'}`}</>;
}

const PEER_COLUMNS: Column<Peer>[] = [
  { title: 'Name', width: 130, cell: ({ name }) => <PeerLink name={name} /> },
  {
    title: 'State',
    width: 240,
    grow: 1,
    cell: (peer) => <PeerState {...peer} />,
  },
  { title: 'Clock', width: 120, cell: ({ name }) => <Clock name={name} /> },
  { title: 'Node', width: 100, cell: ({ status }) => status?.node },
  { title: 'Version', width: 80, cell: ({ status }) => status?.version },
];

const START_COLUMNS: Column<Start>[] = [
  { title: 'Time', width: 130, grow: 0.6, cell: ({ ms }) => <Time ms={ms} /> },
  {
    title: 'Event',
    width: 240,
    grow: 1,
    cell: ({ from, node }) =>
      from && from !== node ? `Switched from ${from} to ${node}` : `Started on ${node}`,
  },
  {
    title: 'Previous state',
    width: 200,
    grow: 1,
    cell: ({ from, pauseMs }) =>
      pauseMs === undefined
        ? from && <State tone="warn">unclean shutdown</State>
        : `stopped for ${duration(pauseMs)}`,
  },
  { title: 'Version', width: 80, cell: ({ version }) => version },
];

/** Where all nodes are active, a start is no switch. */
const JOIN_COLUMNS: Column<Start>[] = [
  { title: 'Time', width: 130, cell: ({ ms }) => <Time ms={ms} /> },
  { title: 'Node', width: 240, grow: 1, cell: ({ node }) => node },
  { title: 'Version', width: 80, cell: ({ version }) => version },
];

/** On a node without x400d. If it has never run here, any peer may be the active node. */
function ActiveElsewhere({ peers }: { peers: Peer[] }) {
  const ours = live.status.value?.server;
  return (
    <>
      {peers.map(
        ({ name, status }) =>
          status &&
          (!ours || ours === status.server) && (
            <Notice
              key={name}
              tone="idle"
              actions={<PeerLink name={name} label="Open its web console" />}
            >
              <Text>{`${status['mta-name']} is active on ${status.node}.`}</Text>
            </Notice>
          ),
      )}
    </>
  );
}

const NO_PEERS = (
  <Empty title="No other web consoles are configured">
    List other MTAs and nodes under <a href="/help/x400-admin.conf.5#peers">peers</a> in admin.yaml
    to see their state here, and to track messages beyond this MTA.
  </Empty>
);

export default function Cluster() {
  const names = session.value?.peers ?? [];
  const states = JSON.stringify(live.status.value?.nodes);
  const cluster = useApi('GET /v1/cluster', {}, { every: 2000, on: [states] });
  const shared = cluster.data?.shared;
  const peers = useLoad(names.join(), (signal) => askPeers(names, signal), {
    every: 10_000,
    on: [live.link.value?.up],
  });
  const events = useLoad('starts', loadStarts, { on: [cluster.data?.store['since-ms'], states] });
  const starts = events.data ?? [];
  const standbys = liveState.value.peers?.filter(({ standby }) => standby) ?? [];
  const nodes = new Set([...starts.map(({ node }) => node), ...standbys.map(({ name }) => name)]);
  const others = [...nodes].filter((node) => node !== cluster.data?.node);
  return (
    <>
      <PageHead title="Cluster" />
      {live.link.value?.up === false && <ActiveElsewhere peers={peers.data ?? []} />}
      <Loaded resource={cluster}>
        {(active) =>
          shared ? (
            <Members cluster={active} onChange={cluster.reload} />
          ) : (
            <div class="cluster-nodes">
              <ActiveNode cluster={active} onChange={cluster.reload} />
              {others.map((node) => (
                <OtherNode
                  key={node}
                  node={node}
                  start={starts.find((start) => start.node === node)}
                  peer={peers.data?.find(({ name }) => name === node)}
                  observed={observedAs(node)}
                />
              ))}
              {events.data && !others.length && (
                <Empty
                  title="No other node has run this MTA recently"
                  action={<a href="/help/ocf_x400d_x400d.7#EXAMPLES">How to add a node</a>}
                >
                  With a shared disk and Pacemaker, a second node takes over when this one fails.
                </Empty>
              )}
            </div>
          )
        }
      </Loaded>
      <Section title="Other MTAs and nodes">
        <Loaded resource={peers}>
          {(rows) => (
            <Grid
              label="Peers"
              columns={PEER_COLUMNS}
              rows={rows}
              id={({ name }) => name}
              empty={NO_PEERS}
            />
          )}
        </Loaded>
      </Section>
      <Section title={shared ? 'Startup history' : 'Startup and failover history'}>
        <Loaded resource={events}>
          {(rows) => (
            <Grid
              label="Startup history"
              columns={shared ? JOIN_COLUMNS : START_COLUMNS}
              rows={rows.slice(0, STARTS_SHOWN)}
              id={({ seq }) => String(seq)}
              href={({ seq }) => `/events/${seq}`}
              empty={<Empty title="No startups found in recent events" />}
            />
          )}
        </Loaded>
      </Section>
    </>
  );
}
