// SPDX-License-Identifier: Apache-2.0
// Certificates for the stacks of tests.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import type { Mta } from './mta.ts';

/** The age makes a certificate with a few days left due for renewal. */
const AGE_DAYS = 90;
/** Before OpenSSL 3.4, only "openssl ca" can set the start of the validity. */
const CONFIG = `[own]
database = index
new_certs_dir = .
default_md = default
rand_serial = yes
policy = any
x509_extensions = extensions
[any]
commonName = supplied
[extensions]
basicConstraints = critical,CA:true
`;

const dateIn = (days: number) =>
  new Date(Date.now() + days * 86_400_000).toISOString().replace(/[-:T]|\.\d+/g, '');

/** Gives its stack a self-signed certificate, or renews that, and returns the file. */
export async function certify(mta: Mta, name: string, days = 5): Promise<string> {
  const file = `${mta.directory}/certificate.pem`;
  const cwd = mkdtempSync(`${mta.directory}/ca-`);
  const openssl = (words: string) =>
    execFileSync('openssl', words.split(' '), { cwd, stdio: 'pipe', encoding: 'utf8' });
  writeFileSync(`${cwd}/config`, CONFIG);
  writeFileSync(`${cwd}/index`, '');
  openssl(`req -noenc -newkey ed25519 -subj /CN=${name} -keyout key -out request`);
  const certificate = openssl(
    'ca -batch -notext -config config -name own -selfsign -keyfile key -in request ' +
      `-startdate ${dateIn(-AGE_DAYS)} -enddate ${dateIn(days)}`,
  );
  writeFileSync(file, openssl('pkey -in key') + certificate, { mode: 0o600 });
  await mta.ctl('set', mta.stack, 'tls=optional', `certificate=${file}`);
  return file;
}
