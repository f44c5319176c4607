// SPDX-License-Identifier: Apache-2.0
// How a connector is doing, as the MTA judges it, and the order that follows from that.
import { live } from '../../live';
import { needsYou } from '../../problems';
import type { Tone } from '../../ui/state';

export interface Health {
  tone: Tone;
  word: string;
  text?: string;
}

const IDLE: Health = { tone: 'idle', word: 'idle' };
const CONNECTED: Health = { tone: 'ok', word: 'connected' };
const REFUSED: Health = { tone: 'bad', word: 'refused' };
/** The rules that are about mail from the partner. */
const INCOMING: Record<string, Health> = {
  'cannot-receive': REFUSED,
  refused: REFUSED,
  'cannot-collect': { tone: 'bad', word: 'stopped' },
  'partner-silent': { tone: 'warn', word: 'silent' },
};
const BADNESS: Partial<Record<Tone, number>> = { bad: 3, warn: 2, off: 1 };
export const gravity = ({ tone }: Health) => BADNESS[tone] ?? 0;

const problemsOf = (c: Api.Connector) =>
  needsYou.value.filter(({ object }) => object === c.connector);
export const incomingProblem = (c: Api.Connector) =>
  problemsOf(c).find(({ rule }) => rule in INCOMING);

/** With two-way alternate, an association also carries mail towards its caller. */
function usage(c: Api.Connector, direction: Api.Association['direction']): Health {
  const counter = direction === 'outgoing' ? 'sent' : 'received';
  return live.associations.value.some(
    (a) =>
      a.connector === c.connector &&
      a.state === 'open' &&
      (a.direction === direction || a[counter] > 0),
  )
    ? CONNECTED
    : IDLE;
}

export function incoming(c: Api.Connector): Health {
  const problem = incomingProblem(c);
  const fault = problem && INCOMING[problem.rule];
  if (!c.enabled || c.schedule === 'never')
    return { tone: 'off', word: c.enabled ? 'closed' : 'disabled' };
  if (fault) return { ...fault, text: problem.summary };
  return c['gateway-trouble'] ? c.condition : usage(c, 'incoming');
}

/**
 * The MTA's condition is about sending, unless a problem of receiving, or one that is not due yet,
 * has taken its place.
 */
export function outgoing(c: Api.Connector): Health {
  const { condition, failure, state } = c;
  if (condition.word === 'connected') return usage(c, 'outgoing');
  const problems = problemsOf(c).filter(({ event, level }) => !event && level !== 'soon');
  if (
    condition.word !== 'soon' &&
    !problems.some(({ rule, level }) => rule in INCOMING && level === condition.word)
  )
    return condition;
  if (state === 'paused' || state === 'scheduled') return { tone: 'off', word: state };
  const other = problems.find(({ rule }) => !(rule in INCOMING));
  if (other)
    return {
      tone: other.level === 'stopped' ? 'bad' : 'warn',
      word: other.level,
      text: other.summary,
    };
  return failure ? { tone: 'warn', word: 'failed', text: failure.summary } : usage(c, 'outgoing');
}

/** Both directions in one word. */
export const health = (c: Api.Connector): Health =>
  gravity(incoming(c)) > gravity(c.condition) ? incoming(c) : c.condition;
export const badness = (connector: Api.Connector): number => gravity(health(connector));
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
