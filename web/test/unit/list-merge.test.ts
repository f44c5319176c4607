// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergeLists } from '../../src/pages/directory/list-merge.ts';

test('two edits of a list are joined unless they contradict each other', () => {
  for (const [then, theirs, yours, merged] of [
    ['ab', 'abc', 'abd', 'abcd'],
    ['ab', 'abc', 'abc', 'abc'],
    ['abc', 'bc', 'abd', 'bd'],
    ['ab', 'b', 'b', 'b'],
    ['', 'a', 'b', 'ab'],
    ['ab', 'abc', 'ba', 'bac'],
    ['abc', 'bac', 'acb', undefined],
  ] as const)
    assert.equal(mergeLists([...then], [...theirs], [...yours])?.join(''), merged);

  const at = (cost: number) => [{ space: 'C=FR', cost }];
  assert.deepEqual(mergeLists(at(1), at(2), [...at(1), { space: 'C=CH' }]), [
    ...at(2),
    { space: 'C=CH' },
  ]);
  assert.equal(mergeLists(at(1), at(2), at(3)), undefined);
  assert.equal(mergeLists(at(1), [], at(3)), undefined);
});
