// SPDX-License-Identifier: Apache-2.0
// A schedule: a word, or times of the week as text and as a grid of quarters of an hour.
import { useState } from 'preact/hooks';
import { now } from '../../../clock.ts';
import { live } from '../../../live.ts';
import { may } from '../../../session.ts';
import { ChoiceWidget } from './simple.tsx';
import { clock, DAY, DAYS, parseWeek, printWeek, spansOf, WEEK, type Week } from './week.ts';
import { typing, type WidgetProps } from './widget.ts';

const TIMES = 'selected times';
const CELL = 15;
const MARKS = [0, 3, 6, 9, 12, 15, 18, 21].map((hour) => hour * 60);
const STEPS: Record<string, [days: number, minutes: number]> = {
  ArrowLeft: [0, -CELL],
  ArrowRight: [0, CELL],
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
  PageUp: [0, -60],
  PageDown: [0, 60],
  Home: [0, -DAY],
  End: [0, DAY],
};

interface Cell {
  day: number;
  minute: number;
}

const within = (n: number, most: number) => Math.max(0, Math.min(most, Math.floor(n)));
const cell = (day: number, minute: number): Cell => ({
  day: within(day, 6),
  minute: within(minute / CELL, DAY / CELL - 1) * CELL,
});

function cellAt(event: PointerEvent): Cell {
  const box = (event.currentTarget as Element).getBoundingClientRect();
  return cell(
    ((event.clientY - box.top) / box.height) * 7,
    ((event.clientX - box.left) / box.width) * DAY,
  );
}

function NowLine({ offset }: { offset: number }) {
  const minute = (Math.floor(now.value / 60_000) + offset + 3 * DAY) % WEEK; // 1970 began on a Thursday
  return <path class="directory-week-now" d={`M${minute % DAY} ${Math.floor(minute / DAY)}v1`} />;
}

/** The block of cells between the anchor and the cursor. */
function useBlock(week: Week, onChange: (week: Week) => void) {
  const [[anchor, cursor], setEnds] = useState<[Cell, Cell]>([cell(0, 480), cell(0, 480)]);
  const blockTo = (end: Cell) => ({
    x: Math.min(anchor.minute, end.minute),
    y: Math.min(anchor.day, end.day),
    width: Math.abs(anchor.minute - end.minute) + CELL,
    height: Math.abs(anchor.day - end.day) + 1,
  });
  const open = week[anchor.day * DAY + anchor.minute] === 1;
  function toggle(end: Cell) {
    const { x, y, width, height } = blockTo(end);
    const next = week.slice();
    for (let day = y; day < y + height; day++)
      next.fill(open ? 0 : 1, day * DAY + x, day * DAY + x + width);
    if (may('configure')) onChange(next);
  }
  const dragging = (event: PointerEvent) =>
    (event.currentTarget as Element).hasPointerCapture(event.pointerId);
  const handlers = {
    onKeyDown(event: KeyboardEvent) {
      const step = STEPS[event.key];
      if (!step && event.key !== ' ') return;
      event.preventDefault();
      if (!step) return toggle(cursor);
      const next = cell(cursor.day + step[0], cursor.minute + step[1]);
      setEnds([event.shiftKey ? anchor : next, next]);
    },
    onPointerDown(event: PointerEvent) {
      if (event.button) return;
      (event.currentTarget as Element).setPointerCapture(event.pointerId);
      setEnds([cellAt(event), cellAt(event)]);
    },
    onPointerMove: (event: PointerEvent) => dragging(event) && setEnds([anchor, cellAt(event)]),
    onPointerUp: (event: PointerEvent) => dragging(event) && toggle(cellAt(event)),
  };
  return { block: blockTo(cursor), open, handlers };
}

function WeekGrid({ week, onChange }: { week: Week; onChange: (week: Week) => void }) {
  const { block, open, handlers } = useBlock(week, onChange);
  const zone = live.status.value?.zone;
  const offset = (zone?.['offset-s'] ?? 0) / 60;
  const scale = (name: string, shift: number) => (
    <>
      <span>{name}</span>
      <div class="directory-week-hours">
        {MARKS.map((mark) => (
          <span key={mark}>{clock((mark - shift + DAY) % DAY)}</span>
        ))}
      </div>
    </>
  );
  return (
    <div class="directory-week">
      {scale(zone?.name ?? '', 0)}
      <div class="directory-week-days">
        {DAYS.map((day) => (
          <span key={day}>{day}</span>
        ))}
      </div>
      <div
        role="application"
        aria-label="Week"
        aria-describedby="week-keys"
        tabIndex={0}
        {...handlers}
      >
        <svg viewBox={`0 0 ${DAY} 7`} preserveAspectRatio="none" aria-hidden="true">
          {DAYS.map((_, day) =>
            spansOf(week, day).map(([from, to]) => (
              <rect key={from} x={from} y={day} width={to - from} height={1} />
            )),
          )}
          <path d={`M0 0${'m60 0v7m0-7'.repeat(23)}M0 0${`m0 1h${DAY}m-${DAY} 0`.repeat(6)}`} />
          <NowLine offset={offset} />
          <rect class="directory-week-block" {...block} />
        </svg>
      </div>
      {offset !== 0 && scale('UTC', offset)}
      <p id="week-keys">
        Drag to select times, or use the arrow keys, Shift and Space. The vertical line marks the
        current time.
      </p>
      <p aria-live="polite">
        {DAYS[block.y]}
        {block.height > 1 && `-${DAYS[block.y + block.height - 1]}`} {clock(block.x)}-
        {clock(block.x + block.width)}: {open ? 'open' : 'closed'}
      </p>
    </div>
  );
}

export function ScheduleWidget(props: WidgetProps) {
  const { attribute, value, saved, fallback, onChange } = props;
  const words = attribute['x-words'] ?? [];
  const text = String(value ?? fallback);
  const timed = !words.includes(text);
  const times = parseWeek(String(saved)) ? saved : attribute['x-example'];
  // No times at all must be refused, not taken for the default, which is "always".
  const setTimes = (typed: string) => onChange(typed.trimStart() || ' ');
  return (
    <div class="directory-list">
      <ChoiceWidget
        {...props}
        attribute={{ ...attribute, enum: [...words, TIMES] }}
        value={timed ? TIMES : text}
        onChange={(word) => onChange(word === TIMES ? times : word)}
      />
      {timed && <input class="mono" aria-label="Times" {...typing(text.trimStart(), setTimes)} />}
      {timed && (
        <WeekGrid
          week={parseWeek(text) ?? new Uint8Array(WEEK)}
          onChange={(week) => setTimes(printWeek(week))}
        />
      )}
    </div>
  );
}
