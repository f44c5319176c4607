// SPDX-License-Identifier: Apache-2.0
// Two administrators make random selections and act on them, each while the other's selection is
// still open. After every action, the store must agree with a model. SEEDS="3 4" selects other seeds.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test, usedSite, type Mta, type Operator } from '../harness/index.ts';

const ACTIONS = 16;
const DAY_MS = 86_400_000;
const PAGE_ROWS = 100;
/** The grid draws only the rows in sight. */
const ROWS_IN_SIGHT = 12;

interface Message {
  id: Api.Id;
  ms: number;
  /** A mailbox entry is read, or a queued message is held. */
  isMarked: boolean;
}

interface List {
  path: string;
  /** What each filter means. */
  filters: Record<string, (message: Message) => boolean>;
  /** The button of each action, and what becomes of a selected message. */
  actions: Record<string, 'marked' | 'unmarked' | 'gone' | 'exported'>;
  /** The contents of the store, in the order of the list. */
  read: (mta: Mta) => Promise<Message[]>;
}

const olderThan = (ms: number) => (message: Message) => message.ms < Date.now() - ms;

const LISTS: Record<string, List> = {
  mailbox: {
    path: '/mailboxes/bob?q=',
    filters: {
      '': () => true,
      'read:no': ({ isMarked }) => !isMarked,
      'until:-10d': olderThan(10 * DAY_MS),
      'until:-250d': olderThan(250 * DAY_MS),
    },
    actions: { 'Mark read': 'marked', 'Mark unread': 'unmarked', Delete: 'gone' },
    async read(mta) {
      const path = `/v1/mailboxes${mta.mailbox('bob')}/entries?limit=1000`;
      const { items } = await mta.api<Api.EntryPage>(`GET ${path}`);
      return items.map((e) => ({ id: e.id, ms: e['delivered-ms'], isMarked: e.read }));
    },
  },
  queue: {
    path: '/queue?sort=number&q=',
    filters: {
      'kind:message': () => true,
      'kind:message -state:held': ({ isMarked }) => !isMarked,
      'kind:message age>1h': olderThan(DAY_MS / 24),
    },
    actions: { Hold: 'marked', Release: 'unmarked', Return: 'gone', Delete: 'gone' },
    async read(mta) {
      const { items } = await mta.api<Api.QueuePage>(
        'GET /v1/queue?filter=kind:message&limit=1000',
      );
      return items.map((i) => ({ id: i.id, ms: i['arrival-ms'], isMarked: i.state === 'held' }));
    },
  },
  archive: {
    path: '/archive?q=',
    filters: { 'from:smith': () => true, 'from:smith until:-100d': olderThan(100 * DAY_MS) },
    actions: { 'Export selected': 'exported' },
    async read(mta) {
      const { items } = await mta.api<Api.ArchivePage>(
        'GET /v1/archive?filter=from:smith&limit=999',
      );
      return items.map((e) => ({ id: e.id, ms: e['time-ms'], isMarked: false }));
    },
  },
};

/** The generator of Park and Miller. */
function randomOf(seed: number) {
  let state = seed;
  const below = (n: number) =>
    Math.floor(((state = (state * 48271) % 2147483647) / 2147483647) * n);
  below(1);
  return { below, oneOf: <T>(all: T[]) => all[below(all.length)] as T };
}

type Random = ReturnType<typeof randomOf>;
type Model = Map<List, Message[]>;

interface Selected {
  list: List;
  filter: string;
  isAll: boolean;
  /** The rows that were clicked an odd number of times. */
  flipped: Set<Api.Id>;
}

/** Returns undefined if the filter matches nothing. */
async function select(who: Operator, model: Model, random: Random, log: string[]) {
  const list = random.oneOf(Object.values(LISTS));
  const [filter, matches] = random.oneOf(Object.entries(list.filters));
  const rows = model.get(list)?.filter(matches) ?? [];
  if (!rows.length) return undefined;
  const selected: Selected = { list, filter, isAll: random.below(2) === 0, flipped: new Set() };
  await who.open(list.path + encodeURIComponent(filter));
  if (selected.isAll) await who.click(who.field('Select all'));
  const turnsPage = list !== LISTS.queue && rows.length > PAGE_ROWS && random.below(2) === 0;
  for (const first of turnsPage ? [0, PAGE_ROWS] : [0]) {
    if (first) await who.click('Next');
    for (let clicks = 1 + random.below(3); clicks > 0; clicks--) {
      const index = random.below(Math.min(ROWS_IN_SIGHT, rows.length - first));
      const id = rows[first + index]?.id ?? '';
      await who.click(who.page.locator(`[aria-rowindex="${index + 2}"]`).getByRole('checkbox'));
      if (!selected.flipped.delete(id)) selected.flipped.add(id);
    }
  }
  log.push(
    `${list.path}${filter}: ${selected.isAll ? 'all but' : 'only'} ${[...selected.flipped].join()}`,
  );
  return selected;
}

/** Answers the questions, and waits until the action has ended. */
async function confirm(who: Operator, expected: number) {
  const submit = who.role('dialog').locator('[type=submit]');
  const ended = who.page
    .locator('.toasts, .page-toasts, [role=status][aria-busy=false]')
    .getByText(/\d (message|entr)\w* (held|released|returned|deleted|marked)/);
  await who.sees(submit.getByText(/\d/).or(ended));
  if (await ended.count()) return; // Holding and releasing ticked messages asks nothing.
  const number = /\d+/.exec(await submit.innerText())?.[0] ?? '';
  assert.ok(Number(number) >= expected, `the dialog announces ${number} of ${expected}`);
  const typed = who.field(`Type ${number} to confirm`);
  if (await typed.count()) await who.type(number, typed);
  await who.click(submit);
  const password = who.role('dialog', 'Confirm your identity');
  await who.sees(ended.or(password));
  if (await password.count()) await who.confirmPassword();
  await who.sees(ended);
}

async function act(who: Operator, selected: Selected, model: Model, random: Random) {
  const { list, filter, isAll, flipped } = selected;
  const before = model.get(list) ?? [];
  const isChosen = (message: Message) =>
    isAll ? list.filters[filter]?.(message) && !flipped.has(message.id) : flipped.has(message.id);
  const chosen = before.filter(isChosen);
  const [button, effect] = random.oneOf(Object.entries(list.actions));
  // The later steps need more mail than one page holds.
  if (!chosen.length || (effect === 'gone' && before.length - chosen.length <= PAGE_ROWS)) return;
  if (effect === 'exported') {
    const names = execFileSync('tar', ['-tf', await who.download(button)]).toString();
    assert.deepEqual(
      names.match(/\d+(?=\.ber)/g),
      chosen.map(({ id }) => id),
    );
    return button;
  }
  await who.click(who.page.locator('.selection-bar').getByRole('button', { name: button }));
  await confirm(who, chosen.length);
  const changed = (message: Message) =>
    effect === 'gone' ? [] : { ...message, isMarked: effect === 'marked' };
  model.set(
    list,
    before.flatMap((message) => (isChosen(message) ? changed(message) : message)),
  );
  return button;
}

for (const seed of (process.env.SEEDS ?? '152').split(' ').map(Number)) {
  test(`random selections of two administrators agree with a model, seed ${seed}`, async (world) => {
    const { london, ada, alan } = await usedSite(world);
    // A deletion from the queue would otherwise wait 20 seconds for Undo.
    for (const who of [ada, alan])
      await who.page.route(/queue\/orders$/, (route) => {
        const order = route.request().postDataJSON() as Api.Order;
        return route.continue({ postData: order['delay-s'] ? { ...order, 'delay-s': 1 } : order });
      });
    const random = randomOf(seed);
    const model: Model = new Map();
    for (const list of Object.values(LISTS)) model.set(list, await list.read(london));
    const open = new Map<Operator, Selected | undefined>();
    const log: string[] = [];
    for (let done = 0; done < ACTIONS;) {
      const who = random.oneOf([ada, alan]);
      const selected = open.get(who);
      open.set(who, selected ? undefined : await select(who, model, random, log));
      const action = selected && (await act(who, selected, model, random));
      if (!action) continue;
      log.push(`${action} in ${selected.list.path}${selected.filter}`);
      done++;
      for (const [list, messages] of model)
        assert.deepEqual(await list.read(london), messages, log.join('\n'));
    }
    if (process.env.SEEDS) console.log(log.join('\n'));
  });
}
