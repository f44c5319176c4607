// SPDX-License-Identifier: Apache-2.0
// The columns of a grid: widths, head and cells.
import type { ComponentChildren } from 'preact';
import { param, setParams } from '../router.ts';
import type { Selection } from './selection.tsx';
import { Text } from './values.tsx';

export interface Column<T> {
  title: string;
  /** A string is shown as <Text>. */
  cell: (row: T) => ComponentChildren;
  /** In px; with `grow` the least. Absent: 100, growing. */
  width?: number;
  /** Its share of the room that is left. */
  grow?: number;
  numeric?: boolean;
  /** Its title sets the parameter `sort` of the URL to this, then to "-" and this. */
  sort?: string;
  /** Without the "-", that order has the greatest first. */
  descends?: boolean;
  /** Left out, last first, if there is no room. */
  optional?: boolean;
  /** Long text continues on further lines instead of being cut off. Not for very long lists. */
  wraps?: boolean;
}

const TICK_WIDTH = 32;
const least = ({ width = 100 }: { width?: number }) => width;
const readable = ({ width = 150 }: { width?: number }) => width;

export function fitColumns<T>(all: readonly Column<T>[], room: number, ticks: boolean) {
  let columns = all;
  const needed = (width: (column: Column<T>) => number) =>
    columns.reduce((sum, column) => sum + width(column), ticks ? TICK_WIDTH : 0);
  for (const spare of all.filter((column) => column.optional).reverse()) {
    if (needed(readable) > room) columns = columns.filter((column) => column !== spare);
  }
  const tracks = columns.map(
    (column) => `minmax(${least(column)}px, ${column.grow ?? (column.width ? 0 : 1)}fr)`,
  );
  if (ticks) tracks.unshift(`${TICK_WIDTH}px`);
  return {
    columns,
    fits: needed(least) <= room,
    style: { '--columns': tracks.join(' '), '--least': `${needed(least)}px` },
  };
}

/** A row of a narrow grid: a line of short facts, and below it the text. */
export function Card(props: { facts: ComponentChildren; children: ComponentChildren }) {
  return (
    <div class="grid-card">
      <div class="grid-facts">{props.facts}</div>
      {props.children}
    </div>
  );
}

export function HeadRow<T>({
  columns,
  selection,
  sorted = param('sort'),
}: {
  columns: readonly Column<T>[];
  selection?: Selection;
  sorted?: string;
}) {
  return (
    <div role="row" aria-rowindex={1} class="grid-head">
      {selection && (
        <div role="columnheader" class="grid-tick">
          <label>
            <input
              type="checkbox"
              checked={selection.all && !selection.ids.length}
              disabled={Boolean(selection.lock)}
              indeterminate={selection.ids.length > 0}
              onChange={
                selection.all && !selection.ids.length ? selection.clear : selection.selectAll
              }
            />
            <span class="unseen">Select all</span>
          </label>
        </div>
      )}
      {columns.map(({ title, numeric, sort, descends = false }) => (
        <div
          key={title}
          role="columnheader"
          class={numeric ? 'numeric' : undefined}
          aria-sort={
            sorted.replace(/^-/, '') !== sort
              ? undefined
              : sorted.startsWith('-') === descends
                ? 'ascending'
                : 'descending'
          }
        >
          {sort ? (
            <button
              type="button"
              onClick={() => setParams({ sort: sorted === sort ? `-${sort}` : sort })}
            >
              {title}
            </button>
          ) : (
            title || <span class="unseen">Actions</span>
          )}
        </div>
      ))}
    </div>
  );
}

function titleIfCut({ currentTarget: cell }: { currentTarget: HTMLElement }): void {
  cell.title = cell.scrollWidth > cell.clientWidth ? cell.innerText : '';
}

export function Cells<T>({ columns, row }: { columns: readonly Column<T>[]; row: T }) {
  return (
    <>
      {columns.map(({ title, numeric, wraps, cell }) => {
        const value = cell(row);
        return (
          <div
            key={title}
            role="gridcell"
            class={numeric ? 'numeric' : undefined}
            data-wraps={wraps}
            onMouseEnter={titleIfCut}
          >
            {typeof value === 'string' ? <Text>{value}</Text> : value}
          </div>
        );
      })}
    </>
  );
}

export function Tick(props: {
  selection: Selection;
  id: string;
  toggle: (range: boolean) => void;
}) {
  return (
    <div role="gridcell" class="grid-tick">
      <label>
        <input
          type="checkbox"
          aria-label="Select"
          tabIndex={-1}
          checked={props.selection.has(props.id)}
          disabled={Boolean(props.selection.lock)}
          onClick={(event) => props.toggle(event.shiftKey)}
        />
      </label>
    </div>
  );
}
