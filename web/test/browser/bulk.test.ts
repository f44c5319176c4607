// SPDX-License-Identifier: Apache-2.0
// Actions on many journal entries, cases and stored messages, and a future edition of the AFTN tables.
import assert from 'node:assert/strict';
import { test, until } from '../harness/index.ts';

test('handle many cases, and resend their messages', async (world) => {
  const { mta, gateway, admin } = await world.aftn();
  const month = new Date().toISOString().slice(0, 7);
  for (const n of [1, 2, 3]) gateway.arrive('FF IUTAMHAB', `18103${n} BAAAFTAA`, `PLAN ${n}`);
  gateway.arrive('SS IUTAMHAA', '181034 BAAAFTAA', 'MAYDAY');
  const plans = () =>
    gateway
      .sent()
      .match(/(?<=PLAN )\d/g)
      ?.join('');
  const ada = await world.signIn(admin, 'ada');
  await ada.open('/aftn/G1/cases?q=from:BAAAFTAA');
  await ada.sees(ada.row(/Distress message/));
  await ada.click('Select all matches');
  await ada.check('bulk-cases');
  await ada.click('Handle…');
  await ada.field('Action').selectOption('correct');
  await ada.type('BAAAFTAB', ada.field('Addressees'));
  await ada.field('Network').selectOption('aftn');
  await ada.sees('1 skipped: “Distress message” must be handled individually');
  await ada.check('bulk-cases-preview');
  await ada.click('Handle 3 cases');
  await ada.sees('3 of 3 cases handled');
  await ada.click('Close');
  await ada.seesNo(ada.row(/Unknown addressee/));
  await until('the centre has them in order', () => plans() === '123');

  await ada.open('/aftn/G1/journal?q=to:BAAAFTAB');
  for (const row of [/181033/, /181031/]) await ada.row(row).getByRole('checkbox').click();
  await ada.check('bulk-journal');
  await ada.click('Send again…');
  await ada.click('Resend 2 messages');
  await until('the centre has the two again', () => plans() === '12313');

  // The newest entry of a message is now its copy.
  async function selectAgain() {
    await ada.open('/aftn/G1/journal?q=to:BAAAFTAB');
    await ada.sees(ada.row(/181033/).nth(1));
    for (const row of [/181033/, /181032/])
      await ada.row(row).first().getByRole('checkbox').click();
    await ada.click('Send again…');
  }
  await selectAgain();
  await ada.click('Resend 2 messages');
  await ada.sees('1 of 2 messages resent');
  await ada.sees('1 had already been resent');
  await ada.check('bulk-repeated');
  await until('the centre has only the other one', () => plans() === '123132');
  await selectAgain();
  await ada.field('Include messages that I have already resent').check();
  await ada.check('bulk-forced');
  await ada.click('Resend 2 messages');
  await until('the centre has both again', () => plans() === '12313232');

  await mta.api(`PUT /v1/objects${mta.base}/cn=Configuration/cn=AFTN Tables/cn=next`, {
    from: '2090-01-01',
    domains: ['BA;XX;ICAO;NEWLAND;XF'],
  });
  await ada.open('/route?to=BAAAFTAA');
  await ada.sees(/AFTNLAND/);
  await ada.field('AFTN tables').selectOption({ label: 'next' });
  await ada.sees(/NEWLAND/);
  await ada.check('route-edition');
  await ada.open(`/traffic?month=${month}`);
  await ada.sees('Peak day');
  await ada.sees(/[1-9] urgent/);
  await ada.check('traffic-priorities');
});

test('resend archived mail despite a lost response, and delete it everywhere', async (world) => {
  const { mta, admin } = await world.aftn();
  await mta.ctl('set', (await mta.ctl<Api.Status>('status')).server, 'archive=true');
  for (const subject of ['Salaries', 'Lunch', 'Tea'])
    await mta.send('tower', subject, '--to', 'control');
  const lengths = async () =>
    (await mta.ctl<Api.EntrySummary[]>('mailbox', 'list', 'tower')).map((e) => e['content-length']);
  const before = await lengths();
  const ada = await world.signIn(admin, 'ada');
  await ada.open('/archive');
  await ada.click('Select all matches');
  await ada.check('bulk-archive');
  await ada.click('Send again…');
  await ada.sees('6 skipped: a copy of a selected message');
  await ada.page.evaluate(() => {
    const real = fetch;
    let resent = 0;
    window.fetch = async (...args) => {
      const response = await real(...args);
      if (response.url.endsWith('/resend') && [2, 4].includes(++resent)) throw new Error('lost');
      return response;
    };
  });
  await ada.click('Resend 3 messages');
  await ada.sees('1 of 3 messages resent');
  await ada.sees('may or may not have been resent. 1 not attempted');
  await ada.check('bulk-stopped');
  await ada.click('Continue');
  await ada.sees('1 had already been resent');
  await ada.sees('may or may not have been resent. 0 not attempted');
  await ada.open('/archive');
  await ada.click('Select all matches');
  await ada.click('Send again…');
  await ada.click('Start over');
  await ada.sees(ada.role('button', 'Resend 6 messages'));
  await ada.click('Cancel');
  await ada.click('Send again…');
  await ada.sees('An earlier run was interrupted');
  await ada.check('bulk-resumed');
  await ada.click('Resend 1 message');
  await ada.sees('1 had already been resent');
  assert.deepEqual(await lengths(), [...before, ...before]);

  await ada.open('/mailboxes');
  await ada.click('Delete mail…');
  await ada.field('Messages to delete').fill('until:-6m');
  await ada.click('Search');
  await ada.sees('ambiguous unit');
  await ada.field('Messages to delete').fill('subject:salaries');
  await ada.click('Search');
  await ada.sees(/4 from .*: Salaries/);
  await ada.sees('2 in tower');
  await ada.check('bulk-delete');
  await ada.click('Delete 4 entries');
  await ada.sees('4 entries deleted');
  assert.deepEqual(await lengths(), [...before.slice(1), ...before.slice(1)]);

  await mta.fill({ to: mta.user('bob'), count: 101 });
  await ada.click('Delete mail…');
  await ada.type('from:smith');
  await ada.click('Search');
  await ada.type('101', ada.field('Type 101 to confirm'));
  await ada.click('Delete 101 entries');
  await ada.confirmPassword();
  await ada.sees('101 entries deleted');
});
