// SPDX-License-Identifier: Apache-2.0
// The history of a cluster, from the events of its store.
import { call } from '../../api.ts';

const STARTED = 9298;
const STOPPED = 9299;
const EVENTS_WANTED = 50;
/** Each answer searches only a part of the log. */
const REQUESTS_MAX = 40;

export interface Start {
  seq: number;
  ms: number;
  node: string;
  version: string;
  /** The node that ran before. */
  from?: string;
  /** The time since that one stopped; absent if it did not stop in order. */
  pauseMs?: number;
}

/** Both lists are newest first. */
function startsOf(events: readonly Api.Event[]): Start[] {
  return events.flatMap(({ seq, number, 'time-ms': ms, fields }, index) => {
    if (number !== STARTED) return [];
    const earlier = events.slice(index + 1);
    return {
      seq,
      ms,
      node: String(fields.node),
      version: String(fields.version),
      from: earlier.find((event) => event.number === STARTED)?.fields.node?.toString(),
      pauseMs: earlier[0]?.number === STOPPED ? ms - earlier[0]['time-ms'] : undefined,
    };
  });
}

export async function loadStarts(signal: AbortSignal): Promise<Start[]> {
  const events: Api.Event[] = [];
  const query = {
    filter: `number:${STARTED},${STOPPED}`,
    limit: EVENTS_WANTED,
    cursor: null as number | null,
  };
  for (let asked = 0; asked < REQUESTS_MAX && events.length < EVENTS_WANTED; asked++) {
    const { items, next } = await call('GET /v1/events/search', { query, signal });
    events.push(...items);
    if (next === null) break;
    query.cursor = next;
  }
  return startsOf(events);
}
