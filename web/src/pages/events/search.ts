// SPDX-License-Identifier: Apache-2.0
// Searches of events and tracking, whose answers end where the MTA has looked long enough.
import { call } from '../../api.ts';
import { count } from '../../format.ts';
import type { Results } from '../../search.ts';
import type { Cell } from '../../text.ts';
import { iso } from '../../time.ts';
import { downloadCsv, toast } from '../../ui/index.ts';

export interface Found<T> extends Results {
  items: T[];
  /** null: these are all. */
  next: number | null;
}

/** Each is about a second of the MTA's time; going further is the operator's decision. */
const ANSWERS_MOST = 10;
export const EXPORTED_MOST = 10_000;

interface Collecting<A> {
  /** The results to continue from. */
  begun?: A;
  report?: (partial: A) => void;
  maxRequests?: number;
}

/** Asks until there are `wanted` items. The other members are those of the first answer. */
export async function collect<A extends Found<unknown>>(
  ask: (cursor?: number) => Promise<A>,
  wanted: number,
  { begun, report, maxRequests = ANSWERS_MOST }: Collecting<A> = {},
): Promise<A> {
  let found = begun ?? (await ask());
  for (let n = 1; n < maxRequests && found.next && found.items.length < wanted; n++) {
    report?.(found);
    const { items, next, 'reached-ms': reached } = await ask(found.next);
    found = { ...found, items: found.items.concat(items), next, 'reached-ms': reached };
  }
  return found;
}

export function findEvents(filter: string, wanted: number, signal?: AbortSignal) {
  const limit = Math.min(wanted, 1000);
  return collect(
    (cursor) => call('GET /v1/events/search', { query: { filter, limit, cursor }, signal }),
    wanted,
  );
}

export const groupKey = (event: Api.Event) => `${event.number} ${event.fields.connector ?? ''}`;

/** Adds up the parts that groups have in several answers, which are given newest first. */
export function joinGroups(parts: readonly Api.EventGroup[]): Api.EventGroup[] {
  const groups = new Map<string, Api.EventGroup>();
  for (const part of parts) {
    const newer = groups.get(groupKey(part.last));
    groups.set(groupKey(part.last), {
      count: part.count + (newer?.count ?? 0),
      unacknowledged: part.unacknowledged + (newer?.unacknowledged ?? 0),
      'first-ms': part['first-ms'],
      last: (newer ?? part).last,
    });
  }
  return [...groups.values()];
}

export function exportFound<T>(
  name: string,
  found: Found<T>,
  head: string[],
  rows: (item: T) => Cell[][],
): void {
  downloadCsv(name, [head, ...found.items.flatMap(rows)]);
  if (found.next)
    toast(
      `Only the newest ${count(found.items.length)} results were exported. Use the until: filter to export older results.`,
    );
}

export async function exportEvents(filter: string, isWanted: (event: Api.Event) => boolean) {
  const head =
    'seq time severity number category connector mts-id user text acknowledged-by comment';
  const found = await findEvents(filter, EXPORTED_MOST);
  exportFound(
    'events.csv',
    { ...found, items: found.items.filter(isWanted) },
    head.split(' '),
    (event) => {
      const { seq, severity, number, category, fields, text, acknowledged: note } = event;
      const about = [fields.connector, fields['mts-id'], fields.user];
      return [
        [
          seq,
          iso(event['time-ms']),
          severity,
          number,
          category,
          ...about,
          text,
          note?.user,
          note?.comment,
        ],
      ];
    },
  );
}
