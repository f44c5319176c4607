// SPDX-License-Identifier: Apache-2.0
import { useRef, useState } from 'preact/hooks';
import { withAddresses } from '../../address.ts';
import { timeText } from '../../clock.ts';
import { count, nameOf, plural, withQuery } from '../../format.ts';
import { useKeys } from '../../keys.ts';
import { paused } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { useApi } from '../../resource.ts';
import { param, setParams, url, withParams } from '../../router.ts';
import { visible } from '../../text.ts';
import {
  Button,
  Card,
  CopyAsCtl,
  Empty,
  FilterBox,
  Grid,
  Incomplete,
  Loaded,
  PageHead,
  SelectionBar,
  Split,
  Tabs,
  Text,
  Time,
  useSelection,
  type Column,
  type Selection,
} from '../../ui/index.ts';
import { AcknowledgeDialog, type Seen } from './acknowledge.tsx';
import { Catalogue, CatalogueEntry } from './catalogue.tsx';
import { EventDetail } from './event.tsx';
import './events.css';
import { useEvents, type Rows } from './follow.ts';
import { notesChanged } from './notes-changed.ts';
import { ShiftReport } from './report.tsx';
import { exportEvents, groupKey } from './search.ts';
import { sentence, Severity } from './words.tsx';

type Row = Api.EventGroup;

const CHIPS = {
  'Not acknowledged': 'acked:no',
  Errors: 'severity:error',
  'Warnings and errors': '-severity:info',
  'Operator actions': 'user:*',
  'Last 12 hours': 'since:-12h',
};

const sum = (rows: readonly Row[], member: 'count' | 'unacknowledged' = 'count') =>
  rows.reduce((total, row) => total + row[member], 0);

function seenIn(rows: readonly Row[]): Seen {
  const open = rows.filter((row) => row.unacknowledged);
  const text = open.length === 1 && open[0] ? sentence(open[0].last) : undefined;
  return { events: open.map((row) => row.last.seq), count: sum(open, 'unacknowledged'), text };
}

function What({ last }: Row) {
  return (
    <span class={last.acknowledged && 'dim'}>
      {last.taken && (
        <>
          <span class="badge">
            <Text>{`Assigned to ${last.taken.user}`}</Text>
          </span>{' '}
        </>
      )}
      <span title={visible(withAddresses(last.text))}>
        <Text>{sentence(last)}</Text>
      </span>
    </span>
  );
}

function card(row: Row) {
  const { last } = row;
  const facts = (
    <>
      <Time ms={last['time-ms']} />
      <Severity of={last} />
      <span class="dim">No. {last.number}</span>
      {row.count > 1 && <span class="dim">{count(row.count)} times</span>}
      {!row.unacknowledged && last.acknowledged && <span class="dim">acknowledged</span>}
    </>
  );
  return (
    <Card facts={facts}>
      <What {...row} />
    </Card>
  );
}

function columns({ grouped, items }: Rows, acknowledge: (seen: Seen) => void): Column<Row>[] {
  const withDate = timeText(items.at(-1)?.last['time-ms'] ?? 0).includes(' ');
  const times: Column<Row> = {
    title: 'Count',
    width: 66,
    numeric: true,
    cell: (row) => count(row.count),
  };
  const acknowledged = (row: Row) =>
    row.unacknowledged ? (
      <Button small kind="quiet" need="operate" onClick={() => acknowledge(seenIn([row]))}>
        Acknowledge
      </Button>
    ) : (
      row.last.acknowledged && `by ${row.last.acknowledged.user}`
    );
  return [
    {
      title: grouped ? 'Last' : 'Time',
      width: withDate ? 142 : 88,
      cell: ({ last }) => <Time ms={last['time-ms']} />,
    },
    { title: 'Severity', width: 86, cell: ({ last }) => <Severity of={last} /> },
    { title: 'No.', width: 58, numeric: true, cell: ({ last }) => last.number },
    ...(grouped ? [times] : []),
    { title: 'Description', width: 280, grow: 1, wraps: true, cell: What },
    { title: 'Acknowledged', width: 122, optional: true, cell: acknowledged },
    {
      title: 'Connector',
      width: 150,
      wraps: true,
      optional: true,
      cell: ({ last }) => nameOf(String(last.fields.connector ?? '')),
    },
  ];
}

/** Holds back new events while the lists are paused, but not the results of a new search. */
function useStill(fresh: Rows, view?: string): Rows {
  const question = `${view} ${fresh.next}`;
  const held = useRef({ question, fresh, shown: fresh, notes: notesChanged.peek() });
  const acknowledged = held.current.notes !== notesChanged.peek() && held.current.fresh !== fresh;
  if (!paused.value || held.current.question !== question || acknowledged)
    held.current = { question, fresh, shown: fresh, notes: notesChanged.peek() };
  held.current.fresh = fresh;
  return held.current.shown;
}

function Totals({ rows, unseen }: { rows: Rows; unseen: number }) {
  const of = (severity: Api.Severity) =>
    sum(rows.items.filter((row) => row.last.severity === severity));
  return (
    <div class="row">
      <span class="dim">
        {plural(of('error'), 'error')}, {plural(of('warning'), 'warning')}, {count(of('info'))}{' '}
        informational{rows.next && ' so far'}
      </span>
      <div class="actions">
        {unseen > 0 && <span class="badge">{count(unseen)} new</span>}
        <Button small kind="quiet" onClick={() => (paused.value = !paused.value)}>
          {paused.value ? 'Resume' : 'Pause'}
        </Button>
      </div>
    </div>
  );
}

const rowId = (event: Api.Event, grouped: boolean) =>
  grouped ? groupKey(event) : String(event.seq);

function List(props: {
  list: ReturnType<typeof useEvents>;
  selection: Selection;
  fresh: Rows;
  seq?: string;
}) {
  const { selection } = props;
  const { view, loadMore, unfinished } = props.list;
  const { grouped } = props.fresh;
  const rows = useStill(props.fresh, view);
  const [seen, setSeen] = useState<Seen>();
  const id = ({ last }: Row) => rowId(last, grouped);
  const chosen = seenIn(rows.items.filter((row) => selection.has(id(row))));
  const current = rows.items.find(({ last }) => String(last.seq) === props.seq);
  const empty = !rows.next && (
    <Empty title="No matching events" action={<a href={withParams({ q: '' })}>Show all events</a>}>
      New events appear automatically. For the delivery status of a message, see Track.
    </Empty>
  );
  return (
    <>
      <Totals rows={rows} unseen={sum(props.fresh.items) - sum(rows.items)} />
      {rows.next && !unfinished && <Incomplete results={rows} more={loadMore} />}
      <Grid
        main
        label="Events"
        columns={columns(rows, setSeen)}
        rows={rows.items}
        {...{ id, card, view, selection, empty }}
        href={({ last }) => `/events/${last.seq}${url.value.search}`}
        current={current && id(current)}
        onMore={grouped || unfinished ? undefined : loadMore}
      />
      {!selection.isEmpty && (
        <SelectionBar selection={selection} total={rows.items.length}>
          <Button
            need="operate"
            disabled={selection.lock ?? !chosen.count}
            onClick={() => setSeen(chosen)}
          >
            Acknowledge {plural(chosen.count ?? 0, 'event')}
          </Button>
        </SelectionBar>
      )}
      {seen && (
        <AcknowledgeDialog
          seen={seen}
          onClose={() => setSeen(undefined)}
          onDone={selection.clear}
        />
      )}
    </>
  );
}

function LogBook({ seq }: { seq?: string }) {
  const q = param('q');
  const grouped = !param('each');
  const list = useEvents(q, grouped);
  const selection = useSelection(list.view, list);
  const isWanted = (event: Api.Event) => selection.isEmpty || selection.has(rowId(event, grouped));
  const fields = useApi('GET /v1/events/fields').data;
  const tabs = [
    { id: 'groups', label: 'Grouped', href: withQuery('/events', { q }) },
    { id: 'each', label: 'Ungrouped', href: withQuery('/events', { q, each: 1 }) },
    { id: 'catalogue', label: 'Catalogue', href: '/events/number' },
  ];
  useKeys({ f: ['Group or ungroup events', () => setParams({ each: grouped && 1 })] });
  return (
    <Split detail={seq && <EventDetail key={seq} seq={seq} />}>
      <PageHead title="Events">
        <CopyAsCtl args={['events', ...(grouped ? ['--groups'] : []), '--filter', q]} />
        <Button onClick={() => exportEvents(q, isWanted)}>Export CSV</Button>
        <a class="button" href="/events/report">
          Shift report
        </a>
      </PageHead>
      <Tabs label="Event views" tabs={tabs} current={grouped ? 'groups' : 'each'} />
      <FilterBox
        fields={fields}
        error={list.error}
        chips={CHIPS}
        placeholder="Keyword, or a filter such as connector:paris since:-2h"
      />
      <Loaded resource={list}>{(fresh) => <List {...{ list, selection, fresh, seq }} />}</Loaded>
    </Split>
  );
}

export default function Events({ path: [first, number] }: PageProps) {
  if (first === 'report') return <ShiftReport />;
  if (first === 'number')
    return number ? <CatalogueEntry key={number} number={number} /> : <Catalogue />;
  return <LogBook seq={first} />;
}
