// SPDX-License-Identifier: Apache-2.0
// How a queued item is shown in a line.
import { shortAddress } from '../../address';
import { nameOf, size } from '../../format';
import { Age, State, Text, Time, type Column, type Tone } from '../../ui';

const TONES: Record<Api.ItemState, Tone> = {
  ready: 'idle',
  sending: 'busy',
  deferred: 'warn',
  held: 'off',
};

export function ItemState({ item }: { item: Api.ItemPlace }) {
  if (item.connector === '(quarantine)') return <State tone="bad">unreadable</State>;
  if (item.state === 'ready' && item['until-ms']) return <State tone="warn">waits</State>;
  return <State tone={TONES[item.state]}>{item.state}</State>;
}

export function WaitsFor({ item }: { item: Api.ItemPlace }) {
  const { state, reason, 'until-ms': until } = item;
  const own = (state === 'held' || item.connector === '(deferred)') && reason;
  return (
    <>
      <Text>{own || item['waits-for']}</Text>
      {until > 0 && (
        <span class="dim">
          {' '}
          · next <Time ms={until} />
        </span>
      )}
    </>
  );
}

function Rank({ kind, rank, priority }: Api.QueueItem) {
  if (kind === 'report' || kind === 'probe') return <span class="dim">{kind}</span>;
  const title = rank === priority ? undefined : `Its envelope says ${priority}`;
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
          <span class="badge" title={to.map(shortAddress).join('\n')}>
            {recipients}
          </span>{' '}
        </>
      )}
      <Text>{shortAddress(to[0])}</Text>
    </>
  );
}

export const COLUMNS: Column<Api.QueueItem>[] = [
  { title: 'State', width: 100, cell: (item) => <ItemState item={item} /> },
  { title: 'Priority', width: 96, sort: 'priority', cell: Rank },
  { title: 'From', width: 120, grow: 2, cell: (item) => shortAddress(item.originator) },
  { title: 'To', width: 120, grow: 2, cell: Recipients },
  {
    title: 'Age',
    width: 88,
    sort: 'age',
    numeric: true,
    cell: (item) => <Age ms={item['arrival-ms']} />,
  },
  {
    title: 'Why it waits',
    width: 220,
    grow: 2,
    optional: true,
    cell: (item) => <WaitsFor item={item} />,
  },
  {
    title: 'Size',
    width: 80,
    sort: 'size',
    numeric: true,
    optional: true,
    cell: (item) => size(item['content-length']),
  },
  { title: 'Connector', width: 130, optional: true, cell: (item) => nameOf(item.connector) },
];
