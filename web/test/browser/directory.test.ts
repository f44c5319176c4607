// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { HOSTILE, HOSTILE_SHOWN, task, test, until, type Mta } from '../harness/index.ts';

const read = async (mta: Mta, dn: Api.Dn) =>
  (await mta.api<Api.DirectoryObject>(`GET /v1/objects${dn}`)).object;
const delivers = (mta: Mta) =>
  until(
    'the message is delivered',
    async () => (await mta.api<Api.Status>('GET /v1/status')).delivered > 0,
  );

task(5, async (world) => {
  // With so long an interval, only the change can make it try again.
  const { london, paris, admin } = await world.pair({
    'local-mta-password': 'wrong',
    'open-interval': 3600,
  });
  await paris.start();
  await london.send(paris.user('bob'));
  const ada = await world.signIn(admin);
  await ada.click('Test now');
  await ada.click('local-mta-password');
  await ada.focusIsOn(ada.field('Local MTA password'));
  world.startCounting();
  await ada.type(london.password);
  await ada.press('Enter');
  await ada.sees('a new password');
  await ada.press('Enter');
  await delivers(paris);
  await ada.sees(/^connected$/);
});

task(13, async (world) => {
  const [london, paris, berne] = [
    await world.mta('London'),
    await world.mta('Paris'),
    await world.mta('Berne'),
  ];
  await london.connect(paris, { schedule: 'never' }).connect(berne, { schedule: 'never' }).start();
  for (const user of ['bob', 'eve', 'bob']) await london.send(paris.user(user));
  const ada = await world.signIn(await world.console(london));
  await ada.click(ada.row('to Berne'));
  await ada.click('Address Space');
  await ada.type(`${paris.space}; O=Acme; S=bob`, ada.field('Address spaces 2'));
  await ada.press('Enter');
  await ada.sees('2 queued messages would be routed differently');
  assert.equal(await ada.link(/S=bob/).count(), 2);
  await ada.check('review');
  await ada.click(ada.field(/^Reroute 2 messages/));
  await ada.click('Apply');
  const queued = async (other: Mta) =>
    (await london.api<Api.Connector>(`GET /v1/connectors${london.connector(other)}`)).queued;
  await until(
    'those two have moved',
    async () => (await queued(berne)) === 2 && (await queued(paris)) === 1,
  );
});

task(19, async (world) => {
  const { london, admin } = await world.pair();
  const rome = await (await world.mta('Rome')).connect(london).start();
  const ada = await world.signIn(admin);
  await ada.press('g c');
  await ada.click('New connector');
  await ada.type(rome.mtaName, ada.field('Remote MTA name'));
  await ada.type(rome.password, ada.field('Remote MTA password'));
  await ada.type(rome.address, ada.field('Remote hosts 1'));
  await ada.type(String(rome.port), ada.field('Remote port'));
  await ada.type(rome.space, ada.field('Address spaces 1'));
  await ada.check('new-connector');
  await ada.click('Test connection');
  await ada.sees('The test passed');
  await assert.rejects(read(london, london.connector(rome)), /404/);
  await ada.click('Close');
  await ada.click('Review and save');
  await ada.click('Apply');
  await ada.sees('Applied.');
  await london.send(rome.user('bob'));
  await delivers(rome);
  await ada.sees(/^connected$/);
});

task(22, async (world) => {
  const { london, paris, admin } = await world.pair();
  const dn = london.connector(paris);
  const alan = await world.signIn(admin, 'alan', `/directory${dn}/override`);
  const ada = await world.signIn(admin, 'ada', `/directory${dn}/override`);
  await ada.type('8', ada.field('Window size'));
  await alan.type('20', alan.field('Threshold'));
  await alan.click('Review and save');
  await alan.click('Apply');
  world.startCounting();
  await ada.sees(/alan.* changed “to Paris” while you were editing/);
  await ada.check('override');
  await ada.click('Review and save');
  await ada.click('Merge and apply');
  await ada.sees('Applied.');
  const now = await read(london, dn);
  assert.deepEqual([now['window-size'], now.threshold], [8, 20]);
});

test('a draft survives errors, a lost x400d, a rival and a deletion', async (world) => {
  const { london, paris, admin } = await world.pair();
  const dn = london.connector(paris);
  const ada = await world.signIn(admin, 'ada', `/directory${dn}#window-size`);
  await ada.type('0');
  await ada.click('General');
  await ada.type('mine', ada.field('Display name'));
  await ada.click('Review and save');
  await ada.focusIsOn(ada.page.locator('#window-size[aria-invalid=true]'));
  await ada.type('8');
  await london.kill();
  await ada.sees(ada.page.locator('.frame.stale'));
  await ada.click(/^General/);
  await ada.check('directory-lost');
  await london.start();
  await ada.click('Review and save');
  await ada.sees('64 checkpoints (default)');
  await london.ctl('set', dn, 'window-size=9', 'threshold=7', `display-name=${HOSTILE}`);
  await ada.sees(HOSTILE_SHOWN);
  assert.ok(await ada.button('Apply').isDisabled());
  await ada.click(ada.field(/window-size, yours/));
  await ada.click(ada.field(/display-name, theirs/));
  await ada.check('conflict');
  await ada.click('Apply');
  await ada.sees('Applied.');
  const now = await read(london, dn);
  assert.deepEqual([now['window-size'], now['display-name']], [8, HOSTILE]);
  await ada.click('Undo');
  await ada.sees('Reverted.');
  assert.equal((await read(london, dn))['window-size'], 9);
  await ada.type('NICE', ada.field('Remote MTA name'));
  await london.ctl('delete', dn);
  await ada.sees('remote-mta-name: "NICE"');
});

test('what the widgets write, x400d reads', async (world) => {
  const { london, paris, admin } = await world.pair();
  const dn = london.connector(paris);
  const ada = await world.signIn(admin, 'ada', `/directory${dn}`);
  await ada.click(ada.field('Enabled'));
  await ada.click('Remove');
  await ada.click('Schedule');
  await ada.click(ada.field('selected times').first());
  await ada.field('Week').click({ position: { x: 1, y: 170 } });
  await ada.press('ArrowUp Shift+PageDown Space');
  await ada.check('schedule');
  await ada.click('Stack');
  await ada.type('192.0.2.0/24', ada.field('Remote hosts 2'));
  await ada.click('Move up: Remote hosts 2');
  await ada.type('X4', ada.field('Outgoing T-selector'));
  await ada.click(ada.button('Hex').first());
  await ada.field('Outgoing T-selector').press('End');
  await ada.press('0 0');
  await ada.click(ada.field('password'));
  await ada.check('stack');
  await ada.click('Override');
  await ada.click('Reset Open interval');
  await ada.click('Address Space');
  await ada.click(ada.button('Fields').first());
  await ada.type('Bistro', ada.field('Organization'));
  await ada.type('7', ada.field('Cost').first());
  await ada.check('spaces');
  await ada.click('Advanced');
  await ada.click(ada.field('1984'));
  await ada.type('FR', ada.field('Remote domain: Country'));
  await ada.check('advanced');
  await ada.click('Copy as YAML');
  await ada.sees('Copied');
  writeFileSync(`${world.directory}/copied.yaml`, await ada.clipboard());
  await ada.click('Copy as x400ctl');
  await until('it is copied', async () => (await ada.clipboard()).startsWith('x400ctl'));
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${await ada.clipboard()}`], {
    encoding: 'utf8',
  });
  const byCommand = await london.ctl<Api.ChangeResult>(
    ...words.trim().split('\n').slice(1),
    '--dry-run',
  );
  const byFile = await london.ctl<Api.ChangeResult>(
    'apply',
    '--dry-run',
    `${world.directory}/copied.yaml`,
  );
  await ada.click('Review and save');
  await ada.click('Apply');
  await ada.sees('Applied.');
  const { changes } = await london.api<Api.Revision>('GET /v1/revisions/2');
  assert.deepEqual([byCommand.changes, byFile.changes], [changes, changes]);
  assert.deepEqual(
    Object.fromEntries(
      Object.entries(changes[0]?.attributes ?? {}).map(([name, { to }]) => [name, to]),
    ),
    {
      enabled: false,
      'remote-mta-password': null,
      schedule: 'mon-fri 08:00-18:00, sat 00:00-01:15, sun 00:00-00:15',
      'remote-hosts': ['192.0.2.0/24', paris.address],
      'outgoing-t-selector': '0x583400',
      'identify-by': ['address', 'mta-name'],
      'open-interval': null,
      'address-spaces': [{ space: `${paris.space}; O=Bistro`, cost: 7 }],
      conformance: '1984',
      'remote-gdi': { country: 'FR', admd: ' ' },
    },
  );
});

test('tree, table, duplicate and delete; a viewer only looks', async (world) => {
  const london = await world.mta('London');
  for (let n = 1000; n < 1600; n++)
    london.seed(london.mailbox(`u${n}`), { addresses: [london.user(`u${n}`)] });
  const admin = await world.console(
    await london.seed(london.mailbox(HOSTILE), { addresses: [london.user('x')] }).start(),
  );
  const ada = await world.signIn(admin, 'ada', '/directory');
  await ada.sees(ada.role('treeitem', 'TCP'));
  await ada.press('/ Tab End ArrowUp ArrowLeft ArrowLeft');
  await ada.seesNo(ada.role('treeitem', 'TCP'));
  await ada.press('ArrowDown Enter');
  await ada.sees('603 objects');
  await ada.sees(HOSTILE_SHOWN);
  await ada.check('recipients');
  await until('the second page is there', async () => {
    await ada.role('grid').evaluate((grid) => grid.scrollTo(0, grid.scrollHeight));
    return ada.row('u1599').isVisible();
  });
  await ada.type('S=u1234', ada.field('Search the directory'));
  await ada.click(ada.row('u1234'));
  await ada.click('More');
  await ada.click('Duplicate');
  await ada.type('ann', ada.field('Name'));
  await ada.type(london.user('cy'), ada.field('O/R addresses 1'));
  await ada.click('Review and save');
  await ada.sees('ann already exists');
  await ada.type('cy');
  await ada.press('Enter');
  await ada.click('Apply');
  await ada.click('More');
  await ada.click('Delete…');
  await ada.click('Remove this mailbox');
  await ada.sees('603 objects');
  await ada.press('z');
  await ada.sees('604 objects');
  await ada.role('treeitem', 'London').click({ button: 'right' });
  await ada.click('Delete…');
  await ada.sees('which would be removed');

  const vera = await world.signIn(admin, 'vera', `/directory${london.server}`);
  assert.ok(await vera.field('MTA name').isDisabled());
  assert.ok(await vera.button('Review and save').isDisabled());
  await vera.check('directory-viewer');
});

test('a deputy, a restriction and a default recipient', async (world) => {
  const { london, admin } = await world.pair();
  const dn = london.mailbox('bob');
  const ada = await world.signIn(admin, 'ada', `/directory${dn}#deputy`);
  async function apply() {
    await ada.click('Review and save');
    await ada.click('Apply');
    await ada.sees('Applied.');
  }
  await ada.type('an', ada.page.locator('#deputy'));
  await ada.page.locator('datalist option[value=ann]').waitFor({ state: 'attached' });
  await ada.press('n');
  await ada.check('deputy');
  await ada.click('Delivery Restrictions');
  await ada.type('C=FR', ada.field('Reject messages from 1'));
  await apply();
  assert.deepEqual((await read(london, dn))['reject-from'], ['C=FR']);
  await ada.open(`/directory${london.server}#default-recipients`);
  await ada.type(london.space, ada.page.locator('#default-recipients'));
  await ada.type('ann', ada.field('Recipient of Default recipients 1'));
  await ada.check('default-recipients');
  await apply();
  await ada.open(`/route?to=${encodeURIComponent(london.user('bob'))}`);
  await ada.sees(/redirects the message to .*S=ann/);
});
