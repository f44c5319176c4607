// SPDX-License-Identifier: Apache-2.0
// How a connector is doing, in a word.
import type { Tone } from '../../ui/state';

const TONES: Record<Api.ConnectorState, Tone> = {
  connected: 'ok',
  idle: 'idle',
  opening: 'busy',
  retrying: 'warn',
  scheduled: 'off',
  paused: 'off',
  disabled: 'off',
};

/** A connector that fails stays "stopped" during its next attempt, so that nothing flickers. */
export function health(connector: Api.Connector): { tone: Tone; word: string } {
  const { state, failure, schedule, queued, held } = connector;
  if (TONES[state] === 'off') return { tone: 'off', word: state };
  if (schedule === 'never') return { tone: 'off', word: 'closed' };
  if (connector.home === null) return { tone: 'bad', word: 'no home' };
  if (failure)
    return queued > held ? { tone: 'bad', word: 'stopped' } : { tone: 'warn', word: 'failed' };
  return { tone: TONES[state] ?? 'idle', word: state };
}

const BADNESS: Partial<Record<Tone, number>> = { bad: 3, warn: 2, off: 1 };
export const badness = (connector: Api.Connector): number => BADNESS[health(connector).tone] ?? 0;
export const passesMail = (connector: Api.Connector): boolean => badness(connector) === 0;

const byName = new Intl.Collator('en', { numeric: true });
const isLate = ({ priorities: p }: Api.Connector) =>
  Number(Boolean(p && p.urgent.late + p.normal.late + p['non-urgent'].late));

/** Healthy ones go by name: their queues come and go too fast to sort by. */
export function worstFirst(connectors: readonly Api.Connector[]): Api.Connector[] {
  return [...connectors].sort(
    (a, b) => badness(b) - badness(a) || isLate(b) - isLate(a) || byName.compare(a.name, b.name),
  );
}
