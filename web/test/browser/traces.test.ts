// SPDX-License-Identifier: Apache-2.0
// The page Protocol traces, and the trace of a connection test.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from '../harness/index.ts';
import type { Operator } from '../harness/operator.ts';

async function downloadBy(operator: Operator, button: string): Promise<string> {
  const saved = operator.page.waitForEvent('download');
  await operator.click(operator.role('button', button));
  return readFileSync(await (await saved).path(), 'latin1');
}

test('a connector is traced, and the trace is downloaded and deleted', async (world) => {
  const { london, paris, admin } = await world.pair();
  await paris.start();
  const ada = await world.signIn(admin, 'ada', '/connectors/to-paris');
  await ada.click('More');
  await ada.click(ada.role('menuitem', 'Protocol trace…'));
  await ada.check('start a trace');
  await ada.click('Start trace');
  await ada.sees(ada.row(/recording.*to-paris-\d+-\d+/));
  await ada.sees('only new connections are recorded');
  await london.ctl('ping', 'to-paris');
  await ada.seesNo('only new connections are recorded');
  await ada.check('traces');
  await ada.click('Stop');
  await ada.sees(ada.row(/stopped.*to Paris.*KiB1/));
  // The second click of a double click on Stop arrives at Delete.
  await ada.button('Delete').dispatchEvent('click', { detail: 2 });
  const capture = await downloadBy(ada, 'Download');
  assert.ok(capture.startsWith('\n\r\r\n') && capture.includes('********'));
  await ada.click('Delete');
  await ada.sees('There are no traces');
});

test('a connection test gives its trace', async (world) => {
  const { london, paris, admin } = await world.pair();
  await paris.start();
  const ada = await world.signIn(admin, 'ada', '/connectors/to-paris');
  await ada.click('Test connection');
  await ada.sees(/The test passed/);
  assert.ok((await downloadBy(ada, 'Test with trace')).includes('********'));
  await ada.sees(/The trace of the test was downloaded/);
  assert.deepEqual(await london.ctl('trace', 'list'), []);
});
