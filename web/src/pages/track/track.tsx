// SPDX-License-Identifier: Apache-2.0
import { useRef } from 'preact/hooks';
import { personOf, shortAddress } from '../../address.ts';
import { call, type Answer } from '../../api.ts';
import { count, localId, plural, size, type Query } from '../../format.ts';
import { useApi } from '../../resource.ts';
import { param, withParams } from '../../router.ts';
import { useSearch } from '../../search.ts';
import { may, session } from '../../session.ts';
import { visible } from '../../text.ts';
import { iso } from '../../time.ts';
import {
  Button,
  Card,
  CopyAsCtl,
  Empty,
  FilterBox,
  Grid,
  Hints,
  Incomplete,
  Loaded,
  PageHead,
  Shape,
  Split,
  State,
  Tabs,
  termValue,
  Text,
  Time,
  withTerm,
  type Column,
} from '../../ui/index.ts';
import { collect, EXPORTED_MOST, exportFound } from '../events/search.ts';
import { RowLabel } from '../message/label.tsx';
import { TrackedMessage } from './message.tsx';
import { Retention } from './timeline.tsx';
import { outcomeOf, summaryOf, worstFirst } from './words.ts';

type Message = Api.TrackedMessage;
type Found = Answer<'GET /v1/track/search'>;

const PAGE = 100;
const NAMES_MOST = 4;
const CHIPS = {
  'Last hour': 'since:-1h',
  'Since yesterday': 'since:yesterday',
  Urgent: 'priority:urgent',
  Pending: 'outcome:pending',
  'Not delivered': 'outcome:not-delivered',
  'Refused by a gateway': 'outcome:refused',
};

function recipients(message: Message) {
  const rest = message.recipients.length + (message['more-recipients'] ?? 0) - NAMES_MOST;
  const matchesFirst = worstFirst(message.recipients).sort(
    (a, b) => Number(!a.matches) - Number(!b.matches),
  );
  return (
    <>
      {matchesFirst.slice(0, NAMES_MOST).map((recipient) => {
        const [tone, word] = outcomeOf(recipient);
        return (
          <span
            key={recipient.address}
            class="track-name"
            title={visible(shortAddress(recipient.address))}
          >
            <span role="img" aria-label={word} title={word}>
              <Shape tone={tone} />
            </span>{' '}
            <Text>{personOf(recipient.address)}</Text>
          </span>
        );
      })}
      {rest > 0 && `+${count(rest)}`}
    </>
  );
}

function summary(message: Message) {
  const [tone, word] = summaryOf(message);
  const isHidden = message.failures && message.outcome === 'pending';
  return <State tone={tone}>{isHidden ? `${word}, ${message.failures} failed` : word}</State>;
}

const COLUMNS: Column<Message>[] = [
  { title: 'Arrived', width: 142, optional: true, cell: (m) => <Time ms={m['time-ms']} /> },
  { title: 'From', width: 100, grow: 1, optional: true, cell: (m) => personOf(m.originator ?? '') },
  {
    title: 'To',
    width: 160,
    grow: 2,
    cell: (m) => (
      <>
        <RowLabel of={m} />
        {recipients(m)}
      </>
    ),
  },
  { title: 'Outcome', width: 184, cell: summary },
  {
    title: 'Priority',
    width: 96,
    optional: true,
    cell: (m) => (m.kind === 'probe' ? 'probe' : m.ats ? `${m.ats} ${m.filed}` : m.priority),
  },
  {
    title: 'Size',
    width: 80,
    numeric: true,
    optional: true,
    cell: (m) => size(m['content-length'] ?? 0),
  },
  { title: 'MTS identifier', width: 220, optional: true, cell: (m) => localId(m['mts-id']) },
];

/** The subject if there is any to show; the content identifier only stands in for it. */
function columnsFor(messages: readonly Message[]): Column<Message>[] {
  const hasSubjects = messages.some((m) => m.subject);
  if (!hasSubjects && !messages.some((m) => m['content-id'])) return COLUMNS;
  const about: Column<Message> = {
    title: hasSubjects ? 'Subject' : 'Content identifier',
    width: 160,
    grow: 3,
    optional: true,
    cell: (m) => m.subject ?? m['content-id'],
  };
  return [...COLUMNS.slice(0, 3), about, ...COLUMNS.slice(3)];
}

function card(m: Message) {
  const about = m.subject ?? m['content-id'];
  const facts = (
    <>
      <Time ms={m['time-ms']} />
      {summary(m)}
      {m.ats && <Text>{`${m.ats} ${m.filed}`}</Text>}
      <RowLabel of={m} />
    </>
  );
  return (
    <Card facts={facts}>
      <div>
        <Text>{personOf(m.originator ?? '')}</Text> <span class="dim">to</span> {recipients(m)}
      </div>
      {about && (
        <strong>
          <Text>{about}</Text>
        </strong>
      )}
    </Card>
  );
}

/** A peer may be of a release that does not know the parameter `subjects`. */
const asksForSubjects = (peer: string) => (!peer && may('contents')) || undefined;

/** A pasted MTS identifier is no filter, but it is clear what it means. */
const isIdentifier = (text: string) => /^\s*(\[.*;.*\]|c=.*;l=\S+)\s*$/i.test(text);

function asker(q: string, peer: string, more: Query, signal?: AbortSignal) {
  const wanted = isIdentifier(q) ? { 'mts-id': q.trim() } : { filter: q };
  return (cursor?: number) =>
    call('GET /v1/track/search', { query: { ...wanted, ...more, cursor }, peer, signal });
}

async function exportMessages(q: string, peer: string): Promise<void> {
  const head =
    'arrived mts-id content-id priority content-type octets last-trace originator recipient outcome at detail security-label';
  const subjects = asksForSubjects(peer);
  // The columns before the subject have the same position for every user.
  const titles = [...head.split(' '), ...(subjects ? ['subject'] : []), 'step'];
  const found = await collect(
    asker(q, peer, { limit: 1000, subjects, 'all-recipients': true }),
    EXPORTED_MOST,
  );
  exportFound('tracking.csv', found, titles, (m) => {
    const about = [
      iso(m['time-ms']),
      m['mts-id'],
      m['content-id'],
      m.priority,
      m['content-type'],
      m['content-length'],
      m['last-trace'],
      m.originator,
    ];
    const last = [m['security-label'], ...(subjects ? [m.subject] : [])];
    return m.recipients.map((r) => [
      ...about,
      r.address,
      r.outcome,
      iso(r['time-ms'] ?? NaN),
      r.detail,
      ...last,
      r.step,
    ]);
  });
}

function useMessages(q: string, peer: string) {
  const question = `${peer} ${q}`;
  const goOn = useRef<{ question?: string; found: Found }>(undefined);
  const list = useSearch<Found>(question, (signal, report) => {
    const begun = goOn.current?.question === question ? goOn.current.found : undefined;
    goOn.current = undefined;
    return collect(
      asker(q, peer, { limit: PAGE, subjects: asksForSubjects(peer) }, signal),
      (begun?.items.length ?? 0) + 1,
      { begun, report, maxRequests: Infinity },
    );
  });
  function loadMore() {
    if (!list.data?.next) return;
    goOn.current = { question: list.view, found: list.data };
    list.reload();
  }
  return { ...list, loadMore };
}

function Nothing({ q, found }: { q: string; found: Found }) {
  if (q === 'overdue:yes')
    return (
      <Empty title="No overdue reports">
        Messages appear here if they were submitted with a delivery report request and relayed, but
        the report did not arrive in time.
      </Empty>
    );
  const action = q ? (
    <a href="/track">Show all messages</a>
  ) : (
    <a href="/mailboxes">Send a test message</a>
  );
  return (
    <Empty title={q ? 'No matching messages' : 'No messages have been tracked yet'} action={action}>
      <Retention days={found['retention-days']} />
      {q && !may('contents') && (
        <p>
          Subjects and Message-IDs were not searched because you do not have permission to read
          message contents.
        </p>
      )}
    </Empty>
  );
}

function Views({ q, peer }: { q: string; peer: string }) {
  const href = (overdue: string, peer = '') =>
    withParams({ q: withTerm(q, 'overdue', overdue), peer, id: '' });
  const tabs = [
    { id: 'here', label: 'Messages', href: href('') },
    { id: 'overdue', label: 'Overdue reports', href: href('yes') },
    ...(session.value?.peers ?? []).map((name) => ({
      id: `at ${name}`,
      label: `At ${name}`,
      href: href('', name),
    })),
  ];
  const own = termValue(q, 'overdue') === 'yes' ? 'overdue' : 'here';
  return <Tabs label="Tracking views" tabs={tabs} current={peer ? `at ${peer}` : own} />;
}

export default function Track() {
  const [q, peer, id] = [param('q'), param('peer'), param('id')];
  const list = useMessages(q, peer);
  const fields = useApi('GET /v1/track/fields').data;
  const title = list.data?.items.find((m) => m['mts-id'] === id)?.subject;
  const note =
    list.data && plural(list.data.items.length, 'message') + (list.data.next ? ' so far' : '');
  return (
    <Split detail={id && <TrackedMessage key={id} mtsId={id} title={title} />}>
      <PageHead title="Track" note={list.loading ? 'searching…' : note}>
        <CopyAsCtl args={isIdentifier(q) ? ['track', q] : ['track', '--filter', q]} />
        <Button onClick={list.reload}>Refresh</Button>
        <Button onClick={() => exportMessages(q, peer)}>Export CSV</Button>
      </PageHead>
      <Views q={q} peer={peer} />
      <FilterBox
        fields={fields}
        error={list.error}
        chips={CHIPS}
        placeholder={`from:ann to:bob since:yesterday, ${may('contents') ? 'a subject, a Message-ID ' : ''}or an MTS identifier`}
      />
      <Loaded resource={list}>
        {(found) => (
          <>
            {found.notice && <Hints hints={[found.notice]} />}
            <Grid
              main
              label="Messages"
              columns={columnsFor(found.items)}
              card={card}
              rows={found.items}
              id={(m) => m['mts-id']}
              href={(m) => withParams({ id: m['mts-id'] })}
              current={id}
              view={list.view}
              onMore={list.unfinished ? undefined : list.loadMore}
              empty={<Nothing q={q} found={found} />}
            />
            {found.next && !list.unfinished && <Incomplete results={found} more={list.loadMore} />}
          </>
        )}
      </Loaded>
    </Split>
  );
}
