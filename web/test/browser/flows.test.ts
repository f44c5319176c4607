// SPDX-License-Identifier: Apache-2.0
// A partner that is shut out, in the banner and in the row of its connector.
import assert from 'node:assert/strict';
import { test } from '../harness/index.ts';

test('a refused partner stays listed when acknowledged, until an operator closes the alert', async (world) => {
  const { london, paris, admin } = await world.pair();
  await paris.start();
  await london.ctl('ping', london.connector(paris));
  await london.ctl('set', london.connector(paris), 'remote-mta-password=other');
  for (let call = 0; call < 3; call++)
    await paris.ctl('ping', paris.connector(london)).catch(() => 'refused');
  const ada = await world.signIn(admin, 'ada', '/connectors');
  await ada.sees(ada.row(/to Parisrefused.*idle/));
  await ada.check('shut-out-connector');
  await ada.click(/^Overview/);
  await ada.sees(ada.role('heading', 'Inbound mail from Paris is failing'));
  await ada.check('shut-out');
  await ada.click('Acknowledge');
  await ada.type('Paris has been told');
  await ada.check('acknowledge-alert');
  await ada.click('Acknowledge');
  await ada.sees(ada.row(/^warning.*Acknowledged by ada: Paris has been told/));
  await ada.seesNo(ada.role('dialog'));
  assert.deepEqual(await london.ctl('events', '--filter', 'number:48 acked:no'), []);
  await ada.click('Acknowledged');
  await ada.click('Update…');
  await ada.click(ada.field(/^Close the alert now/));
  await ada.click('Acknowledge');
  await ada.sees(ada.role('heading', 'Mail is flowing'));
});
