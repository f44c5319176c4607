// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { ACCOUNTS, PASSWORD, task, test, until } from '../harness/index.ts';
import { run } from '../harness/process.ts';

task(1, async (world) => {
  const { london } = await world.pair();
  const ada = await world.visitor(await world.console(london, { tls: true }));
  await ada.open('/');
  await ada.sees('LONDON');
  await ada.type('ada');
  await ada.type(PASSWORD, ada.field('Password'));
  await ada.press('Enter');
  await ada.sees('No active alerts');
  await ada.sees(ada.row('to Paris'));
});

test('the first account, a wrong password, and signing out of all tabs', async (world) => {
  const london = await world.mta('London');
  for (const name of Object.keys(ACCOUNTS))
    Reflect.deleteProperty(london.objects, london.account(name));
  const admin = await world.console(await london.start());
  const eve = await (await world.visitor(admin)).open('/cluster');
  await eve.sees('--first-account');
  await eve.check('first-account');
  await run('x400-admin', ['-c', admin.configuration, '--first-account', 'eve'], `${PASSWORD}\n`);

  await eve.type('wrong horse', eve.field('Password'));
  await eve.type('eve', eve.field('Name'));
  await eve.press('Enter');
  await eve.sees(eve.role('alert'));
  await eve.focusIsOn(eve.field('Password'));
  assert.equal(await eve.field('Name').inputValue(), 'eve');
  await eve.check('sign-in');
  await eve.type(PASSWORD);
  await eve.press('Enter');
  await eve.sees('No other node has run this MTA');

  const second = await eve.newTab('/now');
  await second.click('eve · administrator');
  await second.click('Sign out');
  await eve.sees(eve.role('heading', 'Sign in'));
  await eve.seesNo('No other node');
});

/** What an authenticator shows, so many steps from now. */
function code(key: string, ahead = 0): string {
  const bits = key.replace(/(\w) ?/g, (_, digit: string) =>
    'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(digit).toString(2).padStart(5, '0'),
  );
  const octets = Uint8Array.from(bits.match(/.{8}/g) ?? [], (octet) => parseInt(octet, 2));
  const step = (Math.floor(Date.now() / 30_000) + ahead).toString(16).padStart(16, '0');
  const mac = createHmac('sha1', octets).update(step, 'hex').digest();
  return String((mac.readUInt32BE(mac.readUInt8(19) & 15) & 0x7fffffff) % 1e6).padStart(6, '0');
}

test('a second factor is added, asked for, and removed by an administrator', async (world) => {
  const admin = await world.console(await (await world.mta('London')).start());
  const vera = await world.signIn(admin, 'vera', '/cluster');
  await vera.click('vera · viewer');
  await vera.click('Two-factor authentication');
  await vera.click('Set up');
  await vera.confirmPassword();
  const key = await vera.page.locator('dialog code').innerText();
  await vera.type('12345');
  await vera.press('Enter');
  await vera.sees('incorrect code');
  await vera.check('second-factor');
  await vera.type(code(key), vera.field('Code'));
  await vera.press('Enter');
  await vera.sees('Your session has ended');
  await vera.type(PASSWORD, vera.field('Password'));
  await vera.press('Enter');
  await vera.sees('incorrect name, password or code');
  await vera.check('sign-in-code');
  await vera.type(code(key, 1), vera.field('Code'));
  await vera.press('Enter');
  await vera.seesNo('Your session has ended');

  const ada = await world.signIn(admin, 'ada', '/accounts/vera');
  await ada.click('Remove 2FA…');
  await ada.click('Remove 2FA');
  await ada.confirmPassword();
  await vera.sees('Your session has ended');
  await vera.seesNo(vera.field('Code'));
});

test('only acts keep a session, choices wait for x400d, and the end rings', async (world) => {
  const { london, admin } = await world.pair();
  const otto = await world.signIn(admin, 'otto');
  const { page } = otto;
  const get = async <T>(path: string) => (await (await page.request.get(path)).json()) as T;
  const hasActed = async () =>
    (await get<Console.Sessions>('/sessions')).sessions.some((s) => s['used-ms'] > s['since-ms']);
  await otto.sees('No active alerts');
  assert.equal(await hasActed(), false);
  await otto.click('Sound is off');
  await until('the click counts', hasActed);

  await london.kill();
  await otto.click('Silence');
  await otto.press('u');
  await otto.sees('local, ');
  await london.start();
  await until(
    'the choice is stored',
    async () => (await get<Console.Session>('/session')).account?.preferences?.localTime,
  );

  await page.evaluate('window.tones = 0; OscillatorNode.prototype.stop = () => tones++; 0');
  await page.request.delete('/session', { headers: { 'X-X400': '1' } });
  await otto.sees('Your session has ended');
  await until('it rings', () => page.evaluate('tones > 0'));
});
