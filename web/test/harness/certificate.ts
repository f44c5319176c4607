// SPDX-License-Identifier: Apache-2.0
// Certificates for the stacks of tests.
import { execFileSync } from 'node:child_process';
import type { Mta } from './mta';

/** Gives its stack a self-signed certificate, or renews that, and returns the file. */
export async function certify(mta: Mta, name: string, days = 5): Promise<string> {
  const file = `${mta.directory}/certificate.pem`;
  const request = `req -x509 -noenc -newkey ed25519 -days ${days} -subj /CN=${name}`.split(' ');
  execFileSync('openssl', [...request, '-keyout', file, '-out', file], { stdio: 'pipe' });
  await mta.ctl('set', mta.stack, 'tls=optional', `certificate=${file}`);
  return file;
}
