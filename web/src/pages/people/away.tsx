// SPDX-License-Identifier: Apache-2.0
// The absence of a mailbox's owner: says who gets the mail until when, and sets or ends that.
import { useState } from 'preact/hooks';
import { partyOf } from '../../address.ts';
import { Button, Checkbox, Section, Text, TextField } from '../../ui/index.ts';
import { ChangeDialog, ReviewEdit } from '../changes/edit.tsx';
import { ownValues } from '../directory/values.ts';
import { RecipientField } from '../directory/widgets/recipient.tsx';
import { periodOf, PersonLink } from './words.tsx';

interface Props {
  person: Api.Person;
  base: Api.DirectoryObject;
}

const occasions = (own: Api.Attributes) =>
  (own['deputy-when'] ?? ['away', 'full', 'disabled']) as string[];

/** The dates limit the deputy only if there is no away-deputy. */
const forwardsPermanently = (own: Api.Attributes) =>
  Boolean(own.deputy) &&
  occasions(own).includes('away') &&
  Boolean(own['away-deputy'] || !(own['away-from'] || own['away-until']));

/** The absence in the attributes has ended, and the permanent deputy gets the mail again. */
const isBackToDeputy = ({ person, base }: Props) =>
  Boolean(ownValues(base)['away-deputy']) &&
  forwardsPermanently(ownValues(base)) &&
  !person.deputy?.otherwise;

/**
 * An absence is set with away-deputy, so the deputy is untouched. But x400ctl can set an absence
 * with `deputy`, which would then apply for good once the dates are gone.
 */
function ending(props: Props): Api.Attributes {
  const own = ownValues(props.base);
  const absence = { 'away-deputy': null, 'away-from': null, 'away-until': null };
  if (props.person.deputy?.otherwise) return absence;
  const cleared = { ...absence, 'deliver-to-both': null };
  if (!own.deputy || !occasions(own).includes('away')) return cleared;
  const others = occasions(own).filter((occasion) => occasion !== 'away');
  return others.length > 0 && own['deputy-when']
    ? { ...cleared, 'deputy-when': others }
    : { ...cleared, deputy: null, 'deputy-when': null };
}

/** A day is picked from a calendar. A time of the day, which the attributes allow too, is text. */
const inputFor = (saved = '') => (/^(\d{4}-\d\d-\d\d)?$/.test(saved) ? 'date' : 'text');

function AwayDialog({ onClose, ...props }: Props & { onClose: () => void }) {
  const [{ person, base }] = useState(props);
  const isOver = isBackToDeputy({ person, base });
  const isAway = person.away !== 'no' && !isOver;
  const own = ownValues(base) as Record<string, string | undefined>;
  const period = isAway ? own : {};
  const shown = (isOver ? own.deputy : (own['away-deputy'] ?? own.deputy)) ?? '';
  const [deputy, setDeputy] = useState(shown);
  const [from, setFrom] = useState(period['away-from'] ?? '');
  const [until, setUntil] = useState(period['away-until'] ?? '');
  const [both, setBoth] = useState(Boolean(own['deliver-to-both']));
  // Permanent forwarding shares deliver-to-both, so an absence must not change it.
  const mayChangeCopy = !forwardsPermanently(ownValues(base)) || deputy.trim() === own.deputy;
  const changesCopy = mayChangeCopy && both !== Boolean(own['deliver-to-both']);
  const values: Api.Attributes = {
    ...((!isAway || deputy.trim() !== shown) && { 'away-deputy': deputy.trim() }),
    'away-from': from || null,
    'away-until': until || null,
    ...(changesCopy && { 'deliver-to-both': both || null }),
  };
  return (
    <ChangeDialog
      title={`Set absence for “${person.name}”`}
      fields={['away-deputy', 'away-from', 'away-until']}
      disabled={!deputy.trim() && 'Enter a forwarding recipient'}
      {...{ base, values, onClose }}
    >
      {(errors) => (
        <>
          <RecipientField
            label="Forward to"
            dn={base.dn}
            text={deputy}
            error={errors['away-deputy']}
            onChange={setDeputy}
          />
          <div class="people-period">
            <TextField
              label="First day"
              hint="Leave empty to start now"
              type={inputFor(period['away-from'])}
              value={from}
              error={errors['away-from']}
              onChange={setFrom}
            />
            <TextField
              label="Last day"
              hint="Leave empty for no end date"
              type={inputFor(period['away-until'])}
              value={until}
              error={errors['away-until']}
              onChange={setUntil}
            />
          </div>
          {mayChangeCopy && (
            <Checkbox
              label="Keep a copy of forwarded mail in this mailbox"
              value={both}
              onChange={setBoth}
            />
          )}
        </>
      )}
    </ChangeDialog>
  );
}

function Sentence({ person }: { person: Api.Person }) {
  const { away, deputy } = person;
  if (!deputy) return <p class="dim">Not away. No forwarding recipient is set.</p>;
  const who = deputy.dn ? <PersonLink dn={deputy.dn} /> : <Text>{partyOf(deputy.name)}</Text>;
  const others = deputy.when.filter((occasion) => occasion !== 'away').join(' or ');
  if (away === 'no')
    return (
      <p>
        Not away. The forwarding recipient is {who}
        {others && `, used when the mailbox is ${others}`}.
      </p>
    );
  return (
    <p>
      {`${away === 'now' ? 'Away' : 'Will be away'} ${periodOf(person)}`.trim()}: {who}{' '}
      {deputy['deliver-to-both']
        ? 'gets a copy, and the mailbox keeps the mail.'
        : 'gets the mail instead.'}
      {deputy.otherwise && (
        <Text>{` Before and after the absence, mail goes to ${partyOf(deputy.otherwise)}.`}</Text>
      )}
    </p>
  );
}

function EndDialog({ onClose, ...props }: Props & { onClose: () => void }) {
  const [{ person, base }] = useState(props);
  const title = `End absence for “${person.name}”`;
  return <ReviewEdit {...{ title, base, onClose }} values={ending({ person, base })} />;
}

export function Away({ person, base }: Props) {
  const [dialog, setDialog] = useState<'set' | 'end'>();
  const onClose = () => setDialog(undefined);
  const isAway = person.away !== 'no';
  const actions = (
    <>
      {isAway && (
        <Button need="configure" onClick={() => setDialog('end')}>
          End absence…
        </Button>
      )}
      <Button need="configure" onClick={() => setDialog('set')}>
        {isAway ? 'Change…' : 'Set absence…'}
      </Button>
    </>
  );
  return (
    <Section title="Away" actions={actions}>
      <Sentence person={person} />
      {dialog === 'set' && <AwayDialog {...{ person, base, onClose }} />}
      {dialog === 'end' && <EndDialog {...{ person, base, onClose }} />}
    </Section>
  );
}
