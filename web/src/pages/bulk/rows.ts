// SPDX-License-Identifier: Apache-2.0
// The selection in a list that is shown a page at a time. It extends over all pages.
import { useLayoutEffect, useMemo } from 'preact/hooks';
import { apiUrl } from '../../api.ts';
import { clockOffset } from '../../clock.ts';
import type { Query } from '../../format.ts';
import type { Resource } from '../../resource.ts';
import { startDownload, useSelection, type Selection } from '../../ui/index.ts';
import { allRows } from './plan.ts';

/** The IDs of a download have to fit into its URL. */
const NAMED_IN_URL = 500;

interface Source<T> {
  filter: string;
  list: Resource<{ items: T[] }>;
  id: (row: T) => string;
  ms: (row: T) => number;
  /** Loads a page of rows. */
  load: (query: Query, signal?: AbortSignal) => Promise<{ items: T[]; next: string | null }>;
}

export interface RowSelection<T> extends Selection {
  filter: string;
  hasRows: boolean;
  /** The selected rows, newest first. `more` has further parameters for the search. */
  rows: (signal: AbortSignal, more?: Query) => Promise<T[]>;
  /** Downloads the selected rows or, if there are none, all matches. */
  download: (name: string, path: string) => Promise<void>;
}

/** "All" leaves out what arrives later, unless the operator sees it and ticks it. */
export function useRowSelection<T>({ filter, list, id, ms, load }: Source<T>): RowSelection<T> {
  const selection = useSelection(filter, list);
  const { all, ids, lock, has } = selection;
  const seen = useMemo(() => new Map<string, T>(), [filter]);
  const allAt = selection.allAt + clockOffset.peek();
  useLayoutEffect(() => {
    const shown = lock ? [] : (list.data?.items ?? []);
    const late = shown.filter((row) => !seen.has(id(row)) && ms(row) > allAt);
    for (const row of shown) seen.set(id(row), row);
    if (all && late.length) selection.tick(late.map(id), false);
  }, [list.data, lock]);
  const newestFirst = (a: T, b: T) => ms(b) - ms(a) || Number(BigInt(id(b)) - BigInt(id(a)));
  const ticked = () => [...seen.values()].filter((row) => has(id(row))).sort(newestFirst);
  const end = () => Math.max(allAt, ...ticked().slice(0, 1).map(ms));
  return {
    ...selection,
    filter,
    hasRows: Boolean(list.data?.items.length),
    async rows(signal, more) {
      if (!all) return ticked();
      const last = end();
      const query = { ...more, filter, 'for-action': true };
      const found = await allRows((page) => load({ ...page, ...query }, signal));
      return found.filter((row) => has(id(row)) && ms(row) <= last);
    },
    async download(name, path) {
      if (ids.length > NAMED_IN_URL)
        throw new Error(
          `At most ${NAMED_IN_URL} rows can be ticked or unticked for an export. Use a filter.`,
        );
      if (!all && ids.length)
        return startDownload(name, apiUrl(path, { query: { ids: ids.join() } }));
      // The browser would show a refused filter only as a failed download.
      await load({ filter, limit: 1, 'for-action': true });
      const until = all ? ` until:${new Date(end() + 1).toISOString()}` : '';
      startDownload(name, apiUrl(path, { query: { filter: filter + until, except: ids.join() } }));
    },
  };
}
