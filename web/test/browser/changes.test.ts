// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import {
  HOSTILE,
  HOSTILE_SHOWN,
  task,
  test,
  until,
  type Mta,
  type Operator,
} from '../harness/index.ts';

const revisions = async (mta: Mta) =>
  (await mta.api<{ items: Api.Revision[] }>('GET /v1/revisions')).items;

async function drop(operator: Operator, text: string): Promise<void> {
  await operator.sees(operator.page.locator('.changes-history, .empty'));
  await operator.act('drop a file', () =>
    operator.page.evaluate((content) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([content], 'site.yaml'));
      dispatchEvent(new DragEvent('drop', { dataTransfer }));
    }, text),
  );
}

task(20, async (world) => {
  const { london, admin } = await world.pair();
  const file = (limit: string) =>
    [
      'objects:',
      ...['cy', 'bob'].flatMap((user) => [
        `  ${london.mailbox(user)}:`,
        `    addresses: ["${london.user(user)}"]`,
      ]),
      `    message-size-limit: ${limit}`,
    ].join('\n');
  const ada = await world.signIn(admin, 'ada', '/changes');
  await ada.check('changes-none');
  await drop(ada, file('much'));
  await ada.sees('Line 6');
  await ada.sees('message-size-limit: much');
  assert.ok(await ada.button('Apply').isDisabled());
  await ada.check('file-wrong');
  await ada.open('/now');
  world.startCounting();
  await ada.press('g v');
  await ada.sees('No changes yet');
  await drop(ada, file('100'));
  await ada.sees('1 added, 1 changed, 0 removed');
  assert.deepEqual(await revisions(london), []);
  await ada.click('Apply');
  await ada.sees('cy mailbox added');
});

task(21, async (world) => {
  const { london, paris, admin } = await world.pair();
  const object = `/v1/objects${london.connector(paris)}`;
  await london.api(
    `PATCH ${object}?comment=slow line`,
    { 'window-size': 8 },
    { 'X400-As': 'name=alan; role=administrator' },
  );
  await london.api(`PATCH ${object}`, { threshold: 5 });
  const ada = await world.signIn(admin);
  await ada.press('g v');
  await ada.sees(/alan.*slow line/);
  await ada.click('Revert #2');
  await ada.sees(ada.row(/window-size\s*8\D*64/));
  await ada.click('Revert #2');
  await ada.sees(/ada.*reverts #2/);
  await ada.check('changes');
  const now = (await london.api<Api.DirectoryObject>(`GET ${object}`)).object;
  assert.deepEqual([now['window-size'], now.threshold], [undefined, 5]);
  await until('both are in the audit', async () =>
    /applied by alan.*rolled back by ada/.test(JSON.stringify(await london.api('GET /v1/events'))),
  );
});

test('an export applies again, but only as it was reviewed', async (world) => {
  const { london, admin } = await world.pair();
  const ada = await world.signIn(admin, 'ada', '/changes');
  await ada.click('Export');
  const [saved] = await Promise.all([ada.page.waitForEvent('download'), ada.click('YAML')]);
  await london.api(`PUT /v1/objects${london.mailbox('cy')}`, { addresses: [london.user('cy')] });
  await drop(ada, readFileSync(await saved.path(), 'utf8'));
  await ada.sees('The configuration already matches this file');
  await ada.click(ada.field('Remove anything that is not in the file'));
  await ada.sees('cy mailbox removed');
  await london.ctl('set', 'bob', `note=${HOSTILE}`, '--comment', HOSTILE);
  await ada.click('Apply and remove');
  await ada.sees(/changed the configuration while you were editing it.*not applied/);
  await ada.sees('1 changed, 1 removed');
  await ada.click('Apply and remove');
  await ada.sees('Applied.');

  const vera = await world.signIn(admin, 'vera', '/changes?q=bob');
  await vera.click('#3');
  await vera.sees('Revision #3');
  await vera.sees(HOSTILE_SHOWN);
  assert.ok(await vera.button('Revert').isDisabled());
  await vera.field('Compare with').selectOption('1');
  await vera.sees('1 added, 1 changed');
  await vera.check('revision');
  await vera.click('Close');
  assert.equal(await vera.field('Search the changes').inputValue(), 'bob');
});
