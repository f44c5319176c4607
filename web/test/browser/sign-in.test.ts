// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { ACCOUNTS, PASSWORD, task, test } from '../harness';
import { run } from '../harness/process';

task(1, async (world) => {
  const { london } = await world.pair();
  const ada = await world.visitor(await world.console(london, { tls: true }));
  await ada.open('/');
  await ada.sees('LONDON');
  await ada.type('ada');
  await ada.type(PASSWORD, ada.field('Password'));
  await ada.press('Enter');
  await ada.sees('Nothing needs you');
  await ada.sees(ada.row('to Paris'));
});

test('the first account, a wrong password, and signing out of all tabs', async (world) => {
  const london = await world.mta('London');
  for (const name of Object.keys(ACCOUNTS))
    Reflect.deleteProperty(london.objects, london.account(name));
  const admin = await world.console(await london.start());
  const eve = await (await world.visitor(admin)).open('/cluster');
  await eve.sees('--first-account');
  await eve.check('first-account');
  await run('x400-admin', ['-c', admin.configuration, '--first-account', 'eve'], `${PASSWORD}\n`);

  await eve.type('wrong horse', eve.field('Password'));
  await eve.type('eve', eve.field('Name'));
  await eve.press('Enter');
  await eve.sees(eve.role('alert'));
  await eve.focusIsOn(eve.field('Password'));
  assert.equal(await eve.field('Name').inputValue(), 'eve');
  await eve.check('sign-in');
  await eve.type(PASSWORD);
  await eve.press('Enter');
  await eve.sees('No other node has run this MTA');

  const second = await eve.newTab('/now');
  await second.click('eve · administrator');
  await second.click('Sign out');
  await eve.sees(eve.role('heading', 'Sign in'));
  await eve.seesNo('No other node');
});
