// SPDX-License-Identifier: Apache-2.0
// O/R addresses as people read them. The API gives "/G=Ann/S=Smith/O=Acme/ADMD= /C=GB/" (RFC 2156);
// people see "G=Ann; S=Smith; O=Acme; A= ; C=GB" (F.401), which can be pasted wherever an address
// is asked for.

/** Where F.401 has another label than RFC 2156. Both are understood, so the rare ones stay. */
const LABELS: Record<string, string> = { ADMD: 'A', PRMD: 'P', GQ: 'Q' };
/** What RFC 2156 3.4 writes for the characters of an Internet address that X.400 lacks. */
const ESCAPES: Record<string, string> = { a: '@', u: '_', p: '%', b: '!' };
const INTERNET = /^DDA:(RFC-822|SMTP)$/i;

/** In the API's form, "$" quotes the character after it. */
const ATTRIBUTE = /\/((?:\$.|[^/=$])+)=((?:\$.|[^/$])*)/gs;
/** Every address ends with its country. A DN begins with "/o=", so it is never taken for one. */
const ADDRESS =
  /(?:\/[A-Z](?:\$.|[^/=$\n]){0,40}=(?:\$.|[^/$\n]){0,256}){1,40}?\/C=[A-Za-z\d]{2,3}\//g;

type Attribute = [label: string, value: string];

/** A value may have a second spelling after "*", in teletex. The first is shown if there is one. */
function unquoted(value: string): string {
  const [first = value] = value.match(/(?:\$.|[^*])+/gs) ?? [];
  return first.replace(/\$(.)/gs, '$1');
}

function attributesOf(address: string): Attribute[] {
  const all = [...address.matchAll(ATTRIBUTE)].map(([, key = '', quoted = '']): Attribute => {
    const label = LABELS[key] ?? unquoted(key).replace(/^DD\./, 'DDA:');
    const value = unquoted(quoted);
    return INTERNET.test(label)
      ? [label, value.replace(/\(([aupb])\)/g, (_, letter: string) => ESCAPES[letter] ?? '')]
      : [label, value];
  });
  // RFC 2156 has the most significant unit and DDA last, and the units before the organisation.
  const having = (pattern: RegExp) => all.filter(([label]) => pattern.test(label));
  return [
    ...having(/^DDA:/).reverse(),
    ...having(/^(?!DDA:|(OU|P|A|C)$)/),
    ...having(/^OU$/)
      .reverse()
      .map(([, value], at): Attribute => [`OU${at + 1}`, value]),
    ...having(/^[PAC]$/),
  ];
}

/** "G=Ann; S=Smith; O=Acme; A= ; C=GB". The name comes first, so a narrow column keeps it. */
export function typedAddress(address = ''): string {
  if (!/^\/[A-Z].*=/s.test(address)) return address;
  return attributesOf(address)
    .map(([label, value]) => {
      // An "=" after a separator would begin another attribute, and ";" would end this one.
      const text = label.startsWith('DDA:') ? value : value.replace(/(?<=[,;/ ].*)=/gs, '$$=');
      return `${label}=${text.replaceAll(';', ';;')}`;
    })
    .join('; ');
}

/** The eight letters of an address of the AMHS, in the schemes CAAS and XF. */
const LETTERS = /^(?:CN=(([A-Z]{4})[A-Z]{4}); O=[^;]+; OU1=\2|O=AFTN; OU1=([A-Z]{8})); P=/i;

/** Gives the letters that a user table has for an address; see user-letters.ts. */
export const userTable: { lettersOf?: (address: string) => string | undefined } = {};

function lettersOf(address: string): string | undefined {
  const [, caas, , xf] = LETTERS.exec(typedAddress(address)) ?? [];
  return xf ?? caas ?? userTable.lettersOf?.(address);
}

/** The same for reading, where eight letters come first: "BAAAZPZX (O=AFTN; OU1=BAAAZPZX; ...)". */
export function shortAddress(address = ''): string {
  const text = typedAddress(address);
  const letters = lettersOf(address);
  return letters ? `${letters} (${text})` : text;
}

/** The same, but an address that only carries an Internet address to a gateway is shown as that. */
export function partyOf(address = ''): string {
  const text = shortAddress(address);
  return (
    /^DDA:(?:RFC-822|SMTP)=([^;(]+@[^;(]+)(?:; (?:OU\d|[OPAC])=[^;]*)+$/i.exec(text)?.[1] ?? text
  );
}

/** A text of the MTA, such as that of an event, with each address in it as people read it. */
export const withAddresses = (text = ''): string => respelt(text, shortAddress);
/** The same for what may be edited and sent back. */
export const withTypedAddresses = (text = ''): string => respelt(text, typedAddress);

function respelt(text: string, spell: (address: string) => string): string {
  // An MTS identifier, "[/PRMD=ACME/ADMD= /C=GB/;EX1.1]", is no address and keeps its form.
  return text.replace(ADDRESS, (address: string, at: number) =>
    text[at - 1] === '[' && text[at + address.length] === ';' ? address : spell(address),
  );
}

function valuesOf(address: string, ...labels: string[]): string[] {
  const all = address.startsWith('/')
    ? attributesOf(address)
    : address.split('; ').map((pair) => pair.split(/=(.*)/s));
  return labels.flatMap((label) => all.find(([key]) => key === label)?.[1]?.trim() || []);
}

/** "Ann Smith", for a sentence or where several share a cell. Eight letters come first. */
export function personOf(address: string): string {
  const letters = lettersOf(address);
  const name = valuesOf(address, 'G', 'S').join(' ') || valuesOf(address, 'CN', 'DDA:RFC-822')[0];
  if (!name) return letters ?? typedAddress(address);
  return letters && letters.toUpperCase() !== name.toUpperCase() ? `${letters} (${name})` : name;
}

/** "Acme, LONDON, GB" */
export const domainOf = (address: string): string =>
  valuesOf(address, 'O', 'P', 'A', 'C').join(', ');
