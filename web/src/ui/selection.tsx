// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { count } from '../format.ts';
import type { Resource } from '../resource.ts';
import { Button } from './button.tsx';

export interface Selection {
  /** All that match, loaded or not, apart from `ids`. */
  all: boolean;
  /** When all were selected, by the browser's clock. Otherwise 0. */
  allAt: number;
  /** The ticked rows or, if `all`, the unticked ones. */
  ids: readonly string[];
  isEmpty: boolean;
  /** Why nothing can be selected or acted on at present. */
  lock?: string;
  has: (id: string) => boolean;
  tick: (ids: readonly string[], on: boolean) => void;
  selectAll: () => void;
  clear: () => void;
}

/** While a list loads, or after an error, its rows may be those of another filter. */
function lockOf(list?: Resource<unknown>) {
  if (list?.error) return list.error.body.filter ? 'Correct the filter first' : list.error.message;
  return list?.loading ? 'The list is loading' : undefined;
}

/** It ends when `scope`, usually the filter, changes: "all" must never come to mean other rows. */
export function useSelection(scope = '', list?: Resource<unknown>): Selection {
  const none = { scope, all: false, allAt: 0, ids: new Set<string>() };
  const [state, setState] = useState(none);
  if (state.scope !== scope) setState(none);
  const { ids, all, allAt } = state.scope === scope ? state : none;
  const lock = lockOf(list);
  function tick(changed: readonly string[], on: boolean) {
    const next = new Set(ids);
    for (const id of changed) next[on === all ? 'delete' : 'add'](id);
    if (!lock) setState({ scope, all, allAt, ids: next });
  }
  return {
    all,
    allAt,
    ids: [...ids],
    isEmpty: !all && !ids.size,
    lock,
    has: (id) => all !== ids.has(id),
    tick,
    selectAll: () => setState({ ...none, all: !lock, allAt: lock ? 0 : Date.now() }),
    clear: () => setState(none),
  };
}

export const selectedOf = ({ all, ids }: Selection, total: number): number =>
  all ? Math.max(0, total - ids.length) : ids.length;

function selectedText(selection: Selection, total?: number): string {
  const { all, ids } = selection;
  if (all && total === undefined) return `All matches${ids.length ? ` but ${ids.length}` : ''}`;
  const selected = selectedOf(selection, total ?? 0);
  return selected ? count(selected) : 'None';
}

/** "2 selected, select all 31"; the children are the actions. */
export function SelectionBar(props: {
  selection: Selection;
  /** Absent if the list would have to be searched to its end. */
  total?: number;
  children: ComponentChildren;
}) {
  const { selection, total } = props;
  const isWhole =
    total === undefined
      ? selection.all && !selection.ids.length
      : selectedOf(selection, total) >= total;
  return (
    <div class="selection-bar row">
      <span class="dim" role="status">
        {selectedText(selection, total)} selected
      </span>
      {!isWhole && !selection.lock && (
        <Button kind="quiet" small onClick={selection.selectAll}>
          Select all {total === undefined ? 'matches' : count(total)}
        </Button>
      )}
      <div class="actions">{props.children}</div>
    </div>
  );
}
