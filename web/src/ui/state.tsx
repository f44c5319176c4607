// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';

const RING = 'M6 1a5 5 0 1 0 0 10A5 5 0 0 0 6 1z';
const SHAPES = {
  /** connected, delivered */
  ok: RING,
  idle: `${RING}M6 2.7a3.3 3.3 0 1 0 0 6.6 3.3 3.3 0 0 0 0-6.6z`,
  /** opening, sending */
  busy: `${RING}M6 2.5v7a3.5 3.5 0 0 0 0-7z`,
  /** late, waiting */
  warn: 'M6 .5 12 11H0z',
  /** stopped, refused */
  bad: 'M2.5.7 6 4.2 9.5.7l1.8 1.8L7.8 6l3.5 3.5-1.8 1.8L6 7.8l-3.5 3.5L.7 9.5 4.2 6 .7 2.5z',
  /** held, disabled, out of schedule */
  off: 'M1.5 1.5h9v9h-9z',
};

export type Tone = keyof typeof SHAPES;

export function Shape({ tone }: { tone: Tone }) {
  return (
    <svg class={`shape ${tone}`} viewBox="0 0 12 12" aria-hidden="true">
      <path d={SHAPES[tone]} fill-rule="evenodd" />
    </svg>
  );
}

/** Shape, word and colour, so that it can be told without the colour. */
export function State({ tone, children }: { tone: Tone; children: ComponentChildren }) {
  return (
    <span class={`state ${tone}`}>
      <Shape tone={tone} />
      {children}
    </span>
  );
}
