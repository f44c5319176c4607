// SPDX-License-Identifier: Apache-2.0
// The arithmetic of plots. Paths are in a box of 100 by 100, which is stretched to fit.
export type Values = readonly (number | null)[];

/** The top of the axis: round, and its half is a whole number. */
export function roundTop(values: Values): number {
  const most = Math.max(2, ...values.map((value) => value ?? 0));
  const power = 10 ** Math.floor(Math.log10(most));
  return power * ([1, 2, 4, 6, 8].find((factor) => factor * power >= most) ?? 10);
}

/** A value holds for its whole step, so the line is a stair. Unknown values leave a gap. */
export function stairs(values: Values, top: number, filled = false): string {
  const at = (part: number) => Number((100 * part).toFixed(2));
  return values
    .map((value, i) => {
      if (value === null) return '';
      const [left, right, y] = [
        at(i / values.length),
        at((i + 1) / values.length),
        at(1 - value / top),
      ];
      const start = values[i - 1] == null ? `M${left} ${filled ? 100 : y}` : '';
      return `${start}V${y}H${right}${filled && values[i + 1] == null ? 'V100Z' : ''}`;
    })
    .join('');
}

/** For a level that is not sampled while nothing happens: it stays as it was last known. */
export function withoutGaps(values: Values, present: number): Values {
  let last = values.find((value) => value !== null) ?? present;
  return values.map((value) => (last = value ?? last));
}

/** The first step at which any of the lines is above zero; undefined if none ever is. */
export function firstActivity(lines: readonly Values[]): number | undefined {
  const firsts = lines.map((values) => values.findIndex(Boolean)).filter((step) => step >= 0);
  return firsts.length ? Math.min(...firsts) : undefined;
}
