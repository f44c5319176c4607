// SPDX-License-Identifier: Apache-2.0
// Kept with the account. The browser remembers only the theme of its sign-in page.
import { computed, effect, signal, untracked } from '@preact/signals';
import { call } from './api.ts';
import { recoveries } from './live.ts';
import { session, signedIn } from './session.ts';

export interface Preferences {
  theme: 'system' | 'light' | 'dark';
  localTime: boolean;
  dayTimeGroup: boolean;
  singleKeys: boolean;
  sound: boolean;
}

const DEFAULTS: Preferences = {
  theme: 'system',
  localTime: false,
  dayTimeGroup: false,
  singleKeys: true,
  sound: false,
};

type Changes = Partial<Preferences>;

function storedTheme(): Preferences['theme'] {
  try {
    const theme = localStorage.getItem('theme');
    return theme === 'light' || theme === 'dark' ? theme : 'system';
  } catch {
    return 'system';
  }
}

const browserTheme = signal(storedTheme());
const tabs = new BroadcastChannel('preferences');
/** They hold at once, and wait here while x400d cannot store them. */
export const unsaved = signal<Changes | null>(null);
let saving = false;

export const preferences = computed<Preferences>(() => ({
  ...DEFAULTS,
  theme: browserTheme.value,
  ...session.value?.account?.preferences,
  ...unsaved.value,
}));

function adopt(account: Console.Account | null): void {
  if (session.value && account?.account === session.value.account?.account)
    session.value = { ...session.value, account };
}

/** One request at a time, so that the last choice is the one that stays. */
async function save(): Promise<void> {
  const body = unsaved.value;
  if (saving || !body) return;
  saving = true;
  const answer = await call('PATCH /preferences', { body }).catch(() => null);
  saving = false;
  if (!answer) return;
  adopt(answer.account);
  tabs.postMessage(answer.account);
  if (unsaved.value === body) unsaved.value = null;
  else await save();
}

export function prefer(changes: Changes): void {
  unsaved.value = { ...unsaved.value, ...changes };
  void save();
}

/** Before sign-in, and for accounts that have chosen none. */
export function setBrowserTheme(theme: Preferences['theme']): void {
  browserTheme.value = theme;
  try {
    localStorage.setItem('theme', theme);
  } catch {
    // Without storage it lasts as long as the tab.
  }
}

tabs.onmessage = ({ data }: MessageEvent<Console.Account | null>) => adopt(data);
effect(() => {
  if (recoveries.value > 0 && signedIn.value) void untracked(save);
});
effect(() => {
  document.documentElement.dataset.theme = preferences.value.theme;
});
