// SPDX-License-Identifier: Apache-2.0
// Takes a node out of service, and puts it back.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { Button, Dialog, type Tone } from '../../ui/index.ts';

export const TONES: Record<Api.NodeState, Tone> = {
  ready: 'ok',
  starting: 'busy',
  draining: 'busy',
  drained: 'off',
  stopped: 'off',
  unknown: 'off',
  silent: 'warn',
  broken: 'bad',
  'wrong-clock': 'bad',
  frozen: 'bad',
  fenced: 'bad',
  gone: 'bad',
};

interface Props {
  node: Api.ClusterNode;
  cluster: Api.Cluster;
  onChange: () => void;
}

export function Drain({ node: { node, state }, cluster, onChange }: Props) {
  const [asking, setAsking] = useState(false);
  const drains = state === 'draining' || state === 'drained';
  const last = !cluster.nodes.some((other) => other.node !== node && other.state === 'ready');
  async function order(action: 'drain' | 'resume') {
    await call(`POST /v1/node/${action}`, { query: { node } });
    setAsking(false);
    onChange();
  }
  if (!drains && state !== 'ready' && state !== 'broken') return null;
  return (
    <div class="row cluster-order">
      <Button small need="operate" onClick={() => (drains ? order('resume') : setAsking(true))}>
        {drains ? 'Resume' : 'Drain…'}
      </Button>
      {asking && (
        <Dialog
          title={`Drain ${node}?`}
          onClose={() => setAsking(false)}
          submit={{ label: 'Drain', kind: last ? 'danger' : 'primary', run: () => order('drain') }}
        >
          <p>
            The node finishes its current transfers, then refuses connections until it is resumed or
            restarted.
          </p>
          <p>
            {last ? (
              <strong>No other node is ready, so mail to and from other MTAs will stop.</strong>
            ) : (
              'The other nodes take over its queues.'
            )}
          </p>
        </Dialog>
      )}
    </div>
  );
}
