// SPDX-License-Identifier: Apache-2.0
// ATS messages of air navigation.
import { test } from '../harness/index.ts';

test('a distress message is written, raises the alarm, and is read and tracked', async (world) => {
  const { admin } = await world.pair();
  const otto = await world.signIn(admin, 'otto', '/mailboxes/ann');
  await otto.click('New message');
  await otto.type('bob');
  await otto.field('Text').fill('MAYDAY TST101\nENGINE FAILURE');
  await otto.field('Subject').fill('Test');
  await otto.field('Priority').selectOption('SS');
  await otto.sees(/has no AFTN address/);
  await otto.field('Filing time (UTC)').fill('1030');
  await otto.field('Optional data').fill('REF 1');
  await otto.click('Send');
  await otto.sees(/must be day, hour and minute/);
  await otto.check('ats-form');
  await otto.field('Filing time (UTC)').fill('181030');
  await otto.click('Send');
  await otto.sees(otto.role('region', 'Just sent'));

  await otto.open('/mailboxes/bob');
  await otto.click(otto.page.getByText('SS 181030 MAYDAY TST101'));
  await otto.sees('SS, distress');
  await otto.sees(/^MAYDAY TST101/);
  await otto.check('ats-reading');

  await otto.open('/track?q=filed:181030');
  await otto.sees(otto.row('bob'));
  await otto.open('/');
  await otto.sees(/A distress message has arrived/);
  await otto.check('ats-alarm');
  await otto.click('Acknowledge');
  await otto.sees(otto.role('dialog'));
  await otto.click('Acknowledge');
  await otto.seesNo(otto.button('Acknowledge'));
});
