// SPDX-License-Identifier: Apache-2.0
// The user agents of one mailbox: what they may do, their password, and which of them are bound.
import { useState } from 'preact/hooks';
import { useNewPassword } from '../../frame/new-password.tsx';
import { shellCommand } from '../../text.ts';
import { Button, Section, SelectField, Text } from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { ChangeDialog } from '../changes/edit.tsx';
import { BoundUsers } from './bound-users.tsx';
import { WhereUsersCall } from './users-stack.tsx';

const ACCESS: [Api.Access, string][] = [
  ['both', 'P3 and P7'],
  ['p7', 'P7 (mail is kept on the server)'],
  ['p3', 'P3 (mail is moved to the client)'],
  ['submit', 'P3 (submission only)'],
  ['none', 'None'],
];

interface Props {
  person: Api.Person;
  base: Api.DirectoryObject;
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

function AccessDialog({ person, base, onClose }: Props & { onClose: () => void }) {
  const { dn, 'has-password': hasPassword } = person;
  const [shown] = useState(person.access ?? 'none');
  const [access, setAccess] = useState(person.access ?? 'both');
  const { password, mistakes, fields } = useNewPassword(
    hasPassword
      ? 'Leave empty to keep the current password. Changing it disconnects all connected clients.'
      : '6 to 62 characters, without accents',
  );
  const withPassword = (body: Api.Attributes) =>
    body['password-hash']
      ? changeOf('POST /v1/people{dn}/password', {
          path: { dn },
          // Without a value, x400d switches the access on with the first password.
          body: {
            password,
            access: (body.access ??
              (hasPassword ? undefined : (person.access ?? 'none'))) as Api.Access,
          },
        })
      : undefined;
  return (
    <ChangeDialog
      title={`Access to “${person.name}”`}
      fields={['password']}
      disabled={!password && !hasPassword && access !== 'none' && 'Enter a password'}
      values={{ ...(password && { 'password-hash': 'new' }), ...(access !== shown && { access }) }}
      change={withPassword}
      command={
        password ? shellCommand(['x400ctl', 'user', 'password', dn, '--access', access]) : undefined
      }
      {...{ base, mistakes, onClose }}
    >
      {(errors) => (
        <>
          {fields(errors)}
          <SelectField label="Access" value={access} options={ACCESS} onChange={setAccess} />
          {access === 'none' && <WorkingTokens person={person} />}
        </>
      )}
    </ChangeDialog>
  );
}

function sentence({ access, enabled, 'has-password': hasPassword }: Api.Person): string {
  if (!access) return 'P3 and P7 access is disabled for this mailbox.';
  const allowed = `User agents may use ${ACCESS.find(([value]) => value === access)?.[1]}.`;
  if (!enabled) return `${allowed} However, the mailbox is disabled.`;
  return hasPassword ? allowed : `${allowed} However, no password is set.`;
}

export function Access({ person, base }: Props) {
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
      {open && <AccessDialog {...{ person, base }} onClose={() => setOpen(false)} />}
    </Section>
  );
}
