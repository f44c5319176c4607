// SPDX-License-Identifier: Apache-2.0
// The property pages of a gateway to Internet mail.
import { test } from '../harness';

test('a gateway: trying addresses', async (world) => {
  const london = await world.mta('London');
  const dn = `${london.base}/cn=Configuration/cn=Gateways/cn=Internet`;
  await london
    .seed(dn, { domain: 'x400.example.com', 'or-address': 'O=MailGate; P=ACME; C=GB' })
    .seed(`${dn}/cn=Mappings/cn=acme`, { domain: 'acme.example.com', 'or-prefix': 'P=ACME; C=GB' })
    .start();
  const ada = await world.signIn(await world.console(london), 'ada', `/directory${dn}/to-x.400`);
  await ada.sees('Body mapping');
  await ada.click(ada.link('Try an Address'));
  async function map(address: string) {
    await ada.page.getByLabel('Internet or O/R address').fill(address);
    await ada.click('Map');
  }
  await map('S=Smith');
  await ada.sees(/C is missing/);
  await map('bob@example.org');
  await ada.sees(ada.row(/As recipient.*refused, 5.7.1/));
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
});
