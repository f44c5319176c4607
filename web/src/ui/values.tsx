// SPDX-License-Identifier: Apache-2.0
import { now, timeText } from '../clock.ts';
import { visible } from '../text.ts';
import { duration, iso, relative, type TimeStyle } from '../time.ts';

/** Any text that others wrote. It can hide nothing, and cannot reorder what stands beside it. */
export function Text({ children, lines }: { children?: string | null; lines?: boolean }) {
  return <bdi class={lines ? 'lines' : undefined}>{visible(children ?? '', lines)}</bdi>;
}

/** "12 min" since an instant, counting on. */
export function Age({ ms }: { ms?: number | null }) {
  return ms ? <>{duration(now.value - ms)}</> : null;
}

/** "12 min ago" or "in 10 min", counting on. */
export function Relative({ ms }: { ms: number }) {
  return <>{relative(ms, now.value)}</>;
}

const LOCAL = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'long' });

/** "15:04:05Z"; with `age` also "12 min ago". Nothing for null or 0. */
export function Time(props: {
  ms?: number | null;
  age?: boolean;
  precision?: TimeStyle['precision'];
}) {
  const { ms, age, precision } = props;
  if (!ms) return null;
  const exact = iso(ms);
  return (
    <time dateTime={exact} title={exact && `${LOCAL.format(ms)}\n${exact}`}>
      {timeText(ms, precision)}
      {age && (
        <span class="dim">
          {' '}
          (<Relative ms={ms} />)
        </span>
      )}
    </time>
  );
}
