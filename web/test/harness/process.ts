// SPDX-License-Identifier: Apache-2.0
// The programs under test, and waiting for them.
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export const BUILD = resolve(process.env.X400D_BUILD ?? 'build');
/** How long anything may take, in ms. */
export const WAIT = Number(process.env.WAIT ?? 90) * 1000;

const program = (name: string) => `${BUILD}/src/prog/${name}/${name}`;

type Falsy = false | 0 | '' | null | undefined;

/** Polls until the condition gives something, and returns that. */
export async function until<T>(
  what: string,
  condition: () => T | Falsy | Promise<T | Falsy>,
): Promise<T> {
  const end = Date.now() + WAIT;
  for (let pause = 20; Date.now() < end; pause = Math.min(250, pause * 1.5)) {
    const result = await condition();
    if (result) return result;
    await sleep(pause);
  }
  throw new Error(`${what}: not within ${WAIT / 1000} s`);
}

/** Runs a program to its end and gives its output. */
export function run(
  name: string,
  args: readonly (string | number)[],
  input?: string,
): Promise<string> {
  return new Promise((done, fail) => {
    const child = execFile(
      program(name),
      args.map(String),
      { maxBuffer: 1 << 28, timeout: 10 * WAIT },
      (error, output) => (error ? fail(new Error(error.message + output)) : done(output)),
    );
    child.stdin?.end(input);
  });
}

const running = new Set<ChildProcess>();
process.on('exit', () => running.forEach((child) => child.kill('SIGKILL')));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

export class Daemon {
  private name: string;
  /** The end of what it has written. */
  output = '';
  private child: ChildProcess;

  constructor(name: string, configuration: string, environment: Record<string, string> = {}) {
    this.name = name;
    const env = { ...process.env, ...environment };
    this.child = spawn(program(name), ['-c', configuration], { env });
    const keep = (text: unknown) => (this.output = (this.output + String(text)).slice(-8000));
    running.add(this.child);
    this.child.on('error', keep).on('close', () => running.delete(this.child));
    this.child.stdout?.on('data', keep);
    this.child.stderr?.on('data', keep);
  }

  ready<T>(condition: () => T | Falsy | Promise<T | Falsy>): Promise<T> {
    return until<T>(`${this.name} starts`, () => {
      if (!running.has(this.child)) throw new Error(`${this.name} has ended:\n${this.output}`);
      return condition();
    });
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    if (running.has(this.child) && this.child.kill(signal)) await once(this.child, 'close');
  }
}
