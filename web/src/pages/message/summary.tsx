// SPDX-License-Identifier: Apache-2.0
// Why an item is in the queue, and what will happen to it.
import { withAddresses } from '../../address.ts';
import { nameOf } from '../../format.ts';
import { live } from '../../live.ts';
import { Notice, Text, Time, type Tone } from '../../ui/index.ts';
import { Retry } from '../queue/retry.tsx';
import { connectorLink } from './recipients.tsx';

function Situation({ item }: { item: Api.QueueEntry }) {
  const { connector, state, 'waits-for': waits } = item;
  const until = <Time ms={item['until-ms']} />;
  const since = <Time ms={item['arrival-ms']} />;
  if (connector === '(quarantine)')
    return <>Quarantined since {since}, because it cannot be decoded or has a spoofed sender</>;
  if (state === 'held') return <>Held until an operator releases it</>;
  if (!connector.startsWith('/')) return <>Deferred until {until}</>;
  const link = connectorLink(connector);
  const name = `${nameOf(connector)} `;
  if (state === 'sending') return <>Being sent via {link}</>;
  if (state === 'deferred')
    return (
      <>
        Deferred until {until}, because the transfer via {link} failed
      </>
    );
  return (
    <>
      Queued since {since} for {link}
      {waits.startsWith(name) ? waits.replace(name, ', which ') : `: ${waits}`}
    </>
  );
}

const TONES: Record<Api.ItemState, Tone> = {
  ready: 'idle',
  sending: 'busy',
  held: 'off',
  deferred: 'off',
};

export function Summary({ item }: { item: Api.QueueEntry }) {
  const connector = live.connectors.value.find((one) => one.connector === item.connector);
  const failure =
    item.state === 'ready' && connector?.state === 'retrying' && connector.failure?.summary;
  const why = failure || item.reason;
  return (
    <Notice
      tone={why && item.state === 'ready' ? 'warn' : TONES[item.state]}
      actions={failure && <Retry small target={{ ids: [item.id] }} />}
    >
      <Situation item={item} />
      {why && (
        <>
          {' '}
          (<Text>{withAddresses(why)}</Text>)
        </>
      )}
      {item['expires-ms'] > 0 && item.state !== 'sending' && (
        <>
          ; {item.kind === 'report' ? 'the report will be discarded' : 'the message will bounce'} at{' '}
          <Time ms={item['expires-ms']} /> if it is still queued
        </>
      )}
      .
    </Notice>
  );
}
