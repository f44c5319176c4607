// SPDX-License-Identifier: Apache-2.0
// Values over time. All plots of a page share one cursor, which pointer and arrow keys move.
import { signal } from '@preact/signals';
import { timeText } from '../clock';
import { count } from '../format';
import { roundTop, stairs, type Values } from './plot-scale';
import './plot.css';

export interface PlotProps {
  title: string;
  fromMs: number;
  stepMs: number;
  /** The first is drawn solid, the second dashed. */
  lines: readonly { label: string; values: Values }[];
  /** Drawn as ticks below the axis. */
  marks?: readonly { ms: number; label: string }[];
}

const cursorMs = signal<number | null>(null);
const short = new Intl.NumberFormat('en', { notation: 'compact' });
const valueText = (value?: number | null) => (value == null ? '–' : count(value));

function Lines({ all, top }: { all: readonly Values[]; top: number }) {
  return (
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
      <path class="plot-fill" d={stairs(all[0] ?? [], top, true)} />
      {all.map((values, i) => (
        <path key={i} class={`plot-line-${i}`} d={stairs(values, top)} />
      ))}
    </svg>
  );
}

/** A line without axes, beside a figure that says the same in words. */
export function Sparkline({ values }: { values: Values }) {
  return (
    <span class="sparkline">
      <Lines all={[values]} top={roundTop(values)} />
    </span>
  );
}

/** To a screen reader it is a slider over the time, which speaks the values of each step. */
export function Plot({ title, fromMs, stepMs, lines, marks = [] }: PlotProps) {
  const all = lines.map((line) => line.values);
  const points = all[0]?.length ?? 0;
  const top = roundTop(all.flat());
  const stepOf = (ms: number) => Math.floor((ms - fromMs) / stepMs);
  const index = Math.max(0, Math.min(points - 1, stepOf(cursorMs.value ?? Infinity)));
  const left = (step: number) => ({ left: `${(100 * (step + 0.5)) / points}%` });
  const when = timeText(fromMs + index * stepMs, stepMs < 60_000 ? undefined : 'minute');
  const marked = marks.find((mark) => stepOf(mark.ms) === index)?.label;
  const spoken = lines.map(({ label, values }) => `${label} ${valueText(values[index])}`);
  const leave = () => (cursorMs.value = null);
  function onPointerMove(event: PointerEvent) {
    const box = (event.currentTarget as Element).getBoundingClientRect();
    cursorMs.value = fromMs + ((event.clientX - box.left) / box.width) * points * stepMs;
  }
  function onKeyDown(event: KeyboardEvent) {
    const by = {
      ArrowLeft: -1,
      ArrowRight: 1,
      PageDown: -10,
      PageUp: 10,
      Home: -points,
      End: points,
    }[event.key];
    if (!by) return;
    event.preventDefault();
    cursorMs.value = fromMs + (index + by) * stepMs;
  }
  return (
    <figure class="plot">
      <figcaption>
        <strong>{title}</strong>
        {lines.map(({ label, values }, i) => (
          <span key={label} class={`plot-key-${i}`}>
            {label} <b>{valueText(values[index])}</b>
          </span>
        ))}
      </figcaption>
      <div class="plot-y" aria-hidden="true">
        {[top, top / 2, 0].map((value) => (
          <span key={value}>{short.format(value)}</span>
        ))}
      </div>
      <div
        class="plot-area"
        role="slider"
        tabIndex={0}
        aria-label={title}
        aria-valuemin={0}
        aria-valuemax={points - 1}
        aria-valuenow={index}
        aria-valuetext={[when, ...spoken, marked].filter(Boolean).join(', ')}
        title={marked}
        onPointerMove={onPointerMove}
        onPointerLeave={leave}
        onKeyDown={onKeyDown}
        onBlur={leave}
      >
        <Lines all={all} top={top} />
        {[...new Set(marks.map((mark) => stepOf(mark.ms)))]
          .filter((step) => step >= 0 && step < points)
          .map((step) => (
            <i key={step} class="plot-mark" style={left(step)} />
          ))}
        {cursorMs.value !== null && <i class="plot-cursor" style={left(index)} />}
      </div>
      <div class="plot-x" aria-hidden="true">
        <span>{timeText(fromMs, 'minute')}</span>
        {cursorMs.value === null ? <span>{when}</span> : <b>at {when}</b>}
      </div>
    </figure>
  );
}
