// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clearedAlertsIn, openAlertsIn, soundsAlarm } from '../../src/alert-rows.ts';

const entry = (id: string, members: Partial<Api.Attention> = {}): Api.Attention => ({
  id,
  rule: id,
  level: 'look',
  headline: id,
  text: id,
  'since-ms': 1,
  count: 1,
  alarm: false,
  offers: [],
  ...members,
});
const rows = (...entries: Api.Attention[]) =>
  openAlertsIn(entries).map((row) => [row, ...row.parts].map(({ id }) => id).join('+'));
const part = entry('part', { 'part-of': 'fault', alarm: true });

void test('a part is inside its row, and is not lost if that row is not open', () => {
  const cleared = entry('fault', { level: 'solved' });
  assert.deepEqual(rows(part, entry('fault'), entry('other')), ['fault+part', 'other']);
  assert.deepEqual(rows(part), ['part']);
  assert.deepEqual(rows(part, cleared), ['part']);
  assert.equal(clearedAlertsIn([cleared, { ...part, level: 'solved' }]).length, 1);
});

void test('acknowledging a row silences its parts, but not the control position', () => {
  const sounds = (...entries: Api.Attention[]) => openAlertsIn(entries).some(soundsAlarm);
  assert.ok(!sounds(entry('fault')));
  assert.ok(sounds(entry('fault'), part));
  assert.ok(!sounds(entry('fault', { owner: 'otto' }), part));
  assert.ok(sounds(entry('aftn-alarm', { owner: 'otto', alarm: true })));
});
