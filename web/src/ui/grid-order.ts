// SPDX-License-Identifier: Apache-2.0
// The order of a grid's rows.
export interface Line<T> {
  id: string;
  row: T;
  /** No longer in the list, but still in its place. */
  gone?: boolean;
}

/**
 * New values in the old order. New rows that belong after all known ones move nothing and are
 * appended; the others are counted as waiting.
 */
export function keepOrder<T>(shown: readonly Line<T>[], fresh: readonly Line<T>[]) {
  const known = new Set(shown.map((line) => line.id));
  const byId = new Map(fresh.map((line) => [line.id, line]));
  const afterKnown = fresh.findLastIndex((line) => known.has(line.id)) + 1;
  const lines = shown.map((line) => byId.get(line.id) ?? { ...line, gone: true });
  // Appending to a list that drains would make it grow without end.
  const draining = lines.filter((line) => line.gone).length >= fresh.length;
  const tail = shown.length && (draining || !afterKnown) ? fresh.length : afterKnown;
  return {
    lines: lines.concat(fresh.slice(tail)),
    waiting: fresh.slice(0, tail).filter((line) => !known.has(line.id)).length,
  };
}

const collator = new Intl.Collator('en', { numeric: true });

/** For lists that are loaded whole. `sort` is a name in `keys`, or "-name" for descending. */
export function sortRows<T>(
  rows: readonly T[],
  sort: string,
  keys: Record<string, (row: T) => string | number>,
): readonly T[] {
  const key = new Map(Object.entries(keys)).get(sort.replace(/^-/, ''));
  if (!key) return rows;
  const sign = sort.startsWith('-') ? -1 : 1;
  return [...rows].sort((first, second) => {
    const [a, b] = [key(first), key(second)];
    return sign * (typeof a === 'number' ? a - Number(b) : collator.compare(a, String(b)));
  });
}
