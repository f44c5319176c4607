// SPDX-License-Identifier: Apache-2.0
import { Fragment } from 'preact';
import { useEffect } from 'preact/hooks';
import { toneOf } from '../alert-rows.ts';
import { activeAlerts } from '../alerts.ts';
import { useFeatures } from '../features.ts';
import { count } from '../format.ts';
import { live } from '../live.ts';
import { PAGES, UNDER_SETTINGS } from '../pages.ts';
import { segments } from '../router.ts';
import { State } from '../ui/index.ts';

const anyBad = (alerts: Api.Attention[]) => alerts.some((alert) => toneOf(alert) === 'bad');

function Alarm({ n, bad }: { n: number; bad: boolean }) {
  return n ? <State tone={bad ? 'bad' : 'warn'}>{count(n)}</State> : null;
}

function Count({ path }: { path: string }) {
  switch (path) {
    case 'now':
      return <Alarm n={activeAlerts.value.length} bad={anyBad(activeAlerts.value)} />;
    case 'connectors': {
      const alerts = activeAlerts.value.filter(
        ({ object }) => object && live.connectorsByDn.value[object],
      );
      return <Alarm n={new Set(alerts.map(({ object }) => object)).size} bad={anyBad(alerts)} />;
    }
    case 'gateways': {
      const alerts = activeAlerts.value.filter(({ rule }) => rule.startsWith('gateway-'));
      return <Alarm n={alerts.length} bad={anyBad(alerts)} />;
    }
    case 'aftn': {
      const alerts = activeAlerts.value.filter(({ rule }) => rule.startsWith('aftn-'));
      return <Alarm n={alerts.reduce((sum, m) => sum + m.count, 0)} bad={anyBad(alerts)} />;
    }
    case 'queue': {
      const queued = live.status.value?.queued;
      return queued ? <span class="dim">{count(queued)}</span> : null;
    }
    case 'events': {
      const { errors = 0, warnings = 0, bounces = 0 } = live.status.value?.unacknowledged ?? {};
      // Rejected changes are not counted: they had no effect, and their author saw the error.
      const rejected = live.status.value?.unacknowledged?.['rejected-changes'] ?? 0;
      return <Alarm n={errors + warnings - rejected - bounces} bad={errors > 0} />;
    }
    default:
      return null;
  }
}

/** The headings of the navigation, each by the page with which its group begins. */
const HEADINGS: Record<string, string> = {
  track: 'Mail',
  people: 'Configuration',
};

export function Navigation() {
  const [current = ''] = segments.value;
  const { has } = useFeatures();
  const inSettings = ['settings', ...UNDER_SETTINGS].includes(current);
  const shown = PAGES.filter(({ path }) => {
    if (UNDER_SETTINGS.includes(path)) return inSettings;
    return path === current || (has[path] ?? true);
  });
  // On a narrow screen the menu scrolls horizontally, so bring the current page into view.
  useEffect(() => {
    const link = document.querySelector<HTMLElement>('.frame-pages [aria-current]');
    link?.parentElement?.scrollTo({ left: link.offsetLeft - 120 });
  }, [current]);
  return (
    <nav class="frame-pages" aria-label="Pages">
      {shown.map(({ path, title }) => (
        <Fragment key={path}>
          {HEADINGS[path] && <small class="frame-group">{HEADINGS[path]}</small>}
          <a
            href={`/${path}`}
            data-nested={UNDER_SETTINGS.includes(path)}
            aria-current={current === path ? 'page' : undefined}
          >
            {title} <Count path={path} />
          </a>
        </Fragment>
      ))}
    </nav>
  );
}
