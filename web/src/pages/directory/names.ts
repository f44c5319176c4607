// SPDX-License-Identifier: Apache-2.0
// Distinguished names and their URLs.
import { encodePath, withQuery } from '../../format.ts';

export const objectHref = (dn: Api.Dn, tab?: string): string =>
  `/directory${encodePath(dn)}${tab ? `/${tab}` : ''}`;
export const newHref = (className: string, near?: Api.Dn): string =>
  withQuery('/directory', { new: className, near });
export const duplicateHref = (className: string, dn: Api.Dn): string =>
  withQuery('/directory', { new: className, like: dn });

export const parentOf = (dn: Api.Dn): Api.Dn => dn.replace(/\/[^/]*$/, '');
export const sameDn = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();
export const isWithin = (dn: Api.Dn, above: Api.Dn): boolean =>
  `${dn}/`.toLowerCase().startsWith(`${above}/`.toLowerCase());

/** `shape` is a class's form of names. With `partly`, the DN may end before it. */
export function fitsShape(dn: Api.Dn, shape: string, partly = false): boolean {
  const steps = dn.toLowerCase().split('/');
  const wanted = shape.toLowerCase().split('/');
  return (
    (partly ? steps.length < wanted.length : steps.length === wanted.length) &&
    steps.every((step, i) => step === wanted[i] || step.replace(/=.*/s, '=*') === wanted[i])
  );
}

/** The form of the names of the objects that own those of this form: a site for a connector. */
export const ownerShape = (shape: string): string => parentOf(shape).replace(/[^*]*$/, '');

/** The DN of a new object of this form. */
export function nameBelow(owner: Api.Dn, shape: string, name: string): Api.Dn {
  return owner + shape.slice(ownerShape(shape).length, -1) + name;
}

const NAME_OCTETS = 64;

export function whatIsWrongWithName(name: string): string | undefined {
  if (!name) return 'This field is required.';
  if (name.includes('/')) return 'A name cannot contain a slash.';
  if (new TextEncoder().encode(name).length > NAME_OCTETS)
    return `The name must not exceed ${NAME_OCTETS} bytes.`;
}

/** What people call the classes, in the order of how often they make one. */
const CLASS_WORDS: Record<string, string> = {
  mailbox: 'mailbox',
  list: 'distribution list',
  contact: 'contact',
  connector: 'connector',
  rule: 'mail rule',
  account: 'console account',
  gateway: 'Internet mail gateway',
  alias: 'Internet alias',
  mapping: 'domain mapping',
  'aftn-user': 'AFTN user address',
  'aftn-gateway': 'AFTN gateway',
  'swim-gateway': 'SWIM gateway',
  'aftn-tables': 'edition of AFTN tables',
  stack: 'stack',
  'mta-defaults': 'set of connector defaults',
};
export const classWords = (className: string): string => CLASS_WORDS[className] ?? className;

/** Other classes come last. */
export function classRank(className: string): number {
  const classes = Object.keys(CLASS_WORDS);
  return classes.includes(className) ? classes.indexOf(className) : classes.length;
}
