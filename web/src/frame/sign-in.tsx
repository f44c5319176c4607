// SPDX-License-Identifier: Apache-2.0
import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { asApiError, call, type Body } from '../api.ts';
import { preferences, setBrowserTheme } from '../preferences.ts';
import { adoptSession, passwordQuestion, session } from '../session.ts';
import { refreshSession, tellTabs } from '../stream.ts';
import { Button, Command, Dialog, Menu, Modal, State, Text, TextField } from '../ui/index.ts';
import { CodeField } from './code-field.tsx';

export const THEMES = [
  ['system', 'System'],
  ['light', 'Light'],
  ['dark', 'Dark'],
] as const;

export async function signOut(): Promise<void> {
  await call('DELETE /session');
  tellTabs({ kind: 'signed-out' });
  location.reload();
}

function useSignIn(done?: (given: true) => void) {
  const [password, setPassword] = useState('');
  const [error, setError] = useState<string>();
  const [busy, setBusy] = useState(false);
  async function prove(body: Body<'POST /session'>) {
    setError(undefined);
    setBusy(true);
    try {
      adoptSession(await call('POST /session', { body }));
      tellTabs({ kind: 'session' });
      done?.(true);
    } catch (thrown) {
      await refreshSession(); // the form may need a code by now
      setError(asApiError(thrown).message);
      document.querySelector<HTMLInputElement>('#own-password')?.select();
    }
    setBusy(false);
  }
  return {
    busy,
    submit: (name: string, code?: string) => prove({ name: name.trim(), password, code }),
    field: (
      <TextField
        id="own-password"
        label="Password"
        type="password"
        autocomplete="current-password"
        required
        autofocus={Boolean(session.value?.account)}
        value={password}
        onChange={setPassword}
        error={error}
      />
    ),
    certificate: session.value?.certificate && (
      <Button onClick={() => prove({ certificate: true })}>Use my certificate</Button>
    ),
  };
}

function SignInForm({ title, note }: { title: string; note: string }) {
  const [name, setName] = useState(session.value?.account?.name ?? '');
  const [code, setCode] = useState('');
  const { busy, submit, field, certificate } = useSignIn();
  useLayoutEffect(() => document.getElementById('own-name')?.focus(), []);
  function onSubmit(event: Event) {
    event.preventDefault();
    void submit(name, code).then(() => setCode(''));
  }
  return (
    <form class="sign-in stack" onSubmit={onSubmit}>
      <div>
        <h1>{title}</h1>
        <p class="dim">{note}</p>
      </div>
      <TextField
        id="own-name"
        label="Name"
        autocomplete="username"
        autocapitalize="none"
        required
        value={name}
        onChange={setName}
      />
      {field}
      {session.value?.totp && (
        <CodeField
          hint="Required if you use two-factor authentication. Each code can be used only once."
          value={code}
          onChange={setCode}
        />
      )}
      <Button type="submit" kind="primary" disabled={busy}>
        Sign in
      </Button>
      {certificate}
    </form>
  );
}

export function SignInPage() {
  const { 'mta-name': mta, 'first-account': command, flows } = session.value ?? {};
  useEffect(() => {
    const timer = setInterval(refreshSession, command ? 1000 : 10_000);
    return () => clearInterval(timer);
  }, [command]);
  const themes = THEMES.map(([theme, label]) => ({ label, run: () => setBrowserTheme(theme) }));
  return (
    <main class="sign-in-page">
      {command ? (
        <div class="sign-in stack">
          <h1>No accounts yet</h1>
          <p>Create the first account in a shell on the MTA’s host:</p>
          <Command>{command}</Command>
          <p class="dim">You can then sign in on this page.</p>
        </div>
      ) : (
        <SignInForm title="Sign in" note="x400d web console" />
      )}
      <div class="row">
        <strong>
          <Text>{mta}</Text>
        </strong>
        {flows != null && (
          <State tone={flows ? 'ok' : 'warn'}>
            {flows ? 'No critical alerts' : 'Needs attention'}
          </State>
        )}
        <div class="actions">
          <Menu kind="quiet" small label={`Theme: ${preferences.value.theme}`} items={themes} />
        </div>
      </div>
    </main>
  );
}

export function SignInLayer() {
  return (
    <Modal title="Sign in again" class="covering">
      <SignInForm title="Your session has ended" note="Sign in to continue where you left off." />
    </Modal>
  );
}

function PasswordDialog({ answer }: { answer: (given: boolean) => void }) {
  const { submit, field, certificate } = useSignIn(answer);
  const name = session.value?.account?.name ?? '';
  return (
    <Dialog
      title="Confirm your identity"
      onClose={() => answer(false)}
      submit={{ label: 'Confirm', run: () => submit(name) }}
      footer={certificate}
    >
      <p class="dim">
        To continue, re-enter the password for <Text>{name}</Text>.
      </p>
      {field}
    </Dialog>
  );
}

export function PasswordAgain() {
  return passwordQuestion.value && <PasswordDialog answer={passwordQuestion.value} />;
}
