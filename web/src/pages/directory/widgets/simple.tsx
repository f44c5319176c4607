// SPDX-License-Identifier: Apache-2.0
// Widgets for attributes with one value.
import { useState } from 'preact/hooks';
import { nameOf, plural } from '../../../format.ts';
import { live } from '../../../live.ts';
import { useApi } from '../../../resource.ts';
import { visible } from '../../../text.ts';
import { Button } from '../../../ui/index.ts';
import { objectHref, parentOf } from '../names.ts';
import { HIDDEN, meaning } from '../values.ts';
import { example, typing, type WidgetProps } from './widget.ts';

const LONG_TEXT = 1000;
const MOST_RADIOS = 4;

export function TextWidget({ attribute, control, value, onChange }: WidgetProps) {
  const props = {
    ...control,
    ...typing(String(value ?? ''), (text) => onChange(text.replace(/[\n\t]/g, ' '))),
    placeholder: example(attribute),
  };
  return (attribute.maxLength ?? 0) > LONG_TEXT ? (
    <textarea rows={3} {...props} />
  ) : (
    <input {...props} />
  );
}

export function NumberWidget({ attribute, control, value, fallback, onChange }: WidgetProps) {
  const unit = attribute['x-unit'] ?? '';
  return (
    <>
      <input
        class="directory-short"
        inputMode="numeric"
        title={`${attribute.minimum} to ${attribute.maximum}`}
        placeholder={String(fallback ?? '')}
        {...control}
        {...typing(String(value ?? ''), onChange)}
      />
      {unit && (
        <span>
          {unit} <span class="dim">{meaning(Number(String(value ?? '') || fallback), unit)}</span>
        </span>
      )}
    </>
  );
}

export function SwitchWidget({ control, value, saved, fallback, onChange }: WidgetProps) {
  const on = Boolean(value ?? fallback);
  return (
    <input
      type="checkbox"
      role="switch"
      checked={on}
      {...control}
      onChange={() => onChange(!on === (saved ?? fallback) ? undefined : !on)}
    />
  );
}

export function ChoiceWidget({
  attribute,
  control,
  value,
  saved,
  fallback,
  onChange,
}: WidgetProps) {
  const words = attribute.enum ?? [];
  const chosen = String(value ?? fallback);
  const choose = (word: string) => onChange(word === (saved ?? fallback) ? undefined : word);
  if (words.length > MOST_RADIOS) {
    return (
      <select {...control} value={chosen} onChange={(event) => choose(event.currentTarget.value)}>
        {words.map((word) => (
          <option key={word}>{word}</option>
        ))}
      </select>
    );
  }
  return (
    <div
      class="directory-choices"
      role="radiogroup"
      aria-label={attribute.label}
      tabIndex={-1}
      {...control}
    >
      {words.map((word) => (
        <label key={word} class="check">
          <input
            type="radio"
            name={attribute.name}
            checked={word === chosen}
            onChange={() => choose(word)}
          />
          {word}
        </label>
      ))}
    </div>
  );
}

export function FlagsWidget({ attribute, control, value, fallback, onChange }: WidgetProps) {
  const words = attribute.items?.enum ?? [];
  const chosen = (value ?? fallback ?? []) as string[];
  const toggle = (word: string) =>
    onChange(words.filter((each) => chosen.includes(each) !== (each === word)));
  return (
    <div
      class="directory-choices"
      role="group"
      aria-label={attribute.label}
      tabIndex={-1}
      id={control.id}
      aria-describedby={control['aria-describedby']}
    >
      {words.map((word) => (
        <label key={word} class="check">
          <input type="checkbox" checked={chosen.includes(word)} onChange={() => toggle(word)} />
          {word}
        </label>
      ))}
    </div>
  );
}

export function PasswordWidget({ control, value, saved, onChange }: WidgetProps) {
  const stored = value ? 'set; type to change it' : 'will be removed';
  return (
    <>
      <input
        type="password"
        placeholder={saved ? stored : 'not set'}
        {...control}
        {...typing(value === HIDDEN ? '' : String(value ?? ''), (text) =>
          onChange(text || undefined),
        )}
        autocomplete="new-password"
      />
      {saved && (
        <Button small need="configure" onClick={() => onChange(value ? null : undefined)}>
          {value ? 'Remove' : 'Keep'}
        </Button>
      )}
      {value && value !== HIDDEN && <small>Case-sensitive</small>}
    </>
  );
}

export function SelectorWidget({ attribute, control, value, onChange }: WidgetProps) {
  const written = String(value ?? '');
  const hex = /^0x/i.test(written);
  const shown = hex ? written.slice(2) : written;
  const octets = hex
    ? (shown.match(/..?/g) ?? []).map((pair) => parseInt(pair, 16))
    : [...new TextEncoder().encode(shown)];
  const text = String.fromCharCode(...octets);
  const digits = octets.map((octet) => octet.toString(16).padStart(2, '0')).join('');
  return (
    <>
      <input
        class="mono directory-selector"
        {...control}
        {...typing(shown, (typed) => onChange(hex ? `0x${typed}` : typed))}
      />
      <Button
        small
        aria-pressed={!hex}
        disabled={hex && !/^(?!0x)[ -~]*$/i.test(text) && 'This value cannot be shown as text'}
        onClick={() => hex && onChange(text)}
      >
        Text
      </Button>
      <Button small aria-pressed={hex} onClick={() => hex || onChange(`0x${digits}`)}>
        Hex
      </Button>
      <small>
        {octets.length} of {plural(attribute['x-max-octets'] ?? 0, 'byte')}
      </small>
    </>
  );
}

export function DomainWidget({ attribute, control, value, onChange }: WidgetProps) {
  const parts: Partial<Api.DomainIdentifier> = (value as Api.DomainIdentifier | null) ?? {};
  function part(name: keyof Api.DomainIdentifier, label: string) {
    function change(text: string) {
      const { country = '', admd, prmd }: typeof parts = { ...parts, [name]: text };
      onChange(
        country || admd?.trim() || prmd
          ? { country, admd: admd || ' ', prmd: prmd || undefined }
          : null,
      );
    }
    return (
      <label class="directory-part">
        <input
          aria-label={`${attribute.label}: ${label}`}
          {...(name === 'country' && control)}
          {...typing(parts[name]?.trimStart() ?? '', change)}
        />
        <small>{label}</small>
      </label>
    );
  }
  return (
    <>
      {part('country', 'Country')}
      {part('admd', 'ADMD')}
      {part('prmd', 'PRMD')}
    </>
  );
}

/** Offers the first objects of the class; if there are more, a search narrows them down. */
export function ObjectWidget({ attribute, control, value, onChange }: WidgetProps) {
  const [search, setSearch] = useState('');
  const { data } = useApi(
    'GET /v1/directory',
    { query: { class: attribute['x-refers'], search } },
    { on: [live.revision.value] },
  );
  const chosen = String(value ?? '');
  const names = new Set([...(data?.items.map(({ dn }) => dn) ?? []), chosen].filter(Boolean));
  const title = (dn: Api.Dn) =>
    `${nameOf(dn)} (${nameOf(parentOf(dn).replace(/\/cn=Recipients$/i, ''))})`;
  return (
    <>
      <select {...control} value={chosen} onChange={(event) => onChange(event.currentTarget.value)}>
        <option value="">none</option>
        {[...names].map((dn) => (
          <option key={dn} value={dn}>
            {visible(title(dn))}
          </option>
        ))}
      </select>
      {chosen && (
        <a class="button small quiet" href={objectHref(chosen)}>
          Open
        </a>
      )}
      {(search || data?.next) && (
        <input
          type="search"
          aria-label={`Filter options for ${attribute.label}`}
          placeholder="Filter options"
          {...typing(search, setSearch)}
        />
      )}
    </>
  );
}
