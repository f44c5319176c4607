// SPDX-License-Identifier: Apache-2.0
// Monthly traffic for each partner: daily and hourly charts, a table, and CSV export.
import { apiUrl } from '../../api.ts';
import { now } from '../../clock.ts';
import { count, nameOf, plural, size } from '../../format.ts';
import { useApi } from '../../resource.ts';
import { param, setParams, withParams } from '../../router.ts';
import { duration, formatDay, iso } from '../../time.ts';
import {
  Empty,
  Facts,
  Grid,
  Loaded,
  PageHead,
  SelectField,
  sortRows,
  type Column,
} from '../../ui/index.ts';
import { Plot } from '../../ui/plot.tsx';
import { DAY_MS } from '../../ui/plot-ticks.ts';
import './traffic.css';

interface Partner extends Api.PartnerTraffic {
  /** Recipients of outbound mail that either side has bounced. */
  'bounced-out': number;
}

const withBounces = (p: Api.PartnerTraffic): Partner => ({
  ...p,
  'bounced-out': p.returned + (p.bounced || 0),
});

/** The number of selectable months. They always fit within the 400 days of stored statistics. */
const MONTHS = 13;

const delay = (ms: number) => (ms < 1000 ? `${ms} ms` : duration(ms));

/** The numeric columns, as [field, title, formatter, width]. */
const FIGURES = [
  ['received', 'Received', count, 85],
  ['sent', 'Sent', count, 85],
  ['octets-in', 'Size in', size, 75],
  ['octets-out', 'Size out', size, 80],
  ['failures-in', 'Failed in', count, 80],
  ['failures-out', 'Failed out', count, 90],
  ['rejected', 'Bounced in', count, 98],
  ['bounced-out', 'Bounced out', count, 104],
  ['mean-delay-ms', 'Mean delay', delay, 100],
  ['longest-delay-ms', 'Longest', delay, 85],
] as const;

function peak({ 'peak-hour': hour, 'peak-messages': messages }: Partner) {
  return hour ? `${formatDay(Date.parse(hour))} ${hour.slice(11, 16)}Z (${count(messages)})` : '–';
}

const COLUMNS: Column<Partner>[] = [
  {
    title: 'Partner',
    cell: (p) => `${p.name}${p.removed ? ' (removed)' : ''}${p.partial ? ' (partial)' : ''}`,
  },
  ...FIGURES.map(([member, title, text, width]): Column<Partner> => ({
    title,
    width,
    numeric: true,
    sort: member,
    descends: true,
    optional: text !== count,
    cell: ({ [member]: value }) => (value === undefined ? '–' : text(value)),
  })),
  { title: 'Peak hour', width: 165, cell: peak },
];
const ORDERS = Object.fromEntries(
  FIGURES.map(([member]) => [member, (p: Partner) => -(p[member] ?? 0)]),
);

function months() {
  const today = new Date(now.peek());
  return Array.from({ length: MONTHS }, (_, back) => {
    const month = iso(Date.UTC(today.getUTCFullYear(), today.getUTCMonth() - back)).slice(0, 7);
    return [back ? month : '', month] as const;
  });
}

function Chart({ title, traffic, hours }: { title: string; traffic: Api.Traffic; hours: number }) {
  const sums = (values: number[]) =>
    Array.from({ length: Math.ceil(values.length / hours) }, (_, step) =>
      values.slice(step * hours, (step + 1) * hours).reduce((sum, n) => sum + n, 0),
    );
  return (
    <Plot
      title={title}
      fromMs={Date.parse(traffic.month)}
      stepMs={(hours * DAY_MS) / 24}
      lines={[
        { label: 'out', values: sums(traffic.hours.sent) },
        { label: 'in', values: sums(traffic.hours.received) },
      ]}
    />
  );
}

/** The totals of the listed partners. */
function Totals({ traffic }: { traffic: Api.Traffic }) {
  const day = traffic['peak-day'];
  const byPriority = (way: 'in' | 'out') =>
    (['urgent', 'normal', 'non-urgent'] as const)
      .map((priority) => {
        const sum = traffic.partners.reduce((n, p) => n + (p[`${priority}-${way}`] || 0), 0);
        return `${count(sum)} ${priority}`;
      })
      .join(', ');
  if (!day) return null;
  return (
    <Facts
      facts={{
        'Peak day': `${day} (${plural(traffic['peak-day-messages'], 'message')})`,
        'Priorities in': byPriority('in'),
        'Priorities out': byPriority('out'),
      }}
    />
  );
}

export default function Traffic() {
  const month = param('month');
  const connector = param('connector');
  const traffic = useApi('GET /v1/traffic', { query: { month, connector } }, { every: 60_000 });
  return (
    <>
      <PageHead
        title={connector ? nameOf(connector) : 'Traffic'}
        up={connector ? { href: withParams({ connector: null }), label: 'Traffic' } : undefined}
      >
        {traffic.data && (
          <a
            class="button"
            href={apiUrl('/v1/traffic/csv', { query: { month, connector } })}
            download={`traffic-${traffic.data.month}.csv`}
          >
            Export CSV
          </a>
        )}
      </PageHead>
      <div class="row">
        <SelectField
          label="Month (UTC)"
          value={month}
          options={months()}
          onChange={(chosen) => setParams({ month: chosen })}
        />
      </div>
      <Loaded resource={traffic}>
        {(data) => (
          <>
            <div class="traffic-charts">
              <Chart title="Messages per day" traffic={data} hours={24} />
              <Chart title="Messages per hour" traffic={data} hours={1} />
            </div>
            <Totals traffic={data} />
            <p class="dim">
              “Failed” counts failed connections and transfers. “Bounced in” counts recipients of
              inbound mail that this MTA bounced. “Bounced out” counts recipients of outbound mail
              that this MTA or the partner bounced.
            </p>
            <Grid
              main
              label="Partners"
              columns={COLUMNS}
              rows={sortRows(data.partners.map(withBounces), param('sort'), ORDERS)}
              id={(p) => `${p.connector} ${p.removed}`}
              href={(p) => withParams({ connector: p.removed ? null : p.connector })}
              empty={<Empty title="There are no partners" />}
            />
          </>
        )}
      </Loaded>
    </>
  );
}
