// SPDX-License-Identifier: Apache-2.0
import { computed } from '@preact/signals';
import { Fragment } from 'preact';
import { useEffect } from 'preact/hooks';
import { count } from '../format';
import { live } from '../live';
import { PAGES } from '../pages';
import { segments } from '../router';
import { State } from '../ui';

/** Events have their own count. */
export const unsolved = computed(() =>
  live.attention.value.filter((problem) => problem.level !== 'solved' && problem.rule !== 'events'),
);

const anyStopped = (problems: Api.Attention[]) => problems.some(({ level }) => level === 'stopped');

function Alarm({ n, bad }: { n: number; bad: boolean }) {
  return n ? <State tone={bad ? 'bad' : 'warn'}>{count(n)}</State> : null;
}

function Count({ path }: { path: string }) {
  switch (path) {
    case 'now':
      return <Alarm n={unsolved.value.length} bad={anyStopped(unsolved.value)} />;
    case 'connectors': {
      const problems = unsolved.value.filter(
        ({ object }) => object && live.connectorsByDn.value[object],
      );
      return (
        <Alarm n={new Set(problems.map(({ object }) => object)).size} bad={anyStopped(problems)} />
      );
    }
    case 'gateways': {
      const problems = unsolved.value.filter(({ rule }) => rule.startsWith('gateway-'));
      return <Alarm n={problems.length} bad={anyStopped(problems)} />;
    }
    case 'aftn': {
      const problems = unsolved.value.filter(({ rule }) => rule.startsWith('aftn-'));
      return <Alarm n={problems.reduce((sum, m) => sum + m.count, 0)} bad={anyStopped(problems)} />;
    }
    case 'queue': {
      const queued = live.status.value?.queued;
      return queued ? <span class="dim">{count(queued)}</span> : null;
    }
    case 'events': {
      const { errors = 0, warnings = 0 } = live.status.value?.unacknowledged ?? {};
      // A rejected change has done nothing, and its author has been told why.
      const rejected = live.status.value?.unacknowledged?.['rejected-changes'] ?? 0;
      return <Alarm n={errors + warnings - rejected} bad={errors > 0} />;
    }
    default:
      return null;
  }
}

/** The headings of the navigation, each by the page with which its group begins. */
const HEADINGS: Record<string, string> = {
  track: 'Mail',
  people: 'Configuration',
  cluster: 'System',
};

export function Navigation() {
  // On a narrow screen it is one line that scrolls.
  useEffect(() => {
    const link = document.querySelector<HTMLElement>('.frame-pages [aria-current]');
    link?.parentElement?.scrollTo({ left: link.offsetLeft - 120 });
  }, [segments.value[0]]);
  return (
    <nav class="frame-pages" aria-label="Pages">
      {PAGES.map(({ path, title }) => (
        <Fragment key={path}>
          {HEADINGS[path] && <small class="frame-group">{HEADINGS[path]}</small>}
          <a href={`/${path}`} aria-current={segments.value[0] === path ? 'page' : undefined}>
            {title} <Count path={path} />
          </a>
        </Fragment>
      ))}
    </nav>
  );
}
