// SPDX-License-Identifier: Apache-2.0
// What is always in view of a channel: its state, its last numbers, and the tables that it uses.
import { useState } from 'preact/hooks';
import { count } from '../../format.ts';
import { Button, Command, Notice, Text, Time } from '../../ui/index.ts';
import { queueHref } from '../connectors/links.ts';
import { aftnHref } from './journal.tsx';
import { CloseDialog, DraftDialog, NumbersDialog, order } from './orders.tsx';

/** Of a gateway that has stopped, the MTA still knows what it said last. */
export const isHeard = (g: Api.Gateway) => g.source === 'told' && g.state !== 'stopped';

function Figures({ gateway: g, channel }: { gateway: Api.Gateway; channel: Api.AftnChannel }) {
  const oldest = channel['oldest-open'];
  const check = channel.in['check-ms'];
  const own = channel['own-waiting'];
  const figures = {
    'Last received': channel.in.last,
    'Last sent': channel.out.last,
    'Last check': check && <Time ms={check} />,
    Queued:
      g.queued && g.connector ? <a href={queueHref(g.connector, '')}>{count(g.queued)}</a> : 0,
    ...(own && { 'Queued in the gateway': count(own) }),
    'Oldest open entry': oldest && (
      <a href={aftnHref(g.name, 'journal', oldest.entry)}>
        <Time ms={oldest['time-ms']} />
      </a>
    ),
    Tables: channel.tables && <Text>{channel.tables}</Text>,
  };
  return (
    <dl class="aftn-figures" aria-live="off">
      {Object.entries(figures).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value ?? 'none'}</dd>
        </div>
      ))}
    </dl>
  );
}

/** The channel may be up while the MTA cannot hand anything to the gateway. */
const isCutOff = (g: Api.Gateway) => g.state === 'blocked' && !g['other-side']?.problem;

export const isWell = (g: Api.Gateway) =>
  isHeard(g) && g.channel?.state === 'up' && !g.channel.problem && !isCutOff(g);

export function Channel({ gateway: g }: { gateway: Api.Gateway }) {
  const channel = isHeard(g) ? g.channel : undefined;
  const alarm = g.channel?.alarm;
  const advice = (isCutOff(g) || (!channel && !g.command) ? g.advice : undefined) ?? g.warning;
  const state = channel && `The channel from ${g.name} to ${channel.centre} is ${channel.state}`;
  return (
    <Notice
      tone={!isWell(g) ? 'bad' : alarm || g.warning ? 'warn' : 'ok'}
      actions={
        alarm && (
          <a class="button danger" href={aftnHref(g.name, 'cases', alarm.case)}>
            Alarm: {alarm.title}
          </a>
        )
      }
    >
      <strong>
        <Text>
          {isCutOff(g)
            ? g.summary
            : [state ?? g.summary, channel?.problem].filter(Boolean).join(': ')}
        </Text>
      </strong>{' '}
      {!channel && g.command && <Command>{g.command}</Command>}
      {advice && <div>{advice}.</div>}
      {g.channel && <Figures gateway={g} channel={g.channel} />}
    </Notice>
  );
}

export function ChannelButtons(props: { gateway: string; channel: Api.AftnChannel }) {
  const { gateway, channel } = props;
  const [dialog, show] = useState<'write' | 'numbers' | 'close'>();
  const common = { gateway, onClose: () => show(undefined) };
  const write: Api.AftnAction = {
    action: 'write',
    label: 'Write a message or SVC',
    draft: {
      into: 'aftn',
      priority: 'GG',
      addressees: channel.centre,
      originator: channel.address,
    },
  };
  return (
    <>
      <Button need="operate" onClick={() => show('write')}>
        Write…
      </Button>
      <Button
        need="operate"
        disabled={!channel.in.next && 'This channel does not use sequence numbers'}
        onClick={() => show('numbers')}
      >
        Set numbers…
      </Button>
      {channel.state === 'closed' ? (
        <Button
          kind="primary"
          need="operate"
          onClick={() => order(gateway, { action: 'open-channel' })}
        >
          Open channel
        </Button>
      ) : (
        <Button need="operate" onClick={() => show('close')}>
          Close channel…
        </Button>
      )}
      {dialog === 'write' && <DraftDialog {...common} action={write} />}
      {dialog === 'numbers' && <NumbersDialog {...common} channel={channel} />}
      {dialog === 'close' && <CloseDialog {...common} centre={channel.centre} />}
    </>
  );
}
