// SPDX-License-Identifier: Apache-2.0
// A distribution list in the directory, the routes and a mailbox.
import { test } from '../harness/index.ts';

test('job: keep a list, and see whom it reaches', async (world) => {
  const london = await world.mta('London');
  const [dn, address] = [`${london.base}/cn=Distribution Lists/cn=sales`, london.user('sales')];
  const members = ['bob', london.user('typo'), address];
  await london.seed(dn, { addresses: [address], members }).start();
  await london.send(address);
  const ada = await world.signIn(await world.console(london), 'ada', `/directory${dn}`);
  await ada.sees(ada.link('Show recipients'));
  await ada.check('list');
  await ada.click(ada.link('Show recipients'));
  await ada.sees(ada.row(/fails.*typo.*no local recipient has this address/));
  await ada.open(`/people${dn}`);
  await ada.type('ann', ada.field('New member'));
  await ada.click('Add member');
  await ada.click('Apply');
  await ada.sees(ada.row(/delivered.*S=ann/));
  await ada.check('people-list');
  await ada.open(`/route?to=${encodeURIComponent(address)}`);
  await ada.sees('The message would be sent to the members of the list sales.');
  await ada.sees(ada.row(/^loop/));
  await ada.check('route-list');
  await ada.open('/mailboxes/bob');
  await ada.click(ada.row('Lunch'));
  await ada.sees('Via list');
});
