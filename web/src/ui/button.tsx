// SPDX-License-Identifier: Apache-2.0
import type { ButtonHTMLAttributes } from 'preact';
import { useState } from 'preact/hooks';
import { whyNot, type Need } from '../session.ts';
import { attempt, toast } from './toast.tsx';

export interface ButtonProps extends Omit<ButtonHTMLAttributes, 'onClick' | 'disabled' | 'class'> {
  kind?: 'primary' | 'danger' | 'quiet';
  small?: boolean;
  /** Without these rights it is disabled and says who has them. */
  need?: Need;
  /** A text is the reason. */
  disabled?: boolean | string;
  /** Each click of a double click counts, as when turning pages. */
  repeats?: boolean;
  /** Until its promise is settled the button is busy; a rejection becomes a toast. */
  onClick?: (event: MouseEvent) => unknown;
}

/** A title shows to the mouse alone, so a key or a finger gets the reason as a toast. */
export function sayWhyNot(refusal: ButtonProps['disabled']): void {
  if (refusal && refusal !== true) toast(refusal, { tone: 'off' });
}

/** Disabled by aria-disabled, so that it keeps the focus and the keyboard can reach the reason. */
export function Button(props: ButtonProps) {
  const { kind, small, need, disabled, repeats, onClick, title, ...rest } = props;
  const [busy, setBusy] = useState(false);
  const refusal = whyNot(need) ?? disabled;
  function click(event: MouseEvent) {
    // The first click may have brought another button under the pointer, such as Delete for Stop.
    if (event.detail > 1 && !repeats) return event.preventDefault();
    sayWhyNot(refusal);
    if (refusal || busy) return event.preventDefault();
    const result = onClick?.(event);
    if (!(result instanceof Promise)) return;
    setBusy(true);
    void attempt(() => result).then(() => setBusy(false));
  }
  return (
    <button
      type="button"
      class={`button ${kind ?? ''} ${small ? 'small' : ''}`}
      aria-disabled={refusal || busy ? true : undefined}
      aria-busy={busy || undefined}
      title={typeof refusal === 'string' ? refusal : title}
      onClick={click}
      {...rest}
    />
  );
}
