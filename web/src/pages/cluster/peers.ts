// SPDX-License-Identifier: Apache-2.0
// What the consoles of other nodes and MTAs say.
import { asApiError, call } from '../../api';
import { verdict, type Verdict } from '../now/verdict';

export interface Peer extends Verdict {
  name: string;
  status?: Api.Status;
}

/** Peers that do not answer must not take all six connections of the browser. */
const AT_ONCE = 3;

async function askPeer(name: string, signal: AbortSignal): Promise<Peer> {
  const request = { peer: name, signal };
  try {
    const status = await call('GET /v1/status', request);
    const attention = await call('GET /v1/attention', request);
    const list = await call('GET /v1/connectors', request);
    const connectors = Object.fromEntries(list.map((one) => [one.connector, one]));
    return { name, status, ...verdict({ status, attention, connectors }, false) };
  } catch (thrown) {
    const { error, message } = asApiError(thrown).body;
    return error === 'mta-down'
      ? {
          name,
          tone: 'off',
          headline: 'x400d does not run',
          detail: 'Standby, or stopped',
        }
      : { name, tone: 'bad', headline: 'No answer', detail: message };
  }
}

export async function askPeers(names: readonly string[], signal: AbortSignal): Promise<Peer[]> {
  const peers: Peer[] = [];
  const waiting = names.entries();
  async function work() {
    for (const [index, name] of waiting) peers[index] = await askPeer(name, signal);
  }
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return peers;
}
