// SPDX-License-Identifier: Apache-2.0
import { count } from '../format.ts';
import { Shape, type Tone } from './state.tsx';

export interface Tab {
  id: string;
  label: string;
  href: string;
  count?: number;
  /** Marks it, as for an error on that tab. */
  tone?: Tone;
}

/** More tabs than this do not fit into one row of a small screen, unless they move together. */
const ROOMY_MOST = 9;
const SHORT_MOST = 14;

/** Where the row is crowded, only the last word of a long label is seen. */
function Label({ text }: { text: string }) {
  const last = text.length > SHORT_MOST ? text.lastIndexOf(' ') + 1 : 0;
  return (
    <span>
      {last > 0 && <span class="tabs-spare">{text.slice(0, last)}</span>}
      {text.slice(last)}
    </span>
  );
}

/** Links, because each tab has its URL. */
export function Tabs({
  label,
  tabs,
  current,
}: {
  label: string;
  tabs: readonly Tab[];
  current: string;
}) {
  return (
    <nav class={tabs.length > ROOMY_MOST ? 'tabs crowded' : 'tabs'} aria-label={label}>
      {tabs.map((tab) => (
        <a key={tab.id} href={tab.href} aria-current={tab.id === current}>
          <Label text={tab.label} />
          {tab.count !== undefined && (
            <>
              {' '}
              <span class="badge">{count(tab.count)}</span>
            </>
          )}
          {tab.tone && (
            <span role="img" aria-label="needs attention">
              <Shape tone={tab.tone} />
            </span>
          )}
        </a>
      ))}
    </nav>
  );
}
