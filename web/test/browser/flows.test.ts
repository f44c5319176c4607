// SPDX-License-Identifier: Apache-2.0
// A partner that is shut out, in the banner and in the row of its connector.
import { test } from '../harness';

test('a refused partner shows until a person dismisses it', async (world) => {
  const { london, paris, admin } = await world.pair();
  await paris.start();
  await london.ctl('set', london.connector(paris), 'remote-mta-password=other');
  for (let call = 0; call < 3; call++)
    await paris.ctl('ping', paris.connector(london)).catch(() => 'refused');
  const ada = await world.signIn(admin, 'ada', '/connectors');
  await ada.sees(ada.row(/to Parisrefused.*idle/));
  await ada.check('shut-out-connector');
  await ada.click(/^Overview/);
  await ada.sees(ada.role('heading', 'Mail from Paris cannot come in'));
  await ada.check('shut-out');
  await ada.click('Dismiss');
  await ada.sees(ada.role('heading', 'Mail flows'));
});
