// SPDX-License-Identifier: Apache-2.0
// The site that other tests share is what they take it for.
import assert from 'node:assert/strict';
import { test, USED_SITE, usedMta } from '../harness/index.ts';

test('the used site has old objects, old mail, and people who were renamed or removed', async (world) => {
  const { london } = await usedMta(world);
  const count = async (...args: string[]) => (await london.ctl<unknown[]>(...args)).length;
  const { ages, staff, mailPerAge, queued } = USED_SITE;
  assert.equal(await count('mailbox', 'list'), ages.length * staff + 3);
  assert.equal(await count('mailbox', 'list', 'bob', '--limit', '1000'), ages.length * mailPerAge);
  assert.equal(await count('mailbox', 'list', 'bob', '--filter', 'until:-250d'), mailPerAge);
  assert.equal(await count('mailbox', 'list', 'kim-king'), 1);
  assert.equal(await count('orphans', 'list'), 1);
  const total = async (filter: string) =>
    (await london.api<Api.QueuePage>(`GET /v1/queue?filter=${filter}`)).total;
  assert.deepEqual([await total(''), await total('age>1h')], [queued, queued / 2]);
});
