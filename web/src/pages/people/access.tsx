// SPDX-License-Identifier: Apache-2.0
// The user agents of one mailbox: what they may do, their password, and which of them are bound.
import { useState } from 'preact/hooks';
import { call, type ApiError } from '../../api';
import { shellCommand } from '../../text';
import { Button, Dialog, Section, SelectField, Text, TextField } from '../../ui';
import { Review } from '../changes/review';
import { fieldErrors } from '../directory/draft';
import { BoundUsers } from './bound-users';
import { WhereUsersCall } from './users-stack';

const ACCESS: [Api.Access, string][] = [
  ['both', 'P3 and P7'],
  ['p7', 'P7 (mail is kept on the server)'],
  ['p3', 'P3 (mail is moved to the client)'],
  ['submit', 'P3 (submission only)'],
  ['none', 'None'],
];

interface Props {
  person: Api.Person;
  onClose: () => void;
}

function ReviewAccess({
  person: { dn },
  body: { password, access },
  ...rest
}: Props & {
  title: string;
  body: Required<Api.MailboxPassword>;
  onRefused: (error: ApiError) => void;
}) {
  const path = { dn };
  return (
    <Review
      command={shellCommand(
        password
          ? ['x400ctl', 'user', 'password', dn, '--access', access]
          : ['x400ctl', 'set', dn, `access=${access}`],
      )}
      change={(query) =>
        password
          ? call('POST /v1/people{dn}/password', { path, query, body: { password, access } })
          : call('PATCH /v1/objects{dn}', { path, query, body: { access } })
      }
      {...rest}
    />
  );
}

/** Applications use the mail API, so they are not affected by the access of user agents. */
function WorkingTokens({ person }: Pick<Props, 'person'>) {
  const active = person.tokens?.filter(({ state }) => state === 'active') ?? [];
  if (!person.enabled || !active.length) return null;
  return (
    <p>
      API tokens work even without P3 and P7 access, until you <a href="/accounts">revoke them</a>:{' '}
      <Text>{active.map(({ name }) => name).join(', ')}</Text>
    </p>
  );
}

function AccessDialog({ person, onClose }: Props) {
  const [access, setAccess] = useState(person.access ?? 'both');
  const [password, setPassword] = useState('');
  const [again, setAgain] = useState('');
  const [error, setError] = useState<string>();
  const [reviewing, setReviewing] = useState(false);
  const title = `Access to “${person.name}”`;
  function onRefused(refusal: ApiError) {
    const found = fieldErrors(refusal, person.dn)?.password;
    setError(found);
    if (found) setReviewing(false);
  }
  if (reviewing)
    return <ReviewAccess {...{ person, title, onClose, onRefused }} body={{ password, access }} />;
  const disabled =
    (!password && !person['has-password'] && access !== 'none' && 'Enter a password') ||
    (password !== again && 'The passwords do not match');
  const hint = person['has-password']
    ? 'Leave empty to keep the current password. Changing it disconnects all connected clients.'
    : '6 to 62 characters, without accents';
  const secret = { type: 'password', autocomplete: 'new-password' } as const;
  return (
    <Dialog
      title={title}
      onClose={onClose}
      submit={{
        label: 'Review and save',
        need: 'configure',
        disabled,
        run: () => setReviewing(true),
      }}
    >
      <TextField
        label="New password"
        {...{ ...secret, hint, error }}
        value={password}
        onChange={setPassword}
      />
      <TextField label="Confirm password" {...secret} value={again} onChange={setAgain} />
      <SelectField label="Access" value={access} options={ACCESS} onChange={setAccess} />
      {access === 'none' && <WorkingTokens person={person} />}
    </Dialog>
  );
}

function sentence({ access, enabled, 'has-password': hasPassword }: Api.Person): string {
  if (!access) return 'P3 and P7 access is disabled for this mailbox.';
  const allowed = `User agents may use ${ACCESS.find(([value]) => value === access)?.[1]}.`;
  if (!enabled) return `${allowed} However, the mailbox is disabled.`;
  return hasPassword ? allowed : `${allowed} However, no password is set.`;
}

export function Access({ person }: { person: Api.Person }) {
  const [open, setOpen] = useState(false);
  const actions = (
    <Button need="configure" onClick={() => setOpen(true)}>
      {person.access ? 'Password and access…' : 'Allow access…'}
    </Button>
  );
  return (
    <Section title="User agents" actions={actions}>
      <p class={person.access ? undefined : 'dim'}>{sentence(person)}</p>
      {person.access && (
        <>
          <WhereUsersCall />
          <BoundUsers mailbox={person.dn} />
        </>
      )}
      <WorkingTokens person={person} />
      {open && <AccessDialog person={person} onClose={() => setOpen(false)} />}
    </Section>
  );
}
