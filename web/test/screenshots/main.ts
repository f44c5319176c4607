// SPDX-License-Identifier: Apache-2.0
// What tools/screenshots runs.
import { withQuery } from '../../src/format.ts';
import { test, type Operator, type World } from '../harness/index.ts';
import { scene } from './scene.ts';

const [mode, directory] = process.argv.slice(2);

type Views = Record<string, string>;

function details(network: Awaited<ReturnType<typeof scene>>) {
  const { london, item, tracked, recipient, archived, certificate } = network;
  return {
    connector: '/connectors/to Berne/status',
    overview: '/connectors/to Paris',
    properties: `/directory${london.connector({ name: 'Paris' })}/general`,
    message: `/queue/${item}?tab=octets`,
    history: withQuery('/track', { id: tracked }),
    routing: withQuery('/route', { to: recipient }),
    mailbox: '/mailboxes/ann',
    archived: `/archive/${archived}`,
    subjects: '/track?q=Invoice',
    certificate: withQuery('/certificates', { file: certificate }),
  };
}

/** Settings has a link to every page. */
async function pages(ada: Operator): Promise<Views> {
  await ada.open('/settings');
  const paths = await ada
    .role('link')
    .evaluateAll((all: HTMLAnchorElement[]) => all.map((a) => a.pathname));
  return { ...Object.fromEntries(paths.map((path) => [path.slice(1), path])), wall: '/now?wall' };
}

async function show(ada: Operator, path: string): Promise<void> {
  await ada.open(path);
  await ada.sees(/ on node-a/);
  await settle(ada);
}

async function settle(ada: Operator): Promise<void> {
  await ada.seesNo(ada.page.locator('.skeleton'));
  // With /live the network is never idle, so wait for a moment without new answers.
  while (await ada.page.waitForEvent('requestfinished', { timeout: 400 }).catch(() => null));
}

async function forManual(world: World): Promise<void> {
  const network = await scene(world, 60);
  const { connector, overview, properties, message, history } = details(network);
  const { ada } = network;
  await ada.resize({ width: 1280, height: 730 });
  for (const [name, path] of Object.entries({
    now: '/now',
    connector,
    overview,
    queue: '/queue',
    message,
    track: history,
    directory: properties,
  })) {
    await ada.page.emulateMedia({ colorScheme: name === 'message' ? 'dark' : 'light' });
    await show(ada, path);
    if (name === 'queue') await ada.press('j j Shift+ArrowDown Shift+ArrowDown');
    if (name === 'connector') {
      await ada.click('1 h');
      await ada.click('Test');
      await ada.sees('Remote log');
    }
    if (name === 'message') await ada.click(ada.role('treeitem', /^subject/));
    await settle(ada);
    await ada.page.screenshot({ path: `${directory}/administrator-${name}.png`, caret: 'initial' });
  }
}

async function shootEach(ada: Operator, state: string, views: Views): Promise<void> {
  for (const [name, path] of Object.entries(views)) {
    await show(ada, path);
    await ada.shoot(`${directory}/${state}/${name}`);
  }
}

async function everything(world: World): Promise<void> {
  const network = await scene(world, 0);
  const { ada } = network;
  const lists = await pages(ada);
  await shootEach(ada, 'data', { ...lists, ...details(network) });
  await network.london.kill();
  await ada.sees('x400d is not responding');
  await shootEach(ada, 'stopped', { ...lists, ...details(network) });
  const fresh = await world.console(await (await world.mta('London')).start());
  await shootEach(await world.signIn(fresh), 'empty', lists);
  await (await (await world.visitor(fresh)).open('/')).shoot(`${directory}/empty/sign-in`);
}

test(`pictures in ${directory}`, mode === 'all' ? everything : forManual);
