// SPDX-License-Identifier: Apache-2.0
// The traffic of the last ten minutes, and the free space of up to six hours.
import { call } from '../../api';
import { now } from '../../clock';
import { count, size, withQuery } from '../../format';
import { live } from '../../live';
import { useLoad } from '../../resource';
import { Sparkline } from '../../ui/sparkline';
import { withoutGaps, type Values } from '../../ui/plot-scale';
import { fieldHref } from '../connectors/links';
import { HOUR_MS, useFittedSpan, useSeries } from '../connectors/series';

const MIB = 1024 * 1024;
const RECENT_MS = HOUR_MS / 6;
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
function NotDelivered({ recent }: { recent?: Api.Series }) {
  const arrived = recent && total(added(recent, ['received', 'submitted']));
  const counted = added(recent, ['non-delivered']);
  const here = total(counted);
  const { data } = useLoad(
    arrived && arrived <= TRACKED_MOST ? 'not delivered' : null,
    (signal) =>
      call('GET /v1/track/search', { query: { filter: FAILED, limit: TRACKED_MOST }, signal }),
    { every: 30_000, on: [arrived, here] },
  );
  const tracked = arrived === 0 ? 0 : data && !data.next ? data.items.length : undefined;
  const stepOf = ({ 'time-ms': ms }: Api.TrackedMessage) =>
    Math.round((counted.length - 1) * Math.max(0, Math.min(1, 1 - (now.peek() - ms) / RECENT_MS)));
  const steps = tracked ? data?.items.map(stepOf) : undefined;
  return (
    <Card
      title="Not delivered"
      figure={recent ? count(tracked ?? here) : '–'}
      note={recent && tracked === undefined ? 'here, in 10 min' : 'in 10 min'}
      href={withQuery('/track', { q: FAILED })}
      values={counted.map((n, i) => steps?.filter((step) => step === i).length ?? n)}
      spanMs={RECENT_MS}
    />
  );
}

export function Cards({ status: { disk, server } }: { status: Api.Status }) {
  const recent = useSeries(RECENT_MS, 61).data;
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
          values={added(recent, of)}
          spanMs={RECENT_MS}
        />
      ))}
      <NotDelivered recent={recent} />
      <Card
        title={live.status.value?.nodes ? 'Database' : 'Disk'}
        figure={limited ? size(disk['free-mib'] * MIB) : '–'}
        note={limited ? 'free' : 'no limit is set'}
        href={fieldHref(server, 'minimum-free-disk')}
        values={withoutGaps((limited && history?.levels['disk-free']?.min) || [], disk['free-mib'])}
        spanMs={spanMs}
      />
    </div>
  );
}
