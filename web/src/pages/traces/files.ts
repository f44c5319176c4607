// SPDX-License-Identifier: Apache-2.0
// Naming protocol traces and downloading them. In a cluster a trace has one entry for each node.
import { call } from '../../api.ts';
import { iso } from '../../time.ts';
import { download } from '../../ui/index.ts';

/** A trace contains messages, so it also requires the right to read contents. */
export const TRACE_RIGHTS = ['configure', 'contents'] as const;

/** Returns a name with a UTC timestamp, such as "to-paris-20261122-193005". */
export function traceName(subject: string): string {
  const words =
    subject
      .slice(0, 40)
      .toLowerCase()
      .match(/[a-z0-9]+/g) ?? [];
  const stamp = iso(Date.now()).slice(0, 19).replace(/[-:]/g, '').replace('T', '-');
  return [...words, stamp].join('-');
}

/** Joins the files of all nodes, which gives one valid capture. */
export async function downloadTrace(name: string, entries: readonly Api.Trace[]): Promise<void> {
  const parts: BlobPart[] = [];
  for (const { node } of entries) {
    for (let offset: number | undefined = 0; offset !== undefined;) {
      const part: Api.TracePart = await call('GET /v1/traces/data', {
        query: { name, node, offset },
      });
      parts.push(Uint8Array.from(atob(part.data), (character) => character.charCodeAt(0)));
      offset = part.next;
    }
  }
  download(`${name}.pcapng`, new Blob(parts));
}

/** Tests a connector, downloads the trace of that test, and deletes it from the server. */
export async function downloadTestTrace(test: Api.PingRequest): Promise<number> {
  const name = traceName('test');
  await call('POST /v1/traces', { body: { name, 'ping-tag': name, 'duration-s': 15 * 60 } });
  try {
    await call('POST /v1/ping', { body: { ...test, tag: name } });
    const entries = await call('POST /v1/traces/stop', { query: { name } });
    const connections = entries.reduce((sum, entry) => sum + (entry.connections ?? 0), 0);
    if (connections) await downloadTrace(name, entries);
    return connections;
  } finally {
    await call('DELETE /v1/traces', { query: { name } });
  }
}
