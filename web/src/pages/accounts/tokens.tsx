// SPDX-License-Identifier: Apache-2.0
// Lists, creates and revokes the tokens with which applications send and receive mail.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { now } from '../../clock.ts';
import { useApi } from '../../resource.ts';
import { may } from '../../session.ts';
import {
  Button,
  Command,
  Dialog,
  Field,
  Grid,
  Loaded,
  SelectField,
  State,
  Text,
  TextField,
  Time,
  toast,
  type Column,
} from '../../ui/index.ts';

const DAY_MS = 24 * 3600 * 1000;
const LIFETIMES = [
  ['', 'Never'],
  ['30', 'In 30 days'],
  ['90', 'In 90 days'],
  ['365', 'In one year'],
] as const;

const COLUMNS: Column<Api.Token>[] = [
  { title: 'Token', cell: ({ name }) => <Text>{name}</Text> },
  {
    title: 'State',
    width: 100,
    cell: ({ state }) => <State tone={state === 'active' ? 'ok' : 'off'}>{state}</State>,
  },
  {
    title: 'Mailboxes',
    cell: ({ mailboxes }) => <Text>{mailboxes.map(({ name }) => name).join(', ')}</Text>,
  },
  {
    title: 'Expires',
    width: 170,
    cell: (token) => (token['expires-ms'] ? <Time ms={token['expires-ms']} /> : 'never'),
  },
  {
    title: 'Last use',
    width: 220,
    cell: (token) =>
      token['used-ms'] ? (
        <>
          <Time ms={token['used-ms']} /> <span class="dim">from {token['used-from']}</span>
        </>
      ) : (
        'never'
      ),
  },
];

function Created({ token, onClose }: { token: Api.CreatedToken; onClose: () => void }) {
  const [first, second] = token.mailboxes;
  const query = first && second ? `?mailbox=${encodeURIComponent(first.name)}` : '';
  const url = `${location.origin}/api/v1/mail/inbox${query}`;
  return (
    <Dialog title={`Token ${token.name} created`} wide onClose={onClose}>
      <p>Copy the token now. It cannot be shown again.</p>
      <Command>{token.token}</Command>
      <p>To test it, set the variable TOKEN and list the mailbox:</p>
      <Command>{`curl -H "Authorization: Bearer $TOKEN" "${url}"`}</Command>
      <p>
        If the console has a self-signed certificate, add <code>--cacert</code> with a copy of{' '}
        <code>/var/lib/x400-admin/certificate.pem</code>.
      </p>
    </Dialog>
  );
}

function NewToken({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('');
  const [mailboxes, setMailboxes] = useState('');
  const [days, setDays] = useState('');
  const [created, setCreated] = useState<Api.CreatedToken>();
  async function run() {
    const body = {
      name: name.trim(),
      mailboxes: mailboxes
        .split('\n')
        .map((line) => line.trim())
        .filter(Boolean),
      'expires-ms': days ? Math.round(now.peek()) + Number(days) * DAY_MS : undefined,
    };
    setCreated(await call('POST /v1/tokens', { body }));
  }
  if (created) return <Created token={created} onClose={onClose} />;
  return (
    <Dialog title="New token" onClose={onClose} submit={{ label: 'Create token', run }}>
      <TextField
        label="Name"
        hint="The application, such as erp."
        required
        value={name}
        onChange={setName}
      />
      <Field
        label="Mailboxes"
        hint="One name per line. The application can send from these mailboxes, and read and delete their mail."
      >
        {(control) => (
          <textarea
            {...control}
            required
            rows={3}
            value={mailboxes}
            onInput={(event) => setMailboxes(event.currentTarget.value)}
          />
        )}
      </Field>
      <SelectField<string> label="Expires" options={LIFETIMES} value={days} onChange={setDays} />
    </Dialog>
  );
}

function RevokeToken({ token, onClose }: { token: Api.Token; onClose: () => void }) {
  async function run() {
    await call('DELETE /v1/tokens/{id}', { path: { id: token.id } });
    toast(`Token ${token.name} revoked.`);
    onClose();
  }
  return (
    <Dialog
      title={`Revoke ${token.name}?`}
      onClose={onClose}
      submit={{ label: 'Revoke token', kind: 'danger', run }}
    >
      <p>The application loses access immediately. This cannot be undone. No mail is deleted.</p>
    </Dialog>
  );
}

export function Tokens() {
  const [creating, setCreating] = useState(false);
  const [revoking, setRevoking] = useState<Api.Token>();
  const tokens = useApi('GET /v1/tokens', {}, { every: 10_000, on: [creating, revoking] });
  const actions: Column<Api.Token> = {
    title: '',
    width: 110,
    numeric: true,
    cell: (token) => (
      <Button small kind="quiet" need="configure" onClick={() => setRevoking(token)}>
        Revoke…
      </Button>
    ),
  };
  return (
    <>
      <Loaded resource={tokens}>
        {(rows) =>
          rows.length > 0 && (
            <Grid
              label="Application tokens"
              columns={[...COLUMNS, actions]}
              rows={rows}
              id={({ id }) => id}
            />
          )
        }
      </Loaded>
      <div class="row">
        <Button
          need={may('configure') ? 'contents' : 'configure'}
          onClick={() => setCreating(true)}
        >
          New token
        </Button>
        <span class="dim">A token lets a program send and receive mail over HTTPS.</span>
      </div>
      {creating && <NewToken onClose={() => setCreating(false)} />}
      {revoking && <RevokeToken token={revoking} onClose={() => setRevoking(undefined)} />}
    </>
  );
}
