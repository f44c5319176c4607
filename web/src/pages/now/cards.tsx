// SPDX-License-Identifier: Apache-2.0
// The traffic of the last ten minutes, each figure over a line of up to six hours.
import { call } from '../../api';
import { count, size, withQuery } from '../../format';
import { live } from '../../live';
import { useLoad } from '../../resource';
import { Sparkline } from '../../ui/sparkline';
import type { Values } from '../../ui/plot-scale';
import { fieldHref } from '../connectors/links';
import { HOUR_MS, useFittedSpan, useSeries } from '../connectors/series';

const MIB = 1024 * 1024;
const TRAFFIC = [
  { title: 'In', of: ['received', 'submitted'], filter: '' },
  { title: 'Out', of: ['sent', 'delivered'], filter: ' outcome:sent,delivered' },
];
const FAILED = 'since:-10m outcome:not-delivered,returned';
/** Track reads every message of the period, so it is not asked again and again about more. */
const TRACKED_MOST = 1000;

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

/**
 * Track also knows the messages that another MTA has reported as not delivered. The counter, which
 * has to do on a busy MTA, has only the recipients that have failed here.
 */
function NotDelivered(props: { recent?: Api.Series; history?: Api.Series; spanMs: number }) {
  const { recent, history, spanMs } = props;
  const arrived = recent && total(added(recent, ['received', 'submitted']));
  const here = total(added(recent, ['non-delivered']));
  const { data } = useLoad(
    arrived && arrived <= TRACKED_MOST ? 'not delivered' : null,
    (signal) =>
      call('GET /v1/track/search', { query: { filter: FAILED, limit: TRACKED_MOST }, signal }),
    { every: 30_000, on: [arrived, here] },
  );
  const tracked = arrived === 0 ? 0 : data && !data.next ? data.items.length : undefined;
  return (
    <Card
      title="Not delivered"
      figure={recent ? count(tracked ?? here) : '–'}
      note={recent && tracked === undefined ? 'here, in 10 min' : 'in 10 min'}
      href={withQuery('/track', { q: FAILED })}
      values={added(history, ['non-delivered'])}
      spanMs={spanMs}
    />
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
      <NotDelivered {...{ recent, history, spanMs }} />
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
