// SPDX-License-Identifier: Apache-2.0
// Asks x400d for the eight letters of those addresses that do not show them. Whatever displays such
// an address is drawn again when the answer comes.
import { signal, type Signal } from '@preact/signals';
import { userTable } from './address';
import { call } from './api';

const MOST = 2000;
const known = signal<Map<string, Signal<string | undefined>> | null>(null);

userTable.lettersOf = (address) => {
  const all = known.value;
  if (all && !all.has(address) && all.size < MOST && /\bC=/.test(address)) {
    const letters = signal<string | undefined>(undefined);
    all.set(address, letters);
    call('GET /v1/aftn/map', { query: { address } }).then(
      ({ there }) => (letters.value = there.rule === 'user' ? there.address : undefined),
      () => undefined, // The address is then shown without letters.
    );
  }
  return all?.get(address)?.value;
};

/** To be called when the configuration has changed. */
export function forgetUserLetters(hasTables: boolean): void {
  known.value = hasTables ? new Map() : null;
}
