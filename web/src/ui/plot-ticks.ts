// SPDX-License-Identifier: Apache-2.0
// Where the time axis of a plot has its labels.
const MINUTE_MS = 60_000;
export const DAY_MS = 1440 * MINUTE_MS;
/** The distances between the labels of a time axis that people can count in. */
const TICK_STEPS_MS = [
  ...[1, 2, 3, 5, 10, 15, 30, 60, 120, 180, 360, 720].map((minutes) => minutes * MINUTE_MS),
  ...[1, 2, 7, 14, 28, 91].map((days) => days * DAY_MS),
];

/** At most `most` round instants within a period, in a zone that is `zoneMs` ahead of UTC. */
export function timeTicks(fromMs: number, toMs: number, most: number, zoneMs = 0) {
  const stepMs = TICK_STEPS_MS.find((step) => step * most > toMs - fromMs) ?? 182 * DAY_MS;
  const first = Math.ceil((fromMs + zoneMs) / stepMs) * stepMs - zoneMs;
  const length = Math.floor((toMs - first) / stepMs) + 1;
  return { stepMs, ticks: Array.from({ length }, (_, i) => first + i * stepMs) };
}
