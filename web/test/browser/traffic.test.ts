// SPDX-License-Identifier: Apache-2.0
// The page Traffic.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from '../harness';
import { until } from '../harness/process';

test('a month of traffic is shown, narrowed to a partner, and exported', async (world) => {
  // The month must not end between sending and asking.
  while (new Date(Date.now() + 90_000).getUTCMonth() !== new Date().getUTCMonth())
    await sleep(1000);
  const { london, paris, admin } = await world.pair();
  await paris.start();
  for (let i = 0; i < 3; i++) await london.send(paris.user('bob'));
  await until(
    'all is sent',
    async () => (await london.ctl<Api.Traffic>('traffic')).partners[0]?.sent === 3,
  );
  const ada = await world.signIn(admin, 'ada', '/traffic');
  await ada.sees(ada.row(/to Paris.*:00Z/));
  await ada.check('traffic');
  await ada.click(ada.row(/to Paris/));
  await ada.sees(ada.role('heading', 'to Paris'));
  await ada.sees(ada.row(/to Paris.*:00Z/));
  const saved = ada.page.waitForEvent('download');
  await ada.click(ada.role('link', 'Export CSV'));
  assert.match(
    readFileSync(await (await saved).path(), 'utf8'),
    /^\ufeffmonth,name,received,sent,.*\r\n[\d-]{7},to Paris,\d,3,.*,no,no\r\n$/,
  );
  await ada.page.getByLabel('Month (UTC)').selectOption({ index: 12 });
  await ada.sees(ada.row(/to Paris.*–$/));
});
