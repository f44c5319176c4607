// SPDX-License-Identifier: Apache-2.0
// Times of the week, as conf/schema/week.h reads them: "mon-fri 08:00-18:00, sat 09:00-12:00".
export const DAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
export const DAY = 24 * 60;
export const WEEK = 7 * DAY;

/** 1 for each open minute from Monday 00:00. */
export type Week = Uint8Array;

const PART = /^ *(\w{3})(?:-(\w{3}))? *(?:(\d\d?):([0-5]\d)-(\d\d?):([0-5]\d))? *$/;

export function parseWeek(text: string): Week | undefined {
  const week = new Uint8Array(WEEK);
  for (const part of text.toLowerCase().replaceAll('daily', 'mon-sun').split(',')) {
    const [, firstDay = '', lastDay = firstDay, h1 = 0, m1 = 0, h2 = 24, m2 = 0] =
      PART.exec(part) ?? [];
    const [first, last] = [DAYS.indexOf(firstDay), DAYS.indexOf(lastDay)];
    const [from, to] = [+h1 * 60 + +m1, +h2 * 60 + +m2];
    if (first < 0 || last < 0 || from >= DAY || to > DAY) return;
    for (let day = first; day <= (last < first ? last + 7 : last); day++) {
      for (let minute = from; minute < (to > from ? to : to + DAY); minute++)
        week[(day * DAY + minute) % WEEK] = 1;
    }
  }
  return week;
}

export const clock = (minute: number): string =>
  [Math.floor(minute / 60), minute % 60].map((n) => String(n).padStart(2, '0')).join(':');

/** The open times of a day, in minutes after its midnight. */
export function spansOf(week: Week, day: number): [from: number, to: number][] {
  const minutes = week.subarray(day * DAY, (day + 1) * DAY).join('');
  return [...minutes.matchAll(/1+/g)].map((run) => [run.index, run.index + run[0].length]);
}

/** "" if nothing is open. */
export function printWeek(week: Week): string {
  const times = DAYS.map((_, day) =>
    spansOf(week, day).map(([from, to]) =>
      to - from === DAY ? '' : ` ${clock(from)}-${clock(to)}`,
    ),
  );
  const parts = times.flatMap((spans, first) =>
    spans
      .filter((span) => !times[first - 1]?.includes(span))
      .map((span) => {
        let last = first;
        while (times[last + 1]?.includes(span)) last++;
        return `${DAYS[first]}${last > first ? `-${DAYS[last]}` : ''}${span}`;
      }),
  );
  return parts.join(', ').replaceAll('mon-sun', 'daily');
}
