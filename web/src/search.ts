// SPDX-License-Identifier: Apache-2.0
// Lists that may take long to load, so they report their progress and can be cancelled.
import { useEffect, useState } from 'preact/hooks';
import { useLoad, type Refresh, type Resource } from './resource.ts';

const SLOW_MS = 1000;

export interface Results {
  items: unknown[];
  /** The time back to which the records have been searched. */
  'reached-ms'?: number;
  /** Why the filter may have matched nothing. <Loaded> displays them. */
  hints?: string[];
}

export interface Search<T> extends Resource<T> {
  /** Present while the search is slow, and after it was cancelled. <Loaded> displays it. */
  unfinished?: { isCancelled: boolean; partial?: Results; cancel: () => void };
}

interface Run<T> {
  question: string;
  isSlow?: boolean;
  partial?: T;
}

/** Like useLoad(). Before each further request, `load` passes its results so far to `report`. */
export function useSearch<T extends Results>(
  question: string,
  load: (signal: AbortSignal, report: (partial: T) => void) => Promise<T>,
  refresh: Refresh = {},
): Search<T> & {
  /** Like reload(), but a cancelled search stays cancelled. */
  refresh: () => void;
} {
  const [run, setRun] = useState<Run<T>>();
  const [cancelled, setCancelled] = useState<Run<T>>();
  const restart = () => setCancelled(undefined);
  useEffect(restart, [question, ...(refresh.on ?? [])]);

  async function loadWithProgress(signal: AbortSignal): Promise<T> {
    function update(change: Partial<Run<T>>) {
      if (!signal.aborted) setRun((old) => ({ ...old, ...change, question }));
    }
    setRun(undefined);
    const timer = setTimeout(() => update({ isSlow: true }), SLOW_MS);
    try {
      return await load(signal, (partial) => update({ partial }));
    } finally {
      clearTimeout(timer);
      if (!signal.aborted) setRun(undefined);
    }
  }
  function cancel() {
    setCancelled(run);
    setRun(undefined);
  }

  // Withdrawing the question aborts the request, and also stops periodic reloads.
  const isCancelled = cancelled?.question === question;
  const loaded = useLoad(isCancelled ? null : question, loadWithProgress, refresh);
  const list = { ...loaded, refresh: loaded.reload };
  if (isCancelled) {
    const { partial } = cancelled;
    // An empty list would be displayed as "no matches", which is not known yet.
    const found = partial?.items.length ? { data: partial, view: question } : {};
    return { ...list, ...found, reload: restart, unfinished: { isCancelled, partial, cancel } };
  }
  if (run?.question !== question || !run.isSlow) return list;
  // A notice that appeared with each periodic reload would keep moving the rows.
  const isPeriodicReload = refresh.every && !list.loading && !run.partial;
  if (isPeriodicReload) return list;
  // The results of the previous question must not be mistaken for those of this one.
  const data = list.loading ? undefined : list.data;
  return { ...list, data, unfinished: { isCancelled, partial: run.partial, cancel } };
}
