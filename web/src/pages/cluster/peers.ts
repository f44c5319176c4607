// SPDX-License-Identifier: Apache-2.0
// What the consoles of other nodes and MTAs say.
import { asApiError, call } from '../../api.ts';
import { banner, type Banner } from '../now/banner.ts';

export interface Peer extends Banner {
  name: string;
  status?: Api.Status;
}

/** Peers that do not answer must not take all six connections of the browser. */
const AT_ONCE = 3;

async function askPeer(name: string, signal: AbortSignal): Promise<Peer> {
  try {
    const status = await call('GET /v1/status', { peer: name, signal });
    return { name, status, ...banner({ status }, false) };
  } catch (thrown) {
    const { error, message } = asApiError(thrown).body;
    return error === 'mta-down'
      ? {
          name,
          tone: 'off',
          headline: 'x400d is not running',
          detail: 'On standby or stopped',
        }
      : { name, tone: 'bad', headline: 'No response', detail: message };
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
