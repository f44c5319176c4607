// SPDX-License-Identifier: Apache-2.0
// People from a spreadsheet and to one, on the page People.
import assert from 'node:assert/strict';
import { test } from '../harness/index.ts';

test('job: add 200 mailboxes from a spreadsheet', async (world) => {
  const london = await world.mta('London');
  await london.start();
  const ada = await world.signIn(await world.console(london), 'ada', '/people');
  const rows = Array.from({ length: 200 }, (_, n) => `\tPat\tClerk${n}\tStaff\t${n}`);
  const cells = ['class\tfirst name\tlast name\tmember of\troom', 'list\t\tStaff', ...rows].join(
    '\n',
  );
  await ada.click('Import…');
  await ada.check('import');
  await ada.type(cells.replace('Clerk7\tStaff', 'Clerk7\tStaf'), ada.field('Cells'));
  await ada.click('Review and save');
  await ada.sees(/Row 10, column D \(member of\).*did you mean Staff\?/);
  await ada.check('import-refused');
  await ada.press('Escape');
  await ada.type(cells, ada.field('Cells'));
  await ada.click('Review and save');
  await ada.sees('201 rows: 200 mailboxes and 1 list added.');
  await ada.sees('These columns are ignored: room.');
  await ada.check('import-review');
  await ada.click('Import');
  await ada.sees(/Applied. Undo reverts the changes to 201 objects/);
  const staff = await london.ctl<{ members: string[] }>('show', 'Staff');
  assert.equal(staff.members.length, 200);

  await ada.click('Export');
  const [saved] = await Promise.all([
    ada.page.waitForEvent('download'),
    ada.click('For Exchange’s Directory Import'),
  ]);
  await ada.click('Import…');
  await ada.page.locator('dialog input[type=file]').setInputFiles(await saved.path());
  await ada.sees('The directory already matches the imported data');

  await ada.click('Back');
  await ada.type((await ada.field('Cells').getAttribute('placeholder')) ?? '', ada.field('Cells'));
  await ada.click('Review and save');
  await ada.sees('2 rows: 1 mailbox and 1 list added.');
  await ada.click('Back');
  const buffer = Buffer.from('name\r\nRafa\xb3 Wa\xb3\xeasa\r\n', 'latin1');
  await ada.page
    .locator('dialog input[type=file]')
    .setInputFiles({ name: 'pl.csv', mimeType: 'text/csv', buffer });
  await ada.sees(ada.page.locator('dialog .notice:is([data-tone=warn], [data-tone=bad])'));
  await ada.check('import-encoding');
  await ada.act('choose', () => ada.field('File encoding').selectOption('windows-1250'));
  await ada.sees(/Rafał Wałęsa/);
});

test('people from a directory are marked', async (world) => {
  const london = await world.mta('London');
  await london.start();
  await london.ctl('add', 'mailbox', 'Cy Young', 'source=corp:17');
  const ada = await world.signIn(await world.console(london), 'ada', '/people');
  await ada.page.getByText('from corp').click();
  await ada.sees(/The next sync overwrites changes/);
  await ada.check('person-copied');
});
