// SPDX-License-Identifier: Apache-2.0
// One event: what it says, what to do, and who looks after it.
import { withAddresses } from '../../address.ts';
import { call } from '../../api.ts';
import { encodePath, nameOf, plural, withQuery } from '../../format.ts';
import { connectorHref, live } from '../../live.ts';
import { useApi } from '../../resource.ts';
import { url } from '../../router.ts';
import { session } from '../../session.ts';
import {
  Button,
  Copy,
  Facts,
  Loaded,
  Notice,
  PageHead,
  quoteValue,
  Section,
  Text,
  Time,
} from '../../ui/index.ts';
import { Acknowledge } from './acknowledge.tsx';
import { notesChanged } from './notes-changed.ts';
import { RecentEvents } from './recent.tsx';
import { isDn, isGrave, listHref, sentence, Severity, similar, TONES, WhatToDo } from './words.tsx';

/** By event number: the field that names an object (or else the server), and its attributes to check. */
const SETTINGS: Record<number, string> = {
  37: 'connector enabled schedule',
  48: 'connector remote-mta-name remote-mta-password',
  55: 'connector two-way-alternate',
  57: 'connector max-associations',
  175: 'connector conformance',
  659: 'server queue-alarm',
  1290: 'connector local-mta-name local-mta-password outgoing-t-selector',
  9215: 'connector remote-hosts remote-port',
  9411: 'server minimum-free-disk',
  20011: 'stack local-addresses port',
  20013: 'connector remote-hosts',
  20014: 'server max-connections',
  20016: 'server max-unbound-per-source',
  20019: 'server max-associations',
  20029: 'connector two-way-alternate',
  20038: 'connector message-size-limit',
  20047: 'server receive-memory',
  20048: 'server minimum-rate',
  20049: 'server stop-timeout',
  20707: 'server max-user-connections',
};

function fieldHref(name: string, value: string): string | undefined {
  if (name.endsWith('mts-id') && value.startsWith('[')) return withQuery('/track', { id: value });
  if (name === 'item') return `/queue/${encodeURIComponent(value)}`;
  if (name === 'revision' || name === 'reverted') return `/changes/${encodeURIComponent(value)}`;
  if (name === 'user') return listHref(`user=${quoteValue(value)}`);
  if (name === 'peer' || name === 'source')
    return listHref(`text:${quoteValue(value.replace(/:\d+$/, ''))}`);
  if (name === 'originator') return withQuery('/track', { q: `from=${quoteValue(value)}` });
  if (name === 'to' || name === 'destination')
    return withQuery('/route', { to: value.replace(/ and \d+ more$/, '') });
  if (!isDn(value) || name === 'objects') return undefined;
  return name === 'connector' ? connectorHref(value) : `/directory${encodePath(value)}`;
}

function Fields({ event }: { event: Api.Event }) {
  const facts = Object.entries(event.fields).map(([name, given]) => {
    const value = String(name === 'item' ? (event['item-id'] ?? given) : given);
    const href = fieldHref(name, value);
    return [
      name,
      href && value ? (
        <a href={href}>
          <Text>{isDn(value) ? nameOf(value) : withAddresses(value)}</Text>
        </a>
      ) : (
        withAddresses(value)
      ),
    ] as const;
  });
  return <Facts facts={{ ...Object.fromEntries(facts), 'logged by': event.node }} />;
}

function Remedies({ event }: { event: Api.Event }) {
  const [owner = '', ...attributes] = SETTINGS[event.number]?.split(' ') ?? [];
  const dn = String((owner === 'server' ? live.status.value?.server : event.fields[owner]) ?? '');
  const connector = String(event.fields.connector ?? '');
  const to = event.fields.to ?? event.fields.destination;
  const message = fieldHref('mts-id', String(event.fields['mts-id']));
  return (
    <div class="row events-links">
      {isDn(dn) &&
        attributes.map((name) => (
          <a key={name} href={`/directory${encodePath(dn)}#${name}`}>
            Open {name}
          </a>
        ))}
      {to && isGrave(event) && <a href={fieldHref('to', String(to))}>Check the route</a>}
      {message && <a href={message}>Track the message</a>}
      {isDn(connector) && (
        <>
          <a href={connectorHref(connector)}>View and test the connector</a>
          <a href={withQuery('/queue', { q: `connector=${quoteValue(nameOf(connector))}` })}>
            Show affected messages
          </a>
        </>
      )}
    </div>
  );
}

function Handling({ event }: { event: Api.Event }) {
  const { seq, acknowledged, taken, 'quiet-until-ms': quiet } = event;
  const query = { filter: `${similar(event)} acked:no`, cursor: seq + 1 };
  const open = useApi('GET /v1/events/groups', acknowledged ? null : { query }, {
    on: [notesChanged.value],
  }).data?.items[0]?.count;
  const mine = taken?.user === session.value?.account?.name;
  const note = acknowledged ?? taken;
  const changed = () => notesChanged.value++;
  const take = () =>
    call('POST /v1/events/take', { body: { events: [seq], take: !mine } }).then(changed);
  const wake = () =>
    call('POST /v1/events/ack', { body: { events: [seq], 'quiet-s': 0 } }).then(changed);
  const actions = acknowledged ? (
    quiet && (
      <Button small need="operate" onClick={wake}>
        Alert again
      </Button>
    )
  ) : (
    <>
      <Button small need="operate" onClick={take}>
        {mine ? 'Unassign' : 'Assign to me'}
      </Button>
      <Acknowledge events={[seq]} count={open} />
    </>
  );
  return (
    <Notice tone={acknowledged ? 'ok' : TONES[event.severity]} actions={actions}>
      {note ? (
        <>
          {acknowledged ? 'Acknowledged by' : 'Assigned to'} <Text>{note.user}</Text> at{' '}
          <Time ms={note['time-ms']} />
          {note.comment && <Text>{`: ${note.comment}`}</Text>}
        </>
      ) : (
        `Not acknowledged${open && open > 1 ? `, along with ${plural(open - 1, 'similar event')} logged earlier` : ''}`
      )}
      {quiet && (
        <div>
          Alerts suppressed until <Time ms={quiet} age />
        </div>
      )}
    </Notice>
  );
}

export function EventDetail({ seq }: { seq: string }) {
  const found = useApi('GET /v1/events/{id}', { path: { id: seq } }, { on: [notesChanged.value] });
  return (
    <>
      <PageHead
        title={`Event ${found.data?.number ?? ''}`}
        up={{ href: `/events${url.value.search}`, label: 'Events' }}
        note={found.data && <Severity of={found.data} />}
      >
        {found.data && <Copy text={`${found.data.time} ${found.data.number} ${found.data.text}`} />}
      </PageHead>
      <Loaded resource={found}>
        {(event) => (
          <>
            <p class="events-sentence">
              <Text>{sentence(event)}</Text>
            </p>
            <p class="dim">
              <Time ms={event['time-ms']} precision="ms" age /> · {event.category} · #{event.seq} ·{' '}
              <a href={`/events/number/${event.number}`}>{event.number} in the catalogue</a>
            </p>
            {isGrave(event) && <Handling event={event} />}
            <WhatToDo of={event}>
              <Remedies event={event} />
            </WhatToDo>
            <Section title="Fields">
              <Fields event={event} />
            </Section>
            <Section title="Similar events">
              <RecentEvents filter={similar(event)} />
            </Section>
          </>
        )}
      </Loaded>
    </>
  );
}
