// SPDX-License-Identifier: Apache-2.0
// Queues: all that waits, in one list.
import { useEffect, useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { count, nameOf, plural } from '../../format.ts';
import { live } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { useApi } from '../../resource.ts';
import { param, setParams, url, withParams } from '../../router.ts';
import { useSearch } from '../../search.ts';
import { iso } from '../../time.ts';
import {
  Button,
  CopyAsCtl,
  downloadCsv,
  Empty,
  FilterBox,
  Grid,
  Loaded,
  PageHead,
  selectedOf,
  SelectionBar,
  Split,
  Tabs,
  useSelection,
  type Selection,
} from '../../ui/index.ts';
import { allRows } from '../bulk/plan.ts';
import { Message } from '../message/message.tsx';
import { card, COLUMNS, stateName } from './item.tsx';
import { Jobs, queueChanges, withoutLater } from './jobs.tsx';
import { OrderButtons } from './orders.tsx';
import { Retry } from './retry.tsx';

const PAGE_ROWS = 100;
const MOST_ROWS = 10_000; // of one answer
const STATES = { ready: 'Queued', deferred: 'Deferred', held: 'Held', sending: 'Sending' };
const CHIPS = {
  'Urgent and late': 'priority:urgent age>10m',
  'Older than 1 h': 'age>1h',
  'Expiring soon': 'expires<12h',
  Large: 'size>5M',
  Reports: 'kind:report',
  Quarantine: 'kind:quarantine',
};

type Question = { filter: string; state?: Api.ItemState; sort: string };

const keyOf = <T extends object>(table: T, name: string) =>
  Object.hasOwn(table, name) ? (name as keyof T) : undefined;

/**
 * The MTA looks at every item for each answer, so the dearer an answer, the rarer the question. A short
 * queue cannot make an answer dear: if that one was slow, the line or a busy machine was the cause.
 */
function secondsBetweenLoads(queued: number, tookSeconds: number): number {
  return Math.round(Math.max(3, queued / 5000, Math.min(60 * tookSeconds, queued / 100)));
}

function useQueue(question: Question) {
  const view = JSON.stringify(question);
  const [wanted, setWanted] = useState({ view, limit: PAGE_ROWS });
  const [tookSeconds, setTookSeconds] = useState(0);
  const limit = wanted.view === view ? wanted.limit : PAGE_ROWS;
  const seconds = secondsBetweenLoads(live.status.value?.queued ?? 0, tookSeconds);
  async function load(signal: AbortSignal): Promise<Api.QueuePage> {
    const began = performance.now();
    const filter = withoutLater(question.filter, selection.allAt);
    const page = await call('GET /v1/queue', { query: { ...question, filter, limit }, signal });
    setTookSeconds(Math.floor((performance.now() - began) / 1000));
    return page;
  }
  const list = useSearch(view, load, { every: seconds * 1000, on: [limit, queueChanges.value] });
  const selection = useSelection(JSON.stringify([question.filter, question.state]), list);
  // Otherwise "all" would go on hiding new mail after the selected mail has left.
  useEffect(() => {
    if (selection.all && list.data?.total === 0) selection.clear();
  }, [list.data]);
  function more() {
    if (list.data?.next) setWanted({ view, limit: Math.min(2 * limit, MOST_ROWS) });
  }
  return { list, selection, more, answered: list.view === view };
}

async function exportCsv(question: Question, selection: Selection) {
  const matches = await allRows((query) => {
    const filter = withoutLater(question.filter, selection.allAt);
    return call('GET /v1/queue', { query: { ...question, ...query, filter, limit: MOST_ROWS } });
  });
  const items = matches.filter(({ id }) => selection.isEmpty || selection.has(id));
  const members = [
    'mts-id',
    'kind',
    'priority',
    'state',
    'originator',
    'recipient',
    'recipients',
    'content-length',
    'waits-for',
    'reason',
  ] as const;
  const rows = items.map((item) => [
    iso(item['arrival-ms']),
    nameOf(item.connector),
    ...members.map((name) => item[name]),
  ]);
  downloadCsv('queue.csv', [['arrival', 'connector', ...members], ...rows]);
}

function StateTabs({ counts, state }: { counts?: Api.QueuePage['counts']; state?: string }) {
  const tab = (id: string, label: string, n?: number) => ({
    id,
    label,
    count: n,
    href: withParams({ state: id }),
  });
  const all = counts && Object.values(counts).reduce((sum, n) => sum + n);
  const tabs = Object.entries(STATES).map(([id, label]) =>
    tab(id, label, counts?.[id as Api.ItemState]),
  );
  return <Tabs label="State" current={state ?? ''} tabs={[tab('', 'All', all), ...tabs]} />;
}

function Nothing({ narrowed, total }: { narrowed: boolean; total: number }) {
  const queued = live.status.value?.queued;
  // On a busy MTA, all items that were counted may have left before their rows were read.
  if (total) {
    return (
      <Empty title="The queue is changing too quickly to be listed">
        The list is reloaded every few seconds.
      </Empty>
    );
  }
  if (!narrowed || !queued) {
    return (
      <Empty title="No queued messages" action={<a href="/track">Track past messages</a>}>
        Messages appear here until the next MTA has accepted them.
      </Empty>
    );
  }
  return (
    <Empty
      title={`No matching messages (${count(queued)} in the queue)`}
      action={<Button onClick={() => setParams({ q: null, state: null })}>Show all</Button>}
    >
      {param('state') === 'deferred' &&
        'Mail that is waiting for a connection is listed under Queued.'}
    </Empty>
  );
}

function List({ open }: { open?: Api.Id }) {
  const matching = { filter: param('q'), state: keyOf(STATES, param('state')) };
  const { filter, state } = matching;
  const question = { ...matching, sort: param('sort') || 'age' };
  const { list, selection, more, answered } = useQueue(question);
  const fields = useApi('GET /v1/queue/fields').data;
  const [cursor, setCursor] = useState<Api.Id>();
  const total = (answered && list.data?.total) || 0;
  const queued = live.status.value?.queued;
  const ids = [...selection.ids];
  const except = ids.length ? ids : undefined;
  return (
    <>
      <PageHead title="Queues" note={queued ? plural(queued, 'message') : undefined}>
        <CopyAsCtl
          args={[
            'queue',
            'list',
            ...(filter ? ['--filter', filter] : []),
            ...(state ? ['--state', stateName(state)] : []),
          ]}
        />
        {!open && <Retry target={matching} />}
        <Button disabled={!total} onClick={() => exportCsv(question, selection)}>
          Export CSV
        </Button>
      </PageHead>
      <FilterBox
        placeholder="Filter, for example to:smith connector:paris age>10m"
        {...{ fields }}
        chips={CHIPS}
        error={list.error}
      />
      <StateTabs counts={list.data?.counts} state={state} />
      <Loaded resource={list}>
        {(page) => (
          <Grid
            main
            label="Queued messages"
            columns={COLUMNS}
            card={card}
            rows={page.items}
            sorted={question.sort}
            id={(item) => item.id}
            href={(item) => `/queue/${item.id}${url.value.search}`}
            current={open}
            selection={open ? undefined : selection}
            onCursor={(item) => setCursor(item?.id)}
            view={list.view}
            onMore={more}
            total={page.total}
            empty={<Nothing narrowed={Boolean(filter || state)} total={page.total} />}
          />
        )}
      </Loaded>
      {list.data?.next && list.data.items.length >= MOST_ROWS && (
        <small>
          The list is limited to {count(MOST_ROWS)} rows. Filters, actions and exports are not
          subject to this limit.
        </small>
      )}
      {selection.all && <small>New mail is not listed until you clear the selection.</small>}
      {!open && Boolean(list.data?.total || queued) && (
        <SelectionBar {...{ selection, total }}>
          <OrderButtons
            target={selection.all ? { ...matching, except, allAt: selection.allAt } : { ids }}
            count={selection.lock ? 0 : selectedOf(selection, total)}
            filter={state ? `${filter} state:${stateName(state)}`.trim() : filter}
            cursor={selection.lock || !selection.isEmpty ? undefined : cursor}
            onBegun={selection.clear}
          />
        </SelectionBar>
      )}
    </>
  );
}

export default function Queues({ path: [id] }: PageProps) {
  return (
    <>
      <Jobs />
      <Split detail={id && <Message key={id} id={id} />}>
        <List open={id} />
      </Split>
    </>
  );
}
