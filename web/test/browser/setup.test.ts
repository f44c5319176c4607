// SPDX-License-Identifier: Apache-2.0
// From a new MTA to the first message and the first partner; renaming.
import assert from 'node:assert/strict';
import { test, until } from '../harness/index.ts';

test('job: a stack, a mailbox and the first message from First steps', async (world) => {
  const london = await world.mta('London');
  const absent = [london.stack, london.mailbox('ann'), london.mailbox('bob')];
  london.objects = Object.fromEntries(
    Object.entries(london.objects).filter(([dn]) => !absent.includes(dn)),
  );
  const ada = await world.signIn(await world.console(await london.start()));
  await ada.check('now-new');
  await ada.click('New stack');
  await ada.type('TCP', ada.field('Name'));
  await ada.type(london.address, ada.page.locator('#local-addresses'));
  await ada.type(String(london.port), ada.page.locator('#port'));
  await ada.click('Review and save');
  await ada.click('Apply');
  await ada.sees('Applied');
  await ada.open('/now');
  await ada.sees(`This MTA is listening on ${london.address}:${london.port}.`);

  await ada.click('New mailbox');
  await ada.type('Zoë van Dyke', ada.field('Name'));
  const address = 'G=Zoe; S=van Dyke; P=LONDON; A= ; C=GB';
  await ada.sees(address);
  await ada.check('new-mailbox');
  await ada.click('Review and save');
  await ada.click('Apply');
  await ada.sees('Applied');
  const made = await london.ctl<Api.Attributes>('show', 'Zoë van Dyke');
  assert.deepEqual(made.addresses, [address, address.replace('Zoe', 'Zoë')]);

  await ada.open('/now');
  await ada.sees('Zoë van Dyke has a mailbox.');
  await ada.click('Send a test');
  await ada.click('Send');
  await until('the message and its report are there', async () => {
    return (await london.ctl<unknown[]>('mailbox', 'list', 'Zoë van Dyke')).length === 2;
  });
  await ada.open('/now');
  await ada.sees('The Track page shows its delivery status.');
});

test('a mailbox is created on Mailboxes, and Apply keeps the keyboard focus', async (world) => {
  const london = await (await world.mta('London')).start();
  const ada = await world.signIn(await world.console(london), 'ada', '/mailboxes');
  await ada.click('New mailbox');
  await ada.type('ann');
  await ada.press('Enter');
  await ada.sees(/already exists/);
  await ada.type('Cy Young');
  await ada.sees(/G=Cy; S=Young/);
  await ada.press('Enter');
  await ada.click('Apply');
  await ada.sees(ada.row('Cy Young'));
  await ada.focusIsOn(ada.button('New mailbox'));

  await london.ctl('token', 'create', 'erp', 'Cy Young');
  await ada.open(`/people${london.mailbox('Cy Young')}`);
  await ada.sees(/API tokens work even without P3 and P7 access.*erp/);
  await ada.check('person-tokens');

  await ada.open('/settings');
  await ada.click(/^Server/);
  const limit = ada.page.locator('#message-size-limit');
  await ada.type('900', limit);
  await ada.press('Enter');
  await ada.click('Apply');
  await ada.sees('Applied');
  await ada.seesNo('1 unsaved change');
  await ada.focusIsOn(limit);
});

test('a connector from the sheet of a partner', async (world) => {
  const [london, paris] = [await world.mta('London'), await world.mta('Paris')];
  await paris.connect(london).start();
  const ada = await world.signIn(await world.console(await london.start()));
  await ada.click('Show our details');
  await ada.sees(`port: ${london.port}`);
  await ada.check('own-sheet');
  await ada.click('Close');

  await ada.click('New connector');
  await ada.type('to Paris', ada.field('Name'));
  const { sheet } = await paris.ctl<Api.PartnerSheet>('partner');
  await ada.type(sheet, ada.field('The partner’s connection details'));
  await ada.click('Review and save');
  await ada.sees('the partner uses a password');
  await ada.check('from-sheet');
  await ada.type(paris.password, ada.field('The partner’s password'));
  await ada.click('Review and save');
  await ada.click('Apply');
  await ada.sees(ada.role('heading', 'to Paris'));
  await london.send(paris.user('bob'));
  await until('Bob has it', async () => (await paris.ctl<[]>('mailbox', 'list', 'bob')).length);
});

test('job: rename a mailbox and keep its mail', async (world) => {
  const london = await world.mta('London');
  await london.seed(london.mailbox('ann'), { deputy: 'bob' }).start();
  await london.send(london.user('bob'));
  const admin = await world.console(london);
  const ada = await world.signIn(admin, 'ada', `/directory${london.mailbox('bob')}`);
  await ada.click('More');
  await ada.click('Rename…');
  await ada.type('ann');
  await ada.press('Enter');
  await ada.sees('mailbox ann already exists');
  await ada.click(ada.field('Generate the primary address from the new name'));
  await ada.type('Robert', ada.field('New name'));
  await ada.press('Enter');
  await ada.sees('renamed to Robert');
  await ada.check('rename');
  await ada.click('Rename');
  await ada.sees(ada.role('heading', 'Robert'));
  assert.equal((await london.ctl<unknown[]>('mailbox', 'list', 'Robert')).length, 1);
  assert.equal((await london.ctl<Api.Attributes>('show', 'ann')).deputy, 'Robert');
  const { addresses } = await london.ctl<{ addresses: string[] }>('show', 'Robert');
  assert.deepEqual(
    addresses.map((address) => /S=(\w+)/.exec(address)?.[1]),
    ['Robert', 'bob'],
  );
});
