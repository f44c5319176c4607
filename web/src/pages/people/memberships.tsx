// SPDX-License-Identifier: Apache-2.0
// The lists that reach a person, and adding one member to a list or removing one. x400d edits the
// members that the list has at that moment, so a colleague's change to the list is kept.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { shortAddress } from '../../address.ts';
import { count, nameOf } from '../../format.ts';
import { shellCommand } from '../../text.ts';
import { Button, Section } from '../../ui/index.ts';
import { changeOf } from '../changes/change.ts';
import { Review } from '../changes/review.tsx';
import { RecipientInput, written } from '../directory/widgets/recipient.tsx';
import { Members } from '../route/members.tsx';
import { PersonLink } from './words.tsx';

interface Edit {
  verb: 'add' | 'remove';
  /** Its DN, or a name in the site of the member. */
  list: string;
  /** A DN, or what was typed. */
  member: string;
}

function ReviewMember({
  verb,
  list,
  member,
  ...handlers
}: Edit & { onApplied?: () => void; onClose: () => void }) {
  const isDn = member.startsWith('/o=');
  const site = member.split('/', 3).join('/');
  const dn = list.startsWith('/') ? list : `${site}/cn=Distribution Lists/cn=${list}`;
  const item = isDn ? written(member, dn) : member;
  const who = `“${isDn ? nameOf(member) : shortAddress(member)}”`;
  return (
    <Review
      title={
        verb === 'add' ? `Add ${who} to “${nameOf(dn)}”` : `Remove ${who} from “${nameOf(dn)}”`
      }
      nothing={`${who} is ${verb === 'add' ? 'already' : 'not'} a member`}
      command={shellCommand(['x400ctl', 'member', verb, dn, item])}
      change={changeOf('PATCH /v1/objects{dn}', {
        path: { dn },
        body: { [verb === 'add' ? 'members+' : 'members-']: [item] },
      })}
      {...handlers}
    />
  );
}

interface AdderProps {
  /** Of the object whose panel this is. */
  dn: Api.Dn;
  label: string;
  kinds?: string[];
  edit: (typed: string) => Edit;
  children: ComponentChildren;
}

function Adder({ edit, children, ...input }: AdderProps) {
  const [text, setText] = useState('');
  const [reviewing, setReviewing] = useState(false);
  function submit(event: Event) {
    event.preventDefault();
    setReviewing(Boolean(text.trim()));
  }
  return (
    <>
      <form class="row control people-adder" onSubmit={submit}>
        <RecipientInput {...input} text={text} onChange={setText} />
        <Button type="submit" need="configure" disabled={!text.trim() && 'Type a name first'}>
          {children}
        </Button>
      </form>
      {reviewing && (
        <ReviewMember
          {...edit(text.trim())}
          onApplied={() => setText('')}
          onClose={() => setReviewing(false)}
        />
      )}
    </>
  );
}

function Remover({ label, ...edit }: Omit<Edit, 'verb'> & { label: string }) {
  const [asked, setAsked] = useState(false);
  return (
    <>
      <Button small kind="quiet" need="configure" aria-label={label} onClick={() => setAsked(true)}>
        Remove
      </Button>
      {asked && <ReviewMember verb="remove" {...edit} onClose={() => setAsked(false)} />}
    </>
  );
}

export const ListMembers = ({ list }: { list: Api.Dn }) => (
  <>
    <Members
      list={list}
      action={({ address }) => (
        <Remover
          key={address}
          list={list}
          member={address}
          label={`Remove ${shortAddress(address)}`}
        />
      )}
    />
    <Adder dn={list} label="New member" edit={(member) => ({ verb: 'add', list, member })}>
      Add member
    </Adder>
  </>
);

export function MemberOf({ person: { dn, 'member-of': lists } }: { person: Api.Person }) {
  const more = lists.count - lists.items.length;
  return (
    <Section title="Member of">
      {lists.count === 0 ? (
        <p class="dim">Not a member of any list.</p>
      ) : (
        <ul class="people-lines">
          {lists.items.map(({ list, through }) => (
            <li key={list}>
              <PersonLink dn={list} />
              {through ? (
                <span class="dim">
                  through <PersonLink dn={through} />
                </span>
              ) : (
                <Remover list={list} member={dn} label={`Remove from ${nameOf(list)}`} />
              )}
            </li>
          ))}
          {more > 0 && <li class="dim">and {count(more)} more</li>}
        </ul>
      )}
      <Adder
        dn={dn}
        label="List"
        kinds={['list']}
        edit={(list) => ({ verb: 'add', list, member: dn })}
      >
        Add to list
      </Adder>
    </Section>
  );
}
