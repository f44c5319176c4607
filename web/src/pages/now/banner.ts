// SPDX-License-Identifier: Apache-2.0
// The text of the Overview banner: x400d's health status, or the reason why it is unavailable.
import { live, type LiveState } from '../../live.ts';
import type { Tone } from '../../ui/state.tsx';
import { badness } from '../connectors/columns.tsx';

export interface Banner {
  tone: Tone;
  headline: string;
  detail: string;
}

const TONES: Record<Api.Verdict['level'], Tone> = { ok: 'ok', warning: 'warn', critical: 'bad' };

/** `silent` is true if x400-admin itself is not responding. */
export function banner({ link, status }: LiveState, silent: boolean): Banner {
  const last = status ? 'The last known state is shown below.' : '';
  if (silent) return { tone: 'warn', headline: 'The health status is unknown', detail: last };
  if (link?.up === false)
    return {
      tone: 'bad',
      headline: 'x400d is not responding',
      detail: `Assume that this MTA is not processing mail. ${last}`,
    };
  if (!status) return { tone: 'busy', headline: 'Loading the status…', detail: '' };
  if (!status.verdict)
    return {
      tone: 'idle',
      headline: `x400d ${status.version} is running`,
      detail: 'This release does not report a health status.',
    };
  const { level, text, detail } = status.verdict;
  // Green would be misleading while a connector is being retried or has never connected.
  const isUncertain =
    level === 'ok' &&
    live.connectors.value.some(({ condition }) => badness(condition) > 0 || condition.untested);
  return { tone: isUncertain ? 'off' : TONES[level], headline: text, detail };
}
