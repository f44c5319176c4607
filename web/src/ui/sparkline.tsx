// SPDX-License-Identifier: Apache-2.0
// Plot lines, and a small plot without axes. They are not in plot.tsx, so that Overview loads less code.
import { duration } from '../time.ts';
import { roundTop, stairs, type Values } from './plot-scale.ts';
import './plot.css';

export function Lines({ all, top }: { all: readonly Values[]; top: number }) {
  return (
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
      <path class="plot-fill" d={stairs(all[0] ?? [], top, true)} />
      {all.map((values, i) => (
        <path key={i} class={`plot-line-${i}`} d={stairs(values, top)} />
      ))}
    </svg>
  );
}

/** A small chart that illustrates an adjacent number. `scale` formats the top value of its axis. */
export function Sparkline({
  values,
  spanMs,
  scale,
}: {
  values: Values;
  spanMs: number;
  scale: (top: number) => string;
}) {
  return (
    <>
      <span class="sparkline-axis sparkline-top" aria-hidden="true">
        {values.length > 0 && scale(roundTop(values))}
      </span>
      <span class="sparkline">
        <Lines all={[values]} top={roundTop(values)} />
      </span>
      <span class="sparkline-axis" aria-hidden="true">
        <span>{spanMs > 0 && `${duration(spanMs)} ago`}</span>
        <span>now</span>
      </span>
    </>
  );
}
