// SPDX-License-Identifier: Apache-2.0
// Gives a mailbox or list an Internet address, which is an alias at the site's gateway.
import { useState } from 'preact/hooks';
import { shellCommand } from '../../text.ts';
import { Checkbox, TextField } from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { ChangeDialog } from '../changes/edit.tsx';

export function AliasDialog({ person, onClose }: { person: Api.Person; onClose: () => void }) {
  const [typed, setTyped] = useState('');
  const [onlyReceives, setOnlyReceives] = useState(false);
  const name = typed.trim();
  const attributes = { 'or-address': person.dn, ...(onlyReceives && { direction: 'to-x400' }) };
  const body = { class: 'alias', name, site: person.dn, attributes };
  const more = onlyReceives ? ['direction=to-x400'] : [];
  return (
    <ChangeDialog
      title={`Add an Internet address for “${person.name}”`}
      fields={['name']}
      disabled={!name.includes('@') && 'Enter an address such as info@example.com'}
      command={shellCommand(['x400ctl', 'add', 'alias', name, person.name, ...more])}
      change={changeOf('POST /v1/objects', { body })}
      onClose={onClose}
    >
      {(errors) => (
        <>
          <TextField
            label="Internet address"
            hint="The first address added is used as the sender address for outbound mail."
            value={typed}
            error={errors.name}
            onChange={setTyped}
          />
          <Checkbox
            label="Only receive mail at this address"
            value={onlyReceives}
            onChange={setOnlyReceives}
          />
        </>
      )}
    </ChangeDialog>
  );
}
