// SPDX-License-Identifier: Apache-2.0
// A private PostgreSQL that listens on a Unix socket only.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { until } from './process.ts';

const NOBODY = 65534;

export interface Database {
  address: string;
  kill: () => Promise<void>;
}

export async function startDatabase(): Promise<Database> {
  const bin = execFileSync('pg_config', ['--bindir'], { encoding: 'utf8' }).trim();
  const cwd = mkdtempSync(`${tmpdir()}/x400-db-`);
  const root = userInfo().uid === 0; // which the server refuses to be
  const options = { cwd, ...(root && { uid: NOBODY, gid: NOBODY }) };
  if (root) chownSync(cwd, NOBODY, NOBODY);
  execFileSync(
    `${bin}/initdb`,
    ['--no-sync', '--no-locale', '--auth=trust', '-Ux400', 'data'],
    options,
  );
  const server = spawn(`${bin}/postgres`, ['-Ddata', '-F', '-h', '', '-k', cwd], {
    ...options,
    stdio: 'ignore',
  });
  process.on('exit', () => server.kill('SIGQUIT'));
  await until('PostgreSQL starts', () => spawnSync(`${bin}/pg_isready`, ['-h', cwd]).status === 0);
  async function kill() {
    if (server.kill('SIGQUIT')) await once(server, 'close');
    rmSync(cwd, { recursive: true, force: true });
  }
  return { address: `postgresql://x400@/postgres?host=${cwd}`, kill };
}
