// SPDX-License-Identifier: Apache-2.0
// The present, by the MTA's clock.
import { computed, signal } from '@preact/signals';
import { preferences } from './preferences.ts';
import { formatTime, type TimeStyle } from './time.ts';

/** How far the MTA's clock is ahead of the browser's, in ms. */
export const clockOffset = signal(0);

const tick = signal(Date.now());
setInterval(() => (tick.value = Date.now()), 1000);

/** A component that reads it is drawn every second; `now.peek()` avoids that. */
export const now = computed(() => tick.value + clockOffset.value);

/** Midnight falls on a quarter of an hour in every zone, so this is enough to know "today". */
const quarter = computed(() => now.value - (now.value % 900_000));

/** An instant as the operator prefers it. */
export function timeText(ms: number, precision?: TimeStyle['precision']): string {
  const { localTime: local, dayTimeGroup } = preferences.value;
  return formatTime(ms, quarter.value, { local, dayTimeGroup, precision });
}
