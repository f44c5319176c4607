// SPDX-License-Identifier: Apache-2.0
// The words are those that tests/system/messages/test_list_outcomes.py expects of all programs.
import { test } from '../harness/index.ts';

test('Track summarises lists, and hides neither a failure nor a redirection', async (world) => {
  const london = await (await world.mta('London')).start();
  const addList = (name: string, ...members: string[]) =>
    london.ctl(
      ...['add', 'list', name, '--address', london.user(name)],
      ...members.flatMap((member) => ['--member', london.user(member)]),
    );
  await addList('sound', 'bob');
  await addList('mixed', 'bob', 'gone');
  await addList('broken', 'gone');
  await london.ctl(
    ...['add', 'mailbox', 'away', '--address', london.user('away')],
    `deputy=${london.user('bob')}`,
  );
  for (const name of ['sound', 'mixed', 'broken', 'away']) await london.send(london.user(name));
  const otto = await world.signIn(await world.console(london), 'otto', '/track');
  const outcomes = { sound: 'delivered', mixed: 'member failed', broken: 'not delivered' };
  for (const [name, word] of Object.entries(outcomes))
    await otto.sees(otto.row(name).getByRole('gridcell', { name: word, exact: true }));

  await otto.click(otto.row('away'));
  await otto.sees(/^Redirected to .*bob/);
  await otto.open('/track');
  await otto.click(otto.row('mixed'));
  await otto.sees(otto.role('listitem').filter({ hasText: /^not delivered.*gone/ }));
  await otto.sees('Resend it only to those that failed');
  await otto.check('track-list');
});
