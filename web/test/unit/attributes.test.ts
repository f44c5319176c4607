// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { meaning, textWithUnit } from '../../src/pages/directory/values.ts';
import {
  addressOf,
  domainOf,
  partsOf,
  sampleOf,
} from '../../src/pages/directory/widgets/address.ts';
import { parseWeek, printWeek } from '../../src/pages/directory/widgets/week.ts';

void test('one of a unit is singular', () => {
  const shown = (value: number) =>
    ['messages', 'entries', 'octets/s', 's'].map((unit) =>
      textWithUnit(value, { type: 'integer', 'x-unit': unit } as Api.AttributeSchema),
    );
  assert.deepEqual(shown(1), ['1 message', '1 entry', '1 octet/s', '1 s']);
  assert.equal(shown(2)[0], '2 messages');
});

void test('the grid keeps every minute of a schedule', () => {
  const printed = {
    daily: 'daily',
    'Mon 8:07-12:00, tue 08:07-12:00,mon 13:00-14:00': 'mon-tue 08:07-12:00, mon 13:00-14:00',
    'sun 22:00-02:00': 'mon 00:00-02:00, sun 22:00-24:00',
    'sat-mon': 'mon, sat-sun',
  };
  for (const [text, expected] of Object.entries(printed))
    assert.equal(printWeek(parseWeek(text) ?? assert.fail(text)), expected);
  for (const wrong of ['', 'mon,', 'may', 'mon 24:00-01:00', 'mon 08:00-24:01'])
    assert.equal(parseWeek(wrong), undefined);
});

void test('the address builder leaves alone what it cannot show', () => {
  assert.equal(
    addressOf(partsOf('/S=Smith/PRMD=ACME/ADMD= /C=GB/') ?? {}),
    'C=GB; A= ; P=ACME; S=Smith',
  );
  for (const other of ['C=GB; DDA:x=y', '/OU=a/OU=b/', '/S=a$/b/', 'Smith'])
    assert.equal(partsOf(other), undefined);
});

void test('numbers in a larger unit', () => {
  assert.deepEqual(
    [
      meaning(600, 's'),
      meaning(100, 'min'),
      meaning(59, 's'),
      meaning(0, 'KiB'),
      meaning(NaN, 'd'),
    ],
    ['= 10 min', '≈ 1.7 h', '', '', ''],
  );
});

void test('from a space to an address in it, and back to its domain', () => {
  assert.equal(sampleOf('*'), 'C=ZZ; A= ; S=Anybody');
  assert.equal(sampleOf('X400:c=US;a=*;p=AC*;o=R%D'), 'C=US; A= ; P=ACX; O=RXD; S=Anybody');
  assert.equal(domainOf('/S=a$/C$=x/PRMD=A$/S/ADMD= /C=DK/'), 'C=DK; A= ; P=A/S');
});
