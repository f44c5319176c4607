// SPDX-License-Identifier: Apache-2.0
// What was typed and not applied yet. It outlives its form, an outage and an ended session, but
// stays in memory because it may hold passwords.
import { signal } from '@preact/signals';
import type { ApiError } from '../../api.ts';
import { sameDn } from './names.ts';
import { ownValues, same, tidy, type Value } from './values.ts';

interface Kept {
  /** The object as it was when the typing began. */
  base?: Api.DirectoryObject;
  typed: Api.Attributes;
  errors: Record<string, string>;
}

export interface Draft extends Kept {
  /** The body of a PATCH. */
  changes: Api.Attributes;
  /** undefined: leave the attribute as it is. */
  set: (name: string, value: Value | undefined) => void;
  mark: (errors: Kept['errors']) => void;
  discard: () => void;
}

const drafts = signal<Record<string, Kept | undefined>>({});

export const draftBase = (dn: Api.Dn) => drafts.value[dn.toLowerCase()]?.base;

export const unsavedCount = (dn: Api.Dn) =>
  Object.keys(drafts.value[dn.toLowerCase()]?.typed ?? {}).length;

/** Unsaved changes follow an object to the DN that it has got in this revision. */
export function moveDraft(from: Api.DirectoryObject, dn: Api.Dn, revision: number): void {
  const { [from.dn.toLowerCase()]: kept, ...others } = drafts.value;
  // The old values stay the base, so that a colleague's change before the rename is still found.
  const isCurrent = kept?.base?.revision === from.revision;
  const base = kept?.base && { ...kept.base, dn, ...(isCurrent && { revision }) };
  if (kept) drafts.value = { ...others, [dn.toLowerCase()]: { ...kept, base } };
}

function without<T>(record: Record<string, T>, name: string): Record<string, T> {
  return Object.fromEntries(Object.entries(record).filter(([other]) => other !== name));
}

/** `id` is the DN, or any other text for an object that does not exist yet. */
export function draftOf(id: string, schema: Api.ClassSchema, present?: Api.DirectoryObject): Draft {
  const key = id.toLowerCase();
  const read = (): Kept => drafts.value[key] ?? { base: present, typed: {}, errors: {} };
  const write = (kept?: Kept) => {
    drafts.value = { ...drafts.value, [key]: kept };
  };
  const own = ownValues(present);
  const changes = Object.entries(read().typed)
    .map(([name, value]) => [name, tidy(value, schema.properties[name])] as const)
    .filter(([name, value]) => !same(value, own[name]));
  function set(name: string, value: Value | undefined) {
    const { base, errors, typed: before } = read();
    const typed = value === undefined ? without(before, name) : { ...before, [name]: value };
    write(Object.keys(typed).length ? { base, typed, errors: without(errors, name) } : undefined);
  }
  return {
    ...read(),
    changes: Object.fromEntries(changes),
    set,
    mark: (errors) => write({ ...read(), errors }),
    discard: () => write(),
  };
}

export const errorsOf = (error?: ApiError) =>
  (error?.body.errors ?? []) as Api.ConfigurationError[];

/** The messages by attribute; undefined if the refusal is not only about fields of this object. */
export function fieldErrors(error: ApiError, dn: Api.Dn): Kept['errors'] | undefined {
  const all = errorsOf(error);
  if (!all.length || all.some(({ object, attribute }) => !attribute || !sameDn(object, dn))) return;
  return Object.fromEntries(
    all.map(({ attribute, message }) => [
      attribute,
      message.replace(/^missing: .*/, 'This field is required.'),
    ]),
  );
}
