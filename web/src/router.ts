// SPDX-License-Identifier: Apache-2.0
// The URL is the state of a page. Plain <a href> links are followed without loading anew.
import { computed, signal } from '@preact/signals';
import { withQuery, type Query } from './format.ts';

export const url = signal(new URL(location.href));

function decode(part: string): string {
  try {
    return decodeURIComponent(part.replace(/^(\.\.?)%20$/, '$1')); // see encodeSegment()
  } catch {
    return part;
  }
}

/** /connectors/to%20Paris is ['connectors', 'to Paris']. */
export const segments = computed(() => url.value.pathname.split('/').filter(Boolean).map(decode));
export const fragment = computed(() => decode(url.value.hash.slice(1)));
/** Large type and no controls. */
export const wall = computed(() => url.value.searchParams.has('wall'));

/** A parameter of the URL, or "". */
export const param = (name: string): string => url.value.searchParams.get(name) ?? '';

export function navigate(to: string, { replace = false } = {}): void {
  const next = new URL(to, location.href);
  if (replace || next.href === location.href) history.replaceState(history.state, '', next);
  else history.pushState('inside', '', next);
  url.value = next;
}

/** This URL with some parameters changed; null or "" removes one. */
export function withParams(changes: Query): string {
  const { pathname, searchParams } = url.value;
  return withQuery(pathname, { ...Object.fromEntries(searchParams), wall: wall.value, ...changes });
}

export function setParams(changes: Query, { replace = false } = {}): void {
  navigate(withParams(changes), { replace });
}

/** Never leaves the Administrator. */
export function back(): void {
  if (history.state === 'inside') history.back();
}

addEventListener('popstate', () => (url.value = new URL(location.href)));
addEventListener('click', (event) => {
  const link = event.target instanceof Element ? event.target.closest('a[href]') : null;
  if (!link || event.defaultPrevented || link.matches('[download], [target]')) return;
  if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  const to = new URL(link.getAttribute('href') ?? '', location.href);
  if (to.origin !== location.origin) return;
  event.preventDefault();
  navigate(to.href);
});
