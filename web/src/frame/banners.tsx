// SPDX-License-Identifier: Apache-2.0
// What concerns every page: outages, a switch of the cluster, a wrong clock.
import { effect, signal } from '@preact/signals';
import { clockOffset } from '../clock.ts';
import { live, paused, silentSince } from '../live.ts';
import { duration } from '../time.ts';
import { Button, Command, Notice, Text, Time } from '../ui/index.ts';

const CLOCK_TOLERANCE_MS = 30_000;
/** Nobody dismisses a banner on a wall screen. */
const RESTART_SHOWN_MS = 600_000;

const restart = signal<{ from: string; to: string; ms: number } | null>(null);
let known: Api.Status | undefined;
effect(() => {
  const status = live.status.value;
  if (!status) return;
  const ms = status['started-ms'];
  if (known && known['started-ms'] !== ms)
    restart.value = { from: known.node, to: status.node, ms };
  if (status['now-ms'] - ms > RESTART_SHOWN_MS) restart.value = null;
  known = status;
});

function Outage() {
  const link = live.link.value;
  if (silentSince.value) {
    return (
      <Notice tone="warn">
        <strong>
          No update since <Time ms={silentSince.value} />. Reconnecting.
        </strong>{' '}
        x400-admin is not responding. Mail may still be flowing.
      </Notice>
    );
  }
  if (link && !link.up) {
    return (
      <Notice tone="bad" actions={<Command>systemctl status x400d</Command>}>
        <strong title={link.why}>
          x400d is not responding (since <Time ms={link['since-ms']} />
          ).
        </strong>{' '}
        {live.status.value ? (
          'Showing the last known state.'
        ) : (
          <a href="/cluster">Is another node active?</a>
        )}
      </Notice>
    );
  }
  const { node = '', nodes } = live.status.value ?? {};
  if (nodes?.[node] === 'frozen') {
    return (
      <Notice tone="bad" actions={<Command>journalctl -u x400d</Command>}>
        <strong>
          <Text>{`${node} cannot access the database and is not processing mail.`}</Text>
        </strong>{' '}
        Showing the last known state.
      </Notice>
    );
  }
  if (!restart.value) return null;
  const { from, to, ms } = restart.value;
  return (
    <Notice
      tone="ok"
      actions={
        <Button kind="quiet" small onClick={() => (restart.value = null)}>
          Dismiss
        </Button>
      }
    >
      <Text>{from === to ? 'x400d restarted' : `The cluster switched from ${from} to ${to}`}</Text>{' '}
      at <Time ms={ms} />. Live updates have resumed.
    </Notice>
  );
}

export function Banners() {
  const offset = clockOffset.value;
  return (
    <section class="frame-banners" aria-label="Console status">
      <Outage />
      {Math.abs(offset) > CLOCK_TOLERANCE_MS && (
        <Notice tone="warn">
          This computer’s clock is {duration(Math.abs(offset))} {offset > 0 ? 'behind' : 'ahead of'}{' '}
          the MTA’s. The times shown use the MTA’s clock.
        </Notice>
      )}
      {paused.value && (
        <Notice
          tone="off"
          actions={
            <Button kind="quiet" small onClick={() => (paused.value = false)}>
              Resume updates
            </Button>
          }
        >
          List updates are paused. Mail delivery is not affected.
        </Notice>
      )}
    </section>
  );
}
