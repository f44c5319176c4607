// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  domainOf,
  partyOf,
  personOf,
  shortAddress,
  userTable,
  withAddresses,
} from '../../src/address.ts';

const ANN = '/G=Ann/S=Smith/O=London/PRMD=ACME/ADMD= /C=GB/';
const SHOWN = 'G=Ann; S=Smith; O=London; P=ACME; A= ; C=GB';

void test('an address is shown so that it can be pasted back', () => {
  for (const [given, shown] of [
    [ANN, SHOWN],
    [SHOWN, SHOWN],
    ['/S=a/OU=team/OU=sales/O=x/ADMD=BT/C=GB/', 'S=a; O=x; OU1=sales; OU2=team; A=BT; C=GB'],
    ['/DD.RFC-822=a(u)b(a)x.org/ADMD= /C=GB/', 'DDA:RFC-822=a_b@x.org; A= ; C=GB'],
    ['/S=a$/b;c/O=x, C$=FR/ADMD= /C=GB/', 'S=a/b;;c; O=x, C$=FR; A= ; C=GB'],
    ['/S=Mueller*Müller/GQ=Jr/ADMD= /C=DE/', 'S=Mueller; Q=Jr; A= ; C=DE'],
    ['/o=Acme/cn=ann', '/o=Acme/cn=ann'],
    ['ann@example.org', 'ann@example.org'],
  ])
    assert.equal(shortAddress(given), shown);
});

void test('a person and a domain are taken from either form', () => {
  assert.deepEqual([ANN, SHOWN].map(personOf), ['Ann Smith', 'Ann Smith']);
  assert.deepEqual([ANN, SHOWN].map(domainOf), ['London, ACME, GB', 'London, ACME, GB']);
  assert.equal(personOf('/DD.RFC-822=ann(a)x.org/ADMD= /C=GB/'), 'ann@x.org');
  assert.equal(personOf('/OU=BAAAZPZX/O=AFTN/PRMD=BA/ADMD=ICAO/C=XX/'), 'BAAAZPZX');
  assert.equal(personOf('/OU=RESEARCH/O=x/ADMD= /C=GB/'), 'O=x; OU1=RESEARCH; A= ; C=GB');
});

void test('in a text only the addresses change', () => {
  const rest = '[/PRMD=ACME/ADMD= /C=GB/;EX1.1] over /o=Acme/cn=to Paris, see /etc/x400d/';
  assert.equal(withAddresses(`${ANN} to ${ANN}: ${rest}`), `${SHOWN} to ${SHOWN}: ${rest}`);
});

void test('an address that only carries an Internet address is shown as that', () => {
  assert.equal(partyOf('/DD.RFC-822=a(u)b(a)x.org/O=Gate/ADMD= /C=GB/'), 'a_b@x.org');
  const named = 'DDA:RFC-822=a@x.org; S=Smith; A= ; C=GB';
  assert.equal(partyOf(named), named);
});

void test('letters from a user table come before a name', () => {
  userTable.lettersOf = () => 'IUTAANNX';
  const shown = [ANN, '/CN=IUTAANNX/O=x/ADMD= /C=GB/', '/O=x/ADMD= /C=GB/'].map(personOf);
  delete userTable.lettersOf;
  assert.deepEqual(shown, ['IUTAANNX (Ann Smith)', 'IUTAANNX', 'IUTAANNX']);
});
