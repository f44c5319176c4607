// SPDX-License-Identifier: Apache-2.0
import { withTypedAddresses } from '../../../address.ts';
import type { ControlProps } from '../../../ui/index.ts';
import type { Attribute } from '../schema.ts';
import type { Value } from '../values.ts';

export interface WidgetProps {
  /** Absent: the object is new. */
  dn?: Api.Dn;
  attribute: Attribute;
  /** For the widget's main control. */
  control: ControlProps;
  /** As typed, or else as saved; null: the default. */
  value: Value;
  saved: Value;
  /** What is in force while `value` is null. */
  fallback?: Api.AttributeValue;
  /** undefined: as saved. */
  onChange: (value: Value | undefined) => void;
}

/** Properties of an <input> that shows `value` and reports each key. */
export function typing(value: string, onChange: (text: string) => void) {
  return {
    value,
    autocomplete: 'off',
    spellcheck: false,
    onInput: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value),
  };
}

/** A saved O/R address is shown in the form that it has everywhere. What is being typed stays. */
export function asShown(text: string, saved: Value): string {
  const all: unknown[] = [saved].flat();
  return all.includes(text) ? withTypedAddresses(text) : text;
}

export const example = ({ 'x-example': text }: Attribute) => text && `e.g. ${text}`;
