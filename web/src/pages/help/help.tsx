// SPDX-License-Identifier: Apache-2.0
// The guide and the manual pages, which have been turned into HTML at build time.
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Finder, Found, PageProps } from '../../pages.ts';
import { useLoad } from '../../resource.ts';
import { fragment } from '../../router.ts';
import { Command, Empty, Loaded, PageHead } from '../../ui/index.ts';
import './help.css';

/** Set by tools/build-page. */
declare const HELP_PAGES: { name: string; title: string; part: string }[];

const ATTRIBUTES = 'x400-site.5';
const SHEETS = 'x400-sheet.5';

/** XMLHttpRequest parses the file itself; the CSP allows no way from a string to markup. */
function loadManual(name: string): Promise<Element | null> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open('GET', `/${name}.html`);
    request.responseType = 'document';
    request.onload = () => resolve(request.responseXML?.querySelector('.manual-text') ?? null);
    request.onerror = () => reject(new Error('The manual could not be loaded.'));
    request.send();
  });
}

function Manual({ text }: { text: Element }) {
  const place = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    place.current?.replaceChildren(text);
    const entry = document.getElementById(fragment.value);
    entry?.classList.add('manual-entry');
    (entry ?? place.current?.closest('main')?.firstElementChild)?.scrollIntoView({
      block: 'center',
    });
    return () => entry?.classList.remove('manual-entry');
  }, [text, fragment.value]);
  return <article class="manual" ref={place} />;
}

function Contents({ current }: { current: string }) {
  const parts = [...new Set(HELP_PAGES.map(({ part }) => part))];
  return (
    <nav class="help-contents" aria-label="Help pages">
      {parts.map((part) => (
        <section key={part}>
          <h2>{part}</h2>
          {HELP_PAGES.filter((page) => page.part === part).map(({ name, title }) => (
            <a
              key={name}
              href={`/help/${name}`}
              aria-current={name === current ? 'page' : undefined}
            >
              {title}
            </a>
          ))}
        </section>
      ))}
    </nav>
  );
}

export default function Help({ path: [name = HELP_PAGES[0]?.name ?? ''] }: PageProps) {
  const isHere = HELP_PAGES.some((page) => page.name === name);
  const manual = useLoad(name, async () => (isHere ? loadManual(name) : null));
  return (
    <>
      <PageHead
        title="Help"
        note={
          <>
            <kbd>?</kbd> shows the keyboard shortcuts for the current page
          </>
        }
      />
      <div class="help">
        <Loaded resource={manual}>
          {(text) =>
            text ? (
              <Manual text={text} />
            ) : (
              <Empty title="Help page not found" action={<Command>man -k x400</Command>} />
            )
          }
        </Loaded>
        <Contents current={name} />
      </div>
    </>
  );
}

interface Passage {
  title: string;
  page: string;
  href: string;
  /** In small letters, with its heading. */
  text: string;
}

/** The parts of a page, each from a heading to the next. */
async function passagesOf({ name, title: page }: (typeof HELP_PAGES)[number]): Promise<Passage[]> {
  const passages: Passage[] = [];
  const manual = await loadManual(name);
  for (const part of manual?.querySelectorAll('h2, h3, h4, p, li, td, dd') ?? []) {
    const text = part.textContent ?? '';
    if (part instanceof HTMLHeadingElement)
      passages.push({ title: text, page, href: `/help/${name}#${part.id}`, text: '' });
    const last = passages.at(-1);
    if (last) last.text += ` ${text.toLowerCase().replace(/\s+/g, ' ')}`;
  }
  return passages;
}

let guide: Passage[] | undefined;

/** Passages that have all the words. A word counts most in a heading, and then by how often it is there. */
async function findInGuide(text: string): Promise<Found[]> {
  if (text.length < 3) return [];
  const pages = HELP_PAGES.filter(({ name, part }) => part !== 'Manual pages' || name === SHEETS);
  guide ??= (await Promise.all(pages.map(passagesOf))).flat();
  const words = text.toLowerCase().split(/\s+/);
  const times = (where: string, word: string) => where.split(` ${word}`).length - 1;
  const weight = ({ title, text }: Passage) =>
    words.reduce(
      (sum, word) =>
        sum + 10 * times(` ${title.toLowerCase()}`, word) + Math.min(4, times(text, word)),
      0,
    );
  return guide
    .filter((passage) => words.every((word) => times(passage.text, word)))
    .sort((a, b) => weight(b) - weight(a))
    .slice(0, 3)
    .map(({ title, page, href }) => ({ kind: 'guide', title, detail: page, href }));
}

let attributes: Element | null = null;

export const find: Finder = async (text) => {
  attributes ??= await loadManual(ATTRIBUTES);
  const pages = HELP_PAGES.filter(({ title }) => title.toLowerCase().includes(text.toLowerCase()))
    .slice(0, 2)
    .map(({ name, title }) => ({ kind: 'help', title, href: `/help/${name}` }));
  const entries = [...(attributes?.querySelectorAll('dt[id]:not([id*="~"])') ?? [])]
    .filter(({ id }) => id.includes(text.toLowerCase().replaceAll(' ', '-')))
    .slice(0, 3)
    .map(({ id, nextElementSibling: explanation }) => ({
      kind: 'manual',
      title: id,
      detail: explanation?.textContent?.replace(/\s+/g, ' '),
      href: `/help/${ATTRIBUTES}#${id}`,
    }));
  return [...entries, ...pages, ...(await findInGuide(text))];
};
