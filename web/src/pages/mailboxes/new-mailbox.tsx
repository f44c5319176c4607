// SPDX-License-Identifier: Apache-2.0
// Creates a mailbox from its name alone, as "x400ctl add mailbox" does.
import { useState } from 'preact/hooks';
import { nameOf } from '../../format.ts';
import { live } from '../../live.ts';
import { shellCommand, visible } from '../../text.ts';
import { SelectField, TextField } from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { ChangeDialog } from '../changes/edit.tsx';
import { MadeAddress, useMadeAddress } from '../directory/made-address.tsx';
import { isWithin, newHref, whatIsWrongWithName } from '../directory/names.ts';
import { useSites } from '../directory/schema.ts';

export function NewMailboxDialog({ onClose }: { onClose: () => void }) {
  const [typed, setTyped] = useState('');
  const sites = useSites().map(({ dn }) => dn);
  const [chosen, setSite] = useState<Api.Dn>();
  const site = chosen ?? sites.find((dn) => isWithin(live.status.value?.server ?? '', dn));
  const name = typed.trim();
  const address = useMadeAddress('mailbox', site, name);
  const siteOption = site && sites.length > 1 ? ['--site', nameOf(site)] : [];
  return (
    <ChangeDialog
      title="New mailbox"
      footer={<a href={newHref('mailbox', site)}>Use the full form</a>}
      fields={['name']}
      mistakes={{ name: whatIsWrongWithName(name) }}
      command={shellCommand(['x400ctl', 'add', 'mailbox', name, ...siteOption])}
      change={changeOf('POST /v1/objects', { body: { class: 'mailbox', name, site } })}
      onClose={onClose}
    >
      {(errors) => (
        <>
          <TextField label="Name" error={errors.name} value={typed} onChange={setTyped} />
          {sites.length > 1 && (
            <SelectField
              label="Location"
              value={site ?? ''}
              onChange={setSite}
              options={sites.map((dn) => [dn, visible(nameOf(dn))])}
            />
          )}
          {address && <MadeAddress address={address} />}
        </>
      )}
    </ChangeDialog>
  );
}
