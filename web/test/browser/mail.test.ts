// SPDX-License-Identifier: Apache-2.0
// The pages Mailboxes and Message.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import {
  HOSTILE,
  HOSTILE_SHOWN,
  task,
  test,
  until,
  type Mta,
  type Operator,
} from '../harness/index.ts';

const entries = (mta: Mta, user: string) =>
  mta.api<Api.EntrySummary[]>(`GET /v1/mailboxes${mta.mailbox(user)}`);
const firstItem = async (mta: Mta) => (await mta.api<Api.QueuePage>('GET /v1/queue')).items[0]?.id;
const selected = (who: Operator, hasText: string) =>
  who.page.getByRole('treeitem', { selected: true }).filter({ hasText });

function marks(who: Operator, text: string) {
  const letters = who.page.locator('.message-letters mark:not(.message-tag)');
  return until(
    `${text} is marked`,
    async () => (await letters.allTextContents()).join('') === text,
  );
}

function logs(mta: Mta, number: number, user: string) {
  return until(`event ${number}`, async () => {
    const events = await mta.api<Api.LoggedEvent[]>('GET /v1/events');
    return events.some((event) => event.number === number && event.text.includes(user));
  });
}

async function download(who: Operator, link: string | RegExp) {
  const [file] = await Promise.all([who.page.waitForEvent('download'), who.click(link)]);
  return { name: file.suggestedFilename(), octets: readFileSync(await file.path()) };
}

task(23, async (world) => {
  const { paris, admin } = await world.pair();
  const otto = await world.signIn(admin, 'otto');
  await otto.press('g m');
  await otto.click('Send test');
  await otto.type('S=bob; O=Acme; P=PARIS; C=FR');
  await otto.click('Send');
  const line = otto.role('region', 'Just sent');
  await otto.sees(line.getByText(/submitted/i));
  await otto.seesNo(line.getByText('Report: delivered'));
  await paris.start();
  await otto.sees(line.getByText('Report: delivered'));
  assert.equal((await entries(paris, 'bob')).length, 1);
  await otto.check('mail-sent');
});

task(24, async (world) => {
  const { london, paris, admin } = await world.pair();
  await london.send(paris.user('bob'), 'Lunch');
  const otto = await world.signIn(admin, 'otto');
  await otto.press('g q');
  await otto.click(otto.row('bob').getByText('ann', { exact: true }));
  await otto.click('Raw data');
  await otto.click(otto.role('treeitem', /^subject/));
  await marks(otto, 'Lunch');
  await logs(london, 20210, 'otto');
  await otto.check('mail-octets');

  const vera = await world.signIn(admin, 'vera', otto.page.url());
  await vera.sees(vera.role('alert').getByText(/contents/));
  await logs(london, 20061, 'vera');
  assert.ok(await vera.button('Download content').isDisabled());
  await vera.open('/mailboxes/ann');
  await vera.sees('do not have permission to read mail');
  assert.ok(await vera.button('New message').isDisabled());
});

test('a queued message, from its summary to its last octet', async (world) => {
  const { london, paris, admin } = await world.pair();
  const file = `${world.directory}/plan.bin`;
  writeFileSync(file, Buffer.alloc(3 << 20).fill('Z', (3 << 20) - 1));
  await london.send(
    paris.user('bob'),
    HOSTILE,
    '--cc',
    london.user('bob'),
    '--priority',
    'urgent',
    '--attach',
    file,
  );
  const otto = await world.signIn(admin, 'otto', `/queue/${await firstItem(london)}`);
  await otto.sees(/Queued since .* for to Paris: cannot connect to Paris.* if it is still queued/);
  await otto.check('mail-summary');
  await otto.click(/^Recipients/);
  await otto.sees(otto.row('mailbox bob'));
  await otto.check('mail-recipients');
  await otto.click('Trace');
  await otto.sees(otto.row('LONDON in C=GB'));
  await otto.check('mail-trace');
  await otto.click('Content');
  await otto.sees(HOSTILE_SHOWN);
  await otto.check('mail-content');
  await otto.click('Raw data');
  await otto.click(otto.page.locator('.message-letters').getByText('<').first());
  await otto.sees(selected(otto, 'subject'));
  await otto.press('End');
  await otto.sees(otto.page.locator('.message-letters [aria-current]').getByText('Z'));
  await otto.click('Envelope');
  await otto.click(otto.role('treeitem', /^envelope/));
  await otto.press('ArrowRight');
  await otto.sees(selected(otto, 'message-identifier'));
  assert.ok((await download(otto, 'Download envelope')).octets.includes('PARIS'));
  await otto.click('Summary');
  await otto.click('Hold');
  await otto.sees('Held until an operator releases it');
  await paris.start();
  await otto.click('Release');
  await otto.sees('no longer in this queue');
});

test('hostile mail is written, read, answered and forwarded', async (world) => {
  const { london, admin } = await world.pair();
  const otto = await world.signIn(admin, 'otto', '/mailboxes/ann');
  await otto.sees('This mailbox is empty');
  await otto.check('mail-empty');
  await otto.click('New message');
  await otto.type('S=Smith; X=1');
  await otto.type(`${HOSTILE}\u0007`, otto.field('Subject'));
  await otto.type('<b>At noon?</b>\nAnn', otto.field('Text'));
  const buffer = Buffer.from('<script>alert(1)</script>');
  await otto
    .field('Attachments')
    .setInputFiles({ name: '<i>\r\n\u202efdp.html', mimeType: 'text/html', buffer });
  await otto.click('Send');
  await otto.focusIsOn(otto.field('To').and(otto.page.locator('[aria-invalid=true]')));
  await otto.check('mail-form');
  await otto.press('Escape');
  await otto.click('New message');
  await otto.type('bob', otto.field('To'));
  await otto.click('Send');
  await otto.sees('Just sent');

  await otto.open('/mailboxes/bob');
  await otto.click(otto.row(`${HOSTILE_SHOWN}?`));
  await otto.sees('<b>At noon?</b>');
  await otto.click('Mark read');
  await otto.sees('1 entry, 0 unread');
  assert.deepEqual(await download(otto, '<i>___fdp.html'), {
    name: '_i____fdp.html',
    octets: buffer,
  });
  assert.ok((await download(otto, 'Export')).octets.includes(buffer));
  await otto.click('Reply');
  await otto.click('Send');
  await otto.click('Forward');
  await otto.type('ann');
  await otto.click('Send');
  await otto.seesNo(otto.role('dialog'));

  await otto.open('/mailboxes/ann');
  await otto.sees(otto.row(`Re: ${HOSTILE_SHOWN}`));
  await otto.click(otto.row('Fwd:'));
  assert.deepEqual((await download(otto, /fdp.html/)).octets, buffer);
  await otto.check('mail-entry');
  assert.equal(await otto.page.locator('main :is(img, b, i)').count(), 0);
  await london.stop();
  await otto.click('Raw data');
  await otto.sees('Temporarily unavailable');
  await otto.check('mail-stopped');
  await london.start();
  await otto.sees(otto.role('tree'));
});

test('entries are paged and filtered, and the very one is deleted', async (world) => {
  const { london, admin } = await world.pair();
  await london.fill({ to: london.user('ann'), count: 100 });
  for (const subject of ['first', 'second', 'third'])
    await london.send(london.user('ann'), subject);
  await london.send(london.user('nobody'), 'Lost', '--return-content');
  const before = await entries(london, 'ann');
  const otto = await world.signIn(admin, 'otto', '/mailboxes');
  await otto.click(otto.row('ann'));
  await otto.click(otto.row('second').getByRole('checkbox'));
  await otto.check('mail-entries');
  await otto.click('Delete…');
  await otto.click('Delete 1 entry');
  await otto.sees('103 entries');
  assert.deepEqual(
    await entries(london, 'ann'),
    before.filter((_, index) => index !== 101),
  );
  await otto.click('Next');
  await otto.sees(otto.page.locator('[aria-rowcount="4"]'));
  await otto.click('Not delivered');
  await otto.click(otto.row('nobody'));
  await otto.sees(/Not delivered to .*nobody/);
  await otto.sees('Lost');
  await otto.check('mail-report');
});

test('mailboxes are sorted and counted over all pages', async (world) => {
  const london = await world.mta('London');
  for (let n = 100; n < 220; n++)
    london.seed(london.mailbox(`user${n}`), { addresses: [london.user(`user${n}`)] });
  await london.start();
  for (const subject of ['First', 'Second']) await london.send(london.user('user219'), subject);
  const ada = await world.signIn(await world.console(london), 'ada', '/mailboxes');
  const top = ada.role('row').nth(1);
  await ada.sees('1–100 of 122');
  await ada.click('Next');
  await ada.sees('101–122 of 122');
  await ada.click(ada.button('Unread'));
  await ada.sees(top.filter({ hasText: 'user219' }));
  assert.equal(await ada.role('columnheader', /Unread/).getAttribute('aria-sort'), 'descending');
  await ada.check('mailboxes-sorted');
  await ada.open('/mailboxes/user219');
  await ada.sees(top.getByText('Second'));
  await ada.click(ada.button('Delivered'));
  await ada.sees(top.getByText('First'));
});

test('job: confirm a message and answer it', async (world) => {
  const { london, admin } = await world.pair();
  await london.send(london.user('bob'), 'Lunch', '--receipt');
  const [message] = await entries(london, 'bob');
  const otto = await world.signIn(admin, 'otto', `/mailboxes/bob/${message?.id}`);
  await otto.sees('The originator requested a receipt.');
  await otto.check('mail-receipt');
  await otto.click('Confirm receipt');
  await otto.sees(/Receipt sent/);
  await otto.seesNo(otto.button('Confirm receipt'));
  const [receipt] = await entries(london, 'ann');
  await otto.click('Reply');
  await otto.click('Send');
  await otto.sees('Just sent');
  await otto.open(`/mailboxes/ann/${receipt?.id}`);
  await otto.sees(/Subject: Lunch/);
  await otto.click('‹ Entries');
  await otto.sees(otto.row('Re: Lunch'));
});

const tlv = (tag: number, value: string) => String.fromCharCode(tag, value.length) + value;
const ipm = (fields: string, body: string) =>
  tlv(0xa0, tlv(0x31, tlv(0x6b, tlv(0x13, '1')) + fields) + tlv(0x30, body));

/** Any octets, as a content for bob. */
const submit = (mta: Mta, type: string, content: string) =>
  mta.api('POST /v1/messages', {
    originator: mta.user('ann'),
    recipients: [{ address: mta.user('bob') }],
    'content-type': type,
    content: Buffer.from(content, 'latin1').toString('base64'),
  });

test('what cannot be read is named, and comes as it was sent', async (world) => {
  const { london, admin } = await world.pair();
  // ISO 8859-3, which has no character at 10/5
  const text = '\x1b-Cx\xa5';
  const part = tlv(0xa0, tlv(0x31, '') + tlv(0x16, text));
  await submit(london, 'edi', '\x30\x00');
  await submit(london, 'p22', ipm('', part));
  const [edi, damaged] = await entries(london, 'bob');
  const otto = await world.signIn(admin, 'otto', `/mailboxes/bob/${edi?.id}`);
  await otto.sees('The content is not an interpersonal message.');
  await otto.sees(otto.role('definition').filter({ hasText: 'EDI message (X.435)' }));
  await otto.open(`/mailboxes/bob/${damaged?.id}`);
  await otto.sees('1 of its characters cannot be read');
  assert.equal((await download(otto, 'Download text')).octets.toString('latin1'), text);
});

test('an EDI message is read, but cannot be answered like mail', async (world) => {
  const { london, admin } = await world.pair();
  const order = "UNB+UNOC:3+ACME+BISTRO+261227:0900+PO4711'NAD+BY+++Müller'";
  const to = tlv(0xa3, tlv(0x30, tlv(0xa1, tlv(0x30, tlv(0x83, 'Bistro'))) + tlv(0x87, 'PO4711')));
  const about = tlv(0xad, tlv(0x14, 'ORDERS')) + tlv(0xb0, tlv(0x80, 'ACME'));
  const heading = tlv(0x30, tlv(0xa1, tlv(0x81, '1')) + to + about);
  await submit(london, 'edi', tlv(0xa0, heading + tlv(0x30, tlv(0x80, order))));
  const [entry] = await entries(london, 'bob');
  const otto = await world.signIn(admin, 'otto', `/mailboxes/bob/${entry?.id}`);
  await otto.sees(otto.role('definition').filter({ hasText: 'EDIFACT ORDERS PO4711' }));
  await otto.sees('Control reference');
  await otto.sees(order);
  if (process.env.SHOTS) await otto.check('edi-message');
  assert.ok(await otto.role('button', 'Reply').isDisabled());
  assert.equal((await download(otto, 'Download text')).octets.toString('latin1'), order);
});

test('a reply goes to the author, and not to who sent it for him', async (world) => {
  const { london, admin } = await world.pair();
  const name = (surname: string) =>
    tlv(0x60, tlv(0x30, tlv(0x61, tlv(0x13, 'GB')) + tlv(0xa5, tlv(0x80, surname))));
  const fields = tlv(0xa0, name('robot')) + tlv(0xa1, tlv(0x31, name('carol')));
  await submit(london, 'p22', ipm(fields, ''));
  const [message] = await entries(london, 'bob');
  const otto = await world.signIn(admin, 'otto', `/mailboxes/bob/${message?.id}`);
  await otto.sees('Authorized by');
  await otto.click('Reply');
  assert.match(await otto.page.getByLabel('To', { exact: true }).inputValue(), /^S=carol; .*$/);
});

test('of Internet mail the author is From', async (world) => {
  const { london, admin } = await world.pair();
  const list = (line: string) =>
    tlv(0xaf, tlv(0x30, tlv(0x06, '\x2b\x06\x01\x07\x01\x03\x02') + tlv(0x30, tlv(0x16, line))));
  const people = tlv(0xa0, tlv(0x80, 'robot')) + tlv(0xa1, tlv(0x31, tlv(0x80, 'Jo')));
  await submit(london, 'p22', ipm(people + list('From: =?utf-8?q?Jo_<j=C3=B6=40x>?= :;'), ''));
  const [message] = await entries(london, 'bob');
  const otto = await world.signIn(admin, 'otto', `/mailboxes/bob/${message?.id}`);
  await otto.sees(otto.role('term').filter({ hasText: 'Sender' }));
  await otto.sees(otto.role('definition').filter({ hasText: 'Jo <jö@x>' }));
  await otto.click('Reply');
  await otto.sees(/a reply cannot reach the author/);
  assert.equal(await otto.page.getByLabel('To', { exact: true }).inputValue(), '');
});

test('a security label stands above its message, and a reply repeats it', async (world) => {
  const { admin, london } = await world.pair();
  const [ann, bob] = [london.user('ann'), london.user('bob')];
  const base64 = (hex: string) => Buffer.from(hex, 'hex').toString('base64');
  const otto = await world.signIn(admin, 'otto', '/mailboxes/bob');
  // The envelope says secret. The heading says less, and then more.
  for (const [level, inHeading, higher] of [
    [2, 'RESTRICTED', '[SECRET]'],
    [5, 'TOP SECRET', '[TOP SECRET]'],
  ] as const) {
    await london.api('POST /v1/messages', {
      originator: ann,
      recipients: [{ address: bob }],
      'security-label-field': base64('300a800114a2053103020104'),
      content: base64(
        `a02231166b03130131af0f300d0604560105043005a00302010${level}3008a006310016024869`,
      ),
    });
    await otto.open('/mailboxes/bob');
    await otto.click(otto.page.getByText(higher));
    await otto.sees('Security label: SECRET');
    await otto.sees(`Content security label: ${inHeading}`);
    if (level === 2) await otto.check('label');
    await otto.click('Reply');
    await otto.field('Text').fill('Yes');
    await otto.click('Send');
    await otto.sees(otto.role('region', 'Just sent'));
    await otto.open('/mailboxes/ann');
    await otto.sees(higher);
  }
  await otto.open('/track?q=from:ann');
  await otto.sees('[TOP SECRET]');
  const rows = (await download(otto, 'Export CSV')).octets.toString().trim().split(/\r?\n/);
  assert.deepEqual(
    rows.map((row) => /([\w ;-]+)"?,[^,]*,[^,]*$/.exec(row)?.[1]),
    ['security-label', 'TOP SECRET; SECRET', 'SECRET; RESTRICTED'],
  );
});

test('a military message shows its precedence and its ADatP-3 text', async (world) => {
  const { admin, london } = await world.pair();
  const heading = '31166b03130131af0f300d06082b1a00a236000200020104';
  const body = '3016af14281206082b1a00a236000700a00680044f504552';
  await london.api('POST /v1/messages', {
    originator: london.user('ann'),
    recipients: [{ address: london.user('bob') }],
    'content-type': '1.3.26.0.4406.0.4.1',
    content: Buffer.from(`a030${heading}${body}`, 'hex').toString('base64'),
  });
  const [message] = await entries(london, 'bob');
  const otto = await world.signIn(admin, 'otto', `/mailboxes/bob/${message?.id}`);
  await otto.sees(otto.role('definition').filter({ hasText: 'flash' }));
  await otto.sees(/^OPER$/);
  await otto.check('military');
});
