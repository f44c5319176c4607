// SPDX-License-Identifier: Apache-2.0
// The user agents that are bound now: those of one mailbox, and all of them at /people/bound.
import { count, nameOf } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { Age, CopyAsCtl, Grid, Loaded, PageHead, type Column } from '../../ui/index.ts';
import { WhereUsersCall } from './users-stack.tsx';
import { personHref } from './words.tsx';

type User = Api.BoundUser;

const MAILBOX: Column<User> = { title: 'Mailbox', cell: ({ mailbox }) => nameOf(mailbox) };
const NODE: Column<User> = { title: 'Node', width: 96, optional: true, cell: ({ node }) => node };
const COLUMNS: Column<User>[] = [
  { title: 'From', width: 144, grow: 1, cell: ({ peer }) => peer },
  {
    title: 'Protocol',
    width: 96,
    cell: ({ protocol, tls }) => protocol.toUpperCase() + (tls ? `, TLS ${tls}` : ''),
  },
  { title: 'Duration', width: 88, cell: (user) => <Age ms={user['bound-ms']} /> },
  {
    title: 'Sent',
    width: 64,
    numeric: true,
    optional: true,
    cell: ({ submitted }) => count(submitted),
  },
  {
    title: 'Received',
    width: 84,
    numeric: true,
    optional: true,
    cell: ({ delivered, fetched }) => count(delivered + fetched),
  },
];

export function BoundUsers({ mailbox }: { mailbox?: Api.Dn }) {
  const users = useApi(
    'GET /v1/users',
    { query: { mailbox } },
    { every: 5000, on: [live.status.value?.users] },
  );
  return (
    <Loaded resource={users}>
      {(rows) => (
        <Grid
          main={!mailbox}
          label="Connected user agents"
          columns={[...(mailbox ? [] : [MAILBOX]), ...COLUMNS, ...(rows[0]?.node ? [NODE] : [])]}
          rows={[...rows].sort((a, b) => a.mailbox.localeCompare(b.mailbox))}
          id={({ node, association }) => `${node} ${association}`}
          href={mailbox ? undefined : (user) => personHref(user.mailbox)}
          empty={<p class="dim">No user agents are connected.</p>}
        />
      )}
    </Loaded>
  );
}

/** Shown only where users can call. */
export function BoundUsersLink() {
  const status = live.status.value;
  if (!status?.listeners.some(({ serves }) => serves === 'users')) return null;
  return (
    <a class="button quiet" href="/people/bound">
      Connected users: {count(status.users ?? 0)}
    </a>
  );
}

export function AllBoundUsers() {
  return (
    <>
      <PageHead title="Connected users" up={{ label: 'People', href: '/people' }}>
        <CopyAsCtl args={['user', 'list']} />
      </PageHead>
      <WhereUsersCall />
      <BoundUsers />
    </>
  );
}
