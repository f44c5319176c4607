// SPDX-License-Identifier: Apache-2.0
// /people and /people/DN: the mailboxes, lists and contacts, and the panel of one of them.
import { useState } from 'preact/hooks';
import { shortAddress } from '../../address.ts';
import { call } from '../../api.ts';
import { live } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { useApi } from '../../resource.ts';
import { navigate, param, setParams } from '../../router.ts';
import {
  Button,
  Empty,
  FilterBox,
  Grid,
  Loaded,
  Menu,
  PageHead,
  Split,
  Text,
  type Column,
  type MenuItem,
} from '../../ui/index.ts';
import { classWords, newHref } from '../directory/names.ts';
import { NewMailboxDialog } from '../mailboxes/new-mailbox.tsx';
import { usePaging } from '../mailboxes/paging.tsx';
import { AllBoundUsers, BoundUsersLink } from './bound-users.tsx';
import './people.css';
import { Person } from './person.tsx';
import { ExportPeople, ImportPeople } from './sheets.tsx';
import { Absence, namesOf, personHref, Source } from './words.tsx';

const COLUMNS: Column<Api.Person>[] = [
  {
    title: 'Name',
    sort: 'name',
    cell: ({ name, 'display-name': shown, source }) => (
      <>
        <Text>{name}</Text> <small>{shown !== name && <Text>{shown}</Text>}</small>
        <Source source={source} />
      </>
    ),
  },
  { title: 'Type', width: 72, cell: ({ kind }) => kind },
  {
    title: 'Member of',
    cell: ({ 'member-of': { items, count } }) =>
      namesOf(
        items.map(({ list }) => list),
        count,
      ),
  },
  { title: 'Away', width: 204, grow: 1, cell: (person) => <Absence person={person} /> },
  {
    title: 'Address',
    grow: 2,
    optional: true,
    cell: ({ target, address }) =>
      target?.includes('=') === false ? target : shortAddress(address),
  },
];

const CHIPS = {
  Mailboxes: 'kind:mailbox',
  Lists: 'kind:list',
  Contacts: 'kind:contact',
  Away: 'away:now,later',
};

const OTHER_NEW_ITEMS: MenuItem[] = ['list', 'contact'].map((kind) => ({
  label: `New ${classWords(kind)}`,
  need: 'configure',
  run: () => navigate(newHref(kind)),
}));

function NewMenu() {
  const [creating, setCreating] = useState(false);
  const items: MenuItem[] = [
    { label: 'New mailbox', need: 'configure', run: () => setCreating(true) },
    ...OTHER_NEW_ITEMS,
  ];
  return (
    <>
      <Menu kind="primary" need="configure" label="New" items={items} />
      {creating && <NewMailboxDialog onClose={() => setCreating(false)} />}
    </>
  );
}

function Nobody() {
  return param('q') ? (
    <Empty
      title="No matching recipients"
      action={<Button onClick={() => setParams({ q: null })}>Show all</Button>}
    />
  ) : (
    <Empty title="No recipients yet" action={<a href={newHref('mailbox')}>Create a mailbox</a>}>
      Mailboxes, distribution lists and contacts are shown here.
    </Empty>
  );
}

function Everybody({ current }: { current?: Api.Dn }) {
  const fields = useApi('GET /v1/people/fields');
  const { list, pager } = usePaging(
    // With an order the list is not polled; it changes with the revision.
    { filter: param('q'), sort: param('sort') || 'name' },
    (query, signal) => call('GET /v1/people', { query: { ...query, total: undefined }, signal }),
    [live.revision.value],
  );
  return (
    <>
      <FilterBox
        placeholder="Name or address"
        fields={fields.data}
        error={list.error}
        chips={CHIPS}
      />
      <Loaded resource={list}>
        {({ items }) => (
          <Grid
            main
            label="People"
            columns={COLUMNS}
            rows={items}
            id={({ dn }) => dn}
            href={({ dn }) => personHref(dn)}
            current={current}
            sorted={param('sort') || 'name'}
            view={list.view}
            empty={<Nobody />}
          />
        )}
      </Loaded>
      {pager}
    </>
  );
}

export default function People({ path }: PageProps) {
  if (path[0] === 'bound') return <AllBoundUsers />;
  const dn = path.length ? `/${path.join('/')}` : undefined;
  return (
    <>
      <PageHead title="People">
        <BoundUsersLink />
        <ImportPeople />
        <ExportPeople />
        <NewMenu />
      </PageHead>
      <Split detail={dn && <Person key={dn} dn={dn} />}>
        <Everybody current={dn} />
      </Split>
    </>
  );
}
