// SPDX-License-Identifier: Apache-2.0
// Lists that are shown a hundred rows at a time.
import { useState } from 'preact/hooks';
import { count, type Query } from '../../format';
import { useLoad } from '../../resource';
import { Button } from '../../ui';

const ROWS = 100;

interface Page<T> {
  items: T[];
  next: string | null;
}

/** Only the unfiltered list reloads by itself: a search may examine 100,000 rows. */
export function usePaging<T>(
  filter: string,
  load: (query: Query, signal: AbortSignal) => Promise<Page<T>>,
  on: readonly unknown[],
) {
  const [turned, setTurned] = useState({ filter, cursors: [] as string[] });
  const cursors = turned.filter === filter ? turned.cursors : [];
  async function fill(signal: AbortSignal): Promise<Page<T>> {
    const page: Page<T> = { items: [], next: cursors.at(-1) ?? null };
    do {
      const part = await load(
        { filter, cursor: page.next, limit: ROWS - page.items.length },
        signal,
      );
      page.items.push(...part.items);
      page.next = part.next;
    } while (page.next && page.items.length < ROWS);
    return page;
  }
  const list = useLoad(JSON.stringify([filter, cursors.at(-1)]), fill, {
    every: filter ? 0 : 3000,
    on,
  });
  const next = list.data?.next;
  const pager = (next || cursors.length > 0) && (
    <div class="row control">
      <Button
        small
        disabled={!cursors.length}
        onClick={() => setTurned({ filter, cursors: cursors.slice(0, -1) })}
      >
        Previous
      </Button>
      <small>Page {count(cursors.length + 1)}</small>
      <Button
        small
        disabled={!next || list.loading}
        onClick={() => next && setTurned({ filter, cursors: [...cursors, next] })}
      >
        Next
      </Button>
    </div>
  );
  return { list, pager };
}
