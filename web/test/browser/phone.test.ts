// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { certify, test, usedSite, type Operator } from '../harness/index.ts';

const PHONE = { width: 390, height: 660 };

/** Names the boxes that need sideways scrolling or leave the screen. */
async function overflows(who: Operator, name: string): Promise<string[]> {
  await who.seesNo(who.page.locator('.skeleton'));
  const boxes = await who.page.locator('html, main, [role=grid], table, td').evaluateAll((all) =>
    all
      .filter((box) => box.clientWidth > 1)
      .filter(
        (box) =>
          box.scrollWidth > box.clientWidth + 1 || box.getBoundingClientRect().right > innerWidth,
      )
      .map((box) => box.ariaLabel ?? box.tagName),
  );
  if (process.env.SHOTS)
    await who.page.screenshot({ path: `${process.env.SHOTS}/phone-${name.replace('/', '-')}.png` });
  return [...new Set(boxes)].map((box) => `${name}: ${box}`);
}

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

test('no page of a used site is wider than a phone', async (world) => {
  const { london, paris, ada } = await usedSite(world);
  await london.ctl('trace', 'start', 'to Paris');
  await london.ctl('add', 'rule', 'Audit', 'from:ann to:bob', '--copy', paris.user('bob'));
  await london.ctl('set', 'bob', 'deputy=ann', 'away-until=+9d');
  await certify(london, 'LONDON');
  await ada.open('/settings');
  await ada.sees(ada.link('Protocol traces').first());
  await ada.sees(ada.link('Archive').first()); // It appears when the site's features have loaded.
  const pages = await ada.page
    .locator('nav a[href^="/"]')
    .evaluateAll((links) => links.map((link) => (link as HTMLAnchorElement).pathname.slice(1)));
  assert.ok(pages.includes('archive') && pages.includes('traces'));
  await ada.resize(PHONE);
  const details = ['events/report', 'mailboxes/bob', 'people/bob', 'connectors/to Paris'];
  const found = [];
  for (const path of new Set([...pages, ...details])) {
    await ada.open(`/${path}`);
    await ada.sees(ada.page.locator('main h1'));
    found.push(...(await overflows(ada, path)));
  }
  assert.deepEqual(found, []);
});

test('at the control position, a phone follows a colleague and finds a call sign', async (world) => {
  const { mta, gateway, admin } = await world.aftn();
  gateway.arrive('FF IUTAMHAB', '181031 BAAAFTAA', '(FPL-BAW123-IS)');
  const ada = await world.signIn(admin, 'ada', '/aftn/G1');
  await ada.resize(PHONE);
  await ada.sees(ada.row(/Unknown addressee/));
  assert.deepEqual(await overflows(ada, 'aftn-cases'), []);
  await ada.click(ada.row(/Unknown addressee/));
  await ada.sees(ada.button('Correct and send…'));
  assert.deepEqual(await overflows(ada, 'aftn-case'), []);
  await mta.api('POST /v1/aftn/orders', { case: '1', action: 'close' });
  await ada.seesNo(ada.button('Correct and send…'));

  await ada.open('/aftn/G1/journal?q=BAW123');
  await ada.click('Search the message texts');
  await ada.sees(ada.row(/181031/));
  assert.deepEqual(await overflows(ada, 'aftn-journal'), []);
});
