// SPDX-License-Identifier: Apache-2.0
// The Overview cards that chart traffic and free disk space over the selected time range.
import { count, size, withQuery } from '../../format.ts';
import { live } from '../../live.ts';
import { iso } from '../../time.ts';
import { Section } from '../../ui/index.ts';
import { Sparkline } from '../../ui/sparkline.tsx';
import { withoutGaps, type Values } from '../../ui/plot-scale.ts';
import { fieldHref } from '../connectors/links.ts';
import { chosenRange, rangeMs, RangePicker, rangeText, stepText } from '../connectors/range.tsx';
import { useSeries } from '../connectors/series.ts';

const MIB = 1024 * 1024;
const DEFAULT_RANGE = '10min';
/** Received and Sent count transfers with partners, as the Traffic page does. */
const TRAFFIC = [
  { title: 'Received', counter: 'received', hint: 'Messages and reports from partners' },
  { title: 'Sent', counter: 'sent', hint: 'Messages and reports to partners' },
];

const range = () => chosenRange(DEFAULT_RANGE);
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

export function Cards({ status: { disk, server } }: { status: Api.Status }) {
  const series = useSeries(rangeMs(range()), 61);
  const recent = series.loading ? undefined : series.data;
  const limited = Number.isSafeInteger(disk['free-mib'] * MIB);
  const freeSpace = limited ? recent?.levels['disk-free']?.min : undefined;
  const counted = (...counters: string[]) => ({
    figure: recent ? count(total(sumCounters(recent, counters))) : '–',
    note: during(),
    values: sumCounters(recent, counters),
    scale: perStep(recent),
  });
  // The chart begins at a whole step, slightly before the range. The list must begin there too.
  const listOf = (step: string) =>
    withQuery('/track', { q: recent && `when:${step} since:${iso(recent['from-ms'])}` });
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
          href={listOf('delivered')}
        />
        <Card
          title="Not delivered"
          hint="Recipients that have bounced here or at a partner"
          {...counted('non-delivered', 'bounced')}
          href={listOf('bounced')}
        />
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
