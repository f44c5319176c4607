// SPDX-License-Identifier: Apache-2.0
// Shortcuts. Each has a description, from which the list of keys and the palette are made.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { preferences } from './preferences.ts';

/** By key as KeyboardEvent names it ("h", "Delete"), sequence ("g q") or chord ("Ctrl k"). */
export type Keys = Record<string, readonly [description: string, run: () => unknown]>;

const SEQUENCE_MS = 3000;
const layers: { current: Keys }[] = [];
let previous = { key: '', at: 0 };

/** While the component is shown. A later component wins over an earlier one. */
export function useKeys(keys: Keys): void {
  const layer = useRef(keys);
  layer.current = keys;
  useLayoutEffect(() => {
    layers.push(layer);
    return () => layers.splice(layers.indexOf(layer), 1);
  }, []);
}

export function activeKeys(): Keys {
  return Object.fromEntries(layers.flatMap((layer) => Object.entries(layer.current)));
}

function nameOfKey(event: KeyboardEvent): string {
  if (event.ctrlKey || event.metaKey) return `Ctrl ${event.key}`;
  const fields = 'input:not([type=checkbox]), textarea, select, [role=menu]';
  if (event.target instanceof Element && event.target.closest(fields)) return '';
  if (event.key.length === 1 && !preferences.value.singleKeys) return '';
  const continues = previous.key === 'g' && event.timeStamp - previous.at < SEQUENCE_MS;
  return continues ? `g ${event.key}` : event.key;
}

addEventListener('keydown', (event) => {
  if (event.defaultPrevented || event.altKey || document.querySelector('dialog:modal')) return;
  previous = { key: nameOfKey(event), at: event.timeStamp };
  const binding = activeKeys()[previous.key];
  if (!binding) return;
  event.preventDefault();
  binding[1]();
});
