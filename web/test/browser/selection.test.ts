// SPDX-License-Identifier: Apache-2.0
// Actions on many messages act on exactly what is selected, and only once.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { shared, test, until, usedSite, type Mta, type Operator } from '../harness/index.ts';

const site = shared(usedSite);

const tick = (who: Operator, row: number) =>
  who.page.locator(`[aria-rowindex="${row + 2}"]`).getByRole('checkbox');
const entries = async (mta: Mta, name: string) =>
  (await mta.ctl<unknown[]>('mailbox', 'list', name, '--limit', 1000)).length;
const queued = async (mta: Mta, filter: string) =>
  (await mta.api<Api.QueuePage>(`GET /v1/queue?filter=${filter}`)).total;

/** x400d gets the next such request, but the page gets no response. */
async function loseResponse(who: Operator, url: RegExp) {
  await who.page.route(
    url,
    async (route) => {
      await route.fetch();
      await route.abort();
    },
    { times: 1 },
  );
}

test('nothing can be selected while the filter is rejected or the list is loading', async () => {
  const { ada } = await site();
  for (const path of ['/mailboxes/bob', '/archive', '/queue']) {
    await ada.open(path);
    await ada.click(tick(ada, 0));
    await ada.type('size>much', ada.field('Filter'));
    await ada.press('Enter');
    await ada.sees('size must be');
    await tick(ada, 0).locator('xpath=ancestor::*[@role="row"]').focus();
    await ada.press('x a Delete');
    assert.ok(await ada.field('Select all').isDisabled(), path);
    assert.equal(await ada.page.locator('[aria-selected=true], dialog').count(), 0, path);

    await ada.page.route(/filter=size/, () => undefined, { times: 1 });
    await ada.type('size>1M', ada.field('Filter'));
    await ada.press('Enter');
    await ada.seesNo('size must be');
    assert.equal(await ada.page.locator('[role=grid] input:enabled').count(), 0, path);
  }
});

test('a mailbox is cleared by age, beyond its first page and without later mail', async () => {
  const { london, ada } = await site();
  await ada.open('/mailboxes/bob?q=until:-6m');
  await ada.click('Select all 200');
  await ada.click('Delete…');
  await ada.sees('ambiguous unit');
  assert.ok(await ada.button('Delete entries').isDisabled());

  await ada.open('/mailboxes/bob?q=since:-250d');
  await ada.click('Select all 200');
  await london.send(london.user('bob'), 'Later');
  await ada.sees(ada.row('Later').or(ada.button('1 new')));
  await ada.click(tick(ada, 3));
  await ada.sees(/^199 selected/);
  await ada.click('Delete…');
  await ada.sees(ada.role('dialog').getByText('since:-250d'));
  await ada.sees(/Oldest/);
  await ada.check('selection-delete');
  await ada.type('199', ada.field('Type 199 to confirm'));
  await ada.click('Delete 199 entries');
  await ada.confirmPassword();
  await ada.sees('199 entries deleted.');
  assert.equal(await entries(london, 'bob'), 52);
});

test('an export has the selected entries', async () => {
  const { london, ada } = await site();
  const inTar = async () =>
    execFileSync('tar', ['-tf', await ada.download('Export selected')])
      .toString()
      .match(/\d+(?=\.ber)/g);
  const inMbox = async () =>
    readFileSync(await ada.download('Save as mbox'), 'utf8').match(/^From /gm)?.length;
  const { items } = await london.api<Api.ArchivePage>(
    'GET /v1/archive?filter=from:smith&limit=999',
  );
  const ids = items.map(({ id }) => id);
  await ada.open('/archive?q=from:smith');
  await ada.click(tick(ada, 1));
  await ada.click('Next');
  await ada.sees('101–200');
  await ada.click(tick(ada, 2));
  assert.deepEqual(await inTar(), [ids[1], ids[102]]);
  assert.equal(await inMbox(), 2);
  await ada.click('Select all matches');
  await ada.click(tick(ada, 0));
  await ada.sees('All matches but 1 selected');
  assert.deepEqual(
    await inTar(),
    ids.filter((_, index) => index !== 100),
  );
  await ada.check('selection-archive');

  await ada.open('/mailboxes/bob');
  for (const row of [0, 1, 2]) await ada.click(tick(ada, row));
  assert.equal(await inMbox(), 3);

  await ada.open('/events?each=1&q=until:-1h');
  for (const row of [0, 2]) await ada.click(tick(ada, row));
  const csv = readFileSync(await ada.download('Export CSV'), 'utf8');
  assert.equal(csv.trim().split('\r\n').length, 3);
});

test('Send again names the new recipient, and a lost response sends no second copy', async () => {
  const { london, ada } = await site();
  await ada.open('/mailboxes/kim-king');
  await ada.click(ada.row('Welcome'));
  await ada.click('Send again…');
  await ada.type('staff1-9 ', ada.field('To'));
  await ada.sees(ada.role('dialog').getByText('staff1-9: 1'));
  await ada.check('selection-resend');
  await loseResponse(ada, /resend$/);
  await ada.click('Resend 1 message');
  await ada.sees('may or may not have been resent');
  await ada.click('Close');
  await ada.click('Send again…');
  await ada.type('staff1-9', ada.field('To'));
  await ada.click('Resend 1 message');
  await ada.sees('1 had already been resent');
  assert.equal(await entries(london, 'staff1-9'), 1);
});

test('a queue command spares an unticked message, and runs once despite a lost response', async () => {
  const { london, ada } = await site();
  await ada.open('/queue');
  await ada.click('Select all 200');
  await ada.click(tick(ada, 0));
  await ada.click('Hold 199');
  await ada.sees('Newest');
  await ada.check('selection-queue');
  await loseResponse(ada, /orders$/);
  await ada.click('Hold 199 messages');
  await ada.sees(ada.role('dialog').getByText('not responding'));
  await until('they are held', async () => (await queued(london, 'state:held')) === 199);
  await london.ctl('queue', 'release', '--all');
  await ada.click('Hold 199 messages');
  await ada.sees('199 messages held.');
  assert.equal(await queued(london, 'state:held'), 0);
});

test('pending deletions can be told apart, and a restart leaves nothing on hold', async () => {
  const { london, paris, ada, alan } = await site();
  await london.send(paris.user('Eva'), 'Salaries', '--to', london.user('staff1-8'));
  await london.send(paris.user('Max'), 'Lunch');
  // On a busy host, the usual delay could end before the restart.
  await ada.page.route(/orders$/, (route) =>
    route.continue({
      postData: { ...(route.request().postDataJSON() as object), 'delay-s': 3600 },
    }),
  );
  for (const name of ['Eva', 'Max']) {
    await ada.open(`/queue?q=to:${name}`);
    await ada.click(tick(ada, 0));
    await ada.click('Delete…');
    await ada.sees(new RegExp(`^From ann to ${name}:`));
    await ada.click('Delete 1 message');
    await ada.seesNo(ada.role('dialog'));
  }
  await alan.open('/queue');
  await alan.sees(alan.link('From ann to Eva: Salaries'));
  await alan.sees(alan.link('From ann to Max: Lunch'));
  await alan.check('selection-pending');
  await london.kill();
  await london.start();
  await ada.sees('interrupted by a restart');
  assert.deepEqual([await queued(london, 'state:held'), await queued(london, '')], [0, 202]);
});
