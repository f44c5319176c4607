// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { duration, formatTime, relative, type TimeStyle } from '../../src/time.ts';

process.env.TZ = 'Europe/Paris';
const NOW = Date.parse('2026-12-17T15:30Z');
const shown = (time: string, style?: TimeStyle) => formatTime(Date.parse(time), NOW, style);

test('date and year are shown only if they differ', () => {
  assert.equal(shown('2026-12-17T15:04:05.099Z'), '15:04:05Z');
  assert.equal(shown('2026-12-07T15:04:05.099Z', { precision: 'ms' }), '7 Dec 15:04:05.099Z');
  assert.equal(shown('2025-12-17T15:04Z', { precision: 'minute' }), '17 Dec 2025 15:04Z');
  assert.equal(formatTime(2 ** 63, NOW), 'out of range');
});

test('local time has its own midnight and summer', () => {
  assert.equal(shown('2026-12-16T23:30Z', { local: true }), '00:30:00');
  assert.equal(shown('2026-07-01T12:00Z', { local: true }), '1 Jul 14:00:00');
});

test('DDHHMM names the month if it is another', () => {
  assert.equal(shown('2026-12-07T05:04Z', { dayTimeGroup: true }), '070504');
  assert.equal(shown('2026-11-07T05:04Z', { dayTimeGroup: true }), '070504 Nov');
});

test('durations', () => {
  const seconds = [-5, 59.9, 60, 3600, 3900, 47.9 * 3600, 48 * 3600];
  assert.equal(
    seconds.map((s) => duration(s * 1000)).join(),
    '0 s,59 s,1 min,1 h,1 h 5 min,47 h,2 d',
  );
  assert.deepEqual(
    [-60_000, 900, 600_000].map((ms) => relative(NOW + ms, NOW)),
    ['1 min ago', 'now', 'in 10 min'],
  );
});
