// SPDX-License-Identifier: Apache-2.0
// What the console shows first, and what it keeps one click away.
import assert from 'node:assert/strict';
import { shared, test } from '../harness/index.ts';

const site = shared(async (world) => {
  const pair = await world.pair({ 'window-size': 8, 'max-associations': 9 });
  await pair.paris.start();
  return pair;
});

test('the navigation shows what the site has, and Settings the rest', async (world) => {
  const { london, admin } = await site();
  const ada = await world.signIn(admin);
  const entry = (name: RegExp) => ada.role('navigation', 'Pages').getByRole('link', { name });
  await ada.seesNo(entry(/Changes|Certificates|Backup|Accounts/));
  await ada.click('Settings');
  await ada.sees(ada.link(/^AFTN.*Set up/));
  assert.equal(await entry(/Changes|Certificates|Backup|Accounts/).count(), 4);
  assert.equal(await entry(/Gateways|AFTN|Archive|Cluster/).count(), 0);
  await london.ctl('set', london.server, 'archive=true');
  await ada.sees(entry(/Archive/));
  await ada.check('settings');
  await ada.click(/^Gateways/);
  await ada.sees(ada.link('How to set one up'));
  await london.stop();
  await london.start('node-b');
  await ada.sees(entry(/Cluster/));
});

test('a connector opens on six fields and what differs from the defaults', async (world) => {
  const ada = await world.signIn((await site()).admin, 'ada', '/connectors/to-paris');
  const labels = (region: string) =>
    ada.role('region', region).locator('.directory-label').allTextContents();
  await ada.sees(ada.field('Window size'));
  assert.deepEqual(await labels('Partner settings'), [
    'Remote hosts',
    'Remote port',
    'Remote MTA name',
    'Remote MTA password',
    'Address spaces',
    'TLS',
  ]);
  await ada.seesNo(ada.page.locator('#max-associations, #outgoing-t-selector'));
  await ada.seesNo('remote-port');
  await ada.sees(ada.page.getByTitle(/^remote-port: TCP port/));
  await ada.check('connector-overview');
  const bottoms = await ada
    .role('navigation', 'Property pages')
    .getByRole('link')
    .evaluateAll((all) => all.map((link) => link.getBoundingClientRect().bottom));
  assert.ok(bottoms.length > 10 && Math.max(...bottoms) < 700, 'all pages are in sight');
  await ada.type('0', ada.field('Remote port'));
  await ada.click('Review and save');
  await ada.focusIsOn(ada.page.locator('.card #remote-port[aria-invalid=true]'));
  await ada.click(/^Stack/);
  await ada.type('X4', ada.field('Outgoing T-selector'));
  await ada.check('connector-stack');
  await ada.click(ada.role('main').getByRole('link', { name: 'Overview' }));
  await ada.sees(ada.role('region', 'Partner settings'));
  await ada.type('', ada.field('Outgoing T-selector'));
  await ada.sees('1 unsaved change');
  await ada.focusIsOn(ada.field('Outgoing T-selector'));
  await ada.open('/connectors/to-paris?range=1h');
  await ada.sees(ada.role('slider', 'Queued'));
});

test('each direction has its last success, and the tiles share a period', async (world) => {
  const { london, paris, admin } = await site();
  await london.send(paris.user('bob'));
  const vera = await world.signIn(admin, 'vera');
  await vera.sees(vera.row(/to Parisidlenot yet(connected|idle)\d+ (s|min)/));
  await vera.sees(vera.link(/^Sent 1 in 10 min/).getByText('2 per 10 s'));
  await vera.sees(vera.link(/^Received 0 in 10 min/));
  await london.send(london.user('bob'));
  await vera.sees(vera.link(/^Delivered 1 in 10 min/));
  await vera.sees(vera.link(/^Received 0 in 10 min/));
  await vera.click('24 h');
  await vera.sees(vera.link(/^Not delivered 0 in 24 h/));
  await vera.sees(vera.link(/^Sent 1 in 24 h/));
  await vera.click(/^Delivered 1 in 24 h/);
  await vera.sees(vera.row('bob'));
  await vera.click('Connectors');
  await vera.sees(vera.role('img', '0 received, 1 sent'));
});

test('adding an address comes first only after the right name and password', async (world) => {
  const { london, paris, admin } = await site();
  await london.ctl('ping', london.connector(paris));
  await london.ctl('set', london.connector(paris), `remote-hosts=${london.address}`);
  const call = (draft = {}) =>
    paris.api('POST /v1/ping', { connector: paris.connector(london), draft });
  const ada = await world.signIn(admin);
  const primary = ada.page.locator('.alerts .primary:first-child', {
    hasText: 'Add this address',
  });
  const banner = (tone: string, hasText: string) =>
    ada.sees(ada.page.locator(`.verdict[data-tone=${tone}]`, { hasText }));
  await call({ 'local-mta-password': 'guessed' });
  await ada.sees('The MTA name alone does not prove its identity');
  await ada.click('Add this address');
  await ada.sees('The remote MTA was not authenticated');
  await ada.click('Cancel');
  assert.equal(await ada.page.locator('.alerts .primary').count(), 0);
  await banner('ok', 'Mail is flowing');
  await call();
  await ada.sees(`PARIS tried to connect from ${paris.address}, which is not in remote-hosts`);
  await ada.sees(primary);
  await ada.sees(ada.row(/^to Parisrefused/));
  await ada.seesNo(ada.page.locator('.verdict[data-tone=ok]'));
  await call();
  await call();
  await banner('warn', 'Inbound mail from Paris is failing');
  await ada.sees(ada.role('table', 'Active alerts').getByRole('button').first().and(primary));
  assert.deepEqual(await ada.page.locator('.alerts .button').allTextContents(), [
    'Add this address',
    'Acknowledge',
  ]);
  await ada.seesNo('the address is not in remote-hosts');
  await ada.click(ada.page.getByText('Related events'));
  await ada.sees('the address is not in remote-hosts');
  await ada.check('unlisted');
  await ada.click(/^Connectors/);
  await ada.sees('0 of 1 working');
  await ada.sees(ada.row(/to Parisrefusednot yet(connected|idle)/));
  await ada.check('directions');

  await ada.click(/^Overview/);
  await ada.click(primary);
  await ada.click('Apply');
  await banner('off', 'Fixed, waiting for Paris to retry');
  await ada.sees(ada.row(/^to Parisawaiting retry/));
  await ada.seesNo('not in remote-hosts');
  assert.equal(await ada.page.locator('.alerts tbody tr').count(), 1);
  await ada.check('fixed');
  await call();
  await banner('ok', 'Mail is flowing');
});
