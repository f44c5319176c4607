// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { encodePath, nameOf, plural, size, withQuery } from '../../src/format.ts';
import { csv, shellCommand, visible } from '../../src/text.ts';

test('control characters and direction marks become visible, scripts stay', () => {
  assert.equal(
    visible('a\0\x1b\x85\u202e\u2066\u061c\n'),
    'a‹U+0000›‹U+001B›‹U+0085›‹U+202E›‹U+2066›‹U+061C›‹U+000A›',
  );
  assert.equal(visible('a\r\n\tb\rc', true), 'a\n\tb‹U+000D›c');
  assert.equal(visible('Gdańsk שלום 👩\u200d✈'), 'Gdańsk שלום 👩\u200d✈');
});

test('no cell of a CSV file is a formula', () => {
  for (const formula of ['=1+1', '+1', '-1', '@SUM(A1)', '  =1', '＝1'])
    assert.equal(csv([[formula]]), `"'${formula}"\r\n`);
  assert.equal(csv([['\t=1', 'a;=1']]), `"‹U+0009›=1","a;'=1"\r\n`);
  assert.equal(
    csv([[-1, null, 'a",b'], ['C=GB; A= ; P=X']]),
    '-1,,"a"",b"\r\n"C=GB; A= ; P=X"\r\n',
  );
});

test('a shell gets the words of a command back', () => {
  const words = ['', 'to Paris', "it's", '$HOME `echo`', '*', '~', "a\\n\n'\x1b\u202e1"];
  const command = shellCommand(['printf', '%s|', ...words]);
  assert.equal(visible(command), command);
  const env = { PATH: process.env.PATH, LC_ALL: 'C.UTF-8' };
  assert.equal(
    execFileSync('bash', ['--norc', '-c', command], { env }).toString(),
    `${words.join('|')}|`,
  );
});

test('numbers and sizes', () => {
  assert.deepEqual(
    [0, 1, 10006].map((n) => plural(n, 'item')),
    ['0 items', '1 item', '10,006 items'],
  );
  assert.deepEqual([0, 1536, 2 ** 20 - 1, 41.2 * 2 ** 30, 2 ** 41].map(size), [
    '0 B',
    '1.5 KiB',
    '1 MiB',
    '41 GiB',
    '2 TiB',
  ]);
});

test('names in URLs', () => {
  assert.equal(nameOf('/o=Acme/cn=a=b c'), 'a=b c');
  assert.equal(encodePath('/o=A?/cn=#%2F'), '/o=A%3F/cn=%23%252F');
  assert.equal(
    withQuery('/a', { q: 'to:b&c+', n: 0, no: false, none: null, empty: '' }),
    '/a?q=to:b%26c%2B&n=0',
  );
});
