// SPDX-License-Identifier: Apache-2.0
// Editing the text of a filter. What it means is decided by x400d alone (src/filter).
const TERM = /(?:"(?:\\.|[^"\\])*"?|[^\s"])+/g;

export const terms = (filter: string): string[] => filter.match(TERM) ?? [];

export function quoteValue(value: string): string {
  return /^\w[\w.-]*$/.test(value) ? value : `"${value.replace(/["\\]/g, '\\$&')}"`;
}

export const hasTerms = (filter: string, wanted: string): boolean =>
  terms(wanted).every((term) => terms(filter).includes(term));

/** `toggled` may be several terms. */
export function toggleTerm(filter: string, toggled: string): string {
  const rest = terms(filter).filter((term) => !terms(toggled).includes(term));
  return (hasTerms(filter, toggled) ? rest : [...rest, toggled]).join(' ');
}

/** What follows "field:", as it is written, or "". */
export function termValue(filter: string, field: string): string {
  return (
    terms(filter)
      .find((term) => term.startsWith(`${field}:`))
      ?.slice(field.length + 1) ?? ''
  );
}

/** Replaces the terms "field:..."; "" only removes them. The value is written as it is given. */
export function withTerm(filter: string, field: string, value: string): string {
  const others = terms(filter).filter((term) => !term.startsWith(`${field}:`));
  return (value ? [...others, `${field}:${value}`] : others).join(' ');
}

export interface Suggestion {
  label: string;
  description?: string;
  /** The whole filter if it is taken. */
  filter: string;
}

const EXAMPLES: Partial<Record<Api.FilterField['type'], string[]>> = {
  duration: ['10m', '1h', '1d'],
  size: ['100K', '1M', '10M'],
  since: ['-1h', '-12h', 'yesterday'],
  until: ['-1h', '-12h', 'yesterday'],
};

/** How the last term may go on. */
export function suggest(filter: string, fields: readonly Api.FilterField[]): Suggestion[] {
  const last = terms(filter).at(-1) ?? '';
  const parts = /^-?(?:([\w-]+)[:=<>]+(?:[^"]*,)?)?([\w-]*)$/.exec(
    filter.endsWith(last) ? last : '',
  );
  if (!parts) return [];
  const [, name, begun = ''] = parts;
  const before = filter.slice(0, filter.length - begun.length);
  if (!name) {
    return fields
      .filter((field) => field.name.startsWith(begun))
      .map(({ name, type, description }) => {
        const label = name + (type === 'duration' || type === 'size' ? '>' : ':');
        return { label, description, filter: before + label };
      });
  }
  const field = fields.find((other) => other.name === name);
  return (field ? (EXAMPLES[field.type] ?? field['shown-words'] ?? field.words) : [])
    .filter((word) => word.startsWith(begun) && word !== begun)
    .map((label) => ({ label, filter: `${before}${label} ` }));
}
