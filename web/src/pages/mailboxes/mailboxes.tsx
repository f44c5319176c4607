// SPDX-License-Identifier: Apache-2.0
// /mailboxes, /mailboxes/NAME and /mailboxes/NAME/ENTRY.
import { useEffect, useState } from 'preact/hooks';
import { shortAddress } from '../../address.ts';
import { call } from '../../api.ts';
import { count, encodePath, nameOf, plural, size } from '../../format.ts';
import { live } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { useApi, useLoad } from '../../resource.ts';
import { param, setParams } from '../../router.ts';
import { whyNot } from '../../session.ts';
import {
  Button,
  Empty,
  FilterBox,
  Grid,
  Loaded,
  PageHead,
  Split,
  State,
  Text,
  type Column,
} from '../../ui/index.ts';
import { Compose, Sent } from './compose.tsx';
import { DeleteEverywhere } from './delete-everywhere.tsx';
import { mailboxChanges, writeNew, writeTest } from './draft.ts';
import { Entries } from './entries.tsx';
import { Entry } from './entry.tsx';
import { Erase } from './erase.tsx';
import './mailboxes.css';
import { findMailboxes, loadMailbox, mailboxHref } from './names.ts';
import { NewMailboxDialog } from './new-mailbox.tsx';
import { usePaging } from './paging.tsx';
import { Orphans } from './orphans.tsx';

const NEARLY_FULL_PERCENT = 90; // as for the notice "quota"
const COLUMNS: Column<Api.Mailbox>[] = [
  {
    title: 'Name',
    sort: 'name',
    cell: (box) => (
      <>
        <Text>{box.name}</Text>{' '}
        <small>{box['display-name'] !== box.name && <Text>{box['display-name']}</Text>}</small>
      </>
    ),
  },
  { title: 'Address', grow: 2, cell: (box) => shortAddress(box.address) },
  {
    title: 'Unread',
    sort: 'unread',
    descends: true,
    width: 84,
    numeric: true,
    cell: (box) => box.unread > 0 && <strong>{count(box.unread)}</strong>,
  },
  {
    title: 'Entries',
    sort: 'entries',
    descends: true,
    width: 84,
    numeric: true,
    cell: (box) => count(box.entries),
  },
  {
    title: 'Size',
    sort: 'size',
    descends: true,
    width: 150,
    numeric: true,
    optional: true,
    cell: ({ octets = 0, 'size-quota': quota = 0 }) => usage(octets, quota * 2 ** 20),
  },
];

function usage(used: number, limit: number) {
  if (!limit) return size(used);
  if (used >= limit) return <State tone="bad">full: {size(used)}</State>;
  const percent = Math.floor((100 * used) / limit);
  if (percent >= NEARLY_FULL_PERCENT)
    return <State tone="warn">{`${percent} % of ${size(limit)}`}</State>;
  return `${size(used)} of ${size(limit)}`;
}

function AllMailboxes() {
  const q = param('q');
  const fields = useApi('GET /v1/mailboxes/fields');
  const { list, pager } = usePaging(
    { filter: q, sort: param('sort') },
    (query, signal) =>
      call('GET /v1/mailboxes/search', { query: { ...query, sizes: true }, signal }),
    [mailboxChanges.value, live.revision.value],
  );
  const first = list.data?.items[0];
  const [creating, setCreating] = useState(false);
  // The page Routes leads here with an address to try.
  useEffect(() => {
    if (!first || !param('to')) return;
    writeTest(first.name, param('to'));
    setParams({ to: null }, { replace: true });
  }, [first]);
  const empty = q ? (
    <Empty
      title="No matching mailboxes"
      action={<Button onClick={() => setParams({ q: null })}>Show all</Button>}
    />
  ) : (
    <Empty title="This MTA has no mailboxes">
      A mailbox is required to send a test message and receive its report.
    </Empty>
  );
  return (
    <>
      <PageHead title="Mailboxes">
        <Button kind="primary" need="configure" onClick={() => setCreating(true)}>
          New mailbox
        </Button>
        <Button
          need="operate"
          disabled={!first && 'A mailbox is required to send a message'}
          onClick={() => first && writeTest(first.name)}
        >
          Send test
        </Button>
        <DeleteEverywhere />
        <Erase />
      </PageHead>
      {creating && <NewMailboxDialog onClose={() => setCreating(false)} />}
      <Sent />
      <FilterBox
        placeholder="Name or address"
        fields={fields.data}
        error={list.error}
        chips={{ 'Has unread mail': 'unread>0', 'Not empty': 'entries>0' }}
      />
      <Loaded resource={list}>
        {({ items }) => (
          <Grid
            main
            label="Mailboxes"
            columns={COLUMNS}
            rows={items}
            id={(box) => box.mailbox}
            href={(box) => mailboxHref(box.name)}
            view={list.view}
            empty={empty}
          />
        )}
      </Loaded>
      {pager}
      <Orphans />
    </>
  );
}

function Inside({ name, box, id }: { name: string; box: Api.Mailbox; id?: Api.Id }) {
  const refusal = whyNot('contents');
  if (refusal) return <Empty title="You do not have permission to read mail">{refusal}.</Empty>;
  return (
    <Split detail={id && <Entry key={id} name={name} dn={box.mailbox} id={id} />}>
      <Entries name={name} box={box} current={id} />
    </Split>
  );
}

function Mailbox({ name, id }: { name: string; id?: Api.Id }) {
  const found = useLoad(name, (signal) => findMailboxes(name, signal), {
    on: [live.revision.value],
  });
  const question = found.data && found.data.length <= 1 ? (found.data[0] ?? name) : null;
  const resource = useLoad(question, () => loadMailbox(question ?? name), {
    every: 3000,
    on: [mailboxChanges.value],
  });
  const box = resource.data;
  return (
    <>
      <PageHead
        title={box?.name ?? nameOf(name)}
        up={{ href: '/mailboxes', label: 'Mailboxes' }}
        note={box && `${plural(box.entries, 'entry', 'entries')}, ${count(box.unread)} unread`}
      >
        {box && (
          <>
            <a class="button quiet" href={`/directory${encodePath(box.mailbox)}`}>
              Properties
            </a>
            <Button need="operate" onClick={() => writeTest(name)}>
              Send test
            </Button>
            <Button kind="primary" need="operate" onClick={() => writeNew(name)}>
              New message
            </Button>
          </>
        )}
      </PageHead>
      <Sent />
      {question ? (
        <Loaded resource={resource}>{(data) => <Inside name={name} box={data} id={id} />}</Loaded>
      ) : (
        <Loaded resource={found}>
          {(twins) => (
            <Empty
              title="Several mailboxes have this name"
              action={twins.map((dn) => (
                <a key={dn} href={mailboxHref(dn)}>
                  <Text>{dn}</Text>
                </a>
              ))}
            />
          )}
        </Loaded>
      )}
    </>
  );
}

export default function Mailboxes({ path: [name, id] }: PageProps) {
  return (
    <>
      {name ? <Mailbox key={name} name={name} id={id} /> : <AllMailboxes />}
      <Compose />
    </>
  );
}
