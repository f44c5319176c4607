// SPDX-License-Identifier: Apache-2.0
// The dialog for somebody who leaves. It asks what becomes of the mail, and its review shows every
// list and other object from which x400d will take the person.
import { useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { nameOf, plural } from '../../format.ts';
import { useApi, useSettled } from '../../resource.ts';
import { may } from '../../session.ts';
import { shellCommand } from '../../text.ts';
import { attempt, SelectField } from '../../ui/index.ts';
import { changeOf, readObject } from '../changes/change.ts';
import { Review } from '../changes/review.tsx';
import { RecipientField } from '../directory/widgets/recipient.tsx';
import { loadMailbox } from '../mailboxes/names.ts';
import { deleteOrphans } from '../mailboxes/orphans.tsx';
import './people.css';

const FATES = [
  ['keep', 'Keep for later'],
  ['give', 'Move to another mailbox'],
  ['delete', 'Delete permanently'],
] as const;
type Fate = (typeof FATES)[number][0];

export const isPerson = (dn: Api.Dn): boolean =>
  /^\/o=[^/]*\/ou=[^/]*\/cn=(Recipients|Distribution Lists|Contacts)\/cn=[^/]*$/i.test(dn);

/** The entries are those of the mailbox that this revision removed. */
async function deleteMail(dn: Api.Dn, revision: number): Promise<void> {
  const all = await call('GET /v1/remains');
  await deleteOrphans(all.find((one) => one.revision === revision && one.mailbox === dn)?.id);
}

interface Choices {
  fate: Fate;
  target: string;
  forward: string;
}

function commandOf(dn: Api.Dn, { fate, target, forward }: Choices): string {
  const mail = fate === 'give' ? ['--give-mail-to', target] : [`--${fate}-mail`];
  return shellCommand([
    'x400ctl',
    'leave',
    dn,
    ...mail,
    ...(forward ? ['--forward-to', forward] : []),
  ]);
}

async function leave(dn: Api.Dn, { fate, target, forward }: Choices) {
  const body: Api.Leaving = {
    ...(fate === 'give' && target && { 'give-mail-to': (await loadMailbox(target)).mailbox }),
    ...(forward && { 'forward-to': forward }),
  };
  const version = (await readObject(dn)).revision;
  return changeOf('POST /v1/people{dn}/leave', { path: { dn }, body, version });
}

const IRREVERSIBLE = {
  keep: undefined,
  give: 'The mail stays in the target mailbox, even if you revert this change.',
  delete:
    'All mail in this mailbox will be deleted permanently. Reverting this change does not restore it.',
};

interface FormProps {
  person: Api.Person;
  choices: Choices;
  onChange: (choices: Choices) => void;
}

function MailForm({ person: { dn, entries = 0 }, choices, onChange }: FormProps) {
  const input = (name: 'target' | 'forward') => ({
    dn,
    text: choices[name],
    onChange: (text: string) => onChange({ ...choices, [name]: text }),
  });
  return (
    <div class="people-period">
      {entries > 0 && (
        <SelectField
          label={`Existing mail (${plural(entries, 'entry', 'entries')})`}
          value={choices.fate}
          options={may('contents') ? FATES : FATES.slice(0, 1)}
          onChange={(fate) => onChange({ ...choices, fate })}
        />
      )}
      {choices.fate === 'give' && (
        <RecipientField label="Target mailbox" kinds={['mailbox']} {...input('target')} />
      )}
      <RecipientField
        label="Send future mail to"
        hint="Leave empty to bounce future mail"
        {...input('forward')}
      />
    </div>
  );
}

export interface RemovalProps {
  dn: Api.Dn;
  onApplied?: () => void;
  onClose: () => void;
}

export function LeaveDialog({ dn, onApplied, onClose }: RemovalProps) {
  const person = useApi('GET /v1/people{dn}', { path: { dn } }).data;
  const [typed, setTyped] = useState<Choices>({ fate: 'keep', target: '', forward: '' });
  const [target, forward] = [useSettled(typed.target.trim()), useSettled(typed.forward.trim())];
  const choices = { fate: typed.fate, target, forward };
  const isTyping = target !== typed.target.trim() || forward !== typed.forward.trim();
  const isMailbox = /\/cn=Recipients\//i.test(dn);
  function applied({ revision }: Api.ChangeResult) {
    if (typed.fate === 'delete') void attempt(() => deleteMail(dn, revision));
    onApplied?.();
  }
  return (
    <Review
      danger
      title={isMailbox ? `Remove mailbox “${nameOf(dn)}”` : `Delete “${nameOf(dn)}”`}
      label={isMailbox ? 'Remove this mailbox' : 'Delete this object'}
      question={JSON.stringify(choices)}
      command={commandOf(dn, choices)}
      blocked={
        (isTyping && 'Please wait') ||
        (typed.fate === 'give' && !target && 'Enter a target mailbox')
      }
      irreversible={IRREVERSIBLE[typed.fate]}
      change={() => leave(dn, choices)}
      onApplied={applied}
      onClose={onClose}
    >
      {person && isMailbox && <MailForm person={person} choices={typed} onChange={setTyped} />}
    </Review>
  );
}
