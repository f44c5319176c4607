// SPDX-License-Identifier: Apache-2.0
// The time range for all charts on a page. The selection is stored in the URL.
import { param, withParams } from '../../router.ts';
import { HOUR_MS } from './series.ts';

const HOURS = new Map([
  ['10min', 1 / 6],
  ['1h', 1],
  ['6h', 6],
  ['24h', 24],
  ['7d', 7 * 24],
  ['31d', 31 * 24],
  ['365d', 365 * 24],
]);

export const chosenRange = (otherwise = '') =>
  HOURS.has(param('range')) ? param('range') : otherwise;
/** Returns 0 for the range "", which means that the chart is fitted to the traffic. */
export const rangeMs = (range: string) => (HOURS.get(range) ?? 0) * HOUR_MS;
export const rangeText = (range: string) => range.replace(/\D/, ' $&') || 'Fit';
export function stepText(seconds: number): string {
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${seconds / 60} min`;
  return `${seconds / 3600} h`;
}

export function RangePicker({ otherwise = '' }: { otherwise?: string }) {
  return (
    <>
      {[...new Set([otherwise, ...HOURS.keys()])].map((range) => (
        <a
          key={range}
          class="connector-range"
          href={withParams({ range })}
          aria-current={range === chosenRange(otherwise)}
        >
          {rangeText(range)}
        </a>
      ))}
    </>
  );
}
