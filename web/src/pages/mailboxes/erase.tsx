// SPDX-License-Identifier: Apache-2.0
// The dialog that erases a former user's data. It first previews what is erased and what is kept.
import { useState } from 'preact/hooks';
import { asApiError, call } from '../../api.ts';
import { timeText } from '../../clock.ts';
import { count, nameOf, plural, type Query } from '../../format.ts';
import { Button, Dialog, Notice, SelectField, TextField, toast } from '../../ui/index.ts';
import { mailboxChanges } from './draft.ts';

const figures = ({ entries, archived, tracked }: Api.Erasure) =>
  `${plural(entries, 'entry', 'entries')} in the mailbox, ${count(archived)} in the archive, and the user’s name in ${plural(tracked, 'tracking record')}`;

const erase = (name: string, query: Query) =>
  call('POST /v1/people/erase', { query, body: { name } });

/** Previews the erasure of each person who has had the name, starting with the latest. */
async function formerUsers(name: string): Promise<Api.Erasure[]> {
  const found: Api.Erasure[] = [];
  for (let { revision } = await call('GET /v1/status'); revision; revision--) {
    const plan = await erase(name, { revision, 'dry-run': true }).catch((error: unknown) => {
      if (!found.length || asApiError(error).status !== 404) throw error;
    });
    if (!plan) break;
    found.push(plan);
    revision = plan.revision;
  }
  return found;
}

/** If `orphans` is set, erases the former owner of that mail, not another user of the same name. */
export function EraseDialog({ orphans, onClose }: { orphans?: Api.Remains; onClose: () => void }) {
  const [name, setName] = useState(orphans ? nameOf(orphans.mailbox) : '');
  const [plans, setPlans] = useState<Api.Erasure[]>([]);
  const [chosen, setChosen] = useState('0');
  const plan = plans[Number(chosen)];
  async function preview() {
    if (!orphans) return setPlans(await formerUsers(name.trim()));
    setPlans([
      await erase(orphans.mailbox, { revision: orphans.revision || undefined, 'dry-run': true }),
    ]);
  }
  async function run() {
    if (!plan) return preview();
    const answer = await erase(plan.mailbox, { revision: plan.revision });
    toast(`Erased: ${figures(answer)}.`);
    mailboxChanges.value++;
    onClose();
  }
  return (
    <Dialog
      title="Erase a former user’s data"
      onClose={onClose}
      submit={
        plan
          ? { label: 'Erase permanently', kind: 'danger', run }
          : { label: 'Preview', run, disabled: !name.trim() && 'Enter a mailbox name' }
      }
    >
      <TextField
        label="Name of the removed mailbox"
        value={name}
        disabled={Boolean(plan ?? orphans)}
        onChange={setName}
      />
      {plan && (
        <>
          <SelectField
            label="Former user"
            value={chosen}
            onChange={setChosen}
            options={plans.map((one, i) => [
              String(i),
              `Removed ${timeText(one['removed-ms'], 'minute')}, in revision #${one.revision}`,
            ])}
          />
          {plan['has-namesake'] && (
            <Notice tone="warn">The existing mailbox of the same name keeps its data.</Notice>
          )}
          <p>This erases {figures(plan)}. The following data is kept:</p>
          <ul>
            {plan.stays.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </>
      )}
    </Dialog>
  );
}

export function Erase() {
  const [asked, setAsked] = useState(false);
  return (
    <>
      <Button need={['configure', 'contents']} onClick={() => setAsked(true)}>
        Erase user data…
      </Button>
      {asked && <EraseDialog onClose={() => setAsked(false)} />}
    </>
  );
}
