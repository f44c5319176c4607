// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstActivity, roundTop, stairs, withoutGaps } from '../../src/ui/plot-scale.ts';
import { timeTicks } from '../../src/ui/plot-ticks.ts';

void test('the axis ends at a round number that no value exceeds', () => {
  assert.deepEqual(
    [null, 0, 3, 10, 11, 801, 10_006].map((value) => roundTop([value])),
    [2, 2, 4, 10, 20, 1000, 20_000],
  );
});

void test('an unknown value leaves a gap', () => {
  assert.equal(stairs([0, 2, null, 1], 2), 'M0 100V100H25V0H50M75 50V50H100');
  assert.equal(stairs([1, null], 2, true), 'M0 100V50H50V100Z');
});

void test('a level stays as it was while it is not sampled', () => {
  assert.deepEqual(withoutGaps([null, 5, null, 3, null], 9), [5, 5, 5, 3, 3]);
  assert.deepEqual(withoutGaps([null, null], 9), [9, 9]);
});

void test('the time axis has a few round labels, in the zone of the reader', () => {
  const labels = (from: string, to: string, zoneMs = 0) =>
    timeTicks(Date.parse(`2026-12-${from}Z`), Date.parse(`2026-12-${to}Z`), 5, zoneMs).ticks.map(
      (ms) => new Date(ms + zoneMs).toISOString().slice(8, 16),
    );
  assert.deepEqual(labels('04T10:03', '04T10:13'), [
    '04T10:03',
    '04T10:06',
    '04T10:09',
    '04T10:12',
  ]);
  assert.deepEqual(labels('04T10:03', '04T11:03'), [
    '04T10:15',
    '04T10:30',
    '04T10:45',
    '04T11:00',
  ]);
  assert.deepEqual(labels('04T10:03', '04T16:03', 19_800_000), [
    '04T16:00',
    '04T18:00',
    '04T20:00',
  ]);
  assert.deepEqual(labels('04T10:03', '07T10:03'), ['05T00:00', '06T00:00', '07T00:00']);
});

void test('a plot may begin where the first of its lines rises', () => {
  assert.equal(firstActivity([[0, 0, 3], [null, 1, 0], []]), 1);
  assert.equal(firstActivity([[0, null]]), undefined);
});
