// SPDX-License-Identifier: Apache-2.0
// TLS in the test of a connector, in its associations, and among what needs attention.
import { writeFileSync } from 'node:fs';
import { certify, test } from '../harness/index.ts';

test('a test names the field that keeps TLS from working', async (world) => {
  const { london, paris, admin } = await world.pair();
  await paris.start();
  const [ours, theirs] = [await certify(london, 'LONDON'), await certify(paris, 'PARIS')];
  await paris.ctl('set', paris.connector(london), 'tls=required', `remote-certificates=${ours}`);
  await london.ctl('set', london.connector(paris), 'tls=required', `remote-certificates=${ours}`);
  const ada = await world.signIn(admin, 'ada', '/connectors/to-paris/security');
  const stages = (hasText: RegExp) => ada.sees(ada.page.locator('.test-stages', { hasText }));
  await ada.click('Test connection');
  await stages(/TCPok.*TLSfailed.*Transportnot reached/);
  await ada.check('tls-failed');
  await ada.click('remote-certificates');
  await ada.type(theirs, ada.field('Pinned certificates'));
  await ada.click('Test connection');
  await stages(/TLSok.*MTA bindok/);
  await ada.sees('CN=PARIS, issued by CN=PARIS');

  await london.ctl('set', london.connector(paris), `remote-certificates=${theirs}`);
  await london.ctl('connector', 'open', london.connector(paris));
  const tab = await ada.newTab('/connectors/to-paris/status');
  await tab.sees(tab.row(/1\.3local/));
  await tab.open('/now');
  await tab.sees(/\(certificate\) expires within 5 days/);
});

test('the shift report knows a renewal during which the file was unusable', async (world) => {
  const { london, admin } = await world.pair();
  const file = await certify(london, 'LONDON');
  const vera = await world.signIn(admin, 'vera');
  const says = (headline: string) => vera.sees(vera.role('heading', headline));
  await says('A certificate of “TCP” expires soon');
  writeFileSync(file, 'half written');
  await says('A certificate of “TCP” cannot be used');
  await certify(london, 'LONDON', 365);
  await says('Paris has never connected');
  await vera.click('Shift report');
  await vera.sees(vera.row(/A certificate of “TCP” cannot be used.*lasted/));
  await vera.seesNo('unresolved');
});
