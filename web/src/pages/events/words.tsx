// SPDX-License-Identifier: Apache-2.0
// How an event is worded and linked.
import { withAddresses } from '../../address.ts';
import { localId, withQuery } from '../../format.ts';
import { quoteValue, State, Text, type Tone } from '../../ui/index.ts';

export const isGrave = ({ severity }: Api.EventKind) =>
  severity === 'warning' || severity === 'error';
export const isOpen = (event: Api.Event) => isGrave(event) && !event.acknowledged;
export const isDn = (value: string) => value.startsWith('/o=');

export const TONES: Record<Api.Severity, Tone> = {
  error: 'bad',
  warning: 'warn',
  info: 'off',
  debug: 'off',
};

export function Severity({ of }: { of: Api.EventKind }) {
  return isGrave(of) ? (
    <State tone={TONES[of.severity]}>{of.severity}</State>
  ) : (
    <span class="dim">{of.severity}</span>
  );
}

/** Its text for one line, which x400d makes, and then the message that it is about. */
export function sentence({ text, summary, fields }: Api.Event): string {
  const message = String(fields['mts-id'] ?? '');
  const short = withAddresses(summary ?? text);
  return summary && text.startsWith(`${message}: `) ? `${short} · ${localId(message)}` : short;
}

/** The filter of its group. */
export function similar({ number, fields: { connector } }: Api.Event): string {
  return `number:${number} ${connector ? `connector=${quoteValue(String(connector))}` : '-connector:*'}`;
}

export const listHref = (q: string) => withQuery('/events', { q, each: 1 });

export function WhatToDo({
  of,
  children,
}: {
  of: Api.EventKind;
  children?: preact.ComponentChildren;
}) {
  const usual = isGrave(of)
    ? 'The description gives the cause. Investigate if the event recurs.'
    : 'No action is needed.';
  return (
    <section class="card events-todo" aria-label="What to do">
      <h2>What to do</h2>
      <p>
        <Text>{of.action ?? usual}</Text>
      </p>
      {children}
    </section>
  );
}
