// SPDX-License-Identifier: Apache-2.0
// A site that has been in use for ten months. A page that works only on objects that were just
// created, on one page of mail, or for one administrator at a time, fails here.
import { Calendar } from './calendar.ts';
import type { Attributes, Mta } from './mta.ts';
import type { World } from './world.ts';

const HOUR = 3600;
const DAY = 24 * HOUR;

export const USED_SITE = {
  /** At each of these ages, in days, the site gets a team, and bob gets mail from Smith. */
  ages: [300, 200, 40, 3, 0],
  /** Team N has the mailboxes staffN-1 and so on, the list teamN and the contacts partnerN-1... */
  staff: 40,
  partners: 10,
  mailPerAge: 50,
  /** For Paris, which is not started. Half of it is two hours old. */
  queued: 200,
};

const numbers = (count: number) => Array.from({ length: count }, (_, i) => i + 1);

function team(london: Mta, n: number): Record<Api.Dn, Attributes> {
  const staff = numbers(USED_SITE.staff).map((i) => `staff${n}-${i}`);
  const objects: Record<Api.Dn, Attributes> = {};
  for (const name of staff) objects[london.mailbox(name)] = { addresses: [london.user(name)] };
  for (const i of numbers(USED_SITE.partners)) {
    const name = `partner${n}-${i}`;
    objects[`${london.base}/cn=Contacts/cn=${name}`] = { target: `S=${name}; P=PARIS; A= ; C=FR` };
  }
  objects[`${london.base}/cn=Distribution Lists/cn=team${n}`] = {
    addresses: [london.user(`team${n}`)],
    members: staff.slice(0, 5),
  };
  return objects;
}

/** kim becomes kim-king and keeps her mail. lee is removed, and his mail is kept as orphans. */
async function changePeople(london: Mta) {
  for (const name of ['kim', 'lee']) await london.send(london.user(name), `Welcome, ${name}`);
  await london.ctl('rename', 'kim', 'kim-king');
  await london.ctl('leave', 'lee', '--keep-mail');
}

/** The MTA alone, for tests that sign in by themselves. Paris can be started. */
export async function usedMta(world: World) {
  const [london, paris] = [await world.mta('London'), await world.mta('Paris')];
  paris.connect(london);
  london.connect(paris);
  london.seed(london.server, { archive: true, 'archive-retention': 400 });
  london.seed(london.account('alan'), { contents: true });
  for (const name of ['kim', 'lee'])
    london.seed(london.mailbox(name), { addresses: [london.user(name)] });
  const calendar = new Calendar(london, Math.max(...USED_SITE.ages) * DAY);
  await london.start();
  const queueHalf = () => london.fill({ to: paris.user('bob'), count: USED_SITE.queued / 2 });
  for (const [index, days] of USED_SITE.ages.entries()) {
    if (days === 0) {
      await calendar.advanceTo(2 * HOUR);
      await queueHalf();
    }
    await calendar.advanceTo(days * DAY);
    await london.api('POST /v1/apply', { objects: team(london, index + 1) });
    await london.fill({ to: london.user('bob'), count: USED_SITE.mailPerAge });
    if (index === 1) await changePeople(london);
  }
  await queueHalf();
  return { london, paris };
}

/** With a console, at which the administrators ada and alan are signed in. Both may read mail. */
export async function usedSite(world: World) {
  const { london, paris } = await usedMta(world);
  const admin = await world.console(london);
  const [ada, alan] = await Promise.all([world.signIn(admin, 'ada'), world.signIn(admin, 'alan')]);
  return { london, paris, admin, ada, alan };
}

export type UsedSite = Awaited<ReturnType<typeof usedSite>>;
