// SPDX-License-Identifier: Apache-2.0
import { test, until } from '../harness/index.ts';

test('a connector is told what its peer takes', async (world) => {
  const { london, paris, admin } = await world.pair({});
  const ada = await world.signIn(admin);
  await ada.click(ada.row('to Paris'));
  await ada.click('Content');
  await ada.click(ada.field(/^general.text$/i));
  await ada.check('content');
  await ada.press('Enter');
  await ada.click('Apply');
  await until('it is in force', async () => {
    const { object } = await london.api<Api.DirectoryObject>(
      `GET /v1/objects${london.connector(paris)}`,
    );
    return String(object['body-parts']) === 'ia5-text,teletex,file-transfer,bilaterally-defined';
  });
});
