// SPDX-License-Identifier: Apache-2.0
// The archive of the mailboxes' mail: its search, and the export of what was found.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { count, nameOf, plural, size, withQuery, type Query } from '../../format.ts';
import { live } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { useApi } from '../../resource.ts';
import { param, setParams } from '../../router.ts';
import { whyNot } from '../../session.ts';
import { shellCommand } from '../../text.ts';
import { iso } from '../../time.ts';
import {
  Button,
  CopyAsCtl,
  Empty,
  FilterBox,
  Grid,
  Loaded,
  Notice,
  PageHead,
  Split,
  State,
  Text,
  Time,
  type Column,
} from '../../ui/index.ts';
import { BulkBar, type SelectedProps } from '../bulk/bar.tsx';
import { useRowSelection, type RowSelection } from '../bulk/rows.ts';
import { changeOf } from '../changes/change.ts';
import { Review } from '../changes/review.tsx';
import { fieldHref } from '../connectors/links.ts';
import { Correspondent } from '../correspondent.tsx';
import { CHANGE } from '../mailboxes/entry-actions.tsx';
import { usePaging } from '../mailboxes/paging.tsx';
import { RowLabel } from '../message/label.tsx';
import { ArchivedMessage } from './entry.tsx';
import { ResendDialog } from './resend.tsx';

type Row = Api.ArchiveEntry;
type Keeping = Pick<Api.ArchivePage, 'enabled' | 'retention-days'>;

const idOf = (row: Row) => row.id;

const EXPORT = ['archive', 'export', '--directory', 'x400-archive'];
const CHIPS = {
  'Since yesterday': 'since:yesterday',
  'Last 7 days': 'since:-7d',
  Sent: 'direction:sent',
  Received: 'direction:received',
  'Messages only': 'kind:message',
};

const ACTIONS = [
  { label: 'Send again…', dialog: (props: SelectedProps<Row>) => <ResendDialog {...props} /> },
];

function subjectOf(row: Row) {
  if (row.damaged) return <State tone="bad">damaged in the store</State>;
  if (row.kind === 'message' && row.subject) return <Text>{row.subject}</Text>;
  const kind = row.kind === 'message' ? (row['content-type-text'] ?? 'no subject') : row.kind;
  return <span class="dim">({kind})</span>;
}

const COLUMNS: Column<Row>[] = [
  { title: 'Time', width: 136, cell: (row) => <Time ms={row['time-ms']} /> },
  {
    title: 'Mailbox',
    width: 130,
    optional: true,
    cell: (row) => (
      <>
        <span class="dim">{row.direction === 'sent' ? 'sent by' : 'for'}</span>{' '}
        <Text>{nameOf(row.mailbox ?? row.user ?? '')}</Text>
        {row['mailbox-removed'] !== undefined && <span class="dim"> (removed)</span>}
      </>
    ),
  },
  { title: 'From', width: 110, grow: 1, cell: (row) => <Correspondent address={row.originator} /> },
  {
    title: 'To',
    width: 110,
    grow: 1,
    cell: ({ to, recipients }) => (
      <>
        {recipients > 1 && <span class="badge">{count(recipients)}</span>}{' '}
        <Correspondent address={to[0]} />
      </>
    ),
  },
  {
    title: 'Subject',
    width: 160,
    grow: 2,
    cell: (row) => (
      <>
        <RowLabel of={row} />
        {subjectOf(row)}
      </>
    ),
  },
  {
    title: 'Size',
    width: 76,
    numeric: true,
    optional: true,
    cell: (row) => size(row['content-length']),
  },
];

function TurnOn({ server }: { server: Api.Dn }) {
  const [asked, setAsked] = useState(false);
  return (
    <>
      <Button kind="primary" need="configure" onClick={() => setAsked(true)}>
        Enable archiving…
      </Button>
      {asked && (
        <Review
          title="Enable archiving"
          command={shellCommand(['x400ctl', 'set', server, 'archive=true'])}
          change={changeOf('PATCH /v1/objects{dn}', {
            path: { dn: server },
            body: { archive: true },
          })}
          onClose={() => setAsked(false)}
        />
      )}
    </>
  );
}

function Nothing({ q, keeping, server }: { q: string; keeping: Keeping; server: Api.Dn }) {
  const days = plural(keeping['retention-days'], 'day');
  if (q)
    return (
      <Empty
        title="No matching messages in the archive"
        action={<Button onClick={() => setParams({ q: null })}>Show all</Button>}
      >
        The search covers addresses, subjects and Message-IDs, but not message bodies. Mail is kept
        for {days}.
      </Empty>
    );
  if (keeping.enabled)
    return (
      <Empty title="The archive is empty" action={<a href="/mailboxes">Send a test message</a>}>
        From now on, mail sent and received by local mailboxes is archived for {days}.
      </Empty>
    );
  return (
    <Empty title="Archiving is disabled" action={<TurnOn server={server} />}>
      The archive keeps a copy of all mail sent and received by local mailboxes for {days}, even if
      the owner deletes it. It uses disk space and does not include relayed mail. For earlier mail,{' '}
      <a href="/track">Track</a> shows the delivery status.
    </Empty>
  );
}

/** The browser streams the file to the disk, whatever its size. */
function Export({ selection }: { selection: RowSelection<Row> }) {
  const name = `x400-archive-${iso(Date.now()).slice(0, 10)}`;
  const disabled = selection.lock ?? (!selection.hasRows && 'Nothing to export');
  const matches = selection.filter ? 'results' : 'all';
  return (
    <>
      <Button
        disabled={disabled}
        title="Download a tar file with the original messages (BER) and an index"
        onClick={() => selection.download(`${name}.tar`, '/export/archive')}
      >
        Export {selection.isEmpty ? matches : 'selected'}
      </Button>
      <Button
        disabled={disabled}
        onClick={() => selection.download(`${name}.mbox`, '/v1/archive/mbox')}
      >
        Save as mbox
      </Button>
    </>
  );
}

function Search({ id }: { id?: Api.Id }) {
  const q = param('q');
  const server = live.status.value?.server ?? '';
  const [keeping, setKeeping] = useState<Keeping>();
  const fields = useApi('GET /v1/archive/fields').data;
  async function load(query: Query, signal?: AbortSignal) {
    const page = await call('GET /v1/archive', { query, signal });
    setKeeping(page);
    return page;
  }
  const { list, pager } = usePaging({ filter: q, sort: '' }, load, [live.revision.value], {
    audited: true,
  });
  const selection = useRowSelection({
    filter: q,
    list,
    load,
    id: idOf,
    ms: (row) => row['time-ms'],
  });
  const isEmpty = !list.data?.items.length;
  const isUnused = keeping?.enabled === false && isEmpty && !q;
  const retention = keeping?.enabled && (
    <a href={fieldHref(server, 'archive-retention')}>
      kept for {plural(keeping['retention-days'], 'day')}
    </a>
  );
  return (
    <Split detail={id && <ArchivedMessage key={id} id={id} />}>
      <PageHead title="Archive" note={list.loading ? 'searching…' : retention}>
        <CopyAsCtl args={q ? [...EXPORT, '--filter', q] : EXPORT} />
        <Button onClick={list.reload}>Refresh</Button>
        <Export selection={selection} />
      </PageHead>
      {keeping?.enabled === false && !isUnused && (
        <Notice tone="warn" actions={<TurnOn server={server} />}>
          Archiving is disabled, so no new mail is added.
        </Notice>
      )}
      {!isUnused && (
        <FilterBox
          fields={fields}
          error={list.error}
          chips={CHIPS}
          placeholder="A subject or Message-ID, or from:ann to:bob since:2026-12-01"
        />
      )}
      <Loaded resource={list}>
        {({ items }) => (
          <Grid
            main
            label="Archive"
            columns={COLUMNS}
            rows={items}
            id={idOf}
            href={(row) => withQuery(`/archive/${row.id}`, { q })}
            current={id}
            view={list.view}
            selection={id ? undefined : selection}
            empty={keeping && <Nothing {...{ q, keeping, server }} />}
          />
        )}
      </Loaded>
      {!id && <BulkBar need={CHANGE} selection={selection} actions={ACTIONS} />}
      {pager}
    </Split>
  );
}

export default function Archive({ path: [id] }: PageProps) {
  const refusal = whyNot('contents');
  if (!refusal) return <Search id={id} />;
  return (
    <>
      <PageHead title="Archive" />
      <Empty
        title="You do not have permission to read mail"
        action={<a href="/track">Track a message</a>}
      >
        {refusal}.
      </Empty>
    </>
  );
}
