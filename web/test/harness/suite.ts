// SPDX-License-Identifier: Apache-2.0
// Browser tests and tasks, on node:test.
import assert from 'node:assert/strict';
import { after, test as nodeTest } from 'node:test';
import TASKS from '../tasks.json' with { type: 'json' };
import { closeBrowser } from './browser.ts';
import { BUILD } from './process.ts';
import { World } from './world.ts';

type Body = (world: World) => Promise<void>;

let sharedWorld: World | undefined;

after(async () => {
  await sharedWorld?.close();
  await closeBrowser();
});

/** MTAs and consoles for several tests of a file, made when the first asks for them. */
export function shared<T>(make: (world: World) => Promise<T>): () => Promise<T> {
  let made: Promise<T> | undefined;
  return () => (made ??= make((sharedWorld ??= new World())));
}

async function leaveEvidence(name: string, world: World): Promise<void> {
  const path = `${BUILD}/web/failed/${name.replace(/\W+/g, '-')}.png`;
  await world.profiles
    .at(-1)
    ?.pages()[0]
    ?.screenshot({ path, caret: 'initial' })
    .catch(() => null);
  console.error([...world.faults, `picture: ${path}`].join('\n'));
}

/** It also fails on a page error, a violation of the CSP or a request to another host. */
export function test(name: string, body: Body): void {
  if (!new RegExp(process.env.ONLY ?? '').test(name)) return;
  void nodeTest(name, async () => {
    const world = new World();
    try {
      await body(world);
      assert.deepEqual([...world.faults, ...(sharedWorld?.faults.splice(0) ?? [])], []);
    } catch (error) {
      await leaveEvidence(name, world);
      throw error;
    } finally {
      await world.close();
    }
  });
}

/** One of tasks.json, which has its title and the acts that it may take. */
export function task(number: number, body: Body): void {
  const [title, budget] = TASKS[String(number) as keyof typeof TASKS];
  test(`task ${number}: ${title}`, async (world) => {
    await body(world);
    const { acts, profiles } = world;
    assert.ok(profiles.length, "sign in with the task's own world, which counts the acts");
    assert.ok(acts.length <= Number(budget), `more than ${budget} acts:\n${acts.join('\n')}`);
  });
}
