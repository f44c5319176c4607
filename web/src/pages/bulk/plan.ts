// SPDX-License-Identifier: Apache-2.0
// An action on many journal entries, cases or stored messages. As in x400ctl, the selection is fixed
// first, and each item then gets its own request, oldest first.
import { asApiError } from '../../api';
import type { Query } from '../../format';
import type { Addresses } from './affected';

export interface Item {
  id: Api.Id;
  ms: number;
  /** The preview counts the items of each group. */
  group: string;
  /** A second breakdown for the preview, such as "in ann". */
  place?: string;
  /** Undefined if the item is not about a message. */
  addresses?: Addresses;
  /** Why the item is left alone. */
  skip?: string;
  /** Sends the request. `key` is the same if the request has to be repeated. */
  apply: (key: string) => Promise<unknown>;
}

export const A_COPY = 'a copy of a selected message';

/** Returns the rows of all pages. */
export async function allRows<T>(
  load: (query: Query) => Promise<{ items: T[]; next: string | null }>,
): Promise<T[]> {
  const rows: T[] = [];
  let cursor: string | null = null;
  do {
    const page: { items: T[]; next: string | null } = await load({ cursor, limit: 1000 });
    rows.push(...page.items);
    cursor = page.next;
  } while (cursor);
  return rows;
}

export interface Progress {
  /** The number of items that are done or have failed. */
  at: number;
  failed: { id: Api.Id; why: string }[];
  /** The items that an earlier request had already handled. */
  repeated: Api.Id[];
  /** The error that stopped the run at the next item. */
  error?: { why: string; isInDoubt: boolean };
}

/** These statuses concern only one item. After any other, later messages must not overtake it. */
const REFUSALS = [400, 404, 409, 413, 500];

function isRepetition(answer: unknown): boolean {
  const marks = answer as { repeated?: boolean; 'already-ms'?: number } | undefined;
  return Boolean(marks?.repeated ?? marks?.['already-ms']);
}

export async function applyNext(
  item: Item,
  key: string,
  { at, failed, repeated }: Progress,
): Promise<Progress> {
  try {
    if (isRepetition(await item.apply(key)))
      return { at: at + 1, failed, repeated: [...repeated, item.id] };
    return { at: at + 1, failed, repeated };
  } catch (thrown) {
    const { status, message: why } = asApiError(thrown);
    if (REFUSALS.includes(status))
      return { at: at + 1, repeated, failed: [...failed, { id: item.id, why }] };
    return { at, failed, repeated, error: { why, isInDoubt: status === 0 || status > 500 } };
  }
}
