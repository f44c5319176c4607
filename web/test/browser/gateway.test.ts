// SPDX-License-Identifier: Apache-2.0
// A gateway to Internet mail: its own page, its property pages, and its words on the others.
import assert from 'node:assert/strict';
import { test, until } from '../harness/index.ts';

test('job: try an address at the gateway', async (world) => {
  const london = await world.mta('London');
  const dn = `${london.base}/cn=Configuration/cn=Gateways/cn=Internet`;
  await london
    .seed(dn, { domain: 'x400.example.com', 'or-address': 'O=MailGate; P=ACME; C=GB' })
    .seed(`${dn}/cn=Mappings/cn=acme`, { domain: 'acme.example.com', 'or-prefix': 'P=ACME; C=GB' })
    .start();
  const ada = await world.signIn(await world.console(london), 'ada', `/directory${dn}/to-x.400`);
  await ada.sees('Body mapping');
  await ada.click(ada.link('Test Mapping'));
  async function map(address: string) {
    await ada.page.getByLabel('Internet or O/R address').fill(address);
    await ada.click('Map');
  }
  await map('S=Smith');
  await ada.sees(/C is missing/);
  await map('bob@example.org');
  await ada.sees(ada.row(/As recipient.*rejected, 5.7.1/));
  await map('ann.smith@london.acme.example.com');
  await ada.sees(ada.row(/As recipient.*G=ann; S=smith; O=london/));
  await ada.check('gateway-map');
  await ada.click(
    ada
      .row(/As recipient/)
      .getByRole('link')
      .first(),
  );
  await ada.sees('O/R prefix');

  await ada.click(ada.link(/^People/));
  await ada.click(ada.row(/^ann/));
  await ada.click('Add address…');
  await ada.page.getByRole('textbox', { name: 'Internet address' }).fill('info@acme.example.com');
  await ada.click('Review and save');
  await ada.click('Apply');
  await ada.sees(ada.page.getByRole('definition').getByText('info@acme.example.com'));
  if (process.env.SHOTS) await ada.check('person-alias');
});

test('job: see what the gateway has refused, and that it has stopped', async (world) => {
  const { london, gateway, admin } = await world.gateway();
  assert.match(await gateway.offer('carol@example.org', 'anne@x400.example.com'), /550 5.1.1/);
  const otto = await world.signIn(admin, 'otto');
  await otto.click('Gateways');
  await otto.sees('The gateway Internet is running');
  const refusal = otto.row(/carol@example.org.*anne@x400.example.com.*no such X.400 recipient/);
  await otto.sees(refusal);
  await otto.check('gateway');
  await otto.click(refusal.getByRole('link'));
  await otto.sees(/Rejected by the gateway “Internet” in the SMTP dialogue, from 192.0.2.7/);
  if (process.env.SHOTS) await otto.check('gateway-refused');

  await gateway.stop();
  await otto.click(otto.link(/^Overview/));
  await otto.sees('The gateway Internet is not running');
  if (process.env.SHOTS) await otto.check('gateway-now');
  await otto.click(otto.link(/^Gateways/));
  await otto.sees('systemctl start x400gw');
  if (process.env.SHOTS) await otto.check('gateway-stopped');
  const [state] = await london.api<Api.Gateway[]>('GET /v1/gateways');
  assert.deepEqual([state?.state, state?.counts?.refused], ['stopped', 1]);
});

test('job: find out why an Internet server has refused our mail', async (world) => {
  const { london, gateway, admin } = await world.gateway();
  const others = ['--to', gateway.user('carol'), '--to', gateway.user('grey')];
  await london.send(gateway.user('unknown'), 'Lunch', ...others);
  const otto = await world.signIn(admin, 'otto', '/track?q=to:unknown@example.org');
  await otto.click(otto.row(/unknown@example.org/));
  const recipients = otto.role('region', 'Recipients');
  for (const words of ['550 5.1.1 no such user', '450 greylisted', '250 queued as 4Xq7'])
    await otto.sees(recipients.getByText(`The mail server says ${words}`));
  if (process.env.SHOTS) await otto.check('gateway-replies');
  await otto.click('Show in queue');
  await otto.sees(/450 greylisted/);
  const entries = () => london.ctl<{ kind: string }[]>('mailbox', 'list', 'ann');
  await until('ann has the report', async () => (await entries())[0]?.kind === 'report');
});

test('job: try an AFTN address', async (world) => {
  const london = await world.mta('London');
  const dn = `${london.base}/cn=Configuration/cn=AFTN Tables/cn=initial`;
  const locations = Array.from({ length: 20000 }, (_, n) => `XX;ICAO;LAND-${n};NORTH;BA**`);
  await london.seed(dn, { domains: ['BA;XX;ICAO;LAND-1;CAAS'], locations }).start();
  const ada = await world.signIn(await world.console(london), 'ada', `/directory${dn}/locations`);
  await ada.click(ada.link('Test Mapping'));
  await ada.page
    .getByLabel('AFTN or O/R address')
    .fill('O=AFTN; OU=BAAAFTAA; P=LAND-1; A=ICAO; C=XX');
  await ada.click('Map');
  await ada.sees(ada.row(/Reverse mapping.*CN=BAAAFTAA.*LAND-1;NORTH/));
  await ada.sees(/The mapping is not symmetric/);
  await ada.check('aftn-map');
});

test('job: look at a SWIM gateway, and at its targets', async (world) => {
  const london = await world.mta('London');
  const configuration = `${london.base}/cn=Configuration`;
  await london
    .seed(`${configuration}/cn=AFTN Tables/cn=initial`, { domains: ['BA;XX;ICAO;LAND-1;XF'] })
    .seed(`${configuration}/cn=SWIM Gateways/cn=SWIM`, {
      'default-originator': 'BAAASWIM',
      'control-position': `${london.space}; S=control`,
      targets: ['BA;/queues/fpl'],
      sources: ['/queues/to-amhs'],
    })
    .start();
  const ada = await world.signIn(await world.console(london), 'ada');
  await ada.click(ada.link(/^Gateways/));
  await ada.sees('BAAASWIM');
  await ada.page.getByLabel('AFTN or O/R address').fill('BAAAFTAA');
  await ada.click('Map');
  await ada.sees(ada.row(/OU1=BAAAFTAA/).first());
  await ada.check('swim-gateway');
  await ada.click(ada.page.getByRole('main').getByRole('link', { name: 'Settings' }));
  await ada.sees('Default originator');
  await ada.check('swim-gateway-settings');
});
