// SPDX-License-Identifier: Apache-2.0
// Detects which optional features this site uses. Each feature is keyed by the path of its page.
import { call } from './api.ts';
import { live } from './live.ts';
import { useLoad } from './resource.ts';
import { session } from './session.ts';
import { forgetUserLetters } from './user-letters.ts';

const STARTS = 'number:9298';

async function configured(server: Api.Dn, signal: AbortSignal) {
  const has = async (name: string) =>
    (await call('GET /v1/directory', { query: { class: name, limit: 1 }, signal })).items.length >
    0;
  const [internet, aftn, swim, tables, { object }] = await Promise.all([
    has('gateway'),
    has('aftn-gateway'),
    has('swim-gateway'),
    has('aftn-tables'),
    call('GET /v1/objects{dn}', { path: { dn: server }, signal }),
  ]);
  forgetUserLetters(tables);
  return { gateways: internet || aftn || swim, aftn, archive: object.archive === true };
}

/** Detects a shared-disk cluster, which is not in the configuration, by other nodes' start events. */
async function hasRunOnOtherNode(node: string | null, signal: AbortSignal) {
  const { items } = await call('GET /v1/events/search', {
    query: { filter: STARTS, limit: 50 },
    signal,
  });
  return items.some(({ fields }) => fields.node !== node);
}

export function useFeatures(): { known: boolean; has: Record<string, boolean> } {
  const { server = '', node = null, nodes, revision } = live.status.value ?? {};
  const site = useLoad(server || null, (signal) => configured(server, signal), { on: [revision] });
  const switched = useLoad(node, (signal) => hasRunOnOtherNode(node, signal)).data;
  const cluster = Boolean(nodes || switched || session.value?.peers.length);
  return {
    known: Boolean(site.data),
    has: { gateways: false, aftn: false, archive: false, ...site.data, cluster },
  };
}
