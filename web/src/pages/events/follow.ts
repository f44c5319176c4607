// SPDX-License-Identifier: Apache-2.0
// Keeps events up to date. The MTA is asked only for what is new, unless acknowledgements change.
import { useEffect, useRef, useState } from 'preact/hooks';
import { call, type Answer } from '../../api.ts';
import type { Query } from '../../format.ts';
import { recoveries, useLiveEvents } from '../../live.ts';
import { useSearch } from '../../search.ts';
import { notesChanged } from './notes-changed.ts';
import { collect, joinGroups } from './search.ts';
import { isOpen } from './words.tsx';

const PAGE = 200;
const GATHER_MS = 500;
/** So that a period such as since:-1h moves on, and an open page does not grow for ever. */
const AFRESH_MS = 300_000;

/** Calls `react` soon after new events, once for many. */
function useNewEvents(react: () => void): void {
  const timer = useRef(0);
  useEffect(() => () => clearTimeout(timer.current), []);
  useLiveEvents(() => {
    timer.current ||= window.setTimeout(() => {
      timer.current = 0;
      react();
    }, GATHER_MS);
  });
}

export type Rows = Answer<'GET /v1/events/groups'> & { grouped: boolean };

/** A single event is a group of one. */
async function askFor(grouped: boolean, query: Query, signal: AbortSignal): Promise<Rows> {
  if (grouped) return { ...(await call('GET /v1/events/groups', { query, signal })), grouped };
  const found = await call('GET /v1/events/search', { query, signal });
  const items = found.items.map((last) => ({
    count: 1,
    unacknowledged: Number(isOpen(last)),
    'first-ms': last['time-ms'],
    last,
  }));
  return { ...found, items, grouped };
}

export function useEvents(filter: string, grouped: boolean, page = PAGE) {
  const question = `${grouped} ${filter}`;
  const version = `${question} ${notesChanged.value} ${recoveries.value}`;
  const [more, setMore] = useState({ question, wanted: page });
  const known = useRef<{ version: string; at: number; rows: Rows; more: unknown }>(undefined);

  const joined = (rows: Rows) => (grouped ? { ...rows, items: joinGroups(rows.items) } : rows);

  async function load(signal: AbortSignal, report: (partial: Rows) => void): Promise<Rows> {
    const limit = grouped ? null : page;
    const ask = (cursor?: number, after?: number) =>
      askFor(grouped, { filter, limit, cursor, after }, signal);
    const last = known.current;
    const old = last?.version === version && Date.now() - last.at < AFRESH_MS ? last : undefined;
    let rows = await ask(undefined, old?.rows.newest);
    const continues = old && !rows.next;
    if (continues)
      rows = { ...old.rows, items: rows.items.concat(old.rows.items), newest: rows.newest };
    if (!continues || old.more !== more)
      rows = await collect(ask, more.question === question ? more.wanted : page, {
        begun: rows,
        report: (partial) => report(joined(partial)),
      });
    rows = joined(rows);
    known.current = { version, at: continues ? old.at : Date.now(), rows, more };
    return rows;
  }

  const list = useSearch(question, load, { on: [version, more], every: AFRESH_MS });
  useNewEvents(list.refresh);
  function loadMore() {
    if (list.data?.next) setMore({ question, wanted: list.data.items.length + page });
  }
  return { ...list, loadMore };
}
