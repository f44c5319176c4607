// SPDX-License-Identifier: Apache-2.0
// How an event is worded and linked.
import { personOf, withAddresses } from '../../address';
import { localId, nameOf, withQuery } from '../../format';
import { quoteValue, State, Text, type Tone } from '../../ui';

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

const NO_DETAIL = /: -$| \(filter: -; reason: -\)$/;

/** Its text for one line: names in place of DNs and addresses, and what happened first. */
export function sentence({ text, fields }: Api.Event): string {
  const subject = `${fields['mts-id'] ?? ''}: `;
  let short = text.startsWith(subject)
    ? `${text.slice(subject.length).replace(NO_DETAIL, '')} · ${fields['mts-id']}`
    : text;
  for (const [name, value] of Object.entries(fields)) {
    if (typeof value !== 'string') continue;
    if (name === 'report-mts-id') short = short.replace(` ${value}`, '');
    else if (name.endsWith('mts-id')) short = short.replace(value, () => localId(value));
    else if (name === 'to' || name === 'originator')
      short = short.replace(value, () => value.replace(/^\/.*\//, personOf));
    else if (isDn(value) && name !== 'objects')
      short = short.replace(value, () => `“${nameOf(value)}”`);
  }
  return withAddresses(short)
    .replace(/\/o=[^/]+(\/(ou|cn)=[^/=]+)*\/cn=/g, '')
    .replace(NO_DETAIL, '');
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
    ? 'The text names the cause. Look into it if it happens again.'
    : 'Nothing: this is for the record.';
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
