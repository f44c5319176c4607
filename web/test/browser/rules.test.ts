// SPDX-License-Identifier: Apache-2.0
// The page Mail rules, and the rules on the page Routes.
import { test } from '../harness/index.ts';

test('a rule is created, moved up, and shown with a route', async (world) => {
  const { london, admin } = await world.pair();
  const ada = await world.signIn(admin, 'ada', '/rules');
  await ada.sees('There are no mail rules');
  await ada.check('no rules');
  await london.ctl('add', 'rule', 'Catch-all', 'recipient:unknown', '--redirect', 'ann');
  await london.ctl('add', 'rule', 'Old', 'to:*', '--copy', 'ann', 'enabled=false');
  await london.ctl('add', 'rule', 'Block', 'from:"S=Spam; P=BISTRO",*@example.org', '--reject');

  await ada.click('New rule');
  await ada.sees(ada.link('Mail rules').and(ada.page.locator('[aria-current=page]')));
  await ada.type('Inspect', ada.role('textbox', 'Name'));
  await ada.type('to:anne', ada.role('textbox', /^Condition/));
  await ada.click(ada.role('radio', /^hold/i));
  await ada.click('Review and save');
  await ada.sees(/did you mean "ann"/);
  await ada.check('new rule');
  await ada.role('textbox', /^Condition/).fill('to:ann');
  await ada.click('Review and save');
  await ada.sees('To all addresses of the mailbox ann');
  await ada.sees(/to ann is held by the rule Inspect/);
  await ada.check('preview of a rule');
  await ada.click('Apply');

  const rules = ada.role('list', 'Mail rules');
  await ada.sees(rules.filter({ hasText: /Block.*Inspect.*If to:ann then hold/ }));
  await ada.focusIsOn(ada.role('main'));
  const moveUp = rules.getByRole('listitem').filter({ hasText: 'Inspect' }).getByRole('button');
  await ada.click(moveUp);
  await ada.click('Apply');
  await ada.sees(rules.filter({ hasText: /Catch-all.*disabled.*Inspect.*Block/ }));
  await ada.focusIsOn(moveUp);
  await ada.check('rules');
  await ada.open('/route?to=ann');
  await ada.sees(/Rule Inspect applies: hold/);
  await ada.sees(/Rule Block may apply/);
  await ada.check('route with rules');
  await ada.type('S=Spam; P=BISTRO; A= ; C=FR', ada.role('textbox', 'Sender'));
  await ada.click('Find route');
  await ada.sees(/would bounce: the rule Block rejects it/);
});
