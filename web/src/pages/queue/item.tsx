// SPDX-License-Identifier: Apache-2.0
// How a queued item is shown in a line.
import { shortAddress, withAddresses } from '../../address.ts';
import { nameOf, size } from '../../format.ts';
import { visible } from '../../text.ts';
import { Age, Card, Relative, State, Text, type Column, type Tone } from '../../ui/index.ts';
import { Correspondent } from '../correspondent.tsx';
import { RowLabel } from '../message/label.tsx';

const TONES: Record<Api.ItemState, Tone> = {
  ready: 'idle',
  sending: 'busy',
  deferred: 'warn',
  held: 'off',
};

function toneOf(item: Api.ItemPlace): Tone {
  if (item.connector === '(quarantine)') return 'bad';
  if (item.state === 'ready' && item['until-ms']) return 'warn';
  return TONES[item.state];
}

/** The name that people see, and can type in a filter. */
export const stateName = (state: Api.ItemState) => (state === 'ready' ? 'queued' : state);

function ItemState({ item }: { item: Api.ItemPlace }) {
  return <State tone={toneOf(item)}>{stateName(item.state)}</State>;
}

function whyItWaits({ connector, state, reason, 'waits-for': waits }: Api.ItemPlace): string {
  if (connector === '(quarantine)') return reason ? `in quarantine: ${reason}` : 'in quarantine';
  const ownReason = state === 'held' || connector === '(deferred)';
  return withAddresses((ownReason && reason) || waits);
}

function Rank({ kind, rank, priority }: Api.QueueItem) {
  if (kind === 'report' || kind === 'probe') return <span class="dim">{kind}</span>;
  const title = rank === priority ? undefined : `Envelope priority: ${priority}`;
  return rank === 'urgent' ? (
    <strong title={title}>urgent</strong>
  ) : (
    <span class="dim" title={title}>
      {rank}
    </span>
  );
}

function Recipients({ to, recipients }: Api.QueueItem) {
  return (
    <>
      {recipients > 1 && (
        <>
          <span class="badge" title={to.map((one) => visible(shortAddress(one))).join('\n')}>
            {recipients}
          </span>{' '}
        </>
      )}
      <Correspondent address={to[0]} />
    </>
  );
}

export function card(item: Api.QueueItem) {
  const facts = (
    <>
      <ItemState item={item} />
      <Rank {...item} />
      <Age ms={item['arrival-ms']} />
      <RowLabel of={item} />
    </>
  );
  return (
    <Card facts={facts}>
      <div>
        <Correspondent address={item.originator} /> <span class="dim">to</span>{' '}
        <Recipients {...item} />
      </div>
      <Text>{whyItWaits(item)}</Text>
    </Card>
  );
}

export const COLUMNS: Column<Api.QueueItem>[] = [
  { title: 'State', width: 92, cell: (item) => <ItemState item={item} /> },
  { title: 'Priority', width: 90, sort: 'priority', descends: true, optional: true, cell: Rank },
  {
    title: 'From',
    width: 104,
    grow: 2,
    cell: (item) => (
      <>
        <RowLabel of={item} />
        <Correspondent address={item.originator} />
      </>
    ),
  },
  { title: 'To', width: 104, grow: 2, cell: Recipients },
  {
    title: 'Age',
    width: 84,
    sort: 'age',
    descends: true,
    numeric: true,
    cell: (item) => <Age ms={item['arrival-ms']} />,
  },
  { title: 'Reason', width: 202, grow: 2, optional: true, cell: whyItWaits },
  {
    title: 'Next retry',
    width: 84,
    grow: 1,
    optional: true,
    cell: (item) => item['until-ms'] > 0 && <Relative ms={item['until-ms']} />,
  },
  {
    title: 'Size',
    width: 80,
    sort: 'size',
    descends: true,
    numeric: true,
    optional: true,
    cell: (item) => size(item['content-length']),
  },
  { title: 'Connector', width: 130, optional: true, cell: (item) => nameOf(item.connector) },
];
