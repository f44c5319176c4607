// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { roundTop, stairs } from '../../src/ui/plot-scale';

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
