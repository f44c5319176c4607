// SPDX-License-Identifier: Apache-2.0
// A hub in London with five neighbours, of which Berne refuses its password.
import { setTimeout as sleep } from 'node:timers/promises';
import { certify, type Mta, type World } from '../harness/index.ts';

const PEOPLE = ['Clara Keller', 'Urs Meier', 'Lea Brunner', 'Jonas Frei', 'Mia Graf'];
const SENDERS = ['Ann Smith', 'Tom Baker', 'Priya Shah'];
const SUBJECTS = ['Order', 'Invoice', 'Despatch advice', 'Customs declaration'];

const pick = (list: string[], n: number) => list[n % list.length] ?? '';

function address(mta: Mta, person: string): string {
  const [given, surname = ''] = person.split(' ');
  return `/G=${given}${mta.user(surname)}`;
}

async function site(world: World, name: string): Promise<Mta> {
  const mta = await world.mta(name);
  const people = name === 'London' ? SENDERS : PEOPLE;
  for (const person of people) {
    mta.seed(mta.mailbox(person.replace(/ .*/, '').toLowerCase()), {
      'display-name': person,
      addresses: [address(mta, person)],
    });
  }
  return mta;
}

/** The n-th message of the day; gives its MTS identifier. */
async function write(from: Mta, to: Mta, n: number): Promise<string> {
  const [senders, readers] = from.name === 'London' ? [SENDERS, PEOPLE] : [PEOPLE, SENDERS];
  const options = {
    from: address(from, pick(senders, n)),
    to: address(to, pick(readers, n)),
    subject: `${pick(SUBJECTS, n)} ${4711 + n}`,
    text: 'Twelve pallets leave Felixstowe on Monday.\r\n'.repeat(1 + ((n * 137) % 400)),
    priority: n % 9 === 4 ? 'urgent' : n % 7 === 6 ? 'non-urgent' : 'normal',
    report: 'delivery',
  };
  const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]);
  return (await from.ctl<{ 'mts-id': string }>('send', ...args))['mts-id'];
}

/** Traffic runs for so many seconds, to give the plots and ages something to show. */
export async function scene(world: World, seconds: number) {
  const [london, paris, berne] = [
    await site(world, 'London'),
    await site(world, 'Paris'),
    await site(world, 'Berne'),
  ];
  const working = [
    paris,
    ...(await Promise.all(['Madrid', 'Rome', 'Oslo'].map((name) => site(world, name)))),
  ];
  for (const other of [...working, berne]) {
    london.connect(other, { 'open-interval': 600 });
    await other.connect(london, other === berne ? { 'remote-mta-password': 'aare' } : {}).start();
  }
  await london.seed(london.server, { archive: true }).start('node-b');
  await london.stop();
  await london.start('node-a');
  const certificate = await certify(london, 'LONDON', 400);
  const admin = await world.console(london, { peers: [paris, berne] });
  await london.api(
    `PATCH /v1/objects${london.connector(paris)}?comment=slow line`,
    { 'window-size': 8 },
    { 'X400-As': 'name=alan; role=administrator' },
  );
  const ada = await world.signIn(admin);
  const tracked = await write(london, paris, 0);
  for (let n = 0; n < 36; n++) {
    await write(london, berne, n);
    for (const [index, other] of working.entries()) {
      if (n % (index + 1) === 0)
        await (n % 5 < 3 ? write(london, other, n) : write(other, london, n));
    }
    await sleep((seconds * 1000) / 36);
  }
  const { items } = await london.api<{ items: { id: Api.Id }[] }>('GET /v1/queue?limit=1');
  const archive = await london.api<Api.ArchivePage>('GET /v1/archive?filter=kind:message&limit=1');
  return {
    london,
    ada,
    tracked,
    certificate,
    archived: archive.items[0]?.id,
    item: items[0]?.id,
    recipient: address(berne, pick(PEOPLE, 0)),
  };
}
