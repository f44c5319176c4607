// SPDX-License-Identifier: Apache-2.0
// The manual pages, which mandoc has turned into HTML at build time.
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Finder, PageProps } from '../../pages';
import { useLoad } from '../../resource';
import { fragment } from '../../router';
import { Command, Empty, Loaded, PageHead, Tabs } from '../../ui';
import './help.css';

/** Set by tools/build-page. */
declare const MANUALS: string[];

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
    entry?.scrollIntoView({ block: 'center' });
    return () => entry?.classList.remove('manual-entry');
  }, [text, fragment.value]);
  return <article class="manual" ref={place} />;
}

export default function Help({ path: [name = 'x400d.8'] }: PageProps) {
  const manual = useLoad(name, async () => (MANUALS.includes(name) ? loadManual(name) : null));
  const tabs = MANUALS.map((id) => ({ id, label: id.replace(/\.\d$/, ''), href: `/help/${id}` }));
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
      <Tabs label="Manual pages" tabs={tabs} current={name} />
      <Loaded resource={manual}>
        {(text) =>
          text ? (
            <Manual text={text} />
          ) : (
            <Empty title="This manual page is not here" action={<Command>man -k x400</Command>} />
          )
        }
      </Loaded>
    </>
  );
}

let attributes: Element | null = null;

export const find: Finder = async (text) => {
  attributes ??= await loadManual(ATTRIBUTES);
  return [...(attributes?.querySelectorAll('dt[id]:not([id*="~"])') ?? [])]
    .filter(({ id }) => id.includes(text.toLowerCase().replaceAll(' ', '-')))
    .slice(0, 3)
    .map(({ id, nextElementSibling: explanation }) => ({
      kind: 'manual',
      title: id,
      detail: explanation?.textContent?.replace(/\s+/g, ' '),
      href: `/help/${ATTRIBUTES}#${id}`,
    }));
};
