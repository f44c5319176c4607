// SPDX-License-Identifier: Apache-2.0
// Keeps the progress of a resend in the browser, so that it can continue after a reload. The
// selection is kept too, because repeating the search would also find the new copies.
import type { Item } from './plan.ts';

export interface Unfinished {
  /** With the same key, the request that was interrupted can be repeated safely. */
  key: string;
  ids: Api.Id[];
}

const runEntry = (name: string) => `bulk-run ${name}`;
const positionEntry = (name: string) => `bulk-position ${name}`;

/** Without storage, a run still works, but cannot be continued after a reload. */
function withStorage<T>(action: (storage: Storage) => T): T | undefined {
  try {
    return action(localStorage);
  } catch {
    return undefined;
  }
}

export function savePosition(name: string, at: number): void {
  withStorage((storage) => storage.setItem(positionEntry(name), String(at)));
}

export function forgetRun(name: string): void {
  withStorage((storage) => {
    storage.removeItem(runEntry(name));
    storage.removeItem(positionEntry(name));
  });
}

export function saveRun(name: string, run: Unfinished): void {
  forgetRun(name);
  withStorage((storage) => storage.setItem(runEntry(name), JSON.stringify(run)));
}

/** If the plan includes remaining items of an unfinished run, returns a plan for only those. */
export function resumeRun<R>(name: string, plan: Item<R>[]) {
  return withStorage((storage) => {
    const saved = storage.getItem(runEntry(name));
    if (!saved) return undefined;
    const { key, ids } = JSON.parse(saved) as Unfinished;
    const remaining = new Set(ids.slice(Number(storage.getItem(positionEntry(name)))));
    if (!plan.some(({ id }) => remaining.has(id))) return undefined;
    const skip = 'already handled, or not in the original selection';
    return { key, plan: plan.map((item) => (remaining.has(item.id) ? item : { ...item, skip })) };
  });
}
