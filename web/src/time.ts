// SPDX-License-Identifier: Apache-2.0
// Instants and durations as text. clock.ts adds the present and the operator's preferences.
export interface TimeStyle {
  local?: boolean;
  /** DDHHMM, as in AFTN rooms; always UTC. */
  dayTimeGroup?: boolean;
  precision?: 'minute' | 'second' | 'ms';
}

const MONTHS = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
const END_IN_ISO = { minute: 16, second: 19, ms: 23 };

/** "" for what a Date cannot hold. */
export function iso(ms: number): string {
  return Number.isNaN(new Date(ms).getTime()) ? '' : new Date(ms).toISOString();
}

const isoInZone = (ms: number, local?: boolean) =>
  iso(local ? ms - new Date(ms).getTimezoneOffset() * 60_000 : ms);

/** "15:04:05Z", with the date unless it is today's and the year unless it is this one. */
export function formatTime(ms: number, nowMs: number, style: TimeStyle = {}): string {
  const then = isoInZone(ms, style.local);
  const today = isoInZone(nowMs, style.local);
  if (!/^\d/.test(then)) return 'out of range';
  const month = MONTHS[Number(then.slice(5, 7)) - 1];
  const year = today.startsWith(then.slice(0, 4)) ? '' : ` ${then.slice(0, 4)}`;
  if (style.dayTimeGroup && !style.local && style.precision !== 'ms') {
    const group = then.slice(8, 16).replace(/\D/g, '');
    return today.startsWith(then.slice(0, 7)) ? group : `${group} ${month}${year}`;
  }
  const time = then.slice(11, END_IN_ISO[style.precision ?? 'second']) + (style.local ? '' : 'Z');
  if (today.startsWith(then.slice(0, 10))) return time;
  return `${Number(then.slice(8, 10))} ${month}${year} ${time}`;
}

/** "4 Dec", in UTC */
export function formatDay(ms: number): string {
  const then = iso(ms);
  return `${Number(then.slice(8, 10))} ${MONTHS[Number(then.slice(5, 7)) - 1]}`;
}

/** "40 s", "12 min", "1 h 5 min", "14 h", "3 d" */
export function duration(ms: number): string {
  const seconds = Math.floor(Math.max(0, ms) / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (minutes < 1) return `${seconds} s`;
  if (hours < 1) return `${minutes} min`;
  if (hours < 3 && minutes % 60) return `${hours} h ${minutes % 60} min`;
  return hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} d`;
}

/** "12 min ago", "in 10 min" */
export function relative(ms: number, nowMs: number): string {
  if (Math.abs(ms - nowMs) < 2000) return 'now';
  return ms > nowMs ? `in ${duration(ms - nowMs)}` : `${duration(nowMs - ms)} ago`;
}
