// SPDX-License-Identifier: Apache-2.0
// The guide and the manual pages, which have been turned into HTML at build time.
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Finder, PageProps } from '../../pages';
import { useLoad } from '../../resource';
import { fragment } from '../../router';
import { Command, Empty, Loaded, PageHead } from '../../ui';
import './help.css';

/** Set by tools/build-page. */
declare const HELP_PAGES: { name: string; title: string; part: string }[];

const ATTRIBUTES = 'x400-site.5';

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
    <nav class="help-contents" aria-label="Pages of the help">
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
            <kbd>?</kbd> lists the keys of a page
          </>
        }
      />
      <div class="help">
        <Loaded resource={manual}>
          {(text) =>
            text ? (
              <Manual text={text} />
            ) : (
              <Empty title="This page is not here" action={<Command>man -k x400</Command>} />
            )
          }
        </Loaded>
        <Contents current={name} />
      </div>
    </>
  );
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
  return [...entries, ...pages];
};
