// SPDX-License-Identifier: Apache-2.0
// Values of attributes: as typed, as sent, and as text for people, x400ctl and site files.
import { withTypedAddresses } from '../../address.ts';
import { shellCommand } from '../../text.ts';

export type Value = Api.AttributeValue | null;
/** What the API shows for a password. */
export const HIDDEN = '***';

export const same = (a: unknown, b: unknown): boolean =>
  JSON.stringify(a ?? null) === JSON.stringify(b ?? null);

export function ownValues(object?: Api.DirectoryObject): Api.Attributes {
  const own = Object.entries(object?.object ?? {}).filter(
    ([name]) => name !== 'class' && name !== 'defaults',
  );
  return Object.fromEntries(own) as Api.Attributes;
}

/** What is sent for a typed value. Wrong values pass, because x400d says best what is wrong. */
export function tidy(typed: Value, field?: Api.AttributeSchema): Value {
  if (typed === '' || (typed === '0x' && field?.['x-max-octets'])) return null;
  if (field?.type === 'integer' && /^\s*\d{1,15}\s*$/.test(String(typed))) return Number(typed);
  if (!Array.isArray(typed) || field?.items?.enum) return typed;
  const filled = typed.filter((item) => (typeof item === 'string' ? item : item.space).trim());
  return filled.length ? (filled as Value) : null;
}

export function valueText(value?: Value | Api.AddressSpace): string {
  if (value == null) return 'none';
  if (Array.isArray(value)) return value.map(valueText).join(', ') || 'none';
  if (typeof value !== 'object') return withTypedAddresses(String(value));
  if ('space' in value && value.to) return `${value.space} → ${value.to}`;
  if ('space' in value)
    return (value.cost ?? 1) === 1 ? value.space : `${value.space} (cost ${value.cost})`;
  return `C=${value.country}; A=${value.admd ?? ' '}${value.prmd ? `; P=${value.prmd}` : ''}`;
}

/** Like valueText(), but appends the attribute's unit to a number. */
export function textWithUnit(value: Value | undefined, attribute?: Api.AttributeSchema): string {
  const unit = attribute?.type === 'integer' && /^\d+$/.test(String(value)) && attribute['x-unit'];
  if (unit && Number(value) === 1)
    return `1 ${unit.replace(/ies$/, 'y').replace(/(\w\w)s\b/, '$1')}`;
  return unit ? `${valueText(value)} ${unit}` : valueText(value);
}

const SCALES: Record<string, number>[] = [
  { d: 86400, h: 3600, min: 60, s: 1 },
  { GiB: 2 ** 20, MiB: 2 ** 10, KiB: 1 },
];

/** "= 10 min" for 600 s; "" if no larger unit fits. */
export function meaning(n: number, unit: string): string {
  const scale = SCALES.find((units) => unit in units) ?? {};
  const total = n * (scale[unit] ?? 0);
  const [larger = unit, size = 1] = Object.entries(scale).find(([, each]) => total >= each) ?? [];
  const rounded = Math.round((total / size) * 10) / 10;
  return larger === unit ? '' : `${rounded === total / size ? '=' : '≈'} ${rounded} ${larger}`;
}

/** Typed passwords stay out of the clipboard. */
function masked(values: Api.Attributes, schema?: Api.ClassSchema): [string, Value][] {
  return Object.entries(values).map(([name, value]) => [
    name,
    value !== null && schema?.properties[name]?.format === 'password' ? HIDDEN : value,
  ]);
}

/** A site file with this one object. */
export function asYaml(dn: Api.Dn, values: Api.Attributes, schema?: Api.ClassSchema): string {
  const lines = masked(values, schema)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => `\n    ${name}: ${JSON.stringify(value)}`);
  return `objects:\n  ${JSON.stringify(dn)}:${lines.join('') || ' {}'}\n`;
}

export function setCommand(dn: Api.Dn, changes: Api.Attributes, schema: Api.ClassSchema): string {
  const words = masked(changes, schema).map(
    ([name, value]) =>
      `${name}=${value && typeof value === 'object' ? JSON.stringify(value) : (value ?? '')}`,
  );
  const hint = words.some((word) => word.endsWith(`=${HIDDEN}`))
    ? ` # replace ${HIDDEN} with the password`
    : '';
  return shellCommand(['x400ctl', 'set', dn, ...words]) + hint;
}

export const applyCommand = (yaml: string): string => `x400ctl apply - <<'END'\n${yaml}END`;
