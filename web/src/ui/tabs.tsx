// SPDX-License-Identifier: Apache-2.0
import { count } from '../format';
import { Shape, type Tone } from './state';

export interface Tab {
  id: string;
  label: string;
  href: string;
  count?: number;
  /** Marks it, as for an error on that tab. */
  tone?: Tone;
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
    <nav class="tabs" aria-label={label}>
      {tabs.map((tab) => (
        <a key={tab.id} href={tab.href} aria-current={tab.id === current}>
          {tab.label}
          {tab.count !== undefined && (
            <>
              {' '}
              <span class="badge">{count(tab.count)}</span>
            </>
          )}
          {tab.tone && (
            <span role="img" aria-label="marked">
              <Shape tone={tab.tone} />
            </span>
          )}
        </a>
      ))}
    </nav>
  );
}
