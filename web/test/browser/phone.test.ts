// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from '../harness';

const PHONE = { width: 390, height: 660 };

test('Track, Events, Queues and the connectors show the essentials on a phone', async (world) => {
  const { london, paris, admin } = await world.pair();
  await paris.stop();
  await london.send(paris.user('bob'), `Invoice ${'4711'.repeat(20)}`);
  const otto = await world.signIn(admin, 'otto');
  await otto.resize(PHONE);
  const assertFits = async (path: string) => {
    const excess = await otto.page
      .locator('html, main, [role=grid], [role=gridcell]')
      .evaluateAll((all) => all.map((box) => box.scrollWidth - box.clientWidth));
    assert.ok(Math.max(...excess) <= 1, `${path} is too wide`);
  };
  for (const [path, row, detail] of [
    ['/track', /\d\d:\d\d.*pending.*ann to.*bob.*Invoice 4711/, 'Submitted'],
    ['/events', /\d\d:\d\d.*warning.*No. 289.*cannot connect/, 'What to do'],
    ['/queue', /queued.*ann.* to .*bob.*cannot connect to Paris/, 'Queued since'],
  ] as const) {
    await otto.open(path);
    await otto.sees(otto.row(row));
    await assertFits(path);
    await otto.check(`phone-${path.slice(1)}`);
    await otto.click(otto.row(row));
    await otto.sees(detail);
    await assertFits(`the detail of ${path}`);
  }
  for (const path of ['/connectors', '/now']) {
    await otto.open(path);
    await otto.sees(otto.row(/to Paris.*1 queued.*Inbound.*Outbound.*PARIS cannot be reached/));
    await assertFits(path);
    await otto.check(`phone-${path.slice(1)}`);
  }
});
