// SPDX-License-Identifier: Apache-2.0
// Numbers and names as people read them.
const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });

/** 10,006 */
export const count = (n: number): string => whole.format(n);

/** "1 message", "2 messages" */
export function plural(n: number, one: string, many = `${one}s`): string {
  return `${count(n)} ${n === 1 ? one : many}`;
}

/** "215 B", "1.5 KiB", "41 GiB" */
export function size(octets: number): string {
  let value = octets;
  for (const unit of ['B', 'KiB', 'MiB', 'GiB']) {
    if (Math.round(value) < 1024) return `${count(value < 10 ? value : Math.round(value))} ${unit}`;
    value /= 1024;
  }
  return `${count(value)} TiB`;
}

/** The value of the last part of a DN: "to Paris". */
export const nameOf = (dn: string): string => dn.replace(/^.*\/[^/=]*=/s, '');

export const localId = (mtsId: string) => mtsId.replace(/^\[[^;]*;(.*)\]$/s, '$1');

/** For the path of a URL; "/" and "=" stay, so that a DN can still be read. */
export function encodePath(path: string): string {
  return encodeURIComponent(path).replace(/%2F|%3D/g, decodeURIComponent);
}

/** For one part of a URL's path. A browser resolves "." and "..", so they get a space, which no name ends in. */
export const encodeSegment = (name: string): string =>
  encodeURIComponent(name).replace(/^\.\.?$/, '$&%20');

export type Query = Record<string, string | number | boolean | null | undefined>;

/** Appends the parameters that have a value: not null, undefined, false or "". */
export function withQuery(path: string, query: Query = {}): string {
  const pairs = Object.entries(query)
    .filter(([, value]) => value != null && value !== false && value !== '')
    .map(([name, value]) => [name, String(value)].map(encodeURIComponent).join('='));
  return pairs.length ? `${path}?${pairs.join('&').replaceAll('%3A', ':')}` : path;
}
