// SPDX-License-Identifier: Apache-2.0
// The dialogs of the account's menu.
import { useState } from 'preact/hooks';
import { call } from '../api.ts';
import { activeKeys } from '../keys.ts';
import { prefer, preferences, unsaved } from '../preferences.ts';
import { session } from '../session.ts';
import { Checkbox, Dialog, Section, SelectField, toast } from '../ui/index.ts';
import './dialogs.css';
import { ACCOUNT_PASSWORD, useNewPassword } from './new-password.tsx';
import { THEMES } from './sign-in.tsx';

interface Closable {
  onClose: () => void;
}

const SWITCHES = [
  ['localTime', 'Local time instead of UTC'],
  ['dayTimeGroup', 'UTC as DDHHMM'],
  ['singleKeys', 'Enable single-key shortcuts'],
  ['sound', 'Play a sound when mail stops or urgent mail is late'],
] as const;

export function PreferencesDialog({ onClose }: Closable) {
  return (
    <Dialog
      title="Preferences"
      onClose={onClose}
      footer={<small>{unsaved.value ? 'Not saved yet' : 'Saved to your account'}</small>}
    >
      <SelectField
        label="Theme"
        options={THEMES}
        value={preferences.value.theme}
        onChange={(theme) => prefer({ theme })}
      />
      {SWITCHES.map(([name, label]) => (
        <Checkbox
          key={name}
          label={label}
          value={preferences.value[name]}
          onChange={(on) => prefer({ [name]: on })}
        />
      ))}
    </Dialog>
  );
}

export function KeyList({ onClose }: Closable) {
  const list = (pages: boolean) =>
    Object.entries(activeKeys())
      .filter(([key]) => key.startsWith('g ') === pages)
      .map(([key, [description]]) => (
        <div key={key} class="row">
          <span class="grow">{description}</span>
          {key.split(' ').map((part) => (
            <kbd key={part}>{part}</kbd>
          ))}
        </div>
      ));
  return (
    <Dialog
      title="Keyboard shortcuts"
      wide
      onClose={onClose}
      footer={
        <a href="/help" onClick={onClose}>
          Manual
        </a>
      }
    >
      <div class="key-list">
        <Section title="On this page">{list(false)}</Section>
        <Section title="Go to">{list(true)}</Section>
      </div>
      <p class="dim">
        In a list, use the arrow keys to move, Shift with the arrow keys to select, and Enter to
        open.
      </p>
    </Dialog>
  );
}

export function OwnPassword({ onClose }: Closable) {
  const { account = '', name } = session.value?.account ?? {};
  const { password, mistakes, fields } = useNewPassword(ACCOUNT_PASSWORD);
  const [errors, setErrors] = useState({});
  async function run() {
    setErrors(mistakes);
    if (mistakes.again) return;
    await call('POST /password', { body: { account, password } });
    toast(`Password set for ${name}.`);
    onClose();
  }
  return (
    <Dialog
      title={`Password for ${name}`}
      onClose={onClose}
      submit={{ label: 'Set password', run }}
    >
      {fields(errors)}
    </Dialog>
  );
}
