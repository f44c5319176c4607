// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { shared, test, until } from '../harness/index.ts';
import { BUILD } from '../harness/process.ts';

const site = shared(async (world) => {
  const pair = await world.pair({ 'open-interval': 600 });
  await pair.london.fill({ to: pair.paris.user('bob'), count: 90 });
  return pair;
});

test('the palette finds pages, objects, messages, commands and the manual', async (world) => {
  const { london, admin } = await site();
  const id = await london.send(london.user('bob'));
  const ada = await world.signIn(admin);
  const places = {
    clus: '/cluster',
    paris: '/connectors/to Paris',
    bob: london.mailbox('bob'),
    [id]: `/track?id=${id}`,
    'window size': '/help/x400-site.5#window-size',
  };
  for (const [text, place] of Object.entries(places)) {
    await ada.press('Control+k');
    await ada.type(text);
    await ada.press('Enter');
    await until(place, () => decodeURIComponent(ada.page.url()).endsWith(place));
  }
  await ada.sees(ada.page.locator('.manual-entry', { hasText: 'window-size' }));
  await ada.click('x400dump');
  await ada.sees('pcap');
  await ada.check('help');
  await ada.press('Control+k');
  await ada.type('renew certificate');
  await ada.click(ada.role('option', /^Renewal/));
  await ada.sees(ada.page.locator('.manual-entry', { hasText: 'Renewal' }));
  await ada.press('Control+k');
  await ada.type('p');
  await ada.sees('Search in Track');
  await ada.check('palette');
  await ada.click(ada.role('option', /^Preferences/));
  await ada.sees(ada.role('dialog', 'Preferences'));
});

test('job: set up a wall screen; keys, preferences and a wrong clock', async (world) => {
  const vera = await world.signIn((await site()).admin, 'vera', '/cluster');
  const time = (form: RegExp) => vera.sees(vera.role('timer').locator('strong', { hasText: form }));
  await time(/^\d\d:\d\d:\d\dZ$/);
  await vera.press('u');
  await time(/^\d\d:\d\d:\d\d$/);
  await vera.press('u ?');
  await vera.sees('Switch between UTC and local time');
  await vera.check('keys');
  await vera.press('Escape');
  await vera.click('vera · viewer');
  await vera.press('ArrowUp ArrowDown Enter');
  await vera.field('Theme').selectOption('dark');
  await vera.click(vera.field('UTC as DDHHMM'));
  await vera.click(vera.field('Enable single-key shortcuts'));
  await vera.sees('Saved to your account');
  await vera.click('Close');
  await vera.focusIsOn(vera.button('vera · viewer'));
  await vera.press('g q');
  assert.equal(await vera.page.evaluate(() => location.pathname), '/cluster');

  await vera.page.clock.setSystemTime(Date.now() + 5.5 * 3_600_000);
  await vera.open('/now?wall');
  await time(/^\d{6}$/);
  await vera.sees('This computer’s clock is 5 h ahead');
  await vera.seesNo(vera.role('navigation'));
  await vera.seesNo(vera.page.locator('.button'));
  const ground = () => vera.page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  assert.equal(await ground(), 'rgb(16, 22, 28)');
  await vera.page.emulateMedia({ media: 'print' });
  assert.equal(await ground(), 'rgb(255, 255, 255)');

  const elsewhere = await world.signIn((await site()).admin, 'vera', '/cluster');
  await elsewhere.sees(elsewhere.role('timer').getByText(/^\d{6}$/));
  // The following tests share the account.
  await elsewhere.page.request.patch('/preferences', {
    data: { theme: 'system', dayTimeGroup: false, singleKeys: true },
    headers: { 'X-X400': '1' },
  });
});

test('the wall screen and the list of mailboxes pass the checks of every page', async (world) => {
  const otto = await world.signIn((await site()).admin, 'otto', '/mailboxes');
  await otto.sees(otto.row('bob'));
  await otto.check('mailboxes');
  await otto.open('/now?wall');
  await otto.sees('to Paris');
  await otto.check('wall');
});

test('a grid draws what is in sight, and moves nothing under the operator', async (world) => {
  const { london, paris, admin } = await site();
  const otto = await world.signIn(admin, 'otto', '/queue?sort=priority');
  await otto.sees(otto.row('bob'));
  assert.ok((await otto.row('bob').count()) < 50);
  await otto.press('j Shift+ArrowDown Shift+ArrowDown j x End');
  await otto.focusIsOn(otto.page.locator('[aria-rowindex="91"]'));
  await otto.press('Home');
  await london.fill({ to: paris.user('clara'), count: 14, priority: 'urgent' });
  await otto.sees(otto.button('14 new'));
  assert.equal(await otto.row('clara').count(), 0);
  await otto.click('14 new');
  await otto.sees(otto.row('clara'));
  await otto.sees(/^4 selected/);
  await otto.page.evaluate(() => dispatchEvent(new Event('beforeprint')));
  await otto.sees(otto.page.locator('[aria-rowindex="80"]'));
});

test('the filter box suggests, underlines, and lives in the URL', async (world) => {
  const vera = await world.signIn((await site()).admin, 'vera', '/queue');
  await vera.press('/');
  await vera.type('pri');
  await vera.click(vera.role('option', /^priority:/));
  await vera.press('n o r ArrowDown Enter Enter');
  await vera.page.waitForURL(/q=priority:normal/);
  await vera.type('to:😀 prority:urgent size>1K');
  await vera.sees(vera.role('alert').getByText('priority'));
  assert.equal(await vera.page.locator('.filter u').textContent(), 'prority:urgent');
  await vera.page.goBack();
  await vera.seesNo(vera.role('alert'));
  assert.equal(await vera.role('combobox').inputValue(), 'priority:normal ');
});

test('Overview needs at most 60 KB, compressed', async (world) => {
  const vera = await world.signIn((await site()).admin, 'vera');
  const loaded = await vera.page.evaluate(() =>
    performance.getEntriesByType('resource').map(({ name }) => name),
  );
  const files = new Set(['index.html', /now-\w+\.js/.exec(loaded.join())?.[0]]);
  let octets = 0;
  for (const file of files) {
    const text = readFileSync(`${BUILD}/web/page/${file}`, 'utf8');
    octets += gzipSync(text).length;
    for (const [, needed] of text.matchAll(/(?:=|from|import)"\.?\/([\w-]+\.(?:js|css))"/g))
      files.add(needed);
  }
  console.log(`${octets} octets in ${files.size} files`);
  assert.ok(files.size > 4 && octets <= 60_000);
});

test('the harness notices what it is there for', async (world) => {
  const { admin } = await site();
  const other = await world.console(admin.mta);
  const vera = await world.signIn(admin, 'vera', '/nowhere');
  await vera.sees('No such page');
  await vera.page.evaluate((src) => {
    const image = Object.assign(new Image(2000, 10), { src });
    const pale = Object.assign(document.createElement('p'), { textContent: 'Pale by day' });
    pale.style.color = '#eeeeee';
    document.querySelector('main')?.append(image, pale);
  }, other.url);
  await assert.rejects(
    vera.check('faulty'),
    /dark: image-alt.*light: color-contrast.*MAIN: \d+ px/s,
  );
  await vera.page.goto(`${other.url}/licenses.txt`);
  await vera.page.close();
  const faults = world.faults.splice(0).join();
  assert.match(faults, /CSP: img-src/);
  assert.match(faults, /other host/);
});
