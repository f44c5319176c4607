// SPDX-License-Identifier: Apache-2.0
// Says where user agents call, and adds a stack for them if there is none.
import { useState } from 'preact/hooks';
import { live } from '../../live.ts';
import { shellCommand } from '../../text.ts';
import { Button, Notice, TextField } from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { ChangeDialog } from '../changes/edit.tsx';
import { objectHref } from '../directory/names.ts';

/** Each is an attribute of the stack, and an option of x400ctl user listen. */
const FIELDS: [name: string, label: string, hint?: string][] = [
  ['port', 'Port'],
  [
    'certificate',
    'Certificate file',
    'Required for TLS. If empty, only programs on this host can connect.',
  ],
  ['private-key', 'Private key file', 'Leave empty if the key is in the certificate file'],
];

function StackDialog({ server, onClose }: { server: Api.Dn; onClose: () => void }) {
  const [typed, setTyped] = useState<Record<string, string>>({ port: '3001' });
  const given = Object.entries(typed).filter(([, value]) => value);
  const reach: Api.Attributes = typed.certificate
    ? { tls: 'required' }
    : { 'local-addresses': ['127.0.0.1'] };
  const attributes = { serves: 'users', ...reach, ...Object.fromEntries(given) };
  const body = { class: 'stack', name: `${server}/cn=Users`, attributes };
  const options = given.flatMap(([name, value]) => [`--${name}`, value]);
  return (
    <ChangeDialog
      title="New stack for user agents"
      fields={FIELDS.map(([name]) => name)}
      disabled={!typed.port && 'Enter a port'}
      command={shellCommand(['x400ctl', 'user', 'listen', ...options])}
      change={changeOf('POST /v1/objects', { body })}
      onClose={onClose}
    >
      {(errors) =>
        FIELDS.map(([name, label, hint]) => (
          <TextField
            key={name}
            {...{ label, hint }}
            value={typed[name] ?? ''}
            error={errors[name]}
            onChange={(value) => setTyped({ ...typed, [name]: value })}
          />
        ))
      }
    </ChangeDialog>
  );
}

/** Maps "host:port" to its stack. A stack without a public host uses this page's host name. */
function placesOf(listeners: Api.Status['listeners']): Map<string, string> {
  const places = new Map<string, string>();
  for (const { stack, local, hosts = [] } of listeners) {
    const names = hosts
      .filter((host) => !host.includes('/'))
      .map((host) => (host.includes(':') ? `[${host}]` : host));
    for (const name of names.length ? names : [location.hostname])
      places.set(name + local.slice(local.lastIndexOf(':')), stack);
  }
  return places;
}

export function WhereUsersCall() {
  const [open, setOpen] = useState(false);
  const status = live.status.value;
  if (!status) return null;
  const listeners = status.listeners.filter(({ serves }) => serves === 'users');
  const add = (
    <Button need="configure" onClick={() => setOpen(true)}>
      Listen for users…
    </Button>
  );
  return (
    <>
      {listeners.length > 0 ? (
        <p>
          User agents connect to{' '}
          {[...placesOf(listeners)].map(([place, stack], i) => (
            <span key={place}>
              {i > 0 && ' or '}
              <a href={objectHref(stack)}>{place}</a>
            </span>
          ))}
          .
        </p>
      ) : (
        <Notice tone="warn" actions={add}>
          No stack is listening for user agents.
        </Notice>
      )}
      {open && <StackDialog server={status.server} onClose={() => setOpen(false)} />}
    </>
  );
}
