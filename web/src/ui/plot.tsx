// SPDX-License-Identifier: Apache-2.0
// Values over time. All plots of a page share one cursor, which pointer and arrow keys move.
import { signal } from '@preact/signals';
import { useState } from 'preact/hooks';
import { timeText } from '../clock.ts';
import { count } from '../format.ts';
import { preferences } from '../preferences.ts';
import { formatDay, formatTime } from '../time.ts';
import { roundTop, type Values } from './plot-scale.ts';
import { DAY_MS, timeTicks } from './plot-ticks.ts';
import { Lines } from './sparkline.tsx';
import './plot.css';

export interface PlotProps {
  title: string;
  fromMs: number;
  stepMs: number;
  /** The first is drawn blue and solid, the second orange and dashed. */
  lines: readonly { label: string; values: Values }[];
  /** Drawn as ticks below the axis. */
  marks?: readonly { ms: number; label: string }[];
}

/** As many labels of the time axis as fit below the narrowest plot. */
const TICKS_MOST = 5;

const cursorMs = signal<number | null>(null);
const short = new Intl.NumberFormat('en', { notation: 'compact' });
const valueText = (value?: number | null) => (value == null ? '–' : count(value));

/** The round times within a period, each with its text and its place from the left. */
function timeLabels(fromMs: number, toMs: number) {
  const local = preferences.value.localTime;
  const zoneMs = local ? -new Date(toMs).getTimezoneOffset() * 60_000 : 0;
  const { stepMs, ticks } = timeTicks(fromMs, toMs, TICKS_MOST, zoneMs);
  return ticks.map((ms) => ({
    text:
      stepMs >= DAY_MS || (ms + zoneMs) % DAY_MS === 0
        ? formatDay(ms + zoneMs)
        : formatTime(ms, ms, { local, precision: 'minute' }),
    place: { left: `${(100 * (ms - fromMs)) / (toMs - fromMs)}%` },
  }));
}

/** The values at the cursor. It stands on the side of the plot that the cursor is not on. */
function Readout(props: Pick<PlotProps, 'lines'> & { index: number; when: string; note?: string }) {
  const { lines, index, when, note } = props;
  const isRight = 2 * index < (lines[0]?.values.length ?? 0);
  return (
    <div class={`plot-readout ${isRight ? 'plot-right' : ''}`} aria-hidden="true">
      <b>{when}</b>
      {lines.map(({ label, values }, i) => (
        <span key={label} class={`plot-key-${i}`}>
          {label} <b>{valueText(values[index])}</b>
        </span>
      ))}
      {note}
    </div>
  );
}

/** Lets pointer and keys move the cursor, which is now at the step `index`. */
function useCursor({
  fromMs,
  stepMs,
  points,
  index,
}: Record<'fromMs' | 'stepMs' | 'points' | 'index', number>) {
  // The other plots of the page follow with their cursors and legends only.
  const [isUsed, setUsed] = useState(false);
  function leave() {
    setUsed(false);
    cursorMs.value = null;
  }
  function point(ms: number) {
    setUsed(true);
    cursorMs.value = ms;
  }
  function onPointerMove(event: PointerEvent) {
    const box = (event.currentTarget as Element).getBoundingClientRect();
    point(fromMs + ((event.clientX - box.left) / box.width) * points * stepMs);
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
    point(fromMs + (index + by) * stepMs);
  }
  const onFocus = () => point(fromMs + index * stepMs);
  return {
    isUsed,
    handlers: { onPointerMove, onKeyDown, onFocus, onPointerLeave: leave, onBlur: leave },
  };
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
  const labels = timeLabels(fromMs, fromMs + points * stepMs);
  const { isUsed, handlers } = useCursor({ fromMs, stepMs, points, index });
  return (
    <figure class="plot">
      <figcaption>
        <strong>{title}</strong>
        <span>{index === points - 1 ? 'latest' : 'at cursor'}:</span>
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
        {...handlers}
      >
        {labels.map(({ text, place }) => (
          <i key={text} class="plot-grid" style={place} />
        ))}
        <Lines all={all} top={top} />
        {[...new Set(marks.map((mark) => stepOf(mark.ms)))]
          .filter((step) => step >= 0 && step < points)
          .map((step) => (
            <i key={step} class="plot-mark" style={left(step)} />
          ))}
        {cursorMs.value !== null && <i class="plot-cursor" style={left(index)} />}
        {isUsed && <Readout {...{ lines, index, when }} note={marked} />}
      </div>
      <div class="plot-x" aria-hidden="true">
        {labels.map(({ text, place }) => (
          <span key={text} style={place}>
            {text}
          </span>
        ))}
      </div>
    </figure>
  );
}
