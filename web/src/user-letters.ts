// SPDX-License-Identifier: Apache-2.0
// Looks up the AFTN address of O/R addresses that do not contain it. Components that display such
// an address are rendered again when x400d responds.
import { signal, type Signal } from '@preact/signals';
import { userTable } from './address.ts';
import { call } from './api.ts';

const MAX_CACHED = 2000;
const known = signal<Map<string, Signal<string | undefined>> | null>(null);

userTable.lettersOf = (address) => {
  const all = known.value;
  if (!all) return undefined;
  if (!all.has(address) && all.size < MAX_CACHED && /\bC=/.test(address)) {
    const letters = signal<string | undefined>(undefined);
    all.set(address, letters);
    call('GET /v1/aftn/map', { query: { address } }).then(
      ({ there }) => (letters.value = there.rule === 'user' ? there.address : undefined),
      () => undefined, // On failure, only the O/R address is shown.
    );
  }
  return all.get(address)?.value;
};

/** Clears the cache. Call this when the configuration has changed. */
export function forgetUserLetters(hasTables: boolean): void {
  known.value = hasTables ? new Map() : null;
}
