// SPDX-License-Identifier: Apache-2.0
// The traffic of the last ten minutes, each figure over a line of up to six hours.
import { count, size, withQuery } from '../../format';
import { live } from '../../live';
import { Sparkline } from '../../ui/plot';
import type { Values } from '../../ui/plot-scale';
import { fieldHref } from '../connectors/links';
import { HOUR_MS, useFittedSpan, useSeries } from '../connectors/series';

const MIB = 1024 * 1024;
const TRAFFIC = [
  { title: 'In', of: ['received', 'submitted'], filter: '' },
  { title: 'Out', of: ['sent', 'delivered'], filter: ' outcome:sent,delivered' },
  { title: 'Not delivered', of: ['non-delivered'], filter: ' outcome:not-delivered,returned' },
];

const total = (values: readonly number[]) => values.reduce((sum, value) => sum + value, 0);

function added(series: Api.Series | undefined, names: readonly string[]): number[] {
  return Array.from({ length: series?.points ?? 0 }, (_, i) =>
    total(names.map((name) => series?.counts[name]?.[i] ?? 0)),
  );
}

function Card(props: {
  title: string;
  figure: string;
  note: string;
  href: string;
  values: Values;
  /** The period of the line. */
  spanMs: number;
}) {
  return (
    <a class="now-card" href={props.href}>
      <span>{props.title}</span>
      <span>
        <b>{props.figure}</b> <small>{props.note}</small>
      </span>
      <Sparkline values={props.values} spanMs={props.spanMs} />
    </a>
  );
}

export function Cards({ status: { disk, server } }: { status: Api.Status }) {
  const recent = useSeries(HOUR_MS / 6, 61).data;
  const spanMs = useFittedSpan();
  const history = useSeries(spanMs, 73).data;
  const limited = Number.isSafeInteger(disk['free-mib'] * MIB);
  return (
    <div class="now-cards">
      {TRAFFIC.map(({ title, of, filter }) => (
        <Card
          key={title}
          title={title}
          figure={recent ? count(total(added(recent, of))) : '–'}
          note="in 10 min"
          href={withQuery('/track', { q: `since:-10m${filter}` })}
          values={added(history, of)}
          spanMs={spanMs}
        />
      ))}
      <Card
        title={live.status.value?.nodes ? 'Database' : 'Disk'}
        figure={limited ? size(disk['free-mib'] * MIB) : '–'}
        note={limited ? 'free' : 'no limit is set'}
        href={fieldHref(server, 'minimum-free-disk')}
        values={(limited && history?.levels['disk-free']?.min) || []}
        spanMs={spanMs}
      />
    </div>
  );
}
