// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergePatch } from '../../src/merge.ts';
import {
  quoteValue,
  suggest,
  terms,
  termValue,
  toggleTerm,
  withTerm,
} from '../../src/ui/filter-terms.ts';
import { keepOrder, sortRows } from '../../src/ui/grid-order.ts';

test('a merge patch changes a copy, and only what it names', () => {
  const before = { same: { a: 1 }, other: { a: 1, b: 2 }, list: [1, 2] };
  const after = mergePatch(before, {
    other: { a: null, c: { d: null } },
    list: [3],
  }) as typeof before;
  assert.deepEqual(after, { same: { a: 1 }, other: { b: 2, c: {} }, list: [3] });
  assert.equal(after.same, before.same);
  assert.deepEqual(before.other, { a: 1, b: 2 });
  assert.equal(
    Object.getPrototypeOf(mergePatch({}, JSON.parse('{"__proto__": {"a": 1}}'))),
    Object.prototype,
  );
});

/** A letter is a row; a capital one is gone. */
function kept(shown: string, fresh: string): string {
  const linesOf = (ids: string) => [...ids].map((id) => ({ id, row: id }));
  const { lines, waiting } = keepOrder(linesOf(shown), linesOf(fresh));
  return `${lines.map(({ id, gone }) => (gone ? id.toUpperCase() : id)).join('')}+${waiting}`;
}

test('rows keep their places', () => {
  assert.equal(kept('', 'abc'), 'abc+0');
  assert.equal(kept('abc', 'cba'), 'abc+0');
  assert.equal(kept('abc', 'xaycz'), 'aBcz+2');
  assert.equal(kept('abc', ''), 'ABC+0');
  assert.equal(kept('a', 'xy'), 'A+2');
  assert.equal(kept('abc', 'cd'), 'ABc+1');
});

test('rows are sorted as people count', () => {
  const keys = { name: (row: string) => row, length: (row: string) => row.length };
  assert.deepEqual(sortRows(['B', 'a10', 'a9'], 'name', keys), ['a9', 'a10', 'B']);
  assert.deepEqual(sortRows(['B', 'a10', 'a9'], '-length', keys), ['a10', 'a9', 'B']);
  assert.deepEqual(sortRows(['b', 'a'], 'constructor', keys), ['b', 'a']);
});

test('editing a filter leaves quoted text alone', () => {
  const quoted = `to:${quoteValue('a" state:held \\')}`;
  assert.deepEqual(terms(` ${quoted}  x "open end`), [quoted, 'x', '"open end']);
  assert.equal(termValue(quoted, 'state'), '');
  assert.equal(withTerm(`state:held ${quoted}`, 'state', 'ready'), `${quoted} state:ready`);
  assert.equal(toggleTerm(toggleTerm(quoted, 'state:held'), 'state:held'), quoted);
  assert.equal(quoteValue('-x'), '"-x"');
});

test('suggestions continue the last term', () => {
  const fields: Api.FilterField[] = [
    { name: 'state', type: 'word', words: ['held', 'ready'], description: '' },
    { name: 'size', type: 'size', words: [], description: '' },
  ];
  const offered = (text: string) => suggest(text, fields).map(({ filter }) => filter);
  assert.deepEqual(offered('x -s'), ['x -state:', 'x -size>']);
  assert.deepEqual(offered('state:held,r'), ['state:held,ready ']);
  for (const text of ['state:held', 'to:"a s', 'colour:']) assert.deepEqual(offered(text), []);
});
