// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { HOSTILE, HOSTILE_SHOWN, PASSWORD, shared, test } from '../harness/index.ts';

const site = shared((world) => world.pair());

test('job: make a new account, which can sign in and replaces no other', async (world) => {
  const { london, admin } = await site();
  await london.api(`PATCH /v1/objects${london.account('alan')}`, {
    'display-name': HOSTILE,
    expires: '2020-01-01',
  });
  const ada = await world.signIn(admin, 'ada', '/accounts');
  await ada.sees(ada.row(HOSTILE_SHOWN).getByText('expired'));
  await ada.check('accounts');
  await ada.click('New account');
  await ada.type('vera');
  await ada.field('Role').selectOption('operator');
  await ada.type('first secret', ada.field('Initial password'));
  await ada.press('Enter');
  await ada.sees('vera already exists');
  await ada.focusIsOn(ada.field('Name'));
  await ada.check('account-new');
  await ada.type('nina');
  await ada.press('Enter');
  await ada.click('Apply');
  await ada.confirmPassword();
  await ada.sees('Undo removes the new account “nina”');

  const nina = await (await world.visitor(admin)).open('/accounts/nina');
  await nina.type('nina');
  await nina.type('first secret', nina.field('Password'));
  await nina.press('Enter');
  await nina.sees('nina · operator');

  await ada.click(ada.role('grid', 'Accounts').getByText('nina'));
  await ada.sees(ada.link('General'));
  await ada.check('account');
  await ada.click('Set password');
  await ada.type('second secret');
  await ada.type('second secrte', ada.field('Confirm password'));
  await ada.press('Enter');
  await ada.sees('The passwords do not match');
  await ada.type('second secret');
  await ada.press('Enter');
  await ada.click('Apply');
  await nina.sees('Your session has ended');
  await nina.type('second secret');
  await nina.press('Enter');
  await nina.seesNo('Your session has ended');

  await ada.click('Delete…');
  await ada.click('Delete this object');
  await nina.sees('Your session has ended');
  await ada.sees(ada.role('grid', 'Accounts').filter({ hasNotText: 'nina' }));
});

test('job: replace a forgotten password', async (world) => {
  const { london, admin } = await site();
  await london.api(`PUT /v1/objects${london.account('fred')}`, { role: 'viewer' });
  const ada = await world.signIn(admin, 'ada', '/accounts/fred');
  await ada.click('Set password');
  await ada.type('to remember');
  await ada.type('to remember', ada.field('Confirm password'));
  await ada.press('Enter');
  await ada.click('Apply');
  await ada.confirmPassword();
  await ada.seesNo(ada.role('dialog'));
  const fred = await (await world.visitor(admin)).open('/now');
  await fred.type('fred ');
  await fred.type('to remember', fred.field('Password'));
  await fred.press('Enter');
  await fred.sees('fred · viewer');
});

test('an ended session goes on where it was', async (world) => {
  const { london, paris, admin } = await site();
  await london.send(paris.user('bob'));
  const vera = await world.signIn(admin, 'vera', '/accounts');
  assert.ok(await vera.button('New account').isDisabled());
  assert.equal(
    await vera.button('New account').getAttribute('title'),
    'Requires the administrator role',
  );
  await vera.press('g q');
  await vera.click(vera.role('checkbox', 'Select'));

  const ada = await world.signIn(admin, 'ada', '/accounts');
  await ada.click(ada.row('vera').getByRole('button', { name: 'End session' }));
  await vera.sees('Your session has ended');
  await vera.press('Escape');
  await vera.type(PASSWORD, vera.field('Password'));
  await vera.check('sign-in-again');
  await vera.press('Enter');
  await vera.seesNo('Your session has ended');
  await london.send(paris.user('ann'));
  await vera.sees(vera.link('Queues 2'));
  await vera.sees('1 selected');
});

test('job: create a token for an application, see its use, and revoke it', async (world) => {
  const { admin } = await site();
  const ada = await world.signIn(admin, 'ada', '/accounts');
  await ada.click('New token');
  await ada.type('erp');
  await ada.type('nobody', ada.page.getByRole('textbox', { name: 'Mailboxes' }));
  await ada.field('Expires').selectOption('90');
  await ada.click('Create token');
  await ada.confirmPassword();
  await ada.sees('is not the name of exactly one mailbox');
  await ada.page.getByRole('textbox', { name: 'Mailboxes' }).fill('ann');
  await ada.click('Create token');
  const token = await ada.page.getByText(/^x400_/).innerText();
  const status = () =>
    ada.page.evaluate(async (headers) => (await fetch('/api/v1/mail/inbox', { headers })).status, {
      Authorization: `Bearer ${token}`,
    });
  assert.equal(await status(), 200);
  await ada.check('token-created');
  await ada.click('Close');
  await ada.sees(ada.role('grid', 'Application tokens').getByText('from 127.'));
  await ada.check('tokens');
  await ada.click('Revoke…');
  await ada.click('Revoke token');
  await ada.sees('Token erp revoked');
  assert.equal(await status(), 401);
});
