// SPDX-License-Identifier: Apache-2.0
// Messages per second, from the counters of the last seconds.
import { effect } from '@preact/signals';
import { liveState } from '../../live';

const WINDOW_MS = 10_000;
let readings: { ms: number; connectors: Record<Api.Dn, Api.Connector> }[] = [];

effect(() => {
  const { status, connectors = {} } = liveState.value;
  if (!status) return;
  const ms = status['now-ms'];
  const since = Math.max(ms - WINDOW_MS, status['started-ms']);
  readings = [...readings.filter((old) => old.ms >= since && old.ms < ms), { ms, connectors }];
});

export function rate(connector: Api.Connector, counter: 'sent' | 'received'): number {
  const [first, last] = [readings[0], readings.at(-1)];
  const before = first?.connectors[connector.connector];
  if (!before || !last || last === first) return 0;
  return (Math.max(0, connector[counter] - before[counter]) * 1000) / (last.ms - first.ms);
}
