// SPDX-License-Identifier: Apache-2.0
// The Overview cards that chart traffic and free disk space over the selected time range.
import { call } from '../../api';
import { now } from '../../clock';
import { count, size, withQuery } from '../../format';
import { live } from '../../live';
import { useLoad } from '../../resource';
import { Section } from '../../ui';
import { Sparkline } from '../../ui/sparkline';
import { withoutGaps, type Values } from '../../ui/plot-scale';
import { fieldHref } from '../connectors/links';
import { chosenRange, rangeMs, RangePicker, rangeText, stepText } from '../connectors/range';
import { useSeries } from '../connectors/series';

const MIB = 1024 * 1024;
const DEFAULT_RANGE = '10min';
/** Received and Sent count transfers with partners, as the Traffic page does. */
const TRAFFIC = [
  { title: 'Received', counter: 'received', hint: 'Messages and reports from partners' },
  { title: 'Sent', counter: 'sent', hint: 'Messages and reports to partners' },
];
const FAILED = 'outcome:not-delivered,bounced';
/** A tracking search reads every message in the range, so it is not polled above this count. */
const MAX_TRACKED = 1000;
/** Tracking records older than this may have expired. */
const TRACKED_MS = rangeMs('24h');

const range = () => chosenRange(DEFAULT_RANGE);
const since = () => `since:-${range().replace('min', 'm')}`;
const during = () => `in ${rangeText(range())}`;
const perStep = (series?: Api.Series) => (top: number) =>
  `${count(top)} per ${stepText(series?.['step-s'] ?? 0)}`;
const total = (values: readonly number[]) => values.reduce((sum, value) => sum + value, 0);

function sumCounters(series: Api.Series | undefined, names: readonly string[]): number[] {
  return Array.from({ length: series?.points ?? 0 }, (_, i) =>
    total(names.map((name) => series?.counts[name]?.[i] ?? 0)),
  );
}

function Card(props: {
  title: string;
  hint?: string;
  figure: string;
  note: string;
  href: string;
  values: Values;
  scale: (top: number) => string;
}) {
  return (
    <a class="now-card" href={props.href} title={props.hint}>
      <span>{props.title}</span>
      <span>
        <b>{props.figure}</b> <small>{props.note}</small>
      </span>
      <Sparkline values={props.values} spanMs={rangeMs(range())} scale={props.scale} />
    </a>
  );
}

/**
 * Prefers a tracking search, which also finds messages that another MTA has bounced. A busy MTA
 * falls back to the counter, which includes only the recipients that failed on this MTA.
 */
function NotDelivered({ recent }: { recent?: Api.Series }) {
  const arrived = recent && total(sumCounters(recent, ['received', 'submitted']));
  const counted = sumCounters(recent, ['non-delivered']);
  const here = total(counted);
  const filter = `${since()} ${FAILED}`;
  const canTrack = arrived && arrived <= MAX_TRACKED && rangeMs(range()) <= TRACKED_MS;
  const { data, view } = useLoad(
    canTrack ? filter : null,
    (signal) => call('GET /v1/track/search', { query: { filter, limit: MAX_TRACKED }, signal }),
    { every: 30_000, on: [arrived, here] },
  );
  function trackedCount(): number | undefined {
    if (arrived === 0) return 0;
    const isComplete = view === filter && data && !data.next;
    return isComplete ? data.items.length : undefined;
  }
  function stepOf({ 'time-ms': ms }: Api.TrackedMessage): number {
    const position = 1 - (now.peek() - ms) / rangeMs(range());
    return Math.round((counted.length - 1) * Math.max(0, Math.min(1, position)));
  }
  const tracked = trackedCount();
  const steps = tracked ? data?.items.map(stepOf) : undefined;
  return (
    <Card
      title="Not delivered"
      figure={recent ? count(tracked ?? here) : '–'}
      note={recent && tracked === undefined ? `on this MTA, ${during()}` : during()}
      href={withQuery('/track', { q: filter })}
      values={counted.map((n, i) => steps?.filter((step) => step === i).length ?? n)}
      scale={perStep(recent)}
    />
  );
}

export function Cards({ status: { disk, server } }: { status: Api.Status }) {
  const series = useSeries(rangeMs(range()), 61);
  const recent = series.loading ? undefined : series.data;
  const limited = Number.isSafeInteger(disk['free-mib'] * MIB);
  const freeSpace = limited ? recent?.levels['disk-free']?.min : undefined;
  const counted = (counter: string) => ({
    figure: recent ? count(total(sumCounters(recent, [counter]))) : '–',
    note: during(),
    values: sumCounters(recent, [counter]),
    scale: perStep(recent),
  });
  return (
    <Section title="Activity" actions={<RangePicker otherwise={DEFAULT_RANGE} />}>
      <div class="now-cards">
        {TRAFFIC.map(({ counter, ...card }) => (
          <Card key={counter} {...card} {...counted(counter)} href="/traffic" />
        ))}
        <Card
          title="Delivered"
          hint="Deliveries to local mailboxes"
          {...counted('delivered')}
          href={withQuery('/track', { q: `${since()} outcome:delivered` })}
        />
        <NotDelivered recent={recent} />
        <Card
          title={live.status.value?.nodes ? 'Database' : 'Disk'}
          figure={limited ? size(disk['free-mib'] * MIB) : '–'}
          note={limited ? 'free' : 'no limit is set'}
          href={fieldHref(server, 'minimum-free-disk')}
          values={withoutGaps(freeSpace ?? [], disk['free-mib'])}
          scale={(top) => size(top * MIB)}
        />
      </div>
    </Section>
  );
}
