// SPDX-License-Identifier: Apache-2.0
// A mailbox, list or contact by its name, with suggestions, or an O/R address.
import { useId, useState } from 'preact/hooks';
import { nameOf } from '../../../format.ts';
import { useApi } from '../../../resource.ts';
import { Field } from '../../../ui/index.ts';
import { asShown, typing, type WidgetProps } from './widget.ts';

const siteOf = (dn: Api.Dn) => dn.split('/', 3).join('/').toLowerCase();
const KINDS = ['list', 'mailbox', 'contact'];

/** How the attributes of `holder` name a recipient: within one site its name is enough. */
export const written = (recipient: Api.Dn, holder?: Api.Dn): string =>
  holder && siteOf(holder) === siteOf(recipient) ? nameOf(recipient) : recipient;

interface Props extends Pick<WidgetProps, 'dn'> {
  control?: WidgetProps['control'];
  label: string;
  text: string;
  /** Parts of addresses are allowed. */
  patterns?: boolean;
  /** Only names of these classes are wanted. */
  kinds?: string[];
  onChange: (text: string) => void;
}

export function RecipientInput({ dn, control, label, text, patterns, kinds, onChange }: Props) {
  const id = useId();
  const [focused, setFocused] = useState(false);
  const ask = (kind: string) =>
    focused && (kinds ?? KINDS).includes(kind) && !text.includes('=')
      ? { query: { class: kind, search: text } }
      : null;
  const found = [
    useApi('GET /v1/directory', ask('list')),
    useApi('GET /v1/directory', ask('mailbox')),
    useApi('GET /v1/directory', ask('contact')),
  ].flatMap(({ data }) => data?.items.filter((item) => item.dn !== dn) ?? []);
  return (
    <>
      <input
        class="grow"
        list={id}
        aria-label={label}
        placeholder={
          kinds
            ? `Name of a ${kinds.join(' or ')}`
            : `Name or ${patterns ? 'address space' : 'address'}`
        }
        onFocus={() => setFocused(true)}
        onBlur={() => setFocused(false)}
        {...control}
        {...typing(text, onChange)}
      />
      <datalist id={id}>
        {found.map((item) => (
          <option key={item.dn} value={written(item.dn, dn)} />
        ))}
      </datalist>
    </>
  );
}

export const RecipientField = (props: Props & { hint?: string; error?: string }) => (
  <Field {...props}>{(control) => <RecipientInput {...props} control={control} />}</Field>
);

export function RecipientWidget({ dn, attribute, control, value, saved, onChange }: WidgetProps) {
  return (
    <RecipientInput
      {...{ dn, control, onChange }}
      label={attribute.label}
      text={asShown(String(value ?? ''), saved)}
    />
  );
}
