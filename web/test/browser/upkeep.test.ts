// SPDX-License-Identifier: Apache-2.0
// The pages Archive, Certificates and Backup; finding mail by its subject, and asking for a receipt.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { certify, HOSTILE, HOSTILE_SHOWN, shared, test, type Operator } from '../harness/index.ts';
import { run } from '../harness/process.ts';

const site = shared((world) => world.pair());

async function downloaded(who: Operator, act: () => Promise<void>): Promise<string> {
  const [file] = await Promise.all([who.page.waitForEvent('download'), act()]);
  return file.path();
}

const filesIn = (folder: string) =>
  readdirSync(folder).map((name) => [name, readFileSync(`${folder}/${name}`)]);

test('job: search the archive, and export what was found', async (world) => {
  const { london, admin } = await site();
  const ada = await world.signIn(admin, 'ada', '/archive');
  await ada.sees('Archiving is disabled');
  await ada.check('archive-off');
  await ada.click('Enable archiving…');
  await ada.click('Apply');
  await ada.sees('The archive is empty');
  await london.send(london.user('bob'), HOSTILE);
  await london.send(london.user('bob'), 'Invoice 4711');
  await ada.click('Refresh');
  await ada.sees(ada.row(HOSTILE_SHOWN));
  await ada.check('archive');
  await ada.type('invoice', ada.field('Filter'));
  await ada.seesNo(ada.row(HOSTILE_SHOWN));

  const tar = await downloaded(ada, () => ada.click('Export results'));
  const [ours, theirs] = [`${world.directory}/x400-archive`, `${world.directory}/by-x400ctl`];
  execFileSync('tar', ['-xf', tar, '-C', world.directory]);
  await london.ctl('archive', 'export', '--directory', theirs, '--filter', 'invoice');
  assert.equal(filesIn(ours).length, 3);
  assert.deepEqual(filesIn(ours), filesIn(theirs));

  await ada.click(ada.row('for bob'));
  await ada.sees('At noon?');
  await ada.check('archive-entry');
  const number = new URL(ada.page.url()).pathname.replace('/archive/', '');
  const one = await downloaded(ada, () => ada.click('Export'));
  assert.deepEqual(readFileSync(one), readFileSync(`${theirs}/${number}.ber`));
});

test('job: find a message by its subject or Message-ID', async (world) => {
  const { london, admin } = await site();
  const subject = 'Re: Pallets, Monday';
  await london.send(london.user('bob'), 'Crates');
  await london.send(london.user('bob'), subject);
  const otto = await world.signIn(admin, 'otto', '/track');
  await otto.sees(otto.row('Crates'));
  await otto.type(subject, otto.field('Filter'));
  await otto.sees(otto.row(subject));
  await otto.sees(/^1 message$/);
  await otto.check('track-subject');
  await otto.type('Crates - ', otto.field('Filter'));
  await otto.click('Search for it as plain text');
  await otto.sees('No matching messages');

  await otto.press('Control+k');
  await otto.type('Crates');
  await otto.click(otto.role('option', /Search in Track/));
  await otto.sees(otto.row('Crates'));
  const { items } = await london.api<{ items: Api.TrackedMessage[] }>(
    'GET /v1/track/search?filter=Crates',
  );
  await otto.type(subject, otto.field('Filter'));
  await otto.seesNo(otto.row('Crates'));
  await otto.press('Control+k');
  await otto.type(`Message-ID: <${items[0]?.ipm}*${london.user('ann')}@MHS>`);
  await otto.press('Enter');
  await otto.click(otto.row('Crates'));
  await otto.sees(otto.role('heading', 'Crates'));
  await otto.sees('S=ann; O=Acme; P=LONDON; A= ; C=GB');
});

test('job: ask for a receipt, and see it come back', async (world) => {
  const { london, admin } = await site();
  const otto = await world.signIn(admin, 'otto', '/mailboxes/ann');
  await otto.click('New message');
  await otto.type('bob', otto.field('To'));
  await otto.type('Contract', otto.field('Subject'));
  await otto.click(otto.field('Request a read receipt'));
  await otto.check('mail-asking');
  await otto.click('Send');
  await otto.sees('No receipt yet');
  const entries = await london.api<Api.EntrySummary[]>(`GET /v1/mailboxes${london.mailbox('bob')}`);
  await london.api(`POST /v1/mailboxes${london.mailbox('bob')}/${entries.at(-1)?.id}/receipt`);
  await otto.sees('Receipt from bob');
  await otto.check('mail-receipt-back');
  await otto.click('Receipt from bob');
  await otto.sees(/Subject: Contract/);
});

test('job: make a backup that can be restored', async (world) => {
  const { london, admin } = await site();
  const ada = await world.signIn(admin, 'ada', '/backup');
  await ada.sees('No backup has been recorded for this store');
  await ada.click('Download a backup');
  await ada.sees(ada.role('dialog', 'Confirm your identity'));
  await ada.press('Escape');
  await ada.seesNo(ada.page.locator('dialog, [aria-busy=true]'));
  assert.equal(await ada.page.getByText('re-enter your password').count(), 0);
  const tar = await downloaded(ada, async () => {
    await ada.click('Download a backup');
    await ada.confirmPassword();
  });
  await ada.sees('The store has no damaged messages');
  await ada.sees('was sent to your browser');
  assert.equal((await london.api<Api.BackupState>('GET /v1/backup/state')).last, undefined);
  await ada.check('backup-unconfirmed');
  await ada.click('The file is saved');
  await ada.sees(/The last complete backup was made at .* by ada/);
  await ada.check('backup');

  const restored = await world.mta('London');
  await restored.start();
  await restored.stop();
  const node = `${restored.directory}/node.yaml`;
  rmSync(`${restored.directory}/store`, { recursive: true });
  await run('x400d', ['-c', node, '--restore', tar]);
  await london.stop();
  await restored.start();
  assert.equal(
    (await restored.api<Api.Status>('GET /v1/status')).listeners[0]?.local,
    `${london.address}:${london.port}`,
  );
  await restored.stop();
  await london.start();
});

test('a failed backup is a warning with its reason and command, until one succeeds', async (world) => {
  const { london, admin } = await site();
  const reason = '/var/backups/x400d: No space left on device';
  await london.api(`POST /v1/backup/failed?reason=${reason}&store-only=true`);
  const ada = await world.signIn(admin);
  await ada.sees(ada.role('heading', 'The last backup failed'));
  const alert = ada.row(/^warning/).filter({ hasText: reason });
  await ada.sees(alert.getByText('x400-backup save'));
  await ada.check('backup-failed');
  await ada.click(alert.getByRole('link', { name: 'The last backup failed' }));
  await ada.sees(ada.role('heading', 'Backup'));
  await ada.sees(reason);
  await downloaded(ada, async () => {
    await ada.click('Download a backup');
    await ada.confirmPassword();
  });
  await ada.click('The file is saved');
  await ada.seesNo(reason);
});

test('job: renew a certificate that Overview warns of', async (world) => {
  const { london, admin } = await site();
  const file = await certify(london, 'LONDON', 5);
  const ada = await world.signIn(admin);
  await ada.click('Check certificate');
  await ada.sees('It expires within 5 days');
  await ada.sees('CN=LONDON');
  await ada.sees(`replace ${file}`);
  await ada.check('certificate');
  await certify(london, 'LONDON', 400);
  await ada.click('Reload files');
  await ada.sees('It is valid');
  await ada.sees(/in (399|400) d/);
  await ada.click(ada.page.locator('.page-up'));
  await ada.sees(ada.row(/^valid.*LONDON.*TCP/));
  await ada.check('certificates');
  const problems = await london.api<Api.Attention[]>('GET /v1/attention');
  assert.equal(problems.find(({ rule }) => rule === 'mta-certificate')?.level, 'solved');
});
