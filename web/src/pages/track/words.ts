// SPDX-License-Identifier: Apache-2.0
// Tracking in words.
import { personOf, withAddresses } from '../../address';
import { count, nameOf, size } from '../../format';
import type { Tone } from '../../ui';

const OUTCOMES: Record<string, [Tone, string]> = {
  'on-its-way': ['busy', 'waiting'],
  held: ['off', 'held'],
  sent: ['idle', 'sent on'],
  delivered: ['ok', 'delivered'],
  redirected: ['idle', 'redirected'],
  expanded: ['ok', 'expanded'],
  'not-delivered': ['bad', 'not delivered'],
  returned: ['bad', 'returned'],
  deleted: ['bad', 'deleted'],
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

interface Cause {
  text: string;
  advice: string;
  /** Where to mend it: the route of the address, the connectors, or this attribute of the server. */
  place?: 'route' | 'connectors' | 'message-size-limit';
}

const FORMAT = 'Send it in another format, or over a connector of 1988.';
const BROKEN = "Tell the operator of the sender's system; the event names the field.";
const CAUSES: Record<string, Cause> = {
  'unrecognised-OR-name': {
    text: 'The address is unknown',
    advice: 'Check its spelling. If it is right, a mailbox or an address space is missing.',
    place: 'route',
  },
  'ambiguous-OR-name': {
    text: 'The address fits more than one mailbox',
    advice: 'Add the given name or the organisational unit.',
    place: 'route',
  },
  'mts-congestion': { text: 'An MTA was overloaded', advice: 'Send it again later.' },
  'loop-detected': {
    text: 'The message went round in a circle',
    advice: 'Two MTAs route this address to each other: correct an address space.',
    place: 'route',
  },
  'redirection-loop-detected': {
    text: 'The deputies form a circle',
    advice: 'Change the deputy of one of the mailboxes.',
    place: 'route',
  },
  'recipient-reassignment-prohibited': {
    text: 'The recipient has a deputy, and the sender prohibited redirection',
    advice: 'Allow redirection, or send it when the recipient is back.',
    place: 'route',
  },
  'restricted-delivery': {
    text: 'The sender may not send there',
    advice: 'See the Delivery Restrictions of the mailbox or connector.',
    place: 'route',
  },
  'recipient-unavailable': {
    text: 'The mailbox takes no mail',
    advice: 'See whether it is disabled or full.',
    place: 'route',
  },
  'maximum-time-expired': {
    text: 'The message waited too long',
    advice: 'See why its connector passed no mail, then send it again.',
    place: 'connectors',
  },
  'content-too-long': {
    text: 'The message is too large',
    advice: 'Send less, or raise the size limit of the server, connector or mailbox.',
    place: 'message-size-limit',
  },
  'too-many-recipients': {
    text: 'The message has too many recipients',
    advice: 'Send it in several parts.',
  },
  'encoded-information-types-unsupported': {
    text: 'The recipient cannot take these body parts',
    advice: FORMAT,
  },
  'content-type-not-supported': {
    text: 'The recipient cannot take this type of content',
    advice: FORMAT,
  },
  'implicit-conversion-prohibited': {
    text: 'The message would have to be converted, which its sender forbids',
    advice: FORMAT,
  },
  'conversion-with-loss-prohibited': {
    text: 'Converting the message would lose something, which its sender forbids',
    advice: FORMAT,
  },
  'conversion-impractical': { text: 'The message cannot be converted', advice: FORMAT },
  'unable-to-downgrade': {
    text: 'The message does not fit X.400 of 1984',
    advice: FORMAT,
    place: 'connectors',
  },
  'unsupported-critical-function': {
    text: 'The message demands a service that an MTA lacks',
    advice: 'Send it without that extension.',
  },
  'dl-expansion-prohibited': {
    text: 'The address is a list, and the sender has prohibited lists',
    advice: 'Send it without that prohibition, or to the members.',
  },
  'no-dl-submit-permission': {
    text: 'The sender may not use this list',
    advice: 'Its delivery restrictions say who may.',
    place: 'route',
  },
  'dl-expansion-failure': {
    text: 'The list could not be expanded',
    advice: 'Tell its owner; lists may be nested too deeply.',
    place: 'route',
  },
  'invalid-arguments': { text: 'The envelope has a wrong value', advice: BROKEN },
  'protocol-violation': { text: 'The envelope breaks the rules of X.411', advice: BROKEN },
};

export function causeOf({ reason, diagnostic }: { reason?: string; diagnostic?: string }): Cause {
  const name = diagnostic ?? reason ?? 'no reason was given';
  const text = name.replaceAll('-', ' ').replace(/^./, (first) => first.toUpperCase());
  return CAUSES[name] ?? { text, advice: 'The events of the MTA that gave up say more.' };
}

function people({ address, recipients = [] }: Api.TrackDetail): string {
  const names = (address ? [address] : recipients).slice(0, 3).map(personOf).join(', ');
  return recipients.length > 3 ? `${names} and ${count(recipients.length - 3)} more` : names;
}

export function stepOf({ action, detail }: Api.TrackRecord): [Tone, string] {
  const who = people(detail);
  const place = `“${nameOf(detail.connector ?? detail.from ?? detail.mailbox ?? detail.list ?? '')}”`;
  const by = detail.user ? ` by ${detail.user}` : '';
  const converted = detail.converted ? `, converted to ${detail.converted}` : '';
  const steps: Record<string, [Tone, string]> = {
    submitted: ['idle', `Submitted${by}, ${size(detail['content-length'] ?? 0)}`],
    'transfer-in': ['idle', `Accepted over ${place}`],
    'transfer-out': ['idle', `Sent over ${place}${who && ` for ${who}`}${converted}`],
    delivered: ['ok', `Delivered to mailbox ${place}`],
    'not-delivered': ['bad', `Not delivered to ${who}. ${causeOf(detail).text}`],
    redirected: [
      'idle',
      `Redirected from ${who} to ${personOf(detail.to ?? '')}${detail.detail ? `: ${detail.detail}` : ''}`,
    ],
    copied: ['idle', `Copied to ${personOf(detail.to ?? '')}, the deputy of ${who}`],
    'reported-delivered': ['ok', `Report: delivered to ${who}`],
    'reported-failed': ['bad', `Report: not delivered to ${who}`],
    expanded: ['ok', `Accepted by the list ${place}`],
    distributed: ['idle', `Passed by the list ${place} to ${who}`],
    'already-served': ['idle', `No second copy for ${who}`],
    'report-passed-on': ['idle', `Report passed on by the list ${place}`],
    'report-made': ['idle', 'Report made'],
    'report-delivered': ['idle', `Report put into mailbox ${place}`],
    'report-absorbed': ['idle', 'The report ends at this MTA'],
    'report-discarded': ['bad', `Report discarded: ${detail.why}`],
    'dead-letter': ['bad', `Put into dead-letter mailbox ${place}: ${detail.why}`],
    notified: ['idle', `Mailbox ${place} sent its ${detail.kind} notification${by}`],
    held: ['off', `Held${by}`],
    released: ['idle', `Released${by}`],
    rerouted: ['idle', `Routed anew${by}, away from ${place}`],
    returned: ['bad', `Returned${by}`],
    deleted: ['bad', `Deleted${by}, without a report`],
  };
  const [tone, text] = steps[action] ?? ['idle', action + by];
  return [tone, withAddresses(text)];
}
