// SPDX-License-Identifier: Apache-2.0
// The page Traffic.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from '../harness/index.ts';
import { until } from '../harness/process.ts';

/** The month must not end between sending and asking. */
async function avoidEndOfMonth() {
  while (new Date(Date.now() + 90_000).getUTCMonth() !== new Date().getUTCMonth())
    await sleep(1000);
}

test('bounces are counted in each direction, and many of them are one warning', async (world) => {
  await avoidEndOfMonth();
  const { london, paris, admin } = await world.pair();
  await paris.start();
  await paris.send(london.user('typo'));
  for (let i = 0; i < 6; i++) await london.send(paris.user(`nobody${i}`));
  await until(
    'all have bounced',
    async () => (await london.ctl<Api.Traffic>('traffic')).partners[0]?.bounced === 6,
  );
  const ada = await world.signIn(admin);
  await ada.sees(ada.row(/^warningMail to Paris is bouncing.*address is unknown/));
  assert.equal(await ada.row(/^warning/).count(), 1);
  await ada.sees(ada.row(/^to Paris(idle|connected).*bouncing/));
  await ada.check('bouncing');
  await ada.click('Traffic');
  await ada.sees(ada.row(/to Paris.*:00Z/));
  const titles = await ada.role('columnheader').allTextContents();
  const cells = await ada.role('gridcell').allTextContents();
  assert.deepEqual(
    ['Bounced in', 'Bounced out'].map((title) => cells[titles.indexOf(title)]),
    ['1', '6'],
  );
});

test('bounces of inbound mail are shown in the inbound column', async (world) => {
  const { london, paris, admin } = await world.pair();
  await paris.start();
  for (let i = 0; i < 6; i++) await paris.send(london.user(`nobody${i}`));
  const ada = await world.signIn(admin);
  await ada.sees(ada.row(/^to Parisbouncing.*(idle|connected)/));
});

test('a month of traffic is shown, narrowed to a partner, and exported', async (world) => {
  await avoidEndOfMonth();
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
    /^\ufeffmonth,name,received,sent,.*\r\n[\d-]{7},to Paris,\d,3,.*,no,no,0,(\d,){3}0,3,0,[\d-]{10},\d\r\n$/,
  );
  await ada.page.getByLabel('Month (UTC)').selectOption({ index: 12 });
  await ada.sees(ada.row(/to Paris.*–$/));
});
