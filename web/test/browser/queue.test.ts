// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { task, test, until, type Mta } from '../harness/index.ts';

const STILL = { 'open-interval': 600 };

const list = (mta: Mta, filter = '') =>
  mta.api<Api.QueuePage>(`GET /v1/queue?limit=200&filter=${filter}`);
const total = async (mta: Mta, filter = '') => (await list(mta, filter)).total;
const states = async (mta: Mta) => (await list(mta)).items.map(({ id, state }) => [id, state]);
const isList = (url: URL) => url.pathname === '/api/v1/queue' && url.searchParams.has('sort');

/** Changes all that is queued behind the MTA's back. Checksums would show that as damage. */
async function tamper(mta: Mta, objects: string, items = objects) {
  const sql = `UPDATE objects SET ${objects}; UPDATE items SET ${items};
    DELETE FROM sums;`;
  const program = 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])';
  await mta.stop();
  execFileSync('/usr/bin/python3', ['-c', program, `${mta.directory}/store/store.db`, sql]);
  await mta.start();
}

task(6, async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.fill({ to: paris.user('Old'), count: 9, priority: 'mixed' });
  await tamper(london, 'arrival_ms = arrival_ms - 20 * 60000');
  await london.fill({ to: paris.user('New'), count: 9, priority: 'mixed' });
  const otto = await world.signIn(admin, 'otto');
  await otto.press('g q');
  await otto.sees(otto.row('New'));
  await otto.check('queue');
  await otto.click('Urgent and late');
  for (const person of [otto, await world.signIn(admin, 'vera', otto.page.url())]) {
    await person.sees(person.link('All 3'));
    assert.equal(await person.row('Smith').count(), 3);
    assert.equal(await person.row(/queuedurgent.*Old/).count(), 3);
  }
});

test('one slow answer does not stop the list', async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  const otto = await world.signIn(admin, 'otto');
  await otto.page.route(
    isList,
    async (route) => {
      await otto.page.evaluate(() => {
        const now = performance.now.bind(performance);
        performance.now = () => now() + 3_600_000;
      });
      await route.continue();
    },
    { times: 1 },
  );
  await otto.press('g q');
  await otto.sees('No queued messages');
  await london.send(paris.user('Bob'));
  await otto.sees(otto.row('Bob'));
});

test('a page whose items have all left is not shown as an empty queue', async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.send(paris.user('Bob'));
  const json = { ...(await list(london)), items: [] };
  const otto = await world.signIn(admin, 'otto');
  await otto.page.route(isList, (route) => route.fulfill({ json }));
  await otto.press('g q');
  await otto.sees('The queue is changing too quickly to be listed');
  await otto.page.unroute(isList);
  await otto.sees(otto.row('Bob'));
});

task(7, async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.fill({ to: paris.user('Bob'), count: 9900 });
  await london.fill({ to: paris.user('Eva'), count: 100 });
  const otto = await world.signIn(admin, 'otto');
  await otto.press('g q');
  await otto.type('to:eva', otto.field('Filter'));
  await otto.click('Select all 100');
  await otto.click('Return 100…');
  await otto.type('Eva has left');
  await otto.check('queue-return');
  await otto.click('Return 100 messages');
  await otto.sees('100 messages returned.');
  assert.deepEqual(
    [await total(london, 'kind:report'), await total(london, 'to:bob'), await total(london)],
    [100, 9900, 10_000],
  );
  const audit =
    /otto started bulk return of 100 queued items \(filter: to:eva age>=\d+ms; reason: Eva has left\)/;
  await until('the audit', async () =>
    audit.test(JSON.stringify(await london.api('GET /v1/events/search?filter=number:20170'))),
  );
});

task(8, async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.fill({ to: paris.user('Bob'), count: 120 });
  await london.send(paris.user('Eva'), 'Later', '--deferred', '+2h');
  await london.api(`POST /v1/queue/${(await list(london)).items[0]?.id}/hold`);
  const before = await states(london);
  const otto = await world.signIn(admin, 'otto', '/queue');
  await otto.click('Select all 121');
  await otto.click('Delete 121…');
  assert.ok(await otto.button('Delete 121 messages').isDisabled());
  await otto.type('121', otto.field('Type 121 to confirm'));
  await otto.click('Delete 121 messages');
  await otto.confirmPassword();
  await otto.sees(otto.link('Held 121'));
  world.startCounting();
  await otto.click('Undo');
  await otto.sees('Stopped: 0 messages deleted.');
  assert.deepEqual(await states(london), before);
});

test('a dialog shows whose mail it affects, and an empty list explains itself', async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.fill({ to: paris.user('Ann'), count: 5 });
  await london.fill({ to: paris.user('Joanna'), count: 1 });
  const otto = await world.signIn(admin, 'otto', '/queue?q=to:ann');
  await otto.click('Select all 6');
  await otto.click('Delete 6…');
  await otto.sees('"ann" matches only a part of');
  await otto.sees(`To select one person, write to="/`);
  await otto.open('/queue?q=to:*ann*');
  await otto.click('Select all 6');
  await otto.click('Delete 6…');
  await otto.sees('Ann: 5, Joanna: 1');
  await otto.check('queue-affected');
  for (const list of ['/queue', '/track', '/events', '/people']) {
    await otto.open(`${list}?q=${encodeURIComponent('zebra AND ann')}`);
    await otto.sees('AND is not an operator');
  }
});

task(9, async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.fill({ to: paris.user('Oldest'), count: 1, priority: 'non-urgent' });
  await london.fill({ to: paris.user('Bob'), count: 20 });
  const otto = await world.signIn(admin, 'otto');
  await otto.press('g q');
  await otto.sees(otto.row('Oldest'));
  await otto.press('j');
  await otto.press('h');
  await otto.focusIsOn(otto.row(/held.*Oldest/));
  assert.equal(await total(london, 'state:held'), 1);
});

task(10, async (world) => {
  const [london, paris, berne] = [
    await world.mta('London'),
    await world.mta('Paris'),
    await world.mta('Berne'),
  ];
  await london.connect(paris, STILL).connect(berne, { schedule: 'never' }).start();
  await london.fill({ to: paris.user('Bob'), count: 30 });
  await london.api(`POST /v1/queue/${(await list(london)).items[0]?.id}/hold`);
  const otto = await world.signIn(await world.console(london), 'otto');
  await otto.press('g q');
  await otto.click('Select all 30');
  await otto.click('Reroute 30…');
  await otto.act('choose', () => otto.field('Move to').selectOption('to Berne'));
  await otto.sees('1 skipped: the message is held');
  await otto.click('Reroute 29 messages');
  await otto.sees('29 messages rerouted.');
  assert.deepEqual([await total(london, 'connector:berne'), await total(london)], [29, 30]);
});

test('all messages are those that were queued when they were selected', async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.fill({ to: paris.user('Bob'), count: 3 });
  const otto = await world.signIn(admin, 'otto', '/queue');
  await otto.click('Select all 3');
  await otto.sees('New mail is not listed');
  await london.send(paris.user('Later'));
  await otto.click('Hold 3');
  await otto.click('Hold 3 messages');
  await otto.sees('3 messages held.');
  await otto.sees(otto.row('Later'));
  assert.equal(await total(london, 'state:held'), 3);
});

test('a viewer reads a long queue to its end, and can order nothing', async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  const vera = await world.signIn(admin, 'vera', '/queue');
  await vera.sees('No queued messages');
  await vera.check('queue-empty');
  await london.fill({ to: paris.user('Bob'), count: 250 });
  await london.send(paris.user('Last'));
  await vera.click('Select all 251');
  assert.ok(await vera.button('Hold 251').isDisabled());
  await vera.button('Hold 251').press('Enter');
  await vera.sees(/^Requires .*operator/);
  await vera.open('/queue');
  await until('the last row', async () => {
    await vera.role('grid').evaluate((grid) => grid.scrollTo(0, grid.scrollHeight));
    return vera.row('Last').isVisible();
  });
  assert.ok((await vera.row('Smith').count()) < 100);
  const [file] = await Promise.all([vera.page.waitForEvent('download'), vera.click('Export CSV')]);
  assert.equal(
    readFileSync(await file.path(), 'utf8')
      .trim()
      .split('\n').length,
    252,
  );
  assert.equal(await vera.role('columnheader', 'Age').getAttribute('aria-sort'), 'descending');
  await vera.click('Age');
  await vera.sees(vera.row('Last').and(vera.page.locator('[aria-rowindex="2"]')));
  await vera.type('conector:paris', vera.field('Filter'));
  await vera.sees('unknown field conector');
});

test('Retry opens the failed connectors of the messages that match', async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.send(paris.user('bob'));
  const otto = await world.signIn(admin, 'otto', '/queue?q=to:eva');
  await otto.click('Retry');
  await otto.sees('None of these messages is waiting');
  await paris.start();
  await otto.click('Show all');
  await otto.sees(otto.row('cannot connect'));
  await otto.press('t');
  await otto.sees('Trying “to Paris”');
  await until('it has left', async () => (await total(london)) === 0);
});

test('a state has one name in the rows, the tabs, the filter and tracking', async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.send(paris.user('bob'));
  const otto = await world.signIn(admin, 'otto', '/queue?q=state:queued');
  const row = otto.row(/queued.*cannot connect to Paris/);
  await otto.sees(row);
  await otto.click(otto.page.getByText(/^Deferred/));
  await otto.sees('is listed under Queued');
  await otto.click(otto.page.getByText(/^Queued/).first());
  await otto.sees(row);
  await otto.type('state:q', otto.field('Filter'));
  await otto.sees(otto.role('option', 'queued'));
  await otto.open('/track?q=outcome:pending');
  await otto.sees(otto.role('gridcell', 'pending'));
});

test('Overview leads to what is in quarantine, and to rerouting', async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.send(paris.user('Bob'));
  await tamper(
    london,
    "kind = 3, envelope = x'a003'",
    "kind = 3, queue = '(quarantine)', state = 1",
  );
  await london.send(paris.user('Eva'));
  const otto = await world.signIn(admin, 'otto');
  await otto.click('Reroute');
  await otto.sees(otto.role('dialog', 'Reroute 0 messages'));
  await otto.sees('1 skipped: no other connector is available for this message');
  await otto.press('Escape');
  await otto.click(otto.row('quarantine').getByRole('link', { name: 'Show messages' }));
  await otto.click(otto.row('in quarantine').getByText('held'));
  await otto.sees('because it cannot be decoded');
  await otto.check('quarantine');
});

test('summary and dialog name the message, and its subject to those who may read it', async (world) => {
  const { london, paris, admin } = await world.pair(STILL);
  await london.send(paris.user('Bob'), 'Salaries');
  const path = `/queue/${(await list(london)).items[0]?.id}`;
  const otto = await world.signIn(admin, 'otto', path);
  await otto.sees('Salaries');
  await otto.click('Delete…');
  await otto.sees('From ann to Bob: Salaries');
  await otto.check('queue-delete');
  const alan = await world.signIn(admin, 'alan', path);
  await alan.click('Delete…');
  await alan.sees(/^From ann to Bob$/);
  const asked = await alan.page.request.get('/api/v1/track/search?subjects=true');
  assert.match(await asked.text(), /^(?!.*Salaries).*S=Bob/s);
  await until('the audit', async () =>
    JSON.stringify(await london.api('GET /v1/events/search?filter=number:20212')).includes('otto'),
  );
});
