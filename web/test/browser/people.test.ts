// SPDX-License-Identifier: Apache-2.0
// The page People: lists and their members, absences, and somebody who leaves.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from '../harness/index.ts';
import { until } from '../harness/process.ts';

type World = Parameters<Parameters<typeof test>[1]>[0];

async function office(world: World) {
  const london = await world.mta('London');
  const list = (name: string, members: string[], more = {}) =>
    london.seed(`${london.base}/cn=Distribution Lists/cn=${name}`, {
      addresses: [london.user(name)],
      members,
      ...more,
    });
  list('sales', ['bob', 'dupont'], { owner: 'bob' });
  list('all', ['sales', 'ann']);
  london.seed(`${london.base}/cn=Contacts/cn=dupont`, { target: 'S=Dupont; P=BISTRO; A= ; C=FR' });
  london.seed(london.mailbox('cay'), {
    addresses: [london.user('cay')],
    'display-name': 'Cay Brown',
    deputy: 'bob',
    'away-until': '2999-01-06',
  });
  await london.start();
  const ada = await world.signIn(await world.console(london), 'ada', '/people');
  const person = (name: string) => london.ctl<Api.Person>('people', name);
  return { london, ada, person };
}

test('job: see which lists a person is in, and who is away', async (world) => {
  const { ada, person } = await office(world);
  await ada.sees(ada.row(/^bob.*sales, all/));
  await ada.check('people');
  await ada.click('Away');
  await ada.seesNo(ada.row(/^bob/));
  await ada.click(ada.row(/^cay.*until 2999-01-06, to bob/));
  await ada.click('bob');
  await ada.sees('through sales');
  await ada.sees('forwarding recipient for cay, who is away now');
  await ada.check('person');
  await ada.click('Remove from sales');
  await ada.click('Apply');
  await ada.sees('Not a member of any list.');
  await ada.type('all', ada.field('List'));
  await ada.click('Add to list');
  await ada.click('Apply');
  await ada.sees(ada.button('Remove from all'));
  await ada.click('Rename…');
  await ada.type('rob', ada.field('New name'));
  await ada.click('Review and save');
  await ada.click('Rename');
  await ada.sees(ada.role('heading', 'rob'));
  assert.equal((await person('rob'))['member-of'].count, 1);
});

test('job: name a deputy for a holiday', async (world) => {
  const { london, ada, person } = await office(world);
  await ada.click(ada.row(/^bob/));
  await ada.click('Set absence…');
  await ada.type('anne', ada.field('Forward to'));
  await ada.type('2999-01-06', ada.field('Last day'));
  await ada.click(ada.field('Keep a copy of forwarded mail in this mailbox'));
  await ada.click('Review and save');
  await ada.sees(/unknown mailbox, list or contact 'anne'/);
  await ada.check('absence');
  await ada.type('ann', ada.field('Forward to'));
  await ada.click('Review and save');
  await ada.click('Apply');
  await ada.sees('Away until 2999-01-06: ann gets a copy');
  await london.send(london.user('bob'));
  assert.deepEqual([(await person('bob')).entries, (await person('ann')).entries], [1, 1]);
  await ada.click('End absence…');
  await ada.click('Apply');
  await ada.sees('Not away. No forwarding recipient is set.');

  await london.ctl('set', 'bob', 'deputy=ann', 'deliver-to-both=true');
  await london.ctl('set', 'bob', 'away-deputy=cay', 'away-from=2999-02-01');
  await ada.sees('Before and after the absence, mail goes to ann.');
  await ada.click('End absence…');
  await ada.click('Apply');
  await ada.sees('Away: ann gets a copy');
});

test('job: delete a leaver, and hand his mail over', async (world) => {
  const { london, ada, person } = await office(world);
  await london.send(london.user('bob'));
  await ada.click(ada.row(/^bob/));
  await ada.click('Remove mailbox…');
  await ada.act('choose', () => ada.field('Existing mail (1 entry)').selectOption('give'));
  await ada.type('cay', ada.field('Target mailbox'));
  await ada.type('ann', ada.field('Send future mail to'));
  await ada.sees(ada.role('dialog').getByText('target'));
  await ada.check('leaver');
  await ada.click('Remove this mailbox');
  await ada.seesNo(ada.role('dialog'));
  await ada.sees(ada.row(/^bob.*contact/));
  await london.send(london.user('bob'));
  assert.deepEqual([(await person('cay')).entries, (await person('ann')).entries], [1, 1]);
  assert.equal((await person('sales')).members, 1);

  await ada.click(ada.row(/^cay/));
  await ada.click('Remove mailbox…');
  await ada.act('choose', () => ada.field('Existing mail (1 entry)').selectOption('delete'));
  await ada.click('Remove this mailbox');
  await ada.confirmPassword();
  await ada.sees('1 entry permanently deleted.');
  assert.deepEqual(await london.ctl('orphans', 'list'), []);
});

test('mail that is kept aside is found on Mailboxes, and handed over later', async (world) => {
  const { london, ada, person } = await office(world);
  await london.send(london.user('bob'));
  await ada.click(ada.row(/^bob/));
  await ada.click('Remove mailbox…');
  await ada.sees('or Mailboxes in the console');
  await ada.click('Remove this mailbox');
  await ada.seesNo(ada.role('dialog'));
  await ada.press('g m');
  await ada.sees('Mail in removed mailboxes');
  await ada.check('orphans');
  await ada.click('Move…');
  await ada.type('cay', ada.field('Target mailbox'));
  await ada.click('Move');
  await ada.seesNo('Mail in removed mailboxes');
  assert.equal((await person('cay')).entries, 1);
});

test('job: see sizes, send again, export, and erase somebody', async (world) => {
  const { london, ada } = await office(world);
  await london.ctl('set', 'bob', 'size-quota=500M');
  await london.ctl('send', '--from', 'ann', '--to', 'bob', '--subject', 'Lunch', '--text', 'Noon?');
  await ada.page.getByRole('link', { name: 'Mailboxes' }).click();
  await ada.click(ada.row(/^bob.* B of 500/));
  await ada.click(ada.row(/Lunch/));
  await ada.click('Send again…');
  await ada.click('Resend 1 message');
  await ada.sees('2 entries');
  await ada.check('sent again');
  await ada.click('Send again…');
  await ada.field('To').fill('ann');
  await ada.click('Resend 1 message');
  await ada.seesNo(ada.role('dialog'));
  await until('Ann has it', async () =>
    JSON.stringify(await london.ctl('mailbox', 'list', 'ann')).includes('"kind":"message"'),
  );
  const mails = async (button: string) =>
    readFileSync(await ada.download(button), 'utf8').match(/^Subject: Lunch/gm)?.length;
  assert.equal(await mails('Save as EML'), 1);
  await ada.click('‹ Entries');
  assert.equal(await mails('Save as mbox'), 2);
  await london.ctl('set', 'ann', 'size-quota=1M');
  const large = `${london.directory}/large`;
  writeFileSync(large, Buffer.alloc(2 ** 20));
  await london.send(london.user('ann'), 'Large', '--attach', large);
  await until(
    'Ann is full',
    async () => (await london.ctl<unknown[]>('mailbox', 'list', '--filter', 'size>1M')).length > 0,
  );
  await london.ctl('leave', 'bob', '--keep-mail');
  await ada.page.getByRole('link', { name: 'Mailboxes' }).first().click();
  await ada.sees(ada.row(/^ann.*full: 1/));
  await ada.click('Erase user data…');
  await ada.type('bob', ada.field('Name of the removed mailbox'));
  await ada.click('Preview');
  await ada.sees('This erases 2 entries');
  await ada.click('Cancel');
  await ada.click('Erase…');
  await ada.click('Preview');
  await ada.sees('This erases 2 entries');
  await ada.check('erase');
  await ada.click('Erase permanently');
  await ada.confirmPassword();
  await ada.sees('Erased: 2 entries');
  assert.deepEqual(await london.ctl('orphans', 'list'), []);
});
