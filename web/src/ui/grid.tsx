// SPDX-License-Identifier: Apache-2.0
// A list of any length: only the rows in sight are drawn.
import { signal } from '@preact/signals';
import type { ComponentChildren, RefObject } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { count } from '../format.ts';
import { useKeys } from '../keys.ts';
import { paused } from '../live.ts';
import { navigate, wall } from '../router.ts';
import { useCursor, type Cursor } from './grid-cursor.ts';
import { keepOrder, type Line } from './grid-order.ts';
import { Cells, fitColumns, HeadRow, Tick, type Column } from './grid-row.tsx';
import type { Selection } from './selection.tsx';

export interface GridProps<T> {
  label: string;
  columns: readonly Column<T>[];
  /** Replaces the columns where they have too little room, as on a phone. Returns a <Card>. */
  card?: (row: T) => ComponentChildren;
  rows: readonly T[];
  id: (row: T) => string;
  /** Where a click or Enter leads. */
  href?: (row: T) => string;
  onOpen?: (row: T) => void;
  /** The id of the row whose detail is open. */
  current?: string;
  selection?: Selection;
  /** The order of the rows, for a list that has one even without `sort` in the URL. */
  sorted?: string;
  /** The row with the cursor, for the page's own keys. */
  onCursor?: (row: T | undefined) => void;
  /**
   * The question that the rows answer (Resource.view). While it stays the same and the operator is
   * at work in the grid, rows keep their places. Absent: they are always shown as given.
   */
  view?: string;
  /** The end of the rows has come into sight. */
  onMore?: () => void;
  total?: number;
  /** The page's main list: it takes the height that is left, and the keys j, k, x, a. */
  main?: boolean;
  empty?: ComponentChildren;
}

const ROW_HEIGHT = 26; // --row
const CARDS_BELOW_WIDTH = 480;
const SPARE_ROWS = 8;
const PRINTED_ROWS = 2000;

const printing = signal(false);
addEventListener('beforeprint', () => (printing.value = true));
addEventListener('afterprint', () => (printing.value = false));

function useSight(grid: RefObject<HTMLElement | null>) {
  const [top, setTop] = useState(0);
  const [width, setWidth] = useState(Infinity);
  useLayoutEffect(() => {
    const element = grid.current;
    if (!element) return;
    const measure = () => setWidth(element.clientWidth || Infinity);
    const observer = new ResizeObserver(() => requestAnimationFrame(measure));
    measure();
    observer.observe(element);
    element.onscroll = () => setTop(Math.floor(element.scrollTop / ROW_HEIGHT));
    return () => observer.disconnect();
  }, []);
  if (printing.value) return { width, from: 0, to: PRINTED_ROWS };
  return { width, from: top - SPARE_ROWS, to: top + innerHeight / ROW_HEIGHT + SPARE_ROWS };
}

function useLines<T>(
  grid: RefObject<HTMLElement | null>,
  { rows, id, view, selection }: GridProps<T>,
) {
  const shown = useRef({ view, lines: [] as Line<T>[] });
  const [resets, setResets] = useState(0);
  // On a wall screen the pointer may rest on a row for days.
  const atWork =
    !wall.value &&
    Boolean(
      paused.value ||
      selection?.ids.length ||
      grid.current?.scrollTop ||
      grid.current?.querySelector('[role=rowgroup]:is(:hover, :focus-within)'),
    );
  const order = useMemo(() => {
    const steady = atWork && view !== undefined && view === shown.current.view;
    return keepOrder(
      steady ? shown.current.lines : [],
      rows.map((row) => ({ id: id(row), row })),
    );
  }, [rows, view, atWork, resets]);
  shown.current = { view, lines: order.lines };
  useLayoutEffect(() => void grid.current?.scrollTo(0, 0), [view, resets]);
  function showNew() {
    shown.current.lines = [];
    setResets(resets + 1);
  }
  return { ...order, showNew };
}

function Row<T>(props: GridProps<T> & { line: Line<T>; index: number; cursor: Cursor }) {
  const { line, index, cursor, selection, href, onOpen } = props;
  function open(event: MouseEvent | KeyboardEvent) {
    event.preventDefault();
    if (!href) onOpen?.(line.row);
    else if (event.ctrlKey || event.metaKey) window.open(href(line.row));
    else navigate(href(line.row));
  }
  function onClick(event: MouseEvent) {
    const control = (event.target as Element).closest('a, button, label, input, [role=row] dialog');
    if (!control && !getSelection()?.toString()) open(event);
  }
  function onKeyDown(event: KeyboardEvent) {
    if (event.target !== event.currentTarget) return;
    if (event.key === 'Enter') open(event);
    else cursor.onKeyDown(event);
  }
  return (
    <div
      role="row"
      aria-rowindex={index + 2}
      aria-selected={selection?.has(line.id)}
      aria-current={line.id === props.current || undefined}
      class={`${line.gone ? 'gone' : ''} ${href || onOpen ? 'opens' : ''}`}
      style={{ top: `${index * ROW_HEIGHT}px` }}
      tabIndex={index === Math.max(0, cursor.index) ? 0 : -1}
      onFocusIn={() => cursor.setId(line.id)}
      onClick={onClick}
      onKeyDown={onKeyDown}
    >
      {selection && (
        <Tick selection={selection} id={line.id} toggle={(range) => cursor.toggle(index, range)} />
      )}
      <Cells columns={props.columns} row={line.row} />
    </div>
  );
}

function layOut<T>({ columns, card, label, selection }: GridProps<T>, width: number) {
  const table = fitColumns(columns, width, Boolean(selection));
  if (!card || (table.fits && width >= CARDS_BELOW_WIDTH)) return table;
  return fitColumns([{ title: label, wraps: true, cell: card }], width, Boolean(selection));
}

export function Grid<T>(props: GridProps<T>) {
  const { label, selection, main } = props;
  const grid = useRef<HTMLDivElement>(null);
  const { lines, waiting, showNew } = useLines(grid, props);
  const { width, from, to } = useSight(grid);
  const cursor = useCursor(
    grid,
    useMemo(() => lines.map((line) => line.id), [lines]),
    selection,
  );
  const { columns, style, fits } = layOut(props, width);
  // On a phone, the cells of a row continue on further lines instead of leaving the screen.
  const folds = !fits && width < CARDS_BELOW_WIDTH;
  const atEnd = lines.length > 0 && to >= lines.length && !printing.value;
  useKeys(main ? cursor.keys : {});
  useEffect(() => {
    if (atEnd) props.onMore?.();
  }, [atEnd, lines.length]);
  useLayoutEffect(() => void props.onCursor?.(lines[cursor.index]?.row), [lines[cursor.index]?.id]);
  const wraps = folds || columns.some((column) => column.wraps);
  // The row with the cursor is drawn even out of sight, or it would lose the focus.
  function drawn(index: number): boolean {
    // Wrapped rows differ in height, so the browser needs all earlier rows to position one.
    if (wraps) return index < to || index <= cursor.index;
    return (index >= from && index < to) || index === Math.max(0, cursor.index);
  }
  return (
    <div class={main ? 'grid main' : 'grid'}>
      {waiting > 0 && (
        <button type="button" class="grid-new button small primary" onClick={showNew}>
          {count(waiting)} new
        </button>
      )}
      <div
        ref={grid}
        role="grid"
        aria-label={label}
        aria-rowcount={Math.max(props.total ?? 0, lines.length) + 1}
        aria-multiselectable={selection && true}
        data-folds={folds || undefined}
        hidden={!lines.length}
        style={style}
      >
        <HeadRow columns={columns} selection={selection} sorted={props.sorted} />
        <div
          role="rowgroup"
          data-wraps={wraps || undefined}
          style={{ minHeight: `${lines.length * ROW_HEIGHT}px` }}
        >
          {lines.flatMap((line, index) =>
            drawn(index) ? (
              <Row key={line.id} {...props} {...{ columns, line, index, cursor }} />
            ) : (
              []
            ),
          )}
        </div>
      </div>
      {!lines.length && props.empty}
    </div>
  );
}
