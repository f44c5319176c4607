// SPDX-License-Identifier: Apache-2.0
// What the palette offers for a text.
import { call } from '../api.ts';
import { nameOf, withQuery } from '../format.ts';
import { activeKeys } from '../keys.ts';
import { connectorHref, live } from '../live.ts';
import { PAGES, type Finder, type Found } from '../pages.ts';
import { objectHref } from '../pages/connectors/links.ts';
import { quoteValue, type MenuItem } from '../ui/index.ts';

const TYPING_MS = 120;

/** By the form of the text alone. */
function recognise(text: string): Found[] {
  if (/^\s*(message-id:\s*)?<[^<>]+@[^<>]+>\s*$/i.test(text))
    return [
      {
        kind: 'track',
        title: 'What happened to this message?',
        href: withQuery('/track', { q: text }),
      },
    ];
  if (/^\d{1,5}$/.test(text))
    return [
      { kind: 'event', title: `What does event ${text} mean?`, href: `/events/number/${text}` },
    ];
  if (/^\d{15,20}$/.test(text))
    return [{ kind: 'queue', title: `Item ${text}`, href: `/queue/${text}` }];
  if (/^\[.*;.*\]$/.test(text))
    return [
      {
        kind: 'track',
        title: 'What happened to this message?',
        href: withQuery('/track', { id: text }),
      },
    ];
  if (/(^|[/;,])\s*C\s*=/i.test(text))
    return [
      {
        kind: 'route',
        title: 'Where would this address go?',
        href: withQuery('/route', { to: text }),
      },
    ];
  if (/^\/o=/.test(text)) return [{ kind: 'object', title: nameOf(text), href: objectHref(text) }];
  return [];
}

export function findAtOnce(text: string, commands: readonly MenuItem[]): Found[] {
  const pages = PAGES.map(({ title, path }) => ({ kind: 'page', title, href: `/${path}` }));
  if (!text) return pages;
  const named: Found[] = [
    ...pages,
    ...Object.keys(live.connectorsByDn.peek()).map((dn) => ({
      kind: 'connector',
      title: nameOf(dn),
      href: connectorHref(dn),
    })),
    ...commands.map(({ label, run }) => ({ kind: 'command', title: label, run })),
    ...Object.entries(activeKeys())
      .filter(([key]) => !key.includes(' '))
      .map(([key, [title, run]]) => ({ kind: `key ${key}`, title, run })),
  ];
  const words = text.toLowerCase().split(/\s+/);
  const fits = ({ title }: Found) =>
    words.every((word) => ` ${title.toLowerCase()}`.includes(` ${word}`));
  return [...recognise(text), ...named.filter(fits)];
}

const findObjects: Finder = async (search, signal) => {
  const { items } = await call('GET /v1/directory', { query: { search, limit: 6 }, signal });
  return items.map(({ dn, class: kind }) => ({
    kind: kind ?? 'container',
    title: nameOf(dn),
    detail: dn,
    href: objectHref(dn),
  }));
};

/** Track comes first, so that Enter after a subject finds its message. */
const SEARCHED = ['track', 'queue', 'events', 'archive'];

const offerSearches: Finder = (text) =>
  SEARCHED.flatMap((wanted) => PAGES.filter(({ path }) => path === wanted)).map(
    ({ path, title }) => ({
      kind: 'search',
      title: `Search in ${title}`,
      detail: text,
      href: withQuery(`/${path}`, { q: quoteValue(text) }),
    }),
  );

/** A finder that fails only finds nothing. */
export async function findInMta(text: string, signal: AbortSignal): Promise<Found[]> {
  await new Promise((resolve) => setTimeout(resolve, TYPING_MS));
  signal.throwIfAborted();
  const results = await Promise.allSettled([
    findObjects(text, signal),
    ...PAGES.map(async (page) => (await page.load()).find?.(text, signal) ?? []),
    offerSearches(text, signal),
  ]);
  // The guide has most words somewhere, so it must not take Enter away from a search.
  return results
    .flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
    .sort((a, b) => Number(a.kind === 'guide') - Number(b.kind === 'guide'));
}
