// SPDX-License-Identifier: Apache-2.0
// The journal of an AFTN gateway: one search through it and the MTA's tracking, a message's way
// through both worlds, and the export.
import { useLayoutEffect, useState } from 'preact/hooks';
import { call, type Answer } from '../../api.ts';
import { plural, withQuery, type Query } from '../../format.ts';
import { useApi } from '../../resource.ts';
import { param, setParams } from '../../router.ts';
import {
  Button,
  download,
  Empty,
  Facts,
  FilterBox,
  Grid,
  Loaded,
  Notice,
  quoteValue,
  SearchProgress,
  Section,
  Split,
  State,
  Text,
  Time,
  toast,
  type Column,
} from '../../ui/index.ts';
import { BulkBar, type SelectedProps } from '../bulk/bar.tsx';
import { useRowSelection } from '../bulk/rows.ts';
import { usePaging } from '../mailboxes/paging.tsx';
import { TimeLine } from '../track/timeline.tsx';
import { ResendEntries } from './bulk.tsx';
import { Actions, ordersGiven } from './orders.tsx';
import { Tracked } from './tracked.tsx';

export const aftnHref = (...parts: string[]) => `/aftn/${parts.map(encodeURIComponent).join('/')}`;

const ROWS_ELSEWHERE = 5;
const WAYS = { 'from-aftn': 'from AFTN', 'to-aftn': 'to AFTN' };
const CHIPS = {
  Today: 'since:today',
  'From AFTN': 'direction:from-aftn',
  'To AFTN': 'direction:to-aftn',
  Distress: 'priority:ss',
};

export const priorityColumn: Column<Api.AftnEntry> = {
  title: 'Priority',
  width: 64,
  cell: (e) => (e.priority === 'SS' ? <State tone="bad">SS</State> : e.priority),
};

const COLUMNS: Column<Api.AftnEntry>[] = [
  { title: 'Time', width: 100, cell: (e) => <Time ms={e['time-ms']} /> },
  { title: 'Direction', width: 90, cell: (e) => WAYS[e.direction] },
  { title: 'Number', width: 80, cell: (e) => e.number },
  priorityColumn,
  { title: 'Origin', width: 150, cell: (e) => e.origin ?? e['subject-origin'] },
  { title: 'Addressees', width: 100, grow: 1, optional: true, cell: (e) => e.addressees },
  { title: 'Action', width: 120, grow: 2, optional: true, cell: (e) => e.action },
];

/** Its identifiers in both worlds, and its octets if the account may read them. */
export function Message({ entry: e }: { entry: Api.AftnEntry }) {
  const tracked = (id?: string) =>
    id && (
      <a href={withQuery('/track', { id })}>
        <Text>{id}</Text>
      </a>
    );
  const facts = {
    Time: (
      <>
        <Time ms={e['time-ms']} />, {WAYS[e.direction]}
      </>
    ),
    Number: e.number,
    Address: [e.priority, e.addressees].filter(Boolean).join(' '),
    Origin: e.origin,
    'MTS identifier': tracked(e['mts-id']),
    'This-IPM': e['ipm-id'],
    'Refers to': e['subject-origin'],
    'Refers to (AMHS)': tracked(e['subject-mts-id']),
    Action: e.action,
    State: e.open && <State tone="warn">not yet accepted by the receiving side</State>,
  };
  return (
    <>
      <Facts facts={facts} />
      {e.octets && <pre class="aftn-octets">{e.octets}</pre>}
    </>
  );
}

const entryHref = (gateway: string) => (e: Api.AftnEntry) =>
  withQuery(aftnHref(gateway, 'journal', e.entry), { q: param('q') });

function Entry({ gateway, id }: { gateway: string; id: Api.Id }) {
  const found = useApi(
    'GET /v1/aftn/journal/{id}',
    { path: { id }, query: { gateway } },
    { on: [ordersGiven.value] },
  );
  const back = (
    <a href={withQuery(aftnHref(gateway, 'journal'), { q: param('q') })}>Back to the list</a>
  );
  return (
    <Loaded resource={found}>
      {(e) => (
        <>
          <Section title={`Entry ${id}`} actions={back}>
            <Actions gateway={gateway} actions={e.actions} about={{ entry: id }} />
            <Message entry={e} />
            {e.cases.map((c) => (
              <a key={c.case} href={aftnHref(gateway, c.closed ? 'closed' : 'cases', c.case)}>
                Case {c.case} ({c.closed ? 'closed' : 'open'}): {c.title}
              </a>
            ))}
          </Section>
          {e.related.length > 0 && (
            <Section title="Related entries">
              <Grid
                label="Related entries"
                columns={COLUMNS}
                rows={e.related}
                id={(row) => row.entry}
                href={entryHref(gateway)}
              />
            </Section>
          )}
          {e['mts-id'] && (
            <Section title="In the AMHS">
              <TimeLine mtsId={e['mts-id']} />
            </Section>
          )}
        </>
      )}
    </Loaded>
  );
}

/** The newest entries that the same search finds at another gateway. */
function Elsewhere(props: { gateway: string; filter: string; onHits: (has: boolean) => void }) {
  const { gateway, filter } = props;
  const { list } = usePaging(
    { filter, sort: '' },
    (query, signal) => call('GET /v1/aftn/journal', { query: { ...query, gateway }, signal }),
    [],
    { countable: false },
  );
  const rows = list.data?.items.slice(0, ROWS_ELSEWHERE) ?? [];
  const all = withQuery(aftnHref(gateway, 'journal'), { q: param('q') });
  const hasHits = !list.loading && !list.error && rows.length > 0;
  useLayoutEffect(() => {
    props.onHits(hasHits);
    return () => props.onHits(false);
  }, [hasHits]);
  if (list.unfinished)
    return (
      <Section title={`In the journal of ${gateway}`}>
        <SearchProgress search={list} />
      </Section>
    );
  if (list.loading) return <p>Searching the journal of {gateway}…</p>;
  if (list.error)
    return (
      <Notice tone="warn">
        The journal of {gateway} could not be searched: <Text>{list.error.message}</Text>
      </Notice>
    );
  if (!rows.length) return null;
  return (
    <Section title={`In the journal of ${gateway}`} actions={<a href={all}>Show all</a>}>
      <Grid
        label={`Entries of ${gateway}`}
        columns={COLUMNS}
        rows={rows}
        id={(e) => e.entry}
        href={entryHref(gateway)}
      />
    </Section>
  );
}

/** Each page becomes a blob, which the browser may keep on its disk. A failure saves nothing. */
async function exportJournal(
  gateways: string[],
  filter: string,
  progress: (entries: number) => void,
): Promise<void> {
  const pages: Blob[] = [];
  let entries = 0;
  for (const gateway of gateways) {
    let cursor: Api.Id | null = null;
    if (gateways.length > 1) pages.push(new Blob([`Journal of ${gateway}\n\n`]));
    do {
      const page: Answer<'GET /v1/aftn/export'> = await call('GET /v1/aftn/export', {
        query: { gateway, filter, cursor },
      });
      pages.push(new Blob(page.items.map(({ text }) => text)));
      entries += page.items.length;
      progress(entries);
      cursor = page.next;
    } while (cursor);
  }
  download(`journal-${gateways.join('-')}.txt`, new Blob(pages, { type: 'text/plain' }));
  toast(`Exported ${plural(entries, 'entry', 'entries')} from ${gateways.join(', ')}`);
}

function ExportButton(props: { gateways: string[]; filter: string; hasSelection: boolean }) {
  const { gateways, filter, hasSelection } = props;
  const [exported, setExported] = useState(0);
  return (
    <>
      <Button
        need="contents"
        disabled={
          hasSelection
            ? 'The export covers all matches. Clear the selection first'
            : !gateways.length && 'Nothing to export'
        }
        onClick={() => exportJournal(gateways, filter, setExported).finally(() => setExported(0))}
      >
        {filter ? 'Export results' : 'Export all'}
      </Button>
      {exported > 0 && <small>{plural(exported, 'entry', 'entries')} so far</small>}
    </>
  );
}

/** A bare word is not looked for in the texts, because searching them needs a right and is logged. */
function SearchTexts({ q }: { q: string }) {
  const inTexts = q.replace(/(?<=^|\s)\w+(?=\s|$)/g, 'text:$&');
  if (inTexts === q || q.includes('"')) return null;
  return (
    <Button need="contents" onClick={() => setParams({ q: inTexts })}>
      Search the message texts
    </Button>
  );
}

export function Journal(props: { gateway: string; others: string[]; id?: Api.Id }) {
  const { gateway, others, id } = props;
  const q = param('q').trim();
  const filter = /^\[.*\]$/.test(q) ? `id:${quoteValue(q)}` : q;
  const [tracking, setTracking] = useState<string>();
  const [hits, setHits] = useState<Record<string, boolean>>({});
  const fields = useApi('GET /v1/aftn/journal/fields').data;
  async function load(query: Query, signal?: AbortSignal) {
    const page = await call('GET /v1/aftn/journal', { query: { ...query, gateway }, signal });
    setTracking(page.tracking);
    return page;
  }
  const { list, pager } = usePaging({ filter, sort: '' }, load, [ordersGiven.value], {
    countable: false,
  });
  const selection = useRowSelection({
    filter,
    list,
    load,
    id: (e) => e.entry,
    ms: (e) => e['time-ms'],
  });
  const resend = {
    label: 'Send again…',
    dialog: (chosen: SelectedProps<Api.AftnEntry>) => (
      <ResendEntries gateway={gateway} {...chosen} />
    ),
  };
  const nothing = q ? `No matching entries in the journal of ${gateway}` : 'The journal is empty';
  const withHits = [
    ...(list.data?.items.length ? [gateway] : []),
    ...others.filter((g) => hits[g]),
  ];
  return (
    <Split detail={id && <Entry key={id} gateway={gateway} id={id} />}>
      <FilterBox
        fields={fields}
        error={list.error}
        chips={CHIPS}
        placeholder="Origin, AFTN address, sequence number (BIA0123) or MTS identifier"
      />
      {filter &&
        list.error?.status !== 400 &&
        others.map((name) => (
          <Elsewhere
            key={name}
            gateway={name}
            filter={filter}
            onHits={(has) => setHits((old) => ({ ...old, [name]: has }))}
          />
        ))}
      <Loaded resource={list}>
        {({ items }) => (
          <>
            {filter && <Tracked key={tracking} filter={tracking} entries={items} />}
            {filter && others.length > 0 && <h2>In the journal of {gateway}</h2>}
            <Grid
              main
              label="Journal"
              columns={COLUMNS}
              rows={items}
              id={(e) => e.entry}
              href={entryHref(gateway)}
              current={id}
              view={list.view}
              selection={id ? undefined : selection}
              empty={<Empty title={nothing} action={<SearchTexts q={q} />} />}
            />
          </>
        )}
      </Loaded>
      {!id && <BulkBar need="operate" selection={selection} actions={[resend]} />}
      <div class="row">
        {pager}
        <ExportButton gateways={withHits} filter={filter} hasSelection={!selection.isEmpty} />
      </div>
    </Split>
  );
}
