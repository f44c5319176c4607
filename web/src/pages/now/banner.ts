// SPDX-License-Identifier: Apache-2.0
// What the banner of Overview says: the verdict of x400d, or why there is none.
import type { LiveState } from '../../live';
import { needsYou, toneOf } from '../../problems';
import type { Tone } from '../../ui/state';

export interface Banner {
  tone: Tone;
  headline: string;
  detail: string;
}

const TONES: Record<Api.Verdict['level'], Tone> = { ok: 'ok', warning: 'warn', critical: 'bad' };

/** `silent`: x400-admin itself is not heard. */
export function banner({ link, status, connectors: byDn }: LiveState, silent: boolean): Banner {
  const last = status ? 'Below is the last known state.' : '';
  if (silent) return { tone: 'warn', headline: 'Whether mail flows is not known', detail: last };
  if (link?.up === false)
    return {
      tone: 'bad',
      headline: 'x400d does not answer',
      detail: `Assume that no mail flows here. ${last}`,
    };
  if (!status) return { tone: 'busy', headline: 'Asking the MTA…', detail: '' };
  if (!status.verdict)
    return {
      tone: 'idle',
      headline: `x400d ${status.version} runs`,
      detail: 'This release does not say whether mail flows.',
    };
  const { level, text, detail, connectors } = status.verdict;
  // The verdict waits until a failure has lasted, but the banner is never milder than a row below it.
  const worst = needsYou.value.find((problem) => toneOf(problem) === 'bad');
  if (worst && level !== 'ok') return { tone: 'bad', headline: text, detail };
  if (worst?.rule === 'refused') {
    const partner = byDn?.[worst.object ?? '']?.['remote-mta-name'];
    return {
      tone: 'bad',
      headline: `A call from ${partner} was refused`,
      detail: 'Its mail may be waiting there.',
    };
  }
  if (worst) return { tone: 'bad', headline: text, detail: 'But an error needs you.' };
  const tone = level === 'ok' && !connectors.passing ? 'idle' : TONES[level];
  return { tone, headline: text, detail };
}
