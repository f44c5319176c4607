// SPDX-License-Identifier: Apache-2.0
// The entries of a mailbox.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { count, encodePath, size, withQuery, type Query } from '../../format.ts';
import { useApi, useLoad } from '../../resource.ts';
import { param, setParams } from '../../router.ts';
import {
  Button,
  Empty,
  ErrorNotice,
  FilterBox,
  Grid,
  Loaded,
  State,
  Text,
  Time,
  type Column,
} from '../../ui/index.ts';
import { BulkBar, type SelectedProps } from '../bulk/bar.tsx';
import { useRowSelection } from '../bulk/rows.ts';
import { Correspondent } from '../correspondent.tsx';
import { whyNotDelivered } from '../message/envelope.tsx';
import { RowLabel } from '../message/label.tsx';
import { mailboxChanges, writeTest } from './draft.ts';
import { CHANGE, ChangeEntries, loadEntries } from './entry-actions.tsx';
import { mailboxHref } from './names.ts';
import { usePaging } from './paging.tsx';

type Row = Api.EntrySummary & { mailbox: Api.Dn };
type Subjects = Record<Api.Id, string | null>;

const CHIPS = {
  Unread: 'read:no',
  Messages: 'kind:message',
  Reports: 'kind:report',
  'Not delivered': 'outcome:not-delivered',
};

/** Each is asked for once, because asking leaves an event. */
function useSubjects(dn: Api.Dn, rows: readonly Row[]) {
  const [subjects, setSubjects] = useState<Subjects>({});
  const ids = rows
    .filter((row) => row.kind === 'message' && !(row.id in subjects))
    .map((row) => row.id)
    .join();
  const { error } = useLoad(ids || null, async (signal) => {
    const more = await call('GET /decode/subjects', {
      query: { of: `/v1/mailboxes${dn}/heads`, ids },
      signal,
    });
    setSubjects((known) => ({ ...known, ...more }));
  });
  return { subjects, error: error?.outage ? undefined : error };
}

const worstResult = ({ results }: Row) =>
  results?.find((result) => !result.delivered) ?? results?.[0];

function Subject({ row, subject }: { row: Row; subject?: string | null }) {
  const result = worstResult(row);
  if (result?.delivered) return <State tone="ok">Report: delivered</State>;
  if (result)
    return (
      <>
        <State tone="bad">Report: not delivered</State> <small>{whyNotDelivered(result)}</small>
      </>
    );
  return (
    <>
      <RowLabel of={row} />
      {row.priority === 'urgent' && (
        <>
          <State tone="warn">urgent</State>{' '}
        </>
      )}
      {subject ? (
        <Text>{subject}</Text>
      ) : (
        subject !== undefined && (
          <span class="dim">
            ({row['content-type-text'] ?? `${row['content-type'] ?? ''} message`})
          </span>
        )
      )}
    </>
  );
}

function Sender({ row }: { row: Row }) {
  const others = (row.results?.length ?? 0) - 1;
  return (
    <span class={row.read ? 'mailboxes-sender' : 'mailboxes-sender mailboxes-unread'}>
      {!row.read && <span class="unseen">unread </span>}
      <Correspondent address={row.originator ?? worstResult(row)?.address} />
      {others > 0 && ` +${count(others)}`}
    </span>
  );
}

const columns = (subjects: Subjects): Column<Row>[] => [
  { title: 'From', grow: 2, cell: (row) => <Sender row={row} /> },
  { title: 'Subject', grow: 3, cell: (row) => <Subject row={row} subject={subjects[row.id]} /> },
  {
    title: 'Size',
    width: 76,
    numeric: true,
    optional: true,
    cell: ({ 'content-length': length }) => (length ? size(length) : ''),
  },
  {
    title: 'Delivered',
    sort: 'delivered',
    width: 140,
    numeric: true,
    cell: (row) => <Time ms={row['delivered-ms']} />,
  },
];

const ACTIONS = (
  [
    ['read', 'Mark read…'],
    ['unread', 'Mark unread…'],
    ['delete', 'Delete…'],
  ] as const
).map(([action, label]) => ({
  label,
  query: { 'for-deletion': action === 'delete' },
  dialog: (props: SelectedProps<Row>) => <ChangeEntries action={action} {...props} />,
}));

export function Entries({
  name,
  box,
  current,
}: {
  name: string;
  box: Api.Mailbox;
  current?: Api.Id;
}) {
  const [dn, q, sort] = [box.mailbox, param('q'), param('sort')];
  const fields = useApi('GET /v1/mailboxes/entries/fields');
  const load = (query: Query, signal?: AbortSignal) => loadEntries(dn, query, signal);
  const { list, pager, total } = usePaging({ filter: q, sort }, load, [
    mailboxChanges.value,
    box.entries,
  ]);
  const { subjects, error } = useSubjects(dn, list.data?.items ?? []);
  const id = (row: Row) => row.id;
  const selection = useRowSelection({
    filter: q,
    list,
    load,
    id,
    ms: (row) => row['delivered-ms'],
  });
  const save = () => selection.download(`${box.name}.mbox`, `/v1/mailboxes${encodePath(dn)}/mbox`);
  const empty = box.entries ? (
    <Empty
      title={`No matching entries (${count(box.entries)} in total)`}
      action={q && <Button onClick={() => setParams({ q: null })}>Show all</Button>}
    >
      The filter covers envelopes, subjects and Message-IDs, but not message bodies.
    </Empty>
  ) : (
    <Empty
      title="This mailbox is empty"
      action={
        <Button need="operate" onClick={() => writeTest(name, box.address)}>
          Send a test message
        </Button>
      }
    />
  );
  return (
    <>
      <FilterBox
        placeholder="Filter, for example from:smith since:-2h"
        fields={fields.data}
        error={list.error}
        chips={CHIPS}
      />
      <ErrorNotice error={error} />
      <Loaded resource={list}>
        {({ items }) => (
          <Grid
            main
            label="Entries"
            columns={columns(subjects)}
            rows={items}
            href={(row) => withQuery(`${mailboxHref(name)}/${row.id}`, { q, sort })}
            view={list.view}
            {...{ id, current, selection, empty }}
          />
        )}
      </Loaded>
      <BulkBar need={CHANGE} actions={ACTIONS} {...{ selection, total }}>
        <Button disabled={selection.lock} onClick={save}>
          Save as mbox
        </Button>
      </BulkBar>
      {pager}
    </>
  );
}
