// SPDX-License-Identifier: Apache-2.0
// A mailbox or list by its name, with suggestions, or an O/R address.
import { useId, useState } from 'preact/hooks';
import { nameOf } from '../../../format';
import { useApi } from '../../../resource';
import { typing, type WidgetProps } from './widget';

const siteOf = (dn: Api.Dn) => dn.split('/', 3).join('/').toLowerCase();

interface Props extends Pick<WidgetProps, 'dn'> {
  control?: WidgetProps['control'];
  label: string;
  text: string;
  /** Parts of addresses are allowed. */
  patterns?: boolean;
  onChange: (text: string) => void;
}

export function RecipientInput({ dn, control, label, text, patterns, onChange }: Props) {
  const id = useId();
  const [focused, setFocused] = useState(false);
  const ask = (kind: string) =>
    focused && !text.includes('=') ? { query: { class: kind, search: text } } : null;
  const found = [
    useApi('GET /v1/directory', ask('list')),
    useApi('GET /v1/directory', ask('mailbox')),
  ].flatMap(({ data }) => data?.items.filter((item) => item.dn !== dn) ?? []);
  const written = (other: Api.Dn) => (dn && siteOf(dn) === siteOf(other) ? nameOf(other) : other);
  return (
    <>
      <input
        class="grow"
        list={id}
        aria-label={label}
        placeholder={`Mailbox, list or ${patterns ? 'address space' : 'O/R address'}`}
        onFocus={() => setFocused(true)}
        onBlur={() => setFocused(false)}
        {...control}
        {...typing(text, onChange)}
      />
      <datalist id={id}>
        {found.map((item) => (
          <option key={item.dn} value={written(item.dn)} />
        ))}
      </datalist>
    </>
  );
}

export function RecipientWidget({ dn, attribute, control, value, onChange }: WidgetProps) {
  return (
    <RecipientInput
      {...{ dn, control, onChange }}
      label={attribute.label}
      text={String(value ?? '')}
    />
  );
}
