// SPDX-License-Identifier: Apache-2.0
// The gateways: whether each runs, what has passed it, and what it has refused. The sentence about
// its state and the advice come from the MTA.
import { withAddresses } from '../../address.ts';
import { count, nameOf, withQuery } from '../../format.ts';
import { connectorHref, live } from '../../live.ts';
import type { PageProps } from '../../pages.ts';
import { useApi } from '../../resource.ts';
import {
  Command,
  CopyAsCtl,
  Empty,
  Facts,
  Loaded,
  Notice,
  PageHead,
  quoteValue,
  Section,
  Tabs,
  Text,
  Time,
  type Tone,
} from '../../ui/index.ts';
import { eventFilter, queueHref } from '../connectors/links.ts';
import { AftnMap } from '../directory/aftn-map.tsx';
import { TryAddress } from '../directory/gateway.tsx';
import { objectHref } from '../directory/names.ts';
import { RecentEvents } from '../events/recent.tsx';
import { listHref } from '../events/words.tsx';
import './gateways.css';

interface Props {
  gateway: Api.Gateway;
}

const REFRESH_MS = 2000;
const REFUSALS_SHOWN = 5;
const MAIL_REFUSED = 20511;
const TONES: Record<Api.Gateway['state'], Tone> = {
  running: 'ok',
  blocked: 'bad',
  stopped: 'bad',
  unknown: 'idle',
};

function Verdict({ gateway: g }: Props) {
  return (
    <Notice tone={TONES[g.state]}>
      <strong>
        <Text>{g.summary}</Text>
      </strong>
      {(g.advice ?? g.warning) && (
        <p>
          <Text>{g.advice ?? g.warning}</Text>
          {g.command ? (
            <>
              : <Command>{g.command}</Command>
            </>
          ) : (
            '.'
          )}
        </p>
      )}
      {g.faults?.slice(1).map((fault) => (
        <p key={fault.object}>
          Also: <Text>{fault.text}</Text>
        </p>
      ))}
    </Notice>
  );
}

function Figures({ gateway: { counts, queued, connector } }: Props) {
  const figures = {
    ...(counts && {
      'To X.400': count(counts['to-x400']),
      Rejected: count(counts.refused),
      'From X.400': count(counts['from-x400']),
      Bounced: count(counts.returned),
      Deferred: count(counts.deferred),
    }),
    Queued: queued && connector ? <a href={queueHref(connector, '')}>{count(queued)}</a> : 0,
  };
  return (
    <dl class="connector-figures">
      {Object.entries(figures).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function About({ gateway: g }: Props) {
  const at = (ms?: number) => ms && <Time ms={ms} precision="minute" age />;
  const facts = {
    Since: at(g['since-ms']),
    Started: g['started-ms'] !== g['since-ms'] && at(g['started-ms']),
    Program: g.program && `${g.program} ${g.version ?? ''}${g.node ? `, on ${g.node}` : ''}`,
    'Status source':
      g.source === 'tested' &&
      g.state !== 'stopped' &&
      'Test connections. The gateway is on another host, so rejected messages appear only in its own log.',
    Domain: g.domain,
    'Default originator': g['default-originator'],
    Connector: g.connector && (
      <a href={connectorHref(g.connector)}>
        <Text>{nameOf(g.connector)}</Text>
      </a>
    ),
    'Certificate expires': at(g.certificate?.['ends-ms']),
  };
  return <Facts facts={facts} />;
}

function Refusals({ gateway: { connector = '', counts } }: Props) {
  const filter = `number:${MAIL_REFUSED} connector=${quoteValue(connector)}`;
  const refusals = useApi(
    'GET /v1/events/search',
    { query: { filter, limit: REFUSALS_SHOWN } },
    { on: [counts?.refused], every: 5 * REFRESH_MS },
  );
  function row({ seq, 'time-ms': time, fields }: Api.Event) {
    const text = (name: string) => String(fields[name] ?? '');
    return (
      <tr key={seq}>
        <td>
          <a href={withQuery('/track', { q: 'outcome:refused', id: text('mts-id') })}>
            <Time ms={time} />
          </a>
        </td>
        <td>
          <Text>{text('sender') || '<>'}</Text>
        </td>
        <td>
          <Text>{text('recipient')}</Text>
        </td>
        <td>
          <Text>{withAddresses(text('reply'))}</Text>
        </td>
      </tr>
    );
  }
  return (
    <Section title="Recent rejections" actions={<a href={listHref(filter)}>Show all</a>}>
      <Loaded resource={refusals}>
        {({ items }) =>
          items.length ? (
            <table class="gateways-refusals" aria-label="Rejections">
              <thead>
                <tr>
                  <th>Time</th>
                  <th>From</th>
                  <th>To</th>
                  <th>Reply</th>
                </tr>
              </thead>
              <tbody>{items.map(row)}</tbody>
            </table>
          ) : (
            <p class="dim">The gateway has not reported any rejections.</p>
          )
        }
      </Loaded>
    </Section>
  );
}

function Gateway({ gateway }: Props) {
  const { connector } = gateway;
  return (
    <div class="stack">
      <Verdict gateway={gateway} />
      <Figures gateway={gateway} />
      <About gateway={gateway} />
      {gateway['aftn-address'] ? (
        <a href={`/aftn/${encodeURIComponent(gateway.name)}`}>Show channel, cases and journal</a>
      ) : (
        <>
          {connector && <Refusals gateway={gateway} />}
          <Section title="Test address mapping">
            {gateway['default-originator'] ? <AftnMap /> : <TryAddress gateway={gateway.gateway} />}
          </Section>
        </>
      )}
      {connector && (
        <Section title="Events">
          <RecentEvents filter={`${eventFilter(connector)} -number:${MAIL_REFUSED}`} />
        </Section>
      )}
    </div>
  );
}

export default function Gateways({ path: [name] }: PageProps) {
  const list = useApi('GET /v1/gateways', {}, { every: REFRESH_MS, on: [live.revision.value] });
  const shown = name ? list.data?.find((g) => g.name === name) : list.data?.[0];
  const tabs = (list.data ?? []).map((g) => ({
    id: g.name,
    label: g.name,
    href: `/gateways/${encodeURIComponent(g.name)}`,
  }));
  return (
    <>
      <PageHead title="Gateways">
        {shown && (
          <CopyAsCtl
            args={shown['aftn-address'] ? ['aftn', 'status'] : ['gateway', 'show', shown.name]}
          />
        )}
        {shown && (
          <a class="button" href={objectHref(shown.gateway)}>
            Settings
          </a>
        )}
      </PageHead>
      {tabs.length > 1 && <Tabs label="Gateways" tabs={tabs} current={shown?.name ?? ''} />}
      <Loaded resource={list}>
        {(all) =>
          shown ? (
            <Gateway key={shown.gateway} gateway={shown} />
          ) : all.length ? (
            <Empty title="Gateway not found" action={<a href="/gateways">All gateways</a>} />
          ) : (
            <Empty title="No gateway yet" action={<a href="/help/x400gw.8">How to set one up</a>}>
              A gateway lets X.400 users exchange mail with the Internet.
            </Empty>
          )
        }
      </Loaded>
    </>
  );
}
