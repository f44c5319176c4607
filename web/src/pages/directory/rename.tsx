// SPDX-License-Identifier: Apache-2.0
// Asks for an object's new name, and shows what will follow it before it is renamed.
import { useState } from 'preact/hooks';
import { nameOf, plural } from '../../format.ts';
import { shellCommand } from '../../text.ts';
import { Checkbox, Notice, TextField } from '../../ui/index.ts';
import { changeOf, useObject } from '../changes/change.ts';
import { ChangeDialog } from '../changes/edit.tsx';
import { moveDraft, unsavedCount } from './draft.ts';
import { whatIsWrongWithName } from './names.ts';

/** Their names are a part of other names, so x400d refuses to rename them. */
const FIXED = ['organization', 'site', 'server', 'gateway'];
export const canBeRenamed = (className: string): boolean => !FIXED.includes(className);

interface RenameProps {
  dn: Api.Dn;
  onRenamed?: (dn: Api.Dn) => void;
  onClose: () => void;
}

export function RenameDialog({ dn, onRenamed, onClose }: RenameProps) {
  const [typed, setTyped] = useState(nameOf(dn));
  const [newAddress, setNewAddress] = useState(false);
  const object = useObject(dn).data;
  const isRecipient = /\/cn=(Recipients|Distribution Lists)\/[^/]*$/i.test(dn);
  const name = typed.trim();
  const unsaved = unsavedCount(dn);
  function applied({ revision }: Api.ChangeResult) {
    const to = dn.slice(0, -nameOf(dn).length) + name;
    if (object) moveDraft(object, to, revision);
    onRenamed?.(to);
  }
  return (
    <ChangeDialog
      title={`Rename “${nameOf(dn)}”`}
      label="Rename"
      fields={['name']}
      disabled={(!name || name === nameOf(dn)) && 'Enter a different name'}
      mistakes={{ name: whatIsWrongWithName(name) }}
      command={shellCommand([
        'x400ctl',
        'rename',
        dn,
        name,
        ...(newAddress ? ['--new-address'] : []),
      ])}
      change={changeOf('POST /v1/rename', {
        body: { object: dn, name, 'new-address': newAddress },
      })}
      onApplied={applied}
      onClose={onClose}
    >
      {(errors) => (
        <>
          <TextField
            label="New name"
            hint="Mail and addresses are kept. Lists, forwarding settings and restrictions are updated to use the new name."
            value={typed}
            error={errors.name}
            onFocus={(event) => event.currentTarget.select()}
            onChange={setTyped}
          />
          {isRecipient && (
            <Checkbox
              label="Generate the primary address from the new name"
              value={newAddress}
              onChange={setNewAddress}
            />
          )}
          {unsaved > 0 && (
            <Notice tone="warn">
              Renaming does not save your {plural(unsaved, 'unsaved change')}. You can continue
              editing afterwards.
            </Notice>
          )}
        </>
      )}
    </ChangeDialog>
  );
}
