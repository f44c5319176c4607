// SPDX-License-Identifier: Apache-2.0
// Overview, Connectors and Routes.
import assert from 'node:assert/strict';
import { HOSTILE, HOSTILE_SHOWN, shared, task, test, until } from '../harness/index.ts';

/** Paris refuses our password, Oslo is disabled, and Berne could take mail for France. */
const troubled = shared(async (world) => {
  const [london, paris] = [await world.mta('London'), await world.mta('Paris')];
  const [berne, oslo] = [await world.mta('Berne'), await world.mta('Oslo')];
  await paris.seed(paris.server, { 'bind-failures': 100 }).connect(london).start();
  await london
    .connect(paris, { 'local-mta-password': 'wrong', 'open-interval': 600 })
    .connect(berne, {
      'address-spaces': [berne.space, { space: 'C=FR', cost: 10 }],
      schedule: 'never',
    })
    .connect(oslo, { enabled: false })
    .start();
  await london.fill({ to: paris.user('bob'), count: 40, priority: 'mixed' });
  await london.send(oslo.user('bob'));
  return { london, paris, admin: await world.console(london, { peers: [paris] }) };
});

task(2, async (world) => {
  const { london, paris, admin } = await world.pair();
  const vera = await world.signIn(admin, 'vera');
  const says = (headline: string) => vera.sees(vera.role('heading', headline));
  await says('Paris has never connected');
  await vera.sees(vera.page.locator('.verdict[data-tone=off]', { hasText: 'No active alerts.' }));
  await vera.sees(vera.row(/^to Parisnever connected/));
  await london.ctl('set', london.server, 'alert-grace=0');
  await london.ctl('connector', 'pause', 'to-paris');
  await london.send(paris.user('bob'));
  await says('Mail to Paris is queued');
  await london.ctl('connector', 'resume', 'to-paris');
  await says('Mail to Paris is stopped');
  await paris.start();
  await says('Mail is flowing');
  await vera.sees(vera.role('table', 'Recently cleared').getByText(/cannot be reached/));
  await vera.check('now-flows');
  await london.ctl('set', london.server, `minimum-free-disk=${64 * 1024 * 1024}`);
  await says('The store cannot accept mail');
  await london.kill();
  await says('x400d is not responding');
  await vera.check('now-down');
});

task(3, async (world) => {
  const vera = await world.signIn((await troubled()).admin, 'vera');
  const first = vera.role('table').first().getByRole('row').nth(1);
  await vera.sees(
    first.filter({
      hasText: /^criticalMail to Paris is stoppedPARIS rejected our name or password.*\d\d:\d\dZ/,
    }),
  );
  for (const name of ['Test now', 'Reroute', 'Acknowledge', 'Enable'])
    assert.ok(await vera.button(name).first().isDisabled(), name);
});

task(4, async (world) => {
  const ada = await world.signIn((await troubled()).admin);
  await ada.click('Test now');
  await ada.sees(/event 48: .*the password does not match/);
  await ada.check('test-refused');
  await ada.click('local-mta-password');
  await ada.sees(ada.page.locator('#local-mta-password:focus-within'));
});

test('maintenance is planned and cancelled', async (world) => {
  const { admin } = await world.pair();
  const otto = await world.signIn(admin, 'otto');
  const day = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10);
  await otto.click('to Paris');
  await otto.click('Pause');
  await otto.click('Plan maintenance…');
  await otto.field('From (UTC)').fill(`${day}T10:00`);
  await otto.click('Plan');
  await otto.sees('The end time must be after the start time.');
  await otto.field('Until (UTC)').fill(`${day}T12:00`);
  await otto.check('plan-maintenance');
  await otto.click('Plan');
  await otto.sees(/Maintenance is planned from .*10:00.* until .*12:00/);
  await otto.open('/connectors');
  await otto.resize({ width: 1600, height: 1000 });
  await otto.sees(otto.row(/to Paris.*pauses .*10:00/));
  await otto.click('to Paris');
  await otto.sees(/Maintenance is planned from/);
  await otto.click('Pause');
  await otto.click('Plan maintenance…');
  await otto.sees(/This replaces the maintenance window/);
  await otto.click('Cancel');
  await otto.click('Pause');
  await otto.click('Cancel planned maintenance');
  await otto.seesNo(/Maintenance is planned/);
});

test('a password change is found from the card and from Overview', async (world) => {
  const { london, admin } = await world.pair({ 'remote-mta-password': 'old' });
  const ada = await world.signIn(admin);
  await ada.click('to Paris');
  await ada.click('Rotate password');
  await ada.sees(ada.page.locator('#new-remote-mta-password:focus-within'));
  const end = new Date(Date.now() + 5000).toISOString().slice(0, 19) + 'Z';
  await london.ctl('set', 'to-paris', 'new-remote-mta-password=new', `old-password-until=${end}`);
  await ada.open('/now');
  await ada.sees(ada.link('Check passwords'));
  await ada.sees(ada.role('grid', 'Connectors').getByText('to Paris'));
  await ada.seesNo(ada.role('grid', 'Connectors').getByText(/soon|warning/));
});

task(11, async (world) => {
  const { london, paris, admin } = await world.pair();
  await paris.start();
  const otto = await world.signIn(admin, 'otto');
  await otto.click('to Paris');
  await otto.click('Pause');
  await otto.click(/^For 1 hour/);
  await otto.sees(/Paused by otto until .*\d\d:\d\dZ \(in 59 min\)\. Urgent mail is still sent/);
  await london.send(paris.user('bob'));
  const urgent = await london.send(paris.user('bob'), 'Fire', '--priority', 'urgent');
  await until('one is sent', async () => (await london.api<Api.Status>('GET /v1/status')).sent);
  await otto.open('/connectors/to-paris/status');
  await otto.sees(otto.row(`${paris.address}:${paris.port}`).filter({ hasText: 'idle for' }));
  await otto.check('connector-paused');
  const arrived = await paris.ctl<{ 'mts-id': string }[]>('mailbox', 'list', paris.mailbox('bob'));
  assert.deepEqual(
    arrived.map((entry) => entry['mts-id']),
    [urgent],
  );
});

task(12, async (world) => {
  const { paris, admin } = await troubled();
  const otto = await world.signIn(admin, 'otto');
  await otto.press('Control+k');
  await otto.type(paris.user('bob'));
  await otto.press('Enter');
  await otto.sees('The message would be sent via the connector to Paris.');
  await otto.sees('If the connector to Paris fails, mail remains queued.');
  await otto.sees(otto.row(/not used.*to Berne.*less specific/));
  await otto.sees(otto.row(/C differs.*to Oslo/));
  await otto.check('route');
});

test('routes: the table, a wrong address, another source, no route', async (world) => {
  const { paris, admin } = await troubled();
  const ada = await world.signIn(admin, 'ada', '/route');
  const address = ada.field('Address');
  await ada.sees(ada.row(/C=FR10to Berne/));
  await ada.type(HOSTILE, address);
  await ada.press('Enter');
  await ada.sees(address.and(ada.page.locator('[aria-invalid=true]')));
  await ada.check('route-table');
  await ada.type(paris.user('bob'), address);
  await ada.field('Source').selectOption('to Paris');
  await ada.sees('The message would be sent via the connector to Berne.');
  await ada.type('S=Sato; A= ; C=JP', address);
  await ada.press('Enter');
  await ada.sees('The message would bounce: no address space matches.');
  await ada.click('Add address space to');
  await ada.click(ada.role('menuitem', 'to Oslo'));
  assert.equal(await ada.field('Address spaces 2').inputValue(), 'C=JP; A= ');
  await ada.sees('1 unsaved change');
});

test('a stop rings until it is acknowledged, and a comment stays text', async (world) => {
  const otto = await world.signIn((await troubled()).admin, 'otto');
  const { page } = otto;
  await page.clock.install();
  await otto.open('/now'); // timers from before could not be cleared
  await page.evaluate('window.tones = 0; OscillatorNode.prototype.stop = () => tones++; 0');
  await otto.click('Sound is off');
  await page.clock.fastForward(4000);
  await until('it rings again', () => page.evaluate('tones >= 4'));
  await otto.click(otto.button('Acknowledge').first());
  await otto.type(HOSTILE);
  await otto.press('Enter');
  await otto.sees(`Acknowledged by otto: ${HOSTILE_SHOWN}`);
  await otto.check('now');
  const before = await page.evaluate('tones');
  await page.clock.fastForward(4000);
  assert.equal(await page.evaluate('tones'), before);
  await otto.click('Acknowledged');
  await otto.click('Unacknowledge');
  await until('it rings once more', async () => (await page.evaluate('tones')) !== before);
});

test('a refused source address is shown with its fix', async (world) => {
  const [london, paris] = [await world.mta('London'), await world.mta('Paris')];
  await paris.connect(london).start();
  await london.connect(paris, { 'local-address': '127.0.0.1', 'open-interval': 600 }).start();
  await london.send(paris.user('bob'));
  const otto = await world.signIn(await world.console(london), 'otto', '/connectors/to-paris');
  await otto.click('Status');
  await otto.sees(/rejected our connection from 127.0.0.1, which is not our public address/);
  await otto.sees(new RegExp(`^Set local-address=${london.address} on the connector`));
  await otto.check('connector-source');
});

test('ticked connectors are tested together; a plot is read by keys', async (world) => {
  const otto = await world.signIn((await troubled()).admin, 'otto', '/connectors');
  for (const name of ['to Paris', 'to Oslo'])
    await otto.click(otto.row(name).getByRole('checkbox'));
  await otto.check('connectors');
  await otto.click('Test 2');
  await otto.sees('OSLO cannot be reached');
  await otto.sees('PARIS rejected our name or password');
  await otto.open('/connectors/to-paris');
  await otto.sees('PARIS rejected our name or password');
  await otto.click('Status');
  const plot = otto.role('slider', 'Queued');
  await otto.sees(plot.and(otto.page.locator('[aria-valuetext*="max 40,"]')));
  await otto.check('connector');
  assert.ok(Number(await plot.getAttribute('aria-valuemax')) < 130, 'the period fits a new MTA');
  await otto.sees(otto.role('slider', 'Messages per 10 s'));
  await plot.press('Home');
  await otto.sees(otto.page.locator('.plot-readout', { hasText: 'max 0' }));
  await otto.sees(plot.and(otto.page.locator('[aria-valuetext*="max 0,"]')));
  await otto.click(otto.link('1 h'));
  await otto.sees(otto.role('slider', 'Messages per 10 s'));
  await otto.sees(plot.and(otto.page.locator('[aria-valuetext*="max 40,"]')));
  await otto.click(otto.link('10 min'));
  await otto.sees(plot.and(otto.page.locator('[aria-valuemax="60"], [aria-valuemax="59"]')));
});

test('job: a night with the peer down', async (world) => {
  const { london, paris, admin } = await world.pair({ 'open-interval': 3600 });
  for (const subject of ['One', 'Two']) await london.send(paris.user('bob'), subject);
  const otto = await world.signIn(admin, 'otto');
  await otto.sees(otto.row(/^noticeParis has never connected, retrying.*Escalates by/));
  await otto.sees(otto.row(/^to Paris.*retrying/));
  await otto.seesNo(otto.role('table', 'Active alerts'));
  assert.doesNotMatch(await otto.page.title(), /\(1\)/);
  await london.ctl('set', london.server, 'alert-grace=0');
  await otto.sees(otto.role('heading', 'Mail to Paris is stopped'));
  await otto.sees(/^2 messages queued, oldest/);
  await until('the title counts it', async () => (await otto.page.title()).includes('(1)'));
  await otto.click('Retry');
  const failures = async () =>
    (await london.ctl<unknown[]>('events', '--filter', 'number:289')).length;
  await until('it has tried again', async () => (await failures()) === 2);
  const calls = otto.row(/[Cc]annot connect to.*latest of 2 similar, event 289 and 1 more/);
  await otto.sees(calls.filter({ hasText: /^critical/ }));
  assert.equal(await otto.page.locator('.alerts tbody tr').count(), 1);
  await otto.click(otto.page.getByText('Related events'));
  await otto.check('now-stopped');
  await paris.start();
  await otto.click('Test now');
  await otto.sees('PARIS accepted the connection; sending 2 queued messages now');
  await otto.press('Escape');
  await otto.sees(otto.role('heading', 'Mail is flowing'));
  await otto.sees(calls);
  const arrived = () => paris.ctl<unknown[]>('mailbox', 'list', paris.mailbox('bob'));
  await until('both have arrived', async () => (await arrived()).length === 2);
});

test('job: read an alarm on a phone', async (world) => {
  const { london, admin } = await troubled();
  await london.api(
    `PUT /v1/objects${london.mailbox('all').replace('Recipients', 'Distribution Lists')}`,
    { addresses: [london.user('all')], members: [london.user('nobody')] },
  );
  await london.send(london.user('all'));
  const otto = await world.signIn(admin, 'otto');
  await otto.resize({ width: 360, height: 740 });
  for (const text of ['PARIS rejected our name or password', /^Delivery to member nobody/]) {
    const cell = otto
      .role('cell')
      .filter({ has: otto.page.getByText(text) })
      .first();
    await otto.sees(cell);
    const [width, isCut] = await cell.evaluate((box) => [
      box.clientWidth,
      box.scrollHeight > box.clientHeight + 1,
    ]);
    assert.ok(Number(width) > 280 && !isCut, `${String(text)} has ${width} px`);
  }
  assert.equal(await otto.page.evaluate(() => document.documentElement.scrollWidth), 360);
  assert.ok(Number((await otto.role('navigation').boundingBox())?.height) < 60);
  assert.ok(Number((await otto.link('LONDON').boundingBox())?.width) > 50);
  if (process.env.SHOTS) await otto.page.screenshot({ path: `${process.env.SHOTS}/now-phone.png` });
});

test('one row for an incident, errors first, and the tile agrees with Track', async (world) => {
  const { london, paris, admin } = await world.pair();
  await paris.start();
  await london.api(
    `PUT /v1/objects${london.mailbox('all').replace('Recipients', 'Distribution Lists')}`,
    {
      addresses: [london.user('all')],
      members: ['bob', london.user('nobody')],
    },
  );
  await london.send(paris.user('nobody'));
  await london.send(london.user('all'));
  await london.ctl('set', london.stack, 'tls=optional', `certificate=${london.directory}/none.pem`);
  const otto = await world.signIn(admin, 'otto');
  await otto.sees(
    otto
      .role('table', 'Active alerts')
      .getByRole('row')
      .filter({ hasText: /none\.pem.*error event/ }),
  );
  assert.equal(await otto.row(/none\.pem/).count(), 1);
  const incident = otto.row(/Delivery to member nobody of “all” failed.*event 20303 and 3 more/);
  await otto.sees(incident);
  await otto.sees(otto.link(/^Not delivered 2 in 10 min/));
  await otto.sees(
    otto
      .link(/^Not delivered/)
      .locator('.plot-line-0:is([d*=V0H], [d*=V50H])')
      .locator('..'),
  );
  await otto.check('now-incident');
  await otto.click(incident.getByRole('button', { name: 'Acknowledge' }));
  await otto.click('Acknowledge');
  await otto.seesNo(otto.row(/nobody/));
  await otto.click(otto.link(/^Not delivered/));
  await until(
    'Track has two',
    async () => (await otto.row(/not delivered|member failed/i).count()) === 2,
  );
});
