// SPDX-License-Identifier: Apache-2.0
// Ordinary acts break nothing unnoticed: the review warns, edits are merged, looking changes nothing.
import assert from 'node:assert/strict';
import { test, until, type Mta } from '../harness/index.ts';

const membersOf = async (mta: Mta, dn: Api.Dn) =>
  (await mta.api<Api.DirectoryObject>(`GET /v1/objects${dn}`)).object.members;

test('job: two administrators each add a member', async (world) => {
  const london = await world.mta('London');
  const dn = london.mailbox('all').replace('cn=Recipients', 'cn=Distribution Lists');
  for (const name of ['cy', 'di', 'ed'])
    london.seed(london.mailbox(name), { addresses: [london.user(name)] });
  await london.seed(dn, { addresses: [london.user('all')], members: ['ann'] }).start();
  const admin = await world.console(london);
  const ada = await world.signIn(admin, 'ada', `/directory${dn}#members`);
  const alan = await world.signIn(admin, 'alan', `/directory${dn}#members`);
  await ada.type('bob', ada.field('Members 2'));
  await alan.field('Members 2').evaluate((field) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData('text/plain', 'cy\r\n di \r\n\r\nann\r\ned\r\n');
    field.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }));
  });
  await ada.click('Review and save');
  await ada.click('Apply');
  await ada.sees('Applied. Undo reverts the change to members in “all”.');
  await ada.check('applied');
  await alan.click('Review and save');
  await alan.sees('adds cy, di, ed');
  await alan.check('merged');
  await alan.click('Merge and apply');
  await alan.sees('Applied.');
  assert.deepEqual(await membersOf(london, dn), ['ann', 'bob', 'cy', 'di', 'ed']);

  await ada.click(ada.link('Routes'));
  await ada.sees(ada.role('heading', 'Routes'));
  assert.equal(await ada.button('Undo').count(), 0);
});

test('the review warns of the impact, and looking at a message sends no receipt', async (world) => {
  const { london, paris, admin } = await world.pair();
  const bob = london.mailbox('bob');
  const ada = await world.signIn(admin, 'ada', `/directory${bob}#addresses`);
  await ada.type(paris.user('ola'), ada.field('O/R addresses 2'));
  await ada.click('Review and save');
  await ada.sees(ada.role('alert').getByText(/was to Paris, now bounced.*create a contact/));
  await ada.sees(ada.role('heading', 'Routing changes'));
  await ada.sees(/^Mail for .*S=ola.*: was to Paris, now mailbox bob$/);
  await ada.check('impact');
  await ada.press('Escape');
  await ada.click('Discard');

  await london.ctl('set', bob, 'receipts=on-reading');
  await london.send(london.user('bob'), 'Lunch', '--receipt');
  const [message] = await london.api<Api.EntrySummary[]>(`GET /v1/mailboxes${bob}`);
  const entry = () => london.api<Api.Entry>(`GET /v1/mailboxes${bob}/${message?.id}`);
  await ada.open(`/mailboxes/bob/${message?.id}`);
  await ada.sees('Marking the message as read sends one');
  await ada.check('looking');
  await Promise.all([ada.page.waitForEvent('download'), ada.click('Export')]);
  await ada.click('Reply');
  await ada.press('Escape');
  await ada.click('Raw data');
  await ada.sees(ada.role('tree'));
  assert.deepEqual(
    [(await entry()).read, (await entry()).receipt?.['sent-ms']],
    [false, undefined],
  );
  await ada.click('Mark read');
  await ada.sees(ada.button('Mark unread'));
  await until('the receipt is sent', async () => (await entry()).receipt?.['sent-ms']);
});

test('the review shows a lost backup route', async (world) => {
  const { london, paris, admin } = await world.pair();
  const space = paris.user('ola');
  await london.ctl('set', 'to Paris', `address-spaces+=${space}`);
  const added = await london.ctl<{ changes: Api.ObjectChange[] }>(
    ...['add', 'connector', 'Spare', '--host', '127.0.0.1', '--port', '1', '--mta-name', 'SPARE'],
    ...['remote-mta-password=secret', `address-spaces={space: "${space}", cost: 50}`],
  );
  const ada = await world.signIn(admin, 'ada', `/directory${added.changes[0]?.object}`);
  await ada.click(ada.field('Enabled'));
  await ada.click('Review and save');
  await ada.sees(ada.role('alert').getByText(/loses its last backup route/));
  await ada.sees(ada.role('heading', 'Backup route changes'));
  await ada.sees(/^Backup route for .*: was Spare, now none/);
  assert.equal(await ada.role('heading', 'Routing changes').count(), 0);
  await ada.check('backup');
});

test('the review of a rule begins with the mail that it diverts', async (world) => {
  const { london, admin } = await world.pair();
  await london.ctl('add', 'rule', 'Catch-all', 'recipient:unknown', '--redirect', 'bob');
  const rule = london.mailbox('Catch-all').replace('cn=Recipients', 'cn=Configuration/cn=Rules');
  const ada = await world.signIn(admin, 'ada', `/directory${rule}`);
  await ada.role('textbox', /^Condition/).fill('to:*');
  await ada.click('Review and save');
  await ada.sees(
    ada.role('dialog').filter({ hasText: /mail for ann will be redirected to bob.*What the rule/ }),
  );
  await ada.sees('This change will cause problems.');
  await ada.check('diverted mail');
  await ada.resize({ width: 390, height: 660 });
  await ada.check('diverted mail on a phone');
  await ada.click('Apply');
  await ada.confirmPassword();
  await ada.sees(/^Applied/);
});

test('the review folds several rules and a long routing diff', async (world) => {
  const { london, admin } = await world.pair();
  const objects: Record<string, object> = {};
  for (let n = 0; n < 9; n++) {
    const mailbox = london.mailbox(`user${n}`);
    objects[mailbox] = { addresses: [london.user(`user${n}`)] };
    if (n < 3)
      objects[mailbox.replace('cn=Recipients', 'cn=Configuration/cn=Rules')] = {
        condition: `to:user${n}`,
        action: 'hold',
      };
  }
  const ada = await world.signIn(admin, 'ada', '/changes');
  await ada.page
    .locator('input[type=file]')
    .first()
    .setInputFiles({
      name: 'more.yaml',
      mimeType: 'application/yaml',
      buffer: Buffer.from(JSON.stringify({ objects })),
    });
  await ada.sees(ada.role('heading', 'What the rules will do'));
  const shown = (text: RegExp) => ada.page.getByText(text).locator('visible=true').count();
  assert.deepEqual([await shown(/^Mail for /), await shown(/^Examples$/)], [4, 0]);
  await ada.click(ada.page.getByText('5 more'));
  await ada.click(ada.page.getByText(/^user1: /));
  assert.deepEqual([await shown(/^Mail for /), await shown(/^Examples$/)], [9, 1]);
  await ada.check('folded');
});
