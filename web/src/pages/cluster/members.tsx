// SPDX-License-Identifier: Apache-2.0
// Nodes that work at once over one database.
import { call } from '../../api.ts';
import { count, nameOf } from '../../format.ts';
import { connectorHref, live, stale } from '../../live.ts';
import { Button, Facts, Notice, State, Text, Time } from '../../ui/index.ts';
import { Drain, TONES } from './drain.tsx';
import { Addresses, Card } from './nodes.tsx';

const QUEUES_SHOWN = 12;
const MEANINGS: Partial<Record<Api.NodeState, string>> = {
  silent: 'This node is not responding. The other nodes are about to take over.',
  gone: 'This node has failed, and the other nodes have taken over.',
  unknown: 'This is the last state that the node reported before the database stopped responding.',
};

function Queues({ queues }: { queues: string[] }) {
  const isConnector = (dn: string) => dn.startsWith('/');
  const ordered = [...queues.filter(isConnector), ...queues.filter((dn) => !isConnector(dn))];
  return (
    <span class="cluster-queues">
      {ordered.slice(0, QUEUES_SHOWN).map((dn) =>
        isConnector(dn) ? (
          <a key={dn} href={connectorHref(dn)}>
            <Text>{nameOf(dn)}</Text>
          </a>
        ) : (
          <span key={dn} class="dim">
            {dn}
          </span>
        ),
      )}
      {queues.length > QUEUES_SHOWN && (
        <a href="/connectors">and {count(queues.length - QUEUES_SHOWN)} more</a>
      )}
    </span>
  );
}

interface Props {
  cluster: Api.Cluster;
  onChange: () => void;
}

function Member({ node, cluster, onChange }: Props & { node: Api.ClusterNode }) {
  const { state, counts, revision = 0, problems = [], 'started-ms': started } = node;
  const behind = cluster.nodes.some((other) => (other.revision ?? 0) > revision);
  return (
    <Card
      node={node.node}
      tone={stale.value ? 'off' : TONES[state]}
      state={stale.value ? `was ${state}` : state}
    >
      {MEANINGS[state] && <p>{MEANINGS[state]}</p>}
      <Facts
        facts={{
          Problems: problems.map(({ object, text }) => `${object}: ${text}`).join('; '),
          Started: started && <Time ms={started} age />,
          Version: node.version,
          ...(counts && {
            Configuration: behind ? (
              <State tone="warn">still on revision {revision}</State>
            ) : (
              `revision ${revision}`
            ),
            Associations: count(counts.associations),
            'Connected users': counts.users ? count(counts.users) : undefined,
            Messages: `${count(counts.queued)} queued, ${count(counts.received)} received, ${count(counts.sent)} sent`,
            'Queues owned': node.queues.length ? <Queues queues={node.queues} /> : 'none',
          }),
          'Listening on': node.self && <Addresses cluster={cluster} />,
        }}
      />
      <Drain {...{ node, cluster, onChange }} />
      {(state === 'gone' || state === 'stopped') && (
        <div class="row cluster-order">
          <Button
            small
            need="operate"
            onClick={() => call('DELETE /v1/node', { query: { node: node.node } }).then(onChange)}
          >
            Forget
          </Button>
        </div>
      )}
    </Card>
  );
}

export function Members({ cluster, onChange }: Props) {
  return (
    <>
      <div class="cluster-nodes">
        {cluster.nodes.map((node) => (
          <Member key={node.node} {...{ node, cluster, onChange }} />
        ))}
      </div>
      <Facts facts={{ Database: cluster.store.path }} />
      {live.status.value?.warnings?.map(({ text }) => (
        <Notice key={text} tone="warn">
          <Text>{`Database: ${text}`}</Text>
        </Notice>
      ))}
    </>
  );
}
