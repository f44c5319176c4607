// SPDX-License-Identifier: Apache-2.0
// What the table and the panel of People both say of a person, and links to one.
import { partyOf } from '../../address.ts';
import { encodePath, nameOf, withQuery } from '../../format.ts';
import { param } from '../../router.ts';
import { State, Text } from '../../ui/index.ts';

/** Keeps the filter, so that the list beside the panel stays as it is. */
export const personHref = (dn: Api.Dn): string =>
  withQuery(`/people${encodePath(dn)}`, { q: param('q'), sort: param('sort') });

export const PersonLink = ({ dn }: { dn: Api.Dn }) => (
  <a href={personHref(dn)}>
    <Text>{nameOf(dn)}</Text>
  </a>
);

/** "from 2030-12-23 until 2031-01-06"; a beginning that has passed is left out. */
export function periodOf({ away, deputy }: Api.Person): string {
  const from = away === 'later' && `from ${deputy?.['away-from']}`;
  const until = deputy?.['away-until'] && `until ${deputy['away-until']}`;
  return [from, until].filter(Boolean).join(' ');
}

export function Absence({ person }: { person: Api.Person }) {
  if (person.away === 'no')
    return person.enabled === false ? <State tone="off">disabled</State> : null;
  const deputy = partyOf(person.deputy?.name);
  return (
    <State tone={person.away === 'now' ? 'busy' : 'idle'}>
      <Text>{`${periodOf(person) || 'away'}, to ${deputy}`}</Text>
    </State>
  );
}

/** Shows the source directory of an object that was imported by x400ctl sync. */
export const Source = ({ source }: { source?: string }) =>
  source ? (
    <small class="dim">
      <Text>{` from ${source.split(':')[0]}`}</Text>
    </small>
  ) : null;

/** Formats a truncated list of names, such as "sales, support and 3 more". */
export function namesOf(dns: Api.Dn[], count: number): string {
  const more = count > dns.length ? ` and ${count - dns.length} more` : '';
  return dns.map(nameOf).join(', ') + more;
}
