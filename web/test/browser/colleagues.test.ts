// SPDX-License-Identifier: Apache-2.0
// Two administrators change a site that has been in use for months.
import assert from 'node:assert/strict';
import { shared, test, usedSite } from '../harness/index.ts';
import type { Mta } from '../harness/mta.ts';
import type { Operator } from '../harness/operator.ts';

const site = shared(usedSite);

const own = async (mta: Mta, dn: Api.Dn) =>
  (await mta.api<Api.DirectoryObject>(`GET /v1/objects${dn}`)).object;

async function apply(who: Operator, label = 'Apply') {
  await who.click(label);
  await who.seesNo(who.role('dialog'));
}

test('old people are removed, although a colleague changes something else meanwhile', async () => {
  const { london, ada } = await site();
  for (const [path, button, label] of [
    [london.mailbox('staff1-40'), 'Remove mailbox…', 'Remove this mailbox'],
    [`${london.base}/cn=Distribution Lists/cn=team1`, 'Delete…', 'Delete this object'],
    [`${london.base}/cn=Contacts/cn=partner2-1`, 'Delete…', 'Delete this object'],
  ] as const) {
    await ada.open(`/people${path}`);
    await ada.click(button);
    await ada.sees(ada.role('dialog').getByText('removed'));
    await london.ctl('set', 'staff5-40', `note=${label} ${path}`);
    await apply(ada, label);
    await assert.rejects(own(london, path), /404/);
  }
});

test('a removal reports who depends on the person, and deleted mail has no Undo', async () => {
  const { london, ada, alan } = await site();
  await london.send(london.user('staff2-30'));
  await ada.open(`/people${london.mailbox('staff2-30')}`);
  await ada.click('Remove mailbox…');
  await ada.field('Existing mail (1 entry)').selectOption('delete');
  await ada.sees('will be deleted permanently');
  await ada.sees(ada.role('dialog').getByText('removed'));
  await london.ctl('set', 'staff2-31', 'away-deputy=staff2-30');
  await ada.click('Remove this mailbox');
  await ada.sees('Your change was not applied');
  await ada.sees('no longer be forwarded to staff2-30');
  await ada.check('leave-conflict');
  await ada.click('Remove this mailbox');
  await ada.confirmPassword();
  await ada.sees('1 entry permanently deleted.');
  assert.equal(await ada.button(/^Undo/).count(), 0);

  const { revision } = await london.ctl<Api.Status>('status');
  await alan.open('/changes');
  await alan.click(`Revert #${revision}`);
  await alan.sees('not moved or deleted mail');
});

test('two absences conflict, and ending one restores the deputy', async () => {
  const { london, ada, alan } = await site();
  const dn = london.mailbox('staff1-1');
  await london.api(`PATCH /v1/objects${dn}`, {
    deputy: 'bob',
    'deputy-when': ['full', 'disabled'],
  });
  const before = await own(london, dn);
  for (const [who, deputy] of [
    [ada, 'ann'],
    [alan, 'kim-king'],
  ] as const) {
    await who.open(`/people${dn}`);
    await who.click('Set absence…');
    await who.type(deputy, who.field('Forward to'));
  }
  await alan.type('2999-01-06', alan.field('Last day'));
  await alan.click('Review and save');
  await apply(alan);
  await ada.click('Review and save');
  await ada.sees(/alan.* changed “staff1-1” while you were editing it/);
  assert.ok(await ada.button('Apply').isDisabled());
  await ada.click(ada.role('radio', /yours/));
  await ada.check('absence-conflict');
  await apply(ada);
  await alan.sees('Away until 2999-01-06: ann gets the mail instead.');

  await alan.click('End absence…');
  await alan.sees(alan.role('dialog').getByText('away-deputy'));
  await london.ctl('set', dn, 'away-until=2999-02-06');
  await alan.sees(/changed “staff1-1” while you were editing it/);
  await alan.click(alan.role('radio', /yours/));
  await apply(alan);
  assert.deepEqual(await own(london, dn), before);

  await ada.click('Set absence…');
  await ada.type('2020-01-06', ada.field('Last day'));
  await ada.click('Review and save');
  await ada.sees('the absence ended on 2020-01-06');
});

test('a new password keeps the access that a colleague has chosen', async () => {
  const { london, ada } = await site();
  const dn = london.mailbox('staff1-2');
  await london.api(`POST /v1/people${dn}/password`, { password: 'first one' });
  await ada.open(`/people${dn}`);
  await ada.click('Password and access…');
  for (const label of ['New password', 'Confirm password'])
    await ada.type('second one', ada.field(label));
  await london.ctl('set', dn, 'access=p7');
  await ada.click('Review and save');
  await ada.sees(/changed “staff1-2” while you were editing it/);
  await ada.click(ada.role('radio', /yours/));
  await ada.click('Apply');
  await ada.sees('Applied.');
  assert.equal((await own(london, dn)).access, 'p7');
});

test('a rename shows the new address, and the rule that misses it', async () => {
  const { london, alan } = await site();
  await london.ctl('add', 'rule', 'Check', 'from:"S=staff3-7; P=LONDON; C=GB"', '--hold');
  await alan.open(`/people${london.mailbox('staff3-7')}`);
  await alan.click('Rename…');
  await alan.type('a/b', alan.field('New name'));
  await alan.click('Review and save');
  await alan.sees('A name cannot contain a slash.');
  await alan.type('Kim Queen', alan.field('New name'));
  await alan.field('Generate the primary address from the new name').check();
  await alan.click('Review and save');
  await alan.sees(/Rule Check: .* does not match the new address/);
  await alan.sees(alan.row(/^addresses.*Queen/));
  await alan.check('rename-review');

  await london.ctl('send', '--from', 'staff3-7', '--to', 'ann', '--subject', 'Held', '--text', 'x');
  await alan.open('/rules');
  await alan.click('Held mail');
  await alan.sees(alan.row(/staff3-7/));
});

test('a list’s panel removes a mailbox and a contact', async () => {
  const { london, ada } = await site();
  const dn = `${london.base}/cn=Distribution Lists/cn=team2`;
  await london.ctl('member', 'add', 'team2', 'partner1-1');
  await ada.open(`/people${dn}`);
  await ada.check('list-panel');
  for (const name of [/^Remove .*staff2-1/, /^Remove .*partner1-1/]) {
    await ada.click(name);
    await apply(ada);
    await ada.seesNo(ada.button(name));
  }
  assert.deepEqual((await own(london, dn)).members, [
    'staff2-2',
    'staff2-3',
    'staff2-4',
    'staff2-5',
  ]);
});

test('a short pause leaves running maintenance, which can be cancelled', async () => {
  const { london, alan } = await site();
  await london.ctl('connector', 'pause', 'to Paris', '--from', 'now', '--until', '+2h');
  await alan.open('/connectors/to Paris');
  await alan.click('Pause');
  await alan.click(/^For 10 minutes/);
  await alan.sees(/The maintenance window that .* still applies/);
  await alan.sees('Paused for maintenance');
  await alan.click('Pause');
  await alan.click('Cancel planned maintenance');
  await alan.sees(/^Paused by alan/);
  await alan.click('Resume');
  await alan.seesNo(/^Paused by/);
});

test('unsaved changes follow a connector to its new name, even if that is ..', async () => {
  const { london, ada } = await site();
  await ada.open('/connectors/to Load/override');
  await ada.type('8', ada.field('Window size'));
  await ada.click('More');
  await ada.click('Rename…');
  await ada.sees('does not save your 1 unsaved change');
  await ada.type('..', ada.field('New name'));
  await ada.click('Review and save');
  await apply(ada, 'Rename');
  await ada.sees(ada.role('heading', '..'));
  await ada.click('Review and save');
  await apply(ada);
  const dn = london.connector({ name: '' }).replace(/to $/, '..');
  assert.equal((await own(london, dn))['window-size'], 8);
  await ada.open(ada.page.url());
  await ada.sees(ada.role('heading', '..'));
});

test('a refused password leaves no account', async () => {
  const { london, ada } = await site();
  await ada.open('/accounts');
  await ada.click('New account');
  await ada.type('nina', ada.field('Name'));
  await ada.type('x'.repeat(600), ada.field('Initial password'));
  await ada.click('Review and save');
  await ada.sees(ada.field('Initial password').and(ada.page.locator('[aria-invalid=true]')));
  await ada.click('Cancel');
  await assert.rejects(own(london, london.account('nina')), /404/);
});

test('an import in another encoding points to the menu', async () => {
  const { alan } = await site();
  const cyrillic = [0xc8, 0xe2, 0xe0, 0xed, 0xee, 0xe2];
  const buffer = Buffer.from([...Buffer.from('name,display name\nivanov,'), ...cyrillic, 10]);
  await alan.open('/people');
  await alan.click('Import…');
  await alan.page
    .locator('[type=file]')
    .setInputFiles({ name: 'a.csv', mimeType: 'text/csv', buffer });
  await alan.sees('choose its encoding under File encoding');
  await alan.field('File encoding').selectOption('windows-1251');
  await alan.sees('Иванов');
});

test('erasing offers each former user of a name, and spares the present one', async () => {
  const { london, alan } = await site();
  await london.ctl('add', 'mailbox', 'lee');
  await london.ctl('leave', 'lee');
  await london.ctl('add', 'mailbox', 'lee');
  await london.ctl('send', '--from', 'ann', '--to', 'lee', '--subject', 'New', '--text', 'x');
  await alan.open('/mailboxes');
  await alan.click('Erase user data…');
  await alan.type('lee', alan.field('Name of the removed mailbox'));
  await alan.click('Preview');
  await alan.sees('This erases 0 entries');
  await alan.field('Former user').selectOption('1');
  await alan.sees('The existing mailbox of the same name keeps its data.');
  await alan.check('erase-choice');
  await alan.click('Erase permanently');
  await alan.confirmPassword();
  await alan.sees('Erased: 1 entry');
  assert.equal((await london.ctl<Api.Person>('people', 'lee')).entries, 1);
});

test('reverting a mistyped address space is not called a problem', async () => {
  const { london, ada } = await site();
  const mistake = 'address-spaces+=P=PRAIS; A= ; C=FR';
  const { revision } = await london.ctl<Api.ChangeResult>('set', 'to Paris', mistake);
  await ada.open('/changes');
  await ada.click(`Revert #${revision}`);
  await ada.sees('Check that you intend these effects.');
});
