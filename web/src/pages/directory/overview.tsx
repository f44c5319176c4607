// SPDX-License-Identifier: Apache-2.0
// A connector's Overview tab: the essential settings, then those that differ from the defaults.
import { useRef } from 'preact/hooks';
import { AttributeField, differsFromDefault, type Subject } from './field.tsx';
import type { Attribute } from './schema.ts';

export const ESSENTIALS = [
  'remote-hosts',
  'remote-port',
  'remote-mta-name',
  'remote-mta-password',
  'address-spaces',
  'tls',
];

export function Overview({ attributes, ...subject }: Subject & { attributes: Attribute[] }) {
  const { object, draft } = subject;
  // Remember the edited fields, so that a field does not disappear when the user clears it.
  const typed = useRef(new Set<string>()).current;
  for (const name of Object.keys(draft.typed)) typed.add(name);
  const essential = ESSENTIALS.flatMap((name) => attributes.filter((a) => a.name === name));
  const special = attributes.filter((a) => {
    if (essential.includes(a)) return false;
    if (typed.has(a.name)) return true;
    return a.needed ? !object : differsFromDefault(a, subject);
  });
  const field = (a: Attribute) => (
    <AttributeField key={a.name} attribute={a} terse={Boolean(object)} {...subject} />
  );
  const title = object ? 'Non-default settings' : 'Additional settings';
  return (
    <>
      <section class="card" aria-label="Partner settings">
        {essential.map(field)}
      </section>
      <section class="directory-special" aria-label={title}>
        <h2>{title}</h2>
        {special.length ? (
          special.map(field)
        ) : (
          <p class="dim">All other settings have their default values.</p>
        )}
      </section>
    </>
  );
}
