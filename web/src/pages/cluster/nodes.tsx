// SPDX-License-Identifier: Apache-2.0
// A card for each node that runs this MTA, has run it or stands by.
import type { ComponentChildren } from 'preact';
import { stale } from '../../live.ts';
import { shellCommand } from '../../text.ts';
import { Command, Facts, State, Text, Time, type Tone } from '../../ui/index.ts';
import { Drain, TONES } from './drain.tsx';
import type { Peer } from './peers.ts';
import type { Start } from './starts.ts';

export function Card(props: {
  node: string;
  tone: Tone;
  state: string;
  children: ComponentChildren;
}) {
  return (
    <section class="card stack" aria-label={`Node ${props.node}`}>
      <div class="row">
        <h2 class="grow">
          <Text>{props.node}</Text>
        </h2>
        <State tone={props.tone}>{props.state}</State>
      </div>
      {props.children}
    </section>
  );
}

function Address({ address, listening, here, why }: Api.Cluster['addresses'][number]) {
  return (
    <div>
      <Text>{address}</Text>{' '}
      {listening ? (
        <State tone={here ? 'ok' : 'warn'}>{here ? 'on this host' : 'not on this host'}</State>
      ) : (
        <State tone="bad">
          <Text>{why ?? 'not listening'}</Text>
        </State>
      )}
    </div>
  );
}

export function Addresses({ cluster: { addresses, shared } }: { cluster: Api.Cluster }) {
  // With several active nodes, each has only some of the addresses.
  const ours = addresses.filter(({ here, listening }) => !shared || here || !listening);
  return <>{ours.length ? ours.map((one) => <Address key={one.address} {...one} />) : 'none'}</>;
}

export function ActiveNode({ cluster, onChange }: { cluster: Api.Cluster; onChange: () => void }) {
  const {
    node,
    store,
    version,
    nodes: [own],
  } = cluster;
  const state = own?.state ?? 'ready';
  const word = state === 'ready' ? 'active' : state;
  return (
    <Card
      node={node}
      tone={stale.value ? 'off' : TONES[state]}
      state={stale.value ? `was ${word}` : word}
    >
      <Facts
        facts={{
          Since: <Time ms={store['since-ms']} age />,
          Version: version,
          'Listening on': <Addresses cluster={cluster} />,
          Store: store.path,
          'Locked by': store.owner,
        }}
      />
      {own && <Drain node={own} {...{ cluster, onChange }} />}
    </Card>
  );
}

interface Other {
  node: string;
  start?: Start;
  /** These two if its console is among the peers under the node's name. */
  peer?: Peer;
  observed?: Api.ObservedPeer;
}

function stateOf({ peer, observed }: Other): [Tone, string] {
  if (observed?.missing) return ['bad', 'not responding'];
  if (peer?.status) return ['ok', 'active'];
  return ['off', observed ? 'standby' : 'not active'];
}

export function OtherNode(other: Other) {
  const { node, start, observed } = other;
  const [tone, state] = stateOf(other);
  return (
    <Card node={node} tone={tone} state={state}>
      <Facts
        facts={{
          'Last start': start ? <Time ms={start.ms} age /> : 'not found in recent events',
          ...(start && { 'Last known version': start.version }),
          ...(observed?.missing && { 'Web console': <Text>{observed.missing}</Text> }),
        }}
      />
      {tone === 'off' && (
        <div class="section control">
          <span class="dim">
            To move the MTA to this node (assuming the resource group is mta-all):
          </span>
          <Command>{shellCommand(['crm', 'resource', 'move', 'mta-all', node, 'force'])}</Command>
          <Command>crm resource clear mta-all</Command>
        </div>
      )}
    </Card>
  );
}
