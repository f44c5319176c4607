// SPDX-License-Identifier: Apache-2.0
import { useState } from 'preact/hooks';
import { session } from '../../session.ts';
import { Checkbox, SelectField, TextField } from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { ChangeDialog } from '../changes/edit.tsx';
import { whatIsWrongWithName } from '../directory/names.ts';
import { applyCommand, asYaml } from '../directory/values.ts';

const ROLES = [
  ['viewer', 'Viewer: read-only access'],
  ['operator', 'Operator: also manages queues, connectors, events'],
  ['administrator', 'Administrator: also edits the directory and accounts'],
] as const;

export function NewAccount({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('');
  const [role, setRole] = useState<Api.Role>('viewer');
  const [contents, setContents] = useState(false);
  const [password, setPassword] = useState('');
  const organization = session.value?.account?.account.split('/')[1];
  const dn = `/${organization}/cn=Administrators/cn=${name.trim()}`;
  const create = { role, contents };
  const change = password
    ? changeOf('POST /password', { body: { account: dn, password, create } })
    : changeOf('PUT /v1/objects{dn}', {
        path: { dn },
        body: create,
        headers: { 'If-None-Match': '*' },
      });
  return (
    <ChangeDialog
      title="New account"
      fields={['name', 'password']}
      mistakes={{ name: whatIsWrongWithName(name.trim()) }}
      command={applyCommand(asYaml(dn, create))}
      {...{ change, onClose }}
    >
      {(errors) => (
        <>
          <TextField label="Name" value={name} onChange={setName} error={errors.name} />
          <SelectField label="Role" options={ROLES} value={role} onChange={setRole} />
          <Checkbox
            label="Allow reading message contents"
            value={contents}
            onChange={setContents}
          />
          <TextField
            label="Initial password"
            type="password"
            autocomplete="new-password"
            minLength={8}
            hint="At least 8 characters. Leave empty for sign-in by certificate or proxy."
            value={password}
            onChange={setPassword}
            error={errors.password}
          />
        </>
      )}
    </ChangeDialog>
  );
}
