// SPDX-License-Identifier: Apache-2.0
// The row of a grid that has the focus, and the keys that move it and select with it.
import type { RefObject } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Keys } from '../keys.ts';
import type { Selection } from './selection.tsx';

const PAGE_ROWS = 15;

export function useCursor(
  grid: RefObject<HTMLElement | null>,
  ids: readonly string[],
  selection?: Selection,
) {
  const [id, setId] = useState<string>();
  const anchor = useRef<string>(undefined);
  const index = id === undefined ? -1 : ids.indexOf(id);
  const [moves, setMoves] = useState(0);
  useLayoutEffect(() => {
    const row = grid.current?.querySelector<HTMLElement>('[role=row][tabindex="0"]');
    if (!moves || !row) return;
    row.focus({ preventScroll: true });
    row.scrollIntoView({ block: 'nearest' });
  }, [moves]);

  function select(from: number, to: number, on: boolean) {
    selection?.tick(ids.slice(Math.max(0, Math.min(from, to)), Math.max(from, to) + 1), on);
  }
  function move(wanted: number, extend = false) {
    const to = Math.max(0, Math.min(wanted, ids.length - 1));
    if (extend) select(index, to, true);
    setId(ids[to]);
    setMoves(moves + 1);
  }
  function toggle(at: number, range = false) {
    const from = range ? ids.indexOf(anchor.current ?? '') : -1;
    select(from < 0 ? at : from, at, !selection?.has(ids[at] ?? ''));
    anchor.current = ids[at];
    move(at);
  }
  function onKeyDown(event: KeyboardEvent) {
    const step = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: PAGE_ROWS,
      PageUp: -PAGE_ROWS,
      End: Infinity,
      Home: -Infinity,
    }[event.key];
    if (step) move(index + step, event.shiftKey);
    else if (event.key === ' ') toggle(index, event.shiftKey);
    else if (event.key === 'Escape' && selection?.isEmpty === false) selection.clear();
    else return;
    event.preventDefault();
  }
  const keys: Keys = {
    j: ['Next row', () => move(index + 1)],
    k: ['Previous row', () => move(index - 1)],
    ...(selection && {
      x: ['Select the row', () => toggle(Math.max(0, index))],
      X: ['Select up to this row', () => toggle(Math.max(0, index), true)],
      a: ['Select all matching rows', selection.all ? selection.clear : selection.selectAll],
    }),
  };
  return { index, setId, toggle, onKeyDown, keys };
}

export type Cursor = ReturnType<typeof useCursor>;
