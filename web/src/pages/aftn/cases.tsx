// SPDX-License-Identifier: Apache-2.0
// The cases that need a person. Their words and their actions come from the gateway.
import { useEffect, useState } from 'preact/hooks';
import { call } from '../../api.ts';
import { plural, withQuery, type Query } from '../../format.ts';
import { useApi } from '../../resource.ts';
import { param } from '../../router.ts';
import {
  Empty,
  FilterBox,
  Grid,
  Loaded,
  Notice,
  Section,
  Split,
  State,
  Text,
  Time,
  type Column,
  type Tone,
} from '../../ui/index.ts';
import { BulkBar } from '../bulk/bar.tsx';
import { useRowSelection } from '../bulk/rows.ts';
import { AftnMap } from '../directory/aftn-map.tsx';
import { usePaging } from '../mailboxes/paging.tsx';
import { HandleCases } from './bulk.tsx';
import { aftnHref, Message, priorityColumn } from './journal.tsx';
import { Actions, ordersGiven } from './orders.tsx';

interface Props {
  gateway: Api.Gateway;
  tab: string;
  id?: Api.Id;
}

const toneOf = (c: Api.AftnCase): Tone => (c.closed ? 'off' : c.alarm ? 'bad' : 'warn');

const COLUMNS: Column<Api.AftnCase>[] = [
  { title: 'Case', width: 56, numeric: true, cell: (c) => c.case },
  { title: 'Time', width: 100, cell: (c) => <Time ms={c['time-ms']} /> },
  {
    title: 'Description',
    width: 240,
    grow: 2,
    cell: (c) => <State tone={toneOf(c)}>{c.title}</State>,
  },
  { title: 'Origin', width: 150, cell: (c) => c.message?.origin ?? c.message?.['subject-origin'] },
  { title: 'Number', width: 80, optional: true, cell: (c) => c.message?.number },
];
const OPEN: Column<Api.AftnCase>[] = [
  ...COLUMNS,
  { title: 'Address', width: 100, optional: true, cell: (c) => c.address },
];
const CLOSED: Column<Api.AftnCase>[] = [
  ...COLUMNS,
  { title: 'Closed by', width: 100, optional: true, cell: (c) => c.closed?.by },
];

const LISTED: Column<Api.AftnEntry>[] = [
  priorityColumn,
  { title: 'Origin', width: 150, cell: (e) => e.origin },
  { title: 'Addressees', width: 100, grow: 1, cell: (e) => e.addressees },
  { title: 'Number', width: 80, optional: true, cell: (e) => e.number },
  { title: 'Sent', width: 100, optional: true, cell: (e) => <Time ms={e['time-ms']} /> },
];

const REFRESH_MS = 3000;

function Listed({ gateway, listed }: { gateway: string; listed: Api.AftnListed }) {
  return (
    <Section title={`${plural(listed.total, 'message')} in doubt`}>
      <Grid
        label="Messages in doubt"
        columns={LISTED}
        rows={listed.messages}
        id={(e) => e.entry}
        href={(e) => aftnHref(gateway, 'journal', e.entry)}
      />
      {listed.total > listed.messages.length && (
        <p>Only the first {listed.messages.length} are shown.</p>
      )}
    </Section>
  );
}

function Case({ gateway: { name, channel }, tab, id }: Required<Props>) {
  const [isLive, setLive] = useState(false);
  const found = useApi(
    'GET /v1/aftn/cases/{id}',
    { path: { id }, query: { gateway: name } },
    {
      on: [ordersGiven.value, channel?.cases, channel?.alarms, channel?.problem],
      every: isLive ? REFRESH_MS : undefined,
    },
  );
  // A list changes during an outage. Other cases are not polled, because each reading of a message
  // is logged.
  useEffect(() => {
    if (found.data) setLive(!found.data.closed && !found.data.message);
  }, [found.data]);
  const section = (title: string, entry?: Api.AftnEntry) =>
    entry && (
      <Section
        title={title}
        actions={
          <a href={aftnHref(name, 'journal', entry.entry)}>Show journal entry {entry.entry}</a>
        }
      >
        <Message entry={entry} />
      </Section>
    );
  return (
    <Loaded resource={found}>
      {(c) => (
        <>
          <Section
            title={`Case ${id}: ${c.title}`}
            actions={
              <a href={withQuery(aftnHref(name, tab), { q: param('q') })}>Back to the list</a>
            }
          >
            <Notice tone={toneOf(c)}>
              <Text>{c.listed?.cause ?? c.text}</Text>
              {c.closed && (
                <p>
                  <Time ms={c.closed['time-ms']} />{' '}
                  <Text>{`${c.closed.by} has ${c.closed.how}.`}</Text>
                </p>
              )}
            </Notice>
            <Actions gateway={name} actions={c.actions} about={{ case: id }} ofCase={c} />
            {c.unavailable?.map(({ action, label, reason }) => (
              <p key={action} class="aftn-unavailable">
                <Text>{`“${label}” is not possible now: ${reason}.`}</Text>
              </p>
            ))}
          </Section>
          {c.listed && <Listed gateway={name} listed={c.listed} />}
          {section('Message', c.message)}
          {section('Referenced message', c.subject)}
          {c.kind === 'asymmetric-mapping' && (
            <Section title="Address mapping">
              <AftnMap first={c.address} />
            </Section>
          )}
        </>
      )}
    </Loaded>
  );
}

export function Cases({ gateway, others, tab, id }: Props & { others: Api.Gateway[] }) {
  const closed = tab === 'closed';
  const waiting = closed ? [] : others.filter((g) => g.channel?.cases);
  const noCase = others.length ? `No cases for ${gateway.name}` : 'No cases';
  const filter = param('q').trim();
  const fields = useApi('GET /v1/aftn/cases/fields').data;
  const load = (query: Query, signal?: AbortSignal) =>
    call('GET /v1/aftn/cases', {
      query: { ...query, gateway: gateway.name, closed, filter },
      signal,
    });
  const { list, pager } = usePaging(
    { filter, sort: '' },
    load,
    [ordersGiven.value, gateway.channel?.cases],
    { countable: false },
  );
  const selection = useRowSelection({
    filter,
    list,
    load,
    id: (c) => c.case,
    ms: (c) => c['time-ms'],
  });
  const maySelect = !closed && !id;
  const nothing = `${noCase} ${closed ? 'have been closed' : 'need attention'}`;
  // The grid has no `view`, so that a new alarm comes to the top even under the pointer.
  return (
    <Split detail={id && <Case key={id} {...{ gateway, tab, id }} />}>
      {waiting.length > 0 && (
        <Notice tone={waiting.some((g) => g.channel?.alarms) ? 'bad' : 'warn'}>
          <div class="row">
            {waiting.map(({ name, channel }) => (
              <a key={name} href={aftnHref(name, tab)}>
                {name} has {plural(channel?.cases ?? 0, 'open case')}
              </a>
            ))}
          </div>
        </Notice>
      )}
      <FilterBox
        fields={fields}
        error={list.error}
        placeholder="Filter, for example kind=unconfirmed since:-1h"
      />
      <Loaded resource={list}>
        {({ items }) => (
          <Grid
            main
            label="Cases"
            columns={closed ? CLOSED : OPEN}
            rows={items}
            id={(c) => c.case}
            href={(c) => withQuery(aftnHref(gateway.name, tab, c.case), { q: filter })}
            current={id}
            selection={maySelect ? selection : undefined}
            empty={<Empty title={filter ? 'No matching cases' : nothing} />}
          />
        )}
      </Loaded>
      {maySelect && (
        <BulkBar
          need="operate"
          selection={selection}
          actions={[
            {
              label: 'Handle…',
              dialog: (chosen) => <HandleCases gateway={gateway.name} {...chosen} />,
            },
          ]}
        />
      )}
      {pager}
    </Split>
  );
}
