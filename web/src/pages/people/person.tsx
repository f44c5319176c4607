// SPDX-License-Identifier: Apache-2.0
// The panel of one mailbox, list or contact: who it is, its lists, its absence, and what names it.
import { useState } from 'preact/hooks';
import { shortAddress } from '../../address.ts';
import { count, nameOf, plural, withQuery } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { navigate, param } from '../../router.ts';
import { Button, Facts, Loaded, quoteValue, Section, Text } from '../../ui/index.ts';
import { useObject } from '../changes/change.ts';
import { objectHref } from '../directory/names.ts';
import { RenameDialog } from '../directory/rename.tsx';
import { mailboxHref } from '../mailboxes/names.ts';
import { Access } from './access.tsx';
import { AliasDialog } from './alias.tsx';
import { Away } from './away.tsx';
import { LeaveDialog } from './leave.tsx';
import { ListMembers, MemberOf } from './memberships.tsx';
import { personHref, PersonLink } from './words.tsx';

const listHref = () => withQuery('/people', { q: param('q'), sort: param('sort') });

function About({ person }: { person: Api.Person }) {
  const { kind, entries, members, 'other-addresses': others } = person;
  const filter = `member-of=${quoteValue(person.name)}`;
  return (
    <Facts
      facts={{
        'Display name': person['display-name'],
        Address: shortAddress(person.address),
        [kind === 'contact' ? 'Forwarded from' : 'Other addresses']: others.length > 0 && (
          <Text lines>{others.map((other) => shortAddress(other)).join('\n')}</Text>
        ),
        Internet: person['internet-address'],
        'Sends as': person['sends-as'],
        'Synchronized from':
          person.source &&
          `${person.source.split(':')[0]}. The next sync overwrites changes to the ${kind === 'list' ? 'members, owner, ' : ''}display name and addresses.`,
        Mail: entries !== undefined && (
          <a href={mailboxHref(person.dn)}>
            {plural(entries, 'entry', 'entries')}, {count(person.unread ?? 0)} unread
          </a>
        ),
        Members: members !== undefined && (
          <a href={withQuery('/people', { q: filter })}>{plural(members, 'member')}</a>
        ),
      }}
    />
  );
}

function NamedBy({
  person: { 'deputy-of': deputyOf, 'named-in': namedIn },
}: {
  person: Api.Person;
}) {
  const others = namedIn?.items ?? [];
  const more = deputyOf.count + (namedIn?.count ?? 0) - deputyOf.items.length - others.length;
  if (!deputyOf.count && !others.length) return null;
  return (
    <Section title="Referenced as">
      <ul class="people-lines">
        {deputyOf.items.map(({ mailbox, away }) => (
          <li key={mailbox}>
            <span>
              forwarding recipient for <PersonLink dn={mailbox} />
              {away === 'now' && ', who is away now'}
            </span>
          </li>
        ))}
        {others.map(({ object, attribute, class: kind }) => (
          <li key={object + attribute}>
            <span>
              {attribute} of the {kind}{' '}
              <a href={`${objectHref(object)}#${attribute}`}>
                <Text>{nameOf(object)}</Text>
              </a>
            </span>
          </li>
        ))}
        {more > 0 && <li class="dim">and {count(more)} more</li>}
      </ul>
    </Section>
  );
}

function Panel({ person }: { person: Api.Person }) {
  const [dialog, setDialog] = useState<'alias' | 'rename' | 'leave'>();
  const { dn, kind } = person;
  const loaded = useObject(dn).data;
  const mailbox = kind === 'mailbox' && loaded?.dn === dn && loaded;
  const close = () => setDialog(undefined);
  return (
    <>
      <div class="row">
        <a class="page-up" href={listHref()}>
          All people
        </a>
        <h2 class="people-name">
          <Text>{person.name}</Text>
        </h2>
        <span class="dim">{person.enabled === false ? `disabled ${person.kind}` : kind}</span>
        <div class="actions">
          <a class="button quiet" href={objectHref(dn)}>
            Properties
          </a>
          {kind !== 'contact' && (person['internet-address'] || person['sends-as']) && (
            <Button need="configure" onClick={() => setDialog('alias')}>
              Add address…
            </Button>
          )}
          <Button need="configure" onClick={() => setDialog('rename')}>
            Rename…
          </Button>
          <Button kind="danger" need="configure" onClick={() => setDialog('leave')}>
            {kind === 'mailbox' ? 'Remove mailbox…' : 'Delete…'}
          </Button>
        </div>
      </div>
      <About person={person} />
      {kind === 'list' && <ListMembers list={dn} />}
      <MemberOf person={person} />
      {mailbox && <Away person={person} base={mailbox} />}
      {mailbox && <Access person={person} base={mailbox} />}
      <NamedBy person={person} />
      {dialog === 'alias' && <AliasDialog person={person} onClose={close} />}
      {dialog === 'rename' && (
        <RenameDialog
          dn={dn}
          onClose={close}
          onRenamed={(to) => navigate(personHref(to), { replace: true })}
        />
      )}
      {dialog === 'leave' && (
        <LeaveDialog dn={dn} onClose={close} onApplied={() => navigate(listHref())} />
      )}
    </>
  );
}

export function Person({ dn }: { dn: Api.Dn }) {
  const person = useApi('GET /v1/people{dn}', { path: { dn } }, { on: [live.revision.value] });
  return <Loaded resource={person}>{(data) => <Panel person={data} />}</Loaded>;
}
