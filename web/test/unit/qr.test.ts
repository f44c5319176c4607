// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { qrCode } from '../../src/qr.ts';

const digest = (text: string) =>
  createHash('sha256')
    .update(Uint8Array.from(qrCode(text).flat(), Number))
    .digest('hex')
    .slice(0, 16);

test('the modules are those of python-qrcode for version 6, level L, mask 0', () => {
  assert.equal(digest('otpauth://totp/ann?secret=GEZDGNBVGY3TQOJQ'), 'c37b3afafc72b3e7');
  assert.equal(digest('é'.repeat(67)), '05c6ca7be5846da7');
  assert.throws(() => qrCode('x'.repeat(135)), RangeError);
});
