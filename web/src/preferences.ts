// SPDX-License-Identifier: Apache-2.0
// Kept in the browser, and the same in all its tabs.
import { effect, signal } from '@preact/signals';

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

function stored(): Preferences {
  try {
    return { ...DEFAULTS, ...(JSON.parse(localStorage.getItem('preferences') ?? '{}') as object) };
  } catch {
    return DEFAULTS;
  }
}

export const preferences = signal(stored());

export function prefer(changes: Partial<Preferences>): void {
  preferences.value = { ...preferences.value, ...changes };
  try {
    localStorage.setItem('preferences', JSON.stringify(preferences.value));
  } catch {
    // Without storage they last as long as the tab.
  }
}

addEventListener('storage', () => (preferences.value = stored()));
effect(() => {
  document.documentElement.dataset.theme = preferences.value.theme;
});
