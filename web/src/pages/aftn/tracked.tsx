// SPDX-License-Identifier: Apache-2.0
// The half of the search that asks the MTA, because a message is in no journal while it waits for
// its channel. Tracking has no index, so beyond its first page only messages that still wait are
// sought, back to the oldest of them.
import { call, type Answer } from '../../api.ts';
import { localId, plural, withQuery } from '../../format.ts';
import { useLoad } from '../../resource.ts';
import { Grid, Notice, Section, Text, Time, type Column } from '../../ui/index.ts';
import { Correspondent } from '../correspondent.tsx';
import { RowLabel } from '../message/label.tsx';
import { summaryOf } from '../track/words.ts';

const ROWS = 10;
const CLOCKS_DIFFER_MS = 60_000;

const COLUMNS: Column<Api.TrackedMessage>[] = [
  { title: 'Time', width: 100, cell: (m) => <Time ms={m['time-ms']} /> },
  { title: 'Priority', width: 64, cell: (m) => m.ats },
  { title: 'Filed', width: 70, cell: (m) => m.filed },
  {
    title: 'From',
    cell: (m) => (
      <>
        <RowLabel of={m} />
        <Correspondent address={m.originator} />
      </>
    ),
  },
  { title: 'MTS identifier', cell: (m) => localId(m['mts-id']) },
  {
    title: 'Outcome',
    cell: (m) => summaryOf(m)[1],
  },
];

/** In a cluster only the list of connectors covers the queues of all nodes. */
async function askBacklog(signal: AbortSignal) {
  const [gateways, connectors] = await Promise.all([
    call('GET /v1/aftn/channels', { signal }),
    call('GET /v1/connectors', { signal }),
  ]);
  const arrivals = connectors
    .filter((c) => c['oldest-ms'] && gateways.some((g) => g.connector === c.connector))
    .map((c) => c['oldest-ms']);
  return {
    oldestMs: arrivals.length ? Math.min(...arrivals) : undefined,
    inGateways: gateways.reduce((sum, g) => sum + (g.channel?.['own-waiting'] ?? 0), 0),
  };
}

async function findWaiting(words: string, oldestMs: number, signal: AbortSignal) {
  const since = new Date(oldestMs - CLOCKS_DIFFER_MS).toISOString().replace(/\.\d+/, '');
  const filter = `outcome:pending since:${since} ${words}`;
  const rows: Api.TrackedMessage[] = [];
  let page: Answer<'GET /v1/track/search'> | undefined;
  do {
    const query = { filter, cursor: page?.next, limit: ROWS - rows.length };
    page = await call('GET /v1/track/search', { query, signal });
    rows.push(...page.items);
  } while (page.next && rows.length < ROWS);
  return rows;
}

/** Gives the messages, and a sentence for each place where more may be. */
async function search(filter: string | undefined, signal: AbortSignal) {
  const { oldestMs, inGateways } = await askBacklog(signal);
  const gaps: string[] = [];
  if (inGateways)
    gaps.push(
      `The search excludes ${plural(inGateways, 'message')} queued in a gateway, such as replies.`,
    );
  if (!filter && oldestMs)
    gaps.push(
      'Messages queued in the MTA were not searched. To include them, search only by filing time, address, priority or MTS identifier.',
    );
  if (!filter) return { messages: [], gaps };
  const newest = await call('GET /v1/track/search', { query: { filter, limit: ROWS }, signal });
  const waiting = newest.next && oldestMs ? await findWaiting(filter, oldestMs, signal) : [];
  if (waiting.length === ROWS) gaps.push('The MTA may have more queued messages than are shown.');
  else if (newest.next)
    gaps.push('In the MTA, only the newest messages and those queued for a channel were searched.');
  return { messages: [...waiting, ...without(newest.items, waiting)], gaps };
}

const without = (messages: Api.TrackedMessage[], known: { 'mts-id'?: string }[]) =>
  messages.filter((m) => !known.some((k) => k['mts-id'] === m['mts-id']));

/** Messages that fit and are not among the entries. Without a filter, tracking cannot be asked. */
export function Tracked({ filter, entries }: { filter?: string; entries: Api.AftnEntry[] }) {
  const { data, error } = useLoad(`tracked ${filter}`, (signal) => search(filter, signal));
  if (error)
    return (
      <Notice tone="warn">
        Cannot search the MTA: <Text>{error.message}</Text>
      </Notice>
    );
  if (!data) return <p>Searching the MTA…</p>;
  const rows = without(data.messages, entries);
  const all = withQuery('/track', { q: filter });
  return (
    <>
      {rows.length > 0 && (
        <Section title="MTA tracking records" actions={<a href={all}>Show all</a>}>
          <Grid
            label="Tracked messages"
            columns={COLUMNS}
            rows={rows}
            id={(m) => m['mts-id']}
            href={(m) => withQuery('/track', { id: m['mts-id'] })}
          />
        </Section>
      )}
      {data.gaps.length > 0 && (
        <p>
          {data.gaps.join(' ')} {filter && <a href={all}>Search all tracking records</a>}
        </p>
      )}
    </>
  );
}
