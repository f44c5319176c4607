// SPDX-License-Identifier: Apache-2.0
// Turns the flat list of /v1/attention into one alert for each fault. x400d decides the severities
// and the grouping.
import type { Tone } from './ui/state.tsx';

export interface Alert extends Api.Attention {
  /** The events and symptoms of the fault. */
  parts: Api.Attention[];
}

export const SEVERITY_TONES: Record<Api.AlertSeverity, Tone> = {
  critical: 'bad',
  warning: 'warn',
  notice: 'off',
};

export const isCleared = (entry: Api.Attention): boolean => entry.level === 'solved';

/** A resolved alert has no severity. */
export const severityOf = (entry: Api.Attention): Api.AlertSeverity =>
  entry.severity ?? (entry.event ? 'notice' : 'warning');

export const isNotice = (entry: Api.Attention): boolean => severityOf(entry) === 'notice';
export const toneOf = (entry: Api.Attention): Tone => SEVERITY_TONES[severityOf(entry)];

/** Groups the open entries. An entry whose parent is missing or resolved gets its own row. */
export function openAlertsIn(entries: readonly Api.Attention[]): Alert[] {
  const open = entries.filter((entry) => !isCleared(entry));
  const rowIds = new Set(open.filter((entry) => !entry['part-of']).map(({ id }) => id));
  const isPart = (entry: Api.Attention) => rowIds.has(entry['part-of'] ?? '');
  const parts = open.filter(isPart);
  return open
    .filter((entry) => !isPart(entry))
    .map((row) => ({ ...row, parts: parts.filter((part) => part['part-of'] === row.id) }));
}

/** Acknowledged events are left out: they remain in the event log. */
export function clearedAlertsIn(entries: readonly Api.Attention[]): Alert[] {
  return entries
    .filter((entry) => isCleared(entry) && !entry['part-of'] && !entry.event)
    .map((row) => ({ ...row, parts: [] }));
}

/** An alarm of the AFTN control position sounds until it is confirmed there. */
export const soundsAlarm = (alert: Alert): boolean =>
  [alert, ...alert.parts].some(
    ({ alarm, rule }) => alarm && (!alert.owner || rule === 'aftn-alarm'),
  );
