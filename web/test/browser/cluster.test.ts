// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { task, test, until } from '../harness/index.ts';

task(25, async (world) => {
  const { london, paris, admin } = await world.pair();
  await london.send(paris.user('bob'));
  const first = await world.signIn(admin);
  const queue = await first.newTab('/queue?q=to:bob');
  const form = await first.newTab('/connectors/to%20Paris/general');
  const tabs = [queue, form];
  while (tabs.length < 9) tabs.push(await first.newTab('/cluster'));
  const name = form.page.getByLabel('Remote MTA name').first();
  await form.type('LUTETIA', name);
  world.startCounting();

  // The node fails with both programs; the other takes over store and addresses.
  await Promise.all([admin.kill(), london.kill()]);
  for (const tab of [first, ...tabs]) await tab.sees('No update since');
  await admin.start();
  await queue.sees('x400d is not responding (since');
  await queue.sees(queue.row('bob'));
  await london.start('node-b');
  for (const tab of [first, ...tabs]) await tab.sees('The cluster switched from node-a to node-b');

  await first.page.close(); // it had the stream
  await london.send(paris.user('bobby'));
  for (const tab of tabs) await tab.sees(tab.link('Queues 2'));
  await queue.sees(queue.row('bobby'));
  assert.equal(await queue.role('combobox').inputValue(), 'to:bob');
  assert.equal(await name.inputValue(), 'LUTETIA');
});

test('nodes, switches and other MTAs', async (world) => {
  const { london, paris } = await world.pair();
  await until('the start is stored', async () => {
    const events = await london.api<Api.LoggedEvent[]>('GET /v1/events');
    return events.some(({ number }) => number === 9298);
  });
  await london.kill();
  await london.start('node-b');
  await london.stop();
  await london.start('node-b');
  const admin = await world.console(london, { peers: [await paris.start()] });
  const vera = await world.signIn(admin, 'vera', '/cluster');
  await vera.sees(
    vera.role('region', 'Node node-b').getByText(`${london.address}:${london.port} on this host`),
  );
  await vera.sees(vera.row('Switched from node-a to node-b').getByText('unclean shutdown'));
  await vera.sees(vera.row('Started on node-b').getByText('stopped for'));
  await vera.sees(vera.row('PARIS').getByText('London has never connected'));
  await vera.click(vera.button('Copy').first());
  await vera.sees('Copied');
  assert.equal(await vera.clipboard(), 'crm resource move mta-all node-a force');
  await vera.check('cluster');
  await paris.kill();
  await london.kill();
  await vera.sees('was active');
  await vera.sees(vera.row('PARIS').getByText('x400d is not running'));
  await vera.check('cluster-down');
});

test('a standby node leads to the active one', async (world) => {
  const [here, there] = [await world.mta('London'), await world.mta('London')];
  const admin = await world.console(await here.start(), { peers: [await there.start('node-b')] });
  const vera = await world.signIn(admin, 'vera', '/cluster');
  await here.stop();
  await vera.sees('LONDON is active on node-b');
  const href = await vera.link('Open its web console').getAttribute('href');
  assert.equal(new URL(href ?? '').hostname, there.address);
});

test('a missing standby node needs attention', async (world) => {
  const [london, idle] = [await world.mta('London'), await world.mta('London')];
  const { url, certificate } = await world.console(await idle.start(), { tls: true });
  await idle.stop();
  const nodes = [
    { name: 'node-b', url, certificate, standby: true },
    { name: 'node-c', url: `https://${idle.address}:${idle.port}`, standby: true },
  ];
  london.seed(london.server, { 'alert-grace': 0 });
  const otto = await world.signIn(await world.console(await london.start(), { nodes }), 'otto');
  await otto.sees(otto.role('heading', 'A standby node is unreachable'));
  await otto.check('now-standby');
  await otto.click(otto.row('node-c').getByRole('link', { name: 'Show cluster' }));
  await otto.sees(otto.role('region', 'Node node-b').getByText('standby'));
  await otto.sees(otto.role('region', 'Node node-c').getByText('Connection refused'));
  await otto.sees(otto.row('node-b').getByText('in sync'));
  await otto.sees(otto.row('node-b').getByText('Web console is running'));
  await otto.check('cluster-standby');
});

test('active nodes are shown, drained and missed', async (world) => {
  const database = await world.database();
  const store = database.address;
  const [one, two] = [await world.mta('London'), await world.mta('London')];
  const paris = await world.mta('Paris');
  one.seed(one.stack, { port: 0 }); // both are on this machine
  await one.connect(paris, { schedule: 'never' }).start('ex1', store);
  await two.start('ex2', store);
  await two.send(paris.user('bob'));
  const otto = await world.signIn(await world.console(one), 'otto', '/cluster');
  const [ex1, ex2] = [otto.role('region', 'Node ex1'), otto.role('region', 'Node ex2')];
  await otto.sees(ex2.getByText('ready'));
  await otto.click(ex1.getByRole('button', { name: 'Drain…' }));
  await otto.click(otto.role('dialog').getByRole('button', { name: 'Drain' }));
  await otto.sees(ex1.getByText('drained'));
  await otto.sees(ex2.getByRole('link', { name: 'to Paris' }));
  await otto.sees('on ex1, 1 of 2 nodes ready');
  await otto.check('cluster-active');
  await otto.open('/queue');
  await otto.sees(otto.row('bob'));
  await otto.open('/connectors');
  await otto.sees(otto.row('to Paris').getByText('ex2'));

  await otto.open('/cluster');
  await otto.click(otto.button('Resume'));
  await otto.sees(ex1.getByText('ready'));
  await two.kill();
  await otto.sees(ex2.getByText('gone'));
  await otto.sees(ex1.getByRole('link', { name: 'to Paris' }));
  await otto.open('/now');
  await otto.sees('ex2 has failed');
  await otto.open('/cluster');
  await otto.click(otto.button('Forget'));
  await otto.sees('on ex1, 1 of 1 nodes ready');

  await otto.open('/now');
  await database.kill();
  await otto.sees('ex1 cannot access the database');
  await otto.sees('No mail is flowing on ex1.');
});
