// SPDX-License-Identifier: Apache-2.0
// The selection bar of a list that is shown a page at a time, and the dialogs of its actions.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Query } from '../../format.ts';
import { useLoad, type Resource } from '../../resource.ts';
import type { Need } from '../../session.ts';
import { Button, SelectionBar } from '../../ui/index.ts';
import type { RowSelection } from './rows.ts';

export interface SelectedProps<T> {
  /** Newest first. */
  rows: Pick<Resource<T[]>, 'data' | 'error' | 'loading'>;
  filter?: string;
  onClose: () => void;
  /** Called before onClose, unless the dialog was cancelled. */
  onDone: () => void;
}

interface Action<T> {
  label: string;
  /** Further parameters of the search for all matches. */
  query?: Query;
  dialog: (props: SelectedProps<T>) => ComponentChildren;
}

export function BulkBar<T>(props: {
  need: Need;
  selection: RowSelection<T>;
  total?: number;
  actions: Action<T>[];
  /** Further buttons. */
  children?: ComponentChildren;
}) {
  const { need, selection, total } = props;
  const [chosen, choose] = useState<Action<T> & { selection: RowSelection<T> }>();
  const rows = useLoad(chosen?.label ?? null, async (signal) =>
    chosen ? chosen.selection.rows(signal, chosen.query) : [],
  );
  const disabled = selection.lock ?? (selection.isEmpty && 'Select rows first');
  return (
    <>
      {selection.hasRows && (
        <SelectionBar {...{ selection, total }}>
          {props.children}
          {props.actions.map((action) => (
            <Button
              key={action.label}
              {...{ need, disabled }}
              onClick={() => choose({ ...action, selection })}
            >
              {action.label}
            </Button>
          ))}
        </SelectionBar>
      )}
      {chosen?.dialog({
        rows,
        filter: chosen.selection.filter,
        onClose: () => choose(undefined),
        onDone: selection.clear,
      })}
    </>
  );
}
