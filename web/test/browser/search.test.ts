// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { shared, test, until, type Operator } from '../harness/index.ts';

const REACHED = { next: 999, 'reached-ms': Date.UTC(2020, 5, 15) };

const office = shared(async (world) => {
  const london = await world.mta('London');
  await london.start();
  await london.send(london.user('bob'), 'Lunch');
  return world.console(london);
});

/** Adds a second page to each search. That page never arrives. */
async function stallSecondPage(user: Operator, url: RegExp) {
  const requests = { stalled: 0, aborted: 0 };
  user.page.on('requestfailed', (request) => {
    if (request.url().includes('cursor=999')) requests.aborted++;
  });
  await user.page.route(url, async (route) => {
    if (route.request().url().includes('cursor=999')) return void requests.stalled++;
    const page = (await (await route.fetch()).json()) as object;
    await route.fulfill({ json: { ...page, ...REACHED } });
  });
  return requests;
}

test('a cancelled search does not claim that nothing matches', async (world) => {
  const ada = await world.signIn(await office(), 'ada');
  for (const [path, url] of [
    ['/track', /v1\/track\/search\?.*nobody/],
    ['/archive', /v1\/archive\?.*nobody/],
    ['/events', /v1\/events\/groups\?.*nobody/],
  ] as const) {
    const requests = await stallSecondPage(ada, url);
    await ada.open(`${path}?q=nobody`);
    await ada.sees(/Still searching, now at .*2020/);
    await ada.click('Cancel search');
    await ada.sees(/cancelled, so the results are incomplete.*2020/);
    await until('the request is aborted', () => requests.aborted);
    await ada.seesNo(/No matching/);
    await ada.page.unroute(url);
    await ada.click('Search again');
    await ada.sees(/No matching/);
    await ada.seesNo(/incomplete|Still searching/);
  }
});

test('a cancelled search keeps what it has found', async (world) => {
  const ada = await world.signIn(await office(), 'ada');
  const requests = await stallSecondPage(ada, /v1\/track\/search\?.*bob/);
  await ada.open('/track?q=bob');
  await ada.sees(/Still searching.*1 result so far/);
  await ada.check('search-slow');
  await ada.click('Cancel search');
  await ada.sees(/results are incomplete/);
  await ada.sees(ada.row(/bob/i));
  await ada.check('search-cancelled');
  assert.equal(requests.stalled, 1);
  await ada.type('nobody', ada.field('Filter'));
  await ada.sees('No matching messages');
});

test('a search can be cancelled before its first response', async (world) => {
  const ada = await world.signIn(await office(), 'ada');
  await ada.page.route(/v1\/queue\?.*nobody/, () => undefined);
  await ada.open('/queue?q=nobody');
  await ada.click('Cancel search');
  await ada.sees(/results are incomplete/);
});

test('tracking is searched to the end, and events say where they stopped', async (world) => {
  const ada = await world.signIn(await office(), 'ada');
  const json = { items: [], newest: 1, ...REACHED };
  let emptyPages = 15;
  await ada.page.route(/v1\/track\/search\?.*bob/, (route) =>
    emptyPages-- > 0 ? route.fulfill({ json }) : route.continue(),
  );
  await ada.open('/track?q=bob');
  await ada.sees(/^1 message$/);
  await ada.page.route(/v1\/events\/groups\?.*nobody/, (route) => route.fulfill({ json }));
  await ada.open('/events?q=nobody');
  await ada.sees(/results are incomplete.*2020/);
  await ada.seesNo('No matching events');
});
