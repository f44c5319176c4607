// SPDX-License-Identifier: Apache-2.0
// Who may sign in, who has, and what they did.
import { useState } from 'preact/hooks';
import { now } from '../../clock.ts';
import { encodeSegment, nameOf, withQuery } from '../../format.ts';
import { OwnPassword } from '../../frame/dialogs.tsx';
import { ACCOUNT_PASSWORD, useNewPassword } from '../../frame/new-password.tsx';
import { live } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { useApi } from '../../resource.ts';
import { navigate, param } from '../../router.ts';
import { may, session } from '../../session.ts';
import { shellCommand } from '../../text.ts';
import { iso } from '../../time.ts';
import {
  Button,
  Empty,
  Grid,
  Loaded,
  PageHead,
  quoteValue,
  Section,
  sortRows,
  State,
  Text,
  Time,
  type Column,
} from '../../ui/index.ts';
import { changeOf, useObject } from '../changes/change.ts';
import { ChangeDialog, ReviewEdit } from '../changes/edit.tsx';
import { DeleteDialog } from '../directory/actions.tsx';
import { Properties } from '../directory/properties.tsx';
import { RecentEvents } from '../events/recent.tsx';
import { Source } from '../people/words.tsx';
import { NewAccount } from './new-account.tsx';
import { Sessions } from './sessions.tsx';
import { Tokens } from './tokens.tsx';

/** With the attributes that its object sets. */
interface Account extends Partial<Api.Account> {
  dn: Api.Dn;
  name: string;
  href: string;
  last?: Console.Sessions['last-sign-in'][Api.Dn];
  signedIn: boolean;
}

const actsOf = (name: string) => withQuery('/events', { q: `user=${quoteValue(name)}` });

function AccountState({ enabled, expires, signedIn }: Account) {
  if (enabled === false) return <State tone="off">disabled</State>;
  if (expires && expires < iso(now.peek()).slice(0, 10)) return <State tone="off">expired</State>;
  return signedIn ? <State tone="ok">signed in</State> : <State tone="idle">enabled</State>;
}

const COLUMNS: Column<Account>[] = [
  {
    title: 'Name',
    sort: 'name',
    cell: (account) => (
      <>
        <Text>{account.name}</Text>{' '}
        <span class="dim">
          <Text>{account['display-name']}</Text>
        </span>
        <Source source={account.source} />
      </>
    ),
  },
  { title: 'State', width: 100, cell: (account) => <AccountState {...account} /> },
  { title: 'Role', width: 116, sort: 'role', cell: ({ role }) => role ?? 'viewer' },
  {
    title: 'Contents',
    width: 80,
    cell: ({ contents }) => (contents ? 'yes' : <span class="dim">no</span>),
  },
  {
    title: '2FA',
    width: 56,
    cell: (account) => (account['totp-secret'] ? 'yes' : <span class="dim">no</span>),
  },
  {
    title: 'Last sign-in',
    width: 240,
    grow: 1,
    sort: 'last',
    cell: ({ last }) =>
      last && (
        <>
          <Time ms={last['time-ms']} /> <span class="dim">from {last.from}</span>
        </>
      ),
  },
  { title: '', width: 80, numeric: true, cell: ({ name }) => <a href={actsOf(name)}>Audit log</a> },
];

const SORT_KEYS = {
  name: ({ name }: Account) => name,
  role: ({ role }: Account) => role ?? 'viewer',
  last: ({ last }: Account) => last?.['time-ms'] ?? 0,
};

function accountsOf(objects: Record<Api.Dn, object>, sessions?: Console.Sessions): Account[] {
  return Object.entries(objects).map(([dn, attributes]) => ({
    ...attributes,
    dn,
    name: nameOf(dn),
    href: `/accounts/${encodeSegment(nameOf(dn))}`,
    last: sessions?.['last-sign-in'][dn],
    signedIn: sessions?.sessions.some(({ account }) => account === dn) ?? false,
  }));
}

function SetPassword({ base, onClose }: { base: Api.DirectoryObject; onClose: () => void }) {
  const { password, mistakes, fields } = useNewPassword(ACCOUNT_PASSWORD);
  const change = changeOf('POST /password', { body: { account: base.dn, password } });
  return (
    <ChangeDialog
      title={`Password for ${nameOf(base.dn)}`}
      fields={['password']}
      values={{ 'password-hash': 'new' }}
      change={(body: Api.Attributes) => (body['password-hash'] ? change : undefined)}
      command={shellCommand(['x400-admin', '--password', nameOf(base.dn)])}
      {...{ base, mistakes, onClose }}
    >
      {fields}
    </ChangeDialog>
  );
}

function OneAccount({ name, account, tab }: { name: string; account?: Account; tab?: string }) {
  const [asking, setAsking] = useState(false);
  const [deleting, setDeleting] = useState(false);
  const [removing, setRemoving] = useState<Api.DirectoryObject>();
  const object = useObject(account?.dn).data;
  const up = { href: '/accounts', label: 'Accounts' };
  if (!account)
    return (
      <>
        <PageHead title={name} up={up} />
        <Empty title="Account not found" />
      </>
    );
  const own = account.dn === session.value?.account?.account;
  return (
    <>
      <PageHead title={name} up={up} note={<AccountState {...account} />}>
        <a class="button" href={actsOf(name)}>
          Audit log
        </a>
        {!account['ldap-dn'] && (
          <Button need={own ? 'view' : 'configure'} onClick={() => setAsking(true)}>
            Set password
          </Button>
        )}
        {account['totp-secret'] && (
          <Button need="configure" disabled={!object} onClick={() => setRemoving(object)}>
            Remove 2FA…
          </Button>
        )}
        <Button kind="danger" need="configure" onClick={() => setDeleting(true)}>
          Delete…
        </Button>
      </PageHead>
      <Properties dn={account.dn} tab={tab} href={(id) => `${account.href}/${id}`} />
      {deleting && (
        <DeleteDialog
          dn={account.dn}
          onClose={() => setDeleting(false)}
          onApplied={() => navigate(up.href)}
        />
      )}
      {removing && (
        <ReviewEdit
          title={`Remove 2FA from “${name}”`}
          label="Remove 2FA"
          danger
          base={removing}
          values={{ 'totp-secret': null }}
          onClose={() => setRemoving(undefined)}
        >
          <p>
            The account is signed out, and needs only its password until a new device is set up.
          </p>
        </ReviewEdit>
      )}
      {asking && own && <OwnPassword onClose={() => setAsking(false)} />}
      {asking && !own && object && <SetPassword base={object} onClose={() => setAsking(false)} />}
    </>
  );
}

export default function Accounts({ path: [name, tab] }: PageProps) {
  const [creating, setCreating] = useState(false);
  const list = useApi(
    'GET /v1/objects',
    { query: { class: 'account' } },
    { on: [live.revision.value] },
  );
  const sessions = useApi('GET /sessions', {}, { every: 5000 });
  const accounts = sortRows(
    accountsOf(list.data?.objects ?? {}, sessions.data),
    param('sort') || 'name',
    SORT_KEYS,
  );
  if (name && list.data)
    return <OneAccount name={name} tab={tab} account={accounts.find((one) => one.name === name)} />;
  return (
    <>
      <PageHead title="Accounts">
        <Button need="configure" onClick={() => setCreating(true)}>
          New account
        </Button>
      </PageHead>
      <Loaded resource={list}>
        {() => (
          <Grid
            label="Accounts"
            columns={COLUMNS}
            rows={accounts}
            id={({ dn }) => dn}
            href={({ href }) => href}
          />
        )}
      </Loaded>
      <Section title={may('configure') ? 'Sessions' : 'Your sessions'}>
        <Sessions resource={sessions} />
      </Section>
      <Section title="Application tokens">
        <Tokens />
      </Section>
      <Section title="Audit log">
        <RecentEvents filter="user:*" limit={10} />
      </Section>
      {creating && <NewAccount onClose={() => setCreating(false)} />}
    </>
  );
}
