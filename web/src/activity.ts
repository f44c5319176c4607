// SPDX-License-Identifier: Apache-2.0
// Tells x400-admin that a person is there. The page's own requests do not keep a session open.
import { effect, signal } from '@preact/signals';
import { call } from './api.ts';
import { signedIn } from './session.ts';

/** A third of the shortest idle limit. */
const EVERY_MS = 20_000;
/** Screen readers and dictation send clicks and input without a key or a pointer. */
const ACTS = ['keydown', 'pointerdown', 'wheel', 'click', 'input'];

/** The session is over, so no alarm will come, and nobody has touched the page since. */
export const endedUnnoticed = signal(false);
const tabs = new BroadcastChannel('noticed');
let toldAt = -Infinity;

function acted({ isTrusted }: Event): void {
  if (!isTrusted) return;
  if (endedUnnoticed.value) tabs.postMessage(null);
  endedUnnoticed.value = false;
  if (!signedIn.value || Math.abs(Date.now() - toldAt) < EVERY_MS) return;
  toldAt = Date.now();
  call('POST /session/activity').catch(() => (toldAt = -Infinity));
}

export function watchActivity(): void {
  for (const act of ACTS) addEventListener(act, acted, { capture: true, passive: true });
  tabs.onmessage = () => (endedUnnoticed.value = false);
  effect(() => {
    if (!signedIn.value) return;
    endedUnnoticed.value = false;
    return () => void (endedUnnoticed.value = true);
  });
}
