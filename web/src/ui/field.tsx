// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren, InputHTMLAttributes, TextareaHTMLAttributes } from 'preact';
import { useId, useLayoutEffect } from 'preact/hooks';
import { Text } from './values.tsx';

interface Labelled {
  label: string;
  id?: string;
  hint?: ComponentChildren;
  /** Marks the field. The first marked field of a form gets the focus. */
  error?: string;
}

/** To spread over the control. */
export interface ControlProps {
  id: string;
  'aria-describedby': string;
  'aria-invalid': boolean;
}

export function Field(
  props: Labelled & { children: (control: ControlProps) => ComponentChildren },
) {
  const generated = useId();
  const { label, hint, error, id = generated } = props;
  useLayoutEffect(() => {
    if (!error) return;
    const form = document.getElementById(id)?.closest('form, main');
    form?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus();
  }, [error]);
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {props.children({ id, 'aria-describedby': `${id}-note`, 'aria-invalid': Boolean(error) })}
      <div id={`${id}-note`} class="field-note">
        {error && (
          <div class="bad" role="alert">
            <Text>{error}</Text>
          </div>
        )}
        {hint}
      </div>
    </div>
  );
}

interface Valued<T> {
  value: T;
  onChange: (value: T) => void;
}

/** A password cannot have a list of suggestions. */
type TextKind =
  { type?: 'text' | 'number' | 'date' | 'datetime-local'; list?: string } | { type: 'password' };

type TextFieldProps = Labelled &
  Valued<string> &
  TextKind &
  Omit<InputHTMLAttributes, 'value' | 'onChange' | 'type' | 'role'>;

export function TextField({ label, id, hint, error, onChange, ...input }: TextFieldProps) {
  return (
    <Field {...{ label, id, hint, error }}>
      {(control) => (
        <input
          autocomplete="off"
          {...control}
          {...input}
          onInput={(event) => onChange(event.currentTarget.value)}
        />
      )}
    </Field>
  );
}

type TextAreaProps = Labelled & Valued<string> & Omit<TextareaHTMLAttributes, 'value' | 'onChange'>;

export function TextArea({ label, id, hint, error, onChange, ...area }: TextAreaProps) {
  const onInput = (event: Event) => onChange((event.target as HTMLTextAreaElement).value);
  return (
    <Field {...{ label, id, hint, error }}>
      {(control) => <textarea spellcheck={false} {...control} {...area} onInput={onInput} />}
    </Field>
  );
}

/** `options` are pairs of value and label. */
export function SelectField<T extends string>(
  props: Labelled & Valued<T> & { options: readonly (readonly [T, string])[] },
) {
  return (
    <Field {...props}>
      {(control) => (
        <select
          {...control}
          value={props.value}
          onChange={(event) => props.onChange(event.currentTarget.value as T)}
        >
          {props.options.map(([value, label]) => (
            <option key={value} value={value}>
              {label}
            </option>
          ))}
        </select>
      )}
    </Field>
  );
}

export function Checkbox(props: Valued<boolean> & { label: string; disabled?: boolean }) {
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={props.value}
        disabled={props.disabled}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
      {props.label}
    </label>
  );
}
