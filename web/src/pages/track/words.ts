// SPDX-License-Identifier: Apache-2.0
// The words for the outcomes of tracking. The sentences for its steps and causes come from the MTA.
import type { Tone } from '../../ui/index.ts';

const TONES: Record<string, Tone> = {
  'not-delivered': 'bad',
  'member-failed': 'warn',
  pending: 'busy',
  sent: 'idle',
  delivered: 'ok',
} satisfies Record<Api.DeliveryState, Tone>;

type Tracked = Pick<Api.TrackedRecipient, 'outcome' | 'step' | 'overdue-ms'>;

const spaced = (word: string) => word.replaceAll('-', ' ');

export const isPassedOn = ({ step }: Tracked) => step === 'expanded' || step === 'redirected';

export function outcomeOf(tracked: Tracked): [Tone, string] {
  const { outcome, step } = tracked;
  if (tracked['overdue-ms']) return ['warn', 'sent (report overdue)'];
  const isIntended = step === 'held' || step === 'cancelled';
  const remark = step && !isPassedOn(tracked) ? ` (${spaced(step)})` : '';
  return [isIntended ? 'off' : (TONES[outcome] ?? 'off'), spaced(outcome) + remark];
}

/** A list that is cut short then still shows the recipients that need attention. */
export function worstFirst<T extends Tracked>(recipients: readonly T[]): T[] {
  const order = ['bad', 'warn', 'off', 'busy', 'idle', 'ok'];
  const rank = (recipient: T) => order.indexOf(outcomeOf(recipient)[0]);
  return [...recipients].sort((a, b) => rank(a) - rank(b));
}

/** A recipient with the message's outcome may say more about it. */
export function summaryOf(message: Api.TrackedMessage): [Tone, string] {
  const [worst] = worstFirst(message.recipients.filter(({ added }) => !added));
  if (worst?.outcome === message.outcome) return outcomeOf(worst);
  return outcomeOf({ outcome: message.outcome });
}

export const isWaiting = ({ outcome }: Tracked) => outcome === 'pending';
export const isFinal = ({ outcome }: Tracked) => outcome !== 'pending' && outcome !== 'sent';

/** Without a sentence for a cause, its X.411 name stands in. */
export const causeOf = ({ cause, reason, diagnostic }: Api.TrackedRecipient): Api.Cause =>
  cause ?? { text: diagnostic ?? reason ?? '', advice: '' };

export function stepOf({ tone, text, action }: Api.TrackRecord): [Tone, string] {
  return [tone ?? 'idle', text ?? action];
}
