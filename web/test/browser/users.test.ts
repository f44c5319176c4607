// SPDX-License-Identifier: Apache-2.0
// User agents on the page People: admitting one, and seeing it bound.
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { freePort, test } from '../harness/index.ts';

const ALICE = 'G=Alice; S=Sender; O=ORG1; P=TESTPRMD; A=TESTADMD; C=XX';
const CONNECTION_REQUEST = '0300000e09e00000000100c0010b';

/** Binds as ALICE with the password "secret", by the first packet of a recorded association. */
function bindWithP7(port: number) {
  const recorded = readFileSync('../../tests/interop/access/p7.hex', 'utf8');
  const socket = connect(port, '127.0.0.1').unref();
  socket.write(CONNECTION_REQUEST, 'hex');
  socket.once('data', () => socket.write(/^[0-9a-f]+$/m.exec(recorded)?.[0] ?? '', 'hex'));
  return socket.on('error', () => socket.destroy());
}

test('job: let a terminal use a mailbox, and shut it out again', async (world) => {
  const london = await world.mta('London');
  await london.seed(london.mailbox('alice'), { addresses: [ALICE] }).start();
  const ada = await world.signIn(await world.console(london), 'ada', '/people');
  const port = await freePort('127.0.0.1');
  async function offer(password: string) {
    await ada.type(password, ada.field('New password'));
    await ada.type(password, ada.field('Confirm password'));
    await ada.click('Review and save');
  }
  await ada.click(ada.row(/^alice/));
  await ada.click('Allow access…');
  await offer('short');
  await ada.sees(/must be 6 to 62 characters/);
  await ada.check('user-password');
  await offer('secret');
  await ada.click('Apply');
  await ada.confirmPassword();
  await ada.click('Listen for users…');
  await ada.type(String(port), ada.field('Port'));
  await ada.click('Review and save');
  await ada.click('Apply');
  await ada.sees(`User agents connect to 127.0.0.1:${port}.`);

  bindWithP7(port);
  await ada.sees(ada.row(/^127\.0\.0\.1:\d+P7/));
  await ada.check('user-agents');
  await ada.click('Connected users: 1');
  await ada.sees(ada.row(/^alice.*P7/));
  await ada.check('bound-users');
  await ada.click(ada.row(/^alice.*P7/));
  await ada.click('Password and access…');
  await ada.field('Access').selectOption('none');
  await ada.click('Review and save');
  await ada.click('Apply');
  await ada.sees('Connected users: 0');
});
