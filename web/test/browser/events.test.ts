// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import {
  HOSTILE,
  HOSTILE_SHOWN,
  shared,
  task,
  test,
  until,
  type Mta,
  type Operator,
  type World,
} from '../harness/index.ts';

const NOWHERE = '/S=Meier/O=Bank/ADMD= /C=DE/';

const tracked = async (mta: Mta, filter: string) =>
  (await mta.api<{ items: unknown[] }>(`GET /v1/track/search?filter=${filter}`)).items.length;

async function makeTrackingOneDayOlder(mta: Mta): Promise<void> {
  const script =
    'import sqlite3, sys; db = sqlite3.connect(sys.argv[1]); db.execute(sys.argv[2]); db.commit()';
  await mta.stop();
  execFileSync('python3', [
    '-c',
    script,
    `${mta.directory}/store/store.db`,
    'UPDATE track SET time_ms = time_ms - 86400000',
  ]);
  await mta.start();
}

/** Yesterday Ann wrote to Bob, and to Carl, whom Paris does not know. Today there is other mail. */
const offices = shared(async (world) => {
  const [london, paris] = [await world.mta('London'), await world.mta('Paris')];
  await Promise.all([london.connect(paris).start(), paris.connect(london).start()]);
  const more = ['--to', paris.user('carl'), '--report', 'delivery', '--content-id', '=Invoice 7'];
  const mtsId = await london.send(paris.user('bob'), 'Invoice', ...more);
  await until('the reports', () => tracked(london, 'outcome:delivered outcome:not-delivered'));
  for (const mta of [london, paris]) await makeTrackingOneDayOlder(mta);
  await london.send(paris.user('bob'));
  await london.send(london.user('bob'));
  return { london, paris, mtsId, admin: await world.console(london, { peers: [paris] }) };
});

async function findYesterdays(world: World): Promise<Operator> {
  const otto = await world.signIn((await offices()).admin, 'otto');
  await otto.press('g t');
  await otto.click(otto.field('Filter'));
  await otto.type('from:ann to:bob since:-2d until:-12h');
  await otto.sees(/^1 message$/);
  return otto;
}

async function exported(operator: Operator): Promise<string> {
  const [file] = await Promise.all([
    operator.page.waitForEvent('download'),
    operator.click('Export CSV'),
  ]);
  return readFileSync(await file.path(), 'utf8');
}

test('the CSV of tracking has the subject only for those who may read contents', async (world) => {
  const otto = await findYesterdays(world);
  assert.match(await exported(otto), /security-label"?,"?subject"?,"?step"?\r\n.*,"?Invoice"?,/);
  const vera = await world.signIn((await offices()).admin, 'vera', '/track');
  const restricted = await exported(vera);
  assert.match(restricted, /carl/);
  assert.doesNotMatch(restricted, /subject|Invoice/);
});

task(14, async (world) => {
  const otto = await findYesterdays(world);
  await otto.sees(otto.role('gridcell', /^delivered bob ?not delivered carl$/));
  await otto.check('track');
});

task(15, async (world) => {
  const otto = await findYesterdays(world);
  world.startCounting();
  await otto.click(otto.row('carl'));
  await otto.sees(otto.role('row', /at LONDON Submitted/));
  await otto.sees(otto.role('row', /at PARIS Delivered to mailbox “bob”/));
  await otto.sees(otto.role('row', /at LONDON Report delivered to mailbox “ann”/));
});

task(16, async (world) => {
  const otto = await findYesterdays(world);
  world.startCounting();
  await otto.click(otto.row('carl'));
  await otto.sees(/^The address is unknown$/);
  await otto.sees('The message was rejected by PARIS');
  await otto.sees(otto.role('region', 'Events at PARIS').getByText('non-delivery report'));
  assert.match((await otto.link(/Check the route/).getAttribute('href')) ?? '', /route\?to=.*carl/);
  await otto.check('track-message');
});

task(17, async (world) => {
  const { london, admin } = await offices();
  await london.fill({ to: NOWHERE, count: 144 });
  const [vera, otto] = [await world.signIn(admin, 'vera'), await world.signIn(admin, 'otto')];
  const alert = (who: Operator) =>
    who.page.locator('tr, li').filter({ hasText: /Mail for O=Bank.* is bouncing.*144 messages/ });
  await vera.sees(alert(vera));
  await otto.click(alert(otto).getByRole('button', { name: 'Acknowledge' }));
  await otto.sees('Acknowledge alert');
  await otto.type('The bank has been told');
  await otto.press('Enter');
  await vera.sees('Acknowledged by otto: The bank has been told');
  await vera.seesNo(vera.row(/event 142/));
  const alerts = await london.api<Api.Attention[]>('GET /v1/attention');
  const bounces = alerts.find(({ rule }) => rule === 'no-route');
  assert.deepEqual([bounces?.owner, bounces?.comment], ['otto', 'The bank has been told']);
});

task(18, async (world) => {
  const { london, admin } = await offices();
  const stranger = await (await world.mta('Rome')).connect(london).start();
  await assert.rejects(stranger.ctl('ping', 'to London'));
  const otto = await world.signIn(admin, 'otto');
  await otto.press('Control+k');
  await otto.type('9301');
  await otto.press('Enter');
  await otto.sees("Add the peer's address to remote-hosts");
  await otto.sees(otto.role('region', 'Recent occurrences').getByText(stranger.address));
  await otto.check('events-number');
});

test('acknowledging an alert records the user and the comment on its events', async (world) => {
  const { london, admin } = await world.pair();
  const unknown = await (await world.mta('Rome')).connect(london).start();
  await assert.rejects(unknown.ctl('ping', 'to London'));
  const otto = await world.signIn(admin, 'otto');
  const alert = otto.page.locator('tr, li').filter({ hasText: unknown.address });
  await otto.click(alert.getByRole('button', { name: 'Acknowledge' }));
  await otto.type('Rome has been told');
  await otto.press('Enter');
  await otto.seesNo(alert);
  const filter = ['--filter', 'number:9301 acked:yes'];
  const [group] = await london.ctl<Api.EventGroup[]>('events', '--groups', ...filter);
  const { user, comment } = group?.last.acknowledged ?? {};
  assert.deepEqual([user, comment], ['otto', 'Rome has been told']);
  assert.deepEqual(await london.ctl('events', '--filter', 'number:9301 acked:no'), []);
});

test('tracking is exported and copied, and shown while a peer is down', async (world) => {
  const { admin, paris, mtsId } = await offices();
  const otto = await world.signIn(admin, 'otto', '/track?q=overdue:yes');
  await otto.sees('No overdue reports');
  await otto.type(mtsId, otto.field('Filter'));
  await otto.sees(otto.row('carl'));
  assert.match(await exported(otto), /"'=Invoice 7".*S=carl.*"not-delivered"/);
  await paris.stop();
  await otto.click(otto.row('carl'));
  await otto.sees('Cannot query PARIS');
  await otto.click('Copy for partner support');
  await otto.sees('Copied');
  assert.match(await otto.clipboard(), /S=carl; .*P=PARIS; .*, not delivered, unable-to-transfer/);
});

test('the event log follows, pauses, and acknowledges only what was seen', async (world) => {
  const { london, admin } = await world.pair();
  const otto = await world.signIn(admin, 'otto', '/events?q=number:142');
  await otto.sees('No matching events');
  await otto.check('events-none');
  await london.send(NOWHERE);
  await otto.sees('1 warning,');
  await otto.click('Pause');
  await london.send(NOWHERE);
  await otto.sees('1 new');
  await otto.sees('1 warning,');
  await otto.click('Resume');
  await otto.click('Acknowledge');
  await london.send(NOWHERE);
  await otto.sees('3 warnings,');
  await otto.type(HOSTILE);
  await otto.check('events-acknowledge');
  await otto.press('Enter');
  await otto.sees('Acknowledged 2 events');
  await otto.press('f');
  await otto.sees(otto.row('by otto').nth(1));
  assert.equal(await otto.button('Acknowledge').count(), 1);
  assert.ok((await exported(otto)).includes(`"'${HOSTILE_SHOWN}"`));
  await otto.click(otto.row('by otto').first());
  await otto.sees(HOSTILE_SHOWN);
  await otto.click(otto.role('region', 'Similar events').getByRole('link').first());
  await otto.click('Assign to me');
  await otto.sees('Assigned to otto');
  await otto.check('events-one');

  const vera = await world.signIn(admin, 'vera', '/events');
  await vera.sees('Assigned to otto');
  assert.ok(await vera.button('Acknowledge').first().isDisabled());
  await vera.check('events');
  await london.stop();
  await vera.click('Catalogue');
  await vera.sees('Temporarily unavailable');
  await vera.check('events-down');
  await london.start();
  await vera.sees(vera.row('credentials of MTA'));
  await vera.check('events-catalogue');
});

test('long events are wrapped, and the keys still reach the last row', async (world) => {
  const { london, admin } = await world.pair();
  const to = '/G=Maximiliane/S=Meier-Oberhausen/OU=Foreign Payments/O=Bank/ADMD= /C=DE/';
  await london.fill({ to, count: 60 });
  const otto = await world.signIn(admin, 'otto', '/events?each=1&q=number:142');
  await otto.sees('60 warnings,');
  const cell = otto.role('gridcell', /Meier-Oberhausen/).first();
  const { height, isCut } = await cell.evaluate((box) => ({
    height: box.clientHeight,
    isCut: box.scrollWidth > box.clientWidth || box.scrollHeight > box.clientHeight,
  }));
  assert.ok(height > 30 && !isCut, `the cell is ${height} px high`);
  await otto.check('events-wrapped');
  await otto.press('j End');
  const last = otto.page.locator('[aria-rowindex="61"]');
  await otto.focusIsOn(last);
  assert.ok(await last.evaluate((row) => row.getBoundingClientRect().bottom <= innerHeight));
});

test('job: print the report of a busy shift on one page', async (world) => {
  const { london, paris, admin } = await world.pair();
  await london.send(paris.user('bob'));
  const latest = async (filter: string) =>
    (await london.ctl<Api.Event[]>('events', '--filter', filter)).at(-1);
  const { seq } = await until('a failed call', () => latest('number:289'));
  for (let n = 1; n <= 40; n++) {
    await london.api('POST /v1/events/ack', {
      events: [seq],
      comment: `call ${n}: ${HOSTILE.repeat(3)}`,
    });
    await london.api(`PATCH /v1/objects${london.server}`, { 'queue-alarm': 100 + n });
  }
  await until('the notice is logged', () => latest('number:20190'));
  await london.ctl('set', london.server, 'alert-grace=0');
  await until('its escalation too', () => latest('number:20190 stopped'));
  await until('the last comment too', () => latest('"call 40"'));
  const vera = await world.signIn(admin, 'vera', '/events/report');
  await vera.sees(vera.row(/critical.*Paris.*unresolved/));
  await vera.seesNo(vera.row(/Znotice/));
  await vera.sees(`call 40: ${HOSTILE_SHOWN}`);
  await vera.sees('more in the event log');
  await vera.check('events-report');
  assert.match(await exported(vera), /Submitted,1,.*call 1: /s);
  for (const format of ['A4', 'Letter']) {
    const path = process.env.SHOTS && `${process.env.SHOTS}/events-report.pdf`;
    const pdf = await vera.page.pdf({
      format,
      path,
      margin: { top: '1cm', bottom: '1cm', left: '1cm', right: '1cm' },
    });
    assert.equal(pdf.toString('latin1').match(/\/Type \/Page\b/g)?.length, 1, format);
  }
  const from = vera.field('From (UTC)');
  await vera.type('2002-01-01T00:00', from);
  await from.press('Backspace');
  await vera.type('2001-01-01T00:00', vera.field('To (UTC)'));
  await vera.sees('The shift must end after it begins');
  assert.equal(await from.inputValue(), '', 'a half-typed time is left alone');
  assert.equal(await vera.field('To (UTC)').getAttribute('aria-invalid'), 'true');
});
