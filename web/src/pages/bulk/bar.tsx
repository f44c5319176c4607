// SPDX-License-Identifier: Apache-2.0
// The selection bar of a list whose total is not known until it has been searched to its end.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { count, type Query } from '../../format';
import { useLoad, type Resource } from '../../resource';
import type { Need } from '../../session';
import { Button, type Selection } from '../../ui';
import { allRows } from './plan';

export interface SelectedProps<T> {
  /** In the order of the list. */
  rows: Resource<T[]>;
  onClose: () => void;
  onDone: () => void;
}

export interface ListProps<T> {
  filter: string;
  selection: Selection;
  shown?: T[];
}

interface BulkBarProps<T> extends Omit<ListProps<T>, 'filter'> {
  label: string;
  need: Need;
  id: (row: T) => string;
  /** Loads a page of the rows that match the filter. */
  load: (query: Query, signal: AbortSignal) => Promise<{ items: T[]; next: string | null }>;
  dialog: (props: SelectedProps<T>) => ComponentChildren;
}

export function BulkBar<T>({
  label,
  need,
  selection,
  shown = [],
  id,
  load,
  dialog,
}: BulkBarProps<T>) {
  const [chosen, choose] = useState<T[] | 'all'>();
  const ticked = shown.filter((row) => selection.has(id(row)));
  const rows = useLoad(chosen ? 'selection' : null, async (signal) =>
    Array.isArray(chosen)
      ? chosen
      : await allRows((query) => load({ ...query, 'for-action': true }, signal)),
  );
  const number = ticked.length ? count(ticked.length) : 'None';
  return (
    <>
      {shown.length > 0 && (
        <div class="selection-bar row">
          <span class="dim" role="status">
            {selection.all ? 'All matches' : number} selected
          </span>
          {!selection.all && (
            <Button kind="quiet" small onClick={selection.selectAll}>
              Select all matches
            </Button>
          )}
          <div class="actions">
            <Button
              need={need}
              disabled={!ticked.length && 'Select rows first'}
              onClick={() => choose(selection.all ? 'all' : ticked)}
            >
              {label}
            </Button>
          </div>
        </div>
      )}
      {chosen &&
        dialog({
          rows,
          onClose: () => choose(undefined),
          onDone: selection.clear,
        })}
    </>
  );
}
