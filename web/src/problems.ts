// SPDX-License-Identifier: Apache-2.0
// Which of the MTA's problems need a person now. The banner, the navigation and the lists all ask
// here, so that they cannot contradict each other.
import { computed } from '@preact/signals';
import { live } from './live';
import type { Tone } from './ui/state';

const LEVEL_TONES: Record<Api.AttentionLevel, Tone> = {
  stopped: 'bad',
  late: 'warn',
  refused: 'bad',
  look: 'off',
  soon: 'warn',
  solved: 'ok',
};

export const isError = (problem: Api.Attention): boolean => problem.event?.severity === 'error';

/**
 * Whether it only waits to be acknowledged. A refused call is more than that if the MTA has put it
 * down to a partner, and no other problem says yet that the partner is shut out.
 */
export function isMereWarning(problem: Api.Attention): boolean {
  const { rule, level, object = '' } = problem;
  if (rule !== 'refused' || level === 'solved') return rule === 'events' && !isError(problem);
  return (
    !live.connectorsByDn.value[object]?.flows?.in.failures ||
    live.attention.value.some(
      (other) =>
        other.object === object && other.rule === 'cannot-receive' && other.level !== 'solved',
    )
  );
}

export function toneOf(problem: Api.Attention): Tone {
  if (isMereWarning(problem)) return 'warn';
  return isError(problem) ? 'bad' : LEVEL_TONES[problem.level];
}

export const needsYou = computed(() =>
  live.attention.value.filter((problem) => problem.level !== 'solved' && !isMereWarning(problem)),
);
