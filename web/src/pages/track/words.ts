// SPDX-License-Identifier: Apache-2.0
// The words for the outcomes of tracking. The sentences for its steps and causes come from the MTA.
import type { Tone } from '../../ui';

const OUTCOMES: Record<string, [Tone, string]> = {
  'on-its-way': ['busy', 'pending'],
  held: ['off', 'held'],
  sent: ['idle', 'relayed'],
  delivered: ['ok', 'delivered'],
  redirected: ['idle', 'redirected'],
  expanded: ['ok', 'expanded'],
  'not-delivered': ['bad', 'not delivered'],
  refused: ['bad', 'rejected'],
  returned: ['bad', 'bounced'],
  deleted: ['bad', 'deleted'],
  cancelled: ['off', 'cancelled'],
  'dead-letter': ['bad', 'dead letter'],
} satisfies Record<Api.TrackOutcome, [Tone, string]>;

export function outcomeOf(recipient: Api.TrackedRecipient): [Tone, string] {
  if (recipient['overdue-ms']) return ['warn', 'report overdue'];
  return OUTCOMES[recipient.outcome] ?? ['off', 'unknown'];
}

export const isWaiting = ({ outcome }: Api.TrackedRecipient) =>
  outcome === 'on-its-way' || outcome === 'held';
export const isFinal = (recipient: Api.TrackedRecipient) =>
  !isWaiting(recipient) && recipient.outcome !== 'sent';

/** A peer of release 0.2.0 gives no sentences, so the names of X.411 and of its records stand in. */
export const causeOf = ({ cause, reason, diagnostic }: Api.TrackedRecipient): Api.Cause =>
  cause ?? { text: diagnostic ?? reason ?? '', advice: '' };

export function stepOf({ tone, text, action }: Api.TrackRecord): [Tone, string] {
  return [tone ?? 'idle', text ?? action];
}
