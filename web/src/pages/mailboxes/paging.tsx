// SPDX-License-Identifier: Apache-2.0
// Lists that are shown a hundred rows at a time.
import { useState } from 'preact/hooks';
import { count, type Query } from '../../format.ts';
import { useLoad } from '../../resource.ts';
import { useSearch, type Results } from '../../search.ts';
import { Button } from '../../ui/index.ts';

const ROWS = 100;

interface Page<T> extends Results {
  items: T[];
  next: string | null;
  total?: number;
}

/**
 * Only the plain list reloads by itself: a search may examine 100,000 rows. Each question about an
 * `audited` list leaves an event, so that is neither reloaded nor counted.
 */
export function usePaging<T>(
  { filter, sort }: { filter: string; sort: string },
  load: (query: Query, signal: AbortSignal) => Promise<Page<T>>,
  on: readonly unknown[],
  { audited = false, countable = true } = {},
) {
  const view = JSON.stringify([filter, sort]);
  const [turned, setTurned] = useState({ view, cursors: [] as string[] });
  const cursors = turned.view === view ? turned.cursors : [];
  async function fill(signal: AbortSignal, report: (partial: Page<T>) => void): Promise<Page<T>> {
    let page: Page<T> = { items: [], next: cursors.at(-1) ?? null };
    for (;;) {
      const part = await load(
        { filter, sort, cursor: page.next, limit: ROWS - page.items.length },
        signal,
      );
      page = { ...part, items: page.items.concat(part.items) };
      if (!page.next || page.items.length >= ROWS) return page;
      report(page);
    }
  }
  const list = useSearch(JSON.stringify([view, cursors.at(-1)]), fill, {
    every: filter || sort || audited ? 0 : 3000,
    on,
  });
  const next = list.unfinished?.isCancelled ? null : list.data?.next;
  const paged = Boolean(next) || cursors.length > 0;
  // Asked for apart, so that the rows do not wait for it.
  const counted = useLoad(
    paged && countable && !audited ? `total ${filter}` : null,
    async (signal) => ({ filter, ...(await load({ filter, total: true, limit: 1 }, signal)) }),
    { on },
  ).data;
  const ofAllPages = counted?.filter === filter ? counted.total : undefined;
  const total = paged ? ofAllPages : list.data?.items.length;
  const before = cursors.length * ROWS;
  const pager = paged && (
    <div class="row control">
      <Button
        small
        repeats
        disabled={!cursors.length}
        onClick={() => setTurned({ view, cursors: cursors.slice(0, -1) })}
      >
        Previous
      </Button>
      <small>
        {count(before + 1)}–{count(before + (list.data?.items.length || 1))}
        {total !== undefined && ` of ${count(total)}`}
      </small>
      <Button
        small
        repeats
        disabled={!next || list.loading}
        onClick={() => next && setTurned({ view, cursors: [...cursors, next] })}
      >
        Next
      </Button>
    </div>
  );
  return { list, pager, total };
}
