// SPDX-License-Identifier: Apache-2.0
// O/R addresses as people read them. The API gives "/G=Ann/S=Smith/O=Acme/ADMD= /C=GB/".

/** "G=Ann; S=Smith; O=Acme": the name comes first, so a narrow column cuts off only the domain. */
export function shortAddress(address = ''): string {
  if (!address.startsWith('/')) return address;
  const attributes = address.match(/(?:\$.|[^/])+/gs) ?? [];
  return attributes
    .filter((attribute) => attribute !== 'ADMD= ')
    .map((attribute) => attribute.replace(/\$(.)/gs, '$1').replace(/^([PA])[RD]MD=/, '$1='))
    .map((attribute) =>
      attribute.startsWith('DD.RFC-822=') ? attribute.replace('(a)', '@') : attribute,
    )
    .join('; ');
}

function valuesOf(address: string, ...labels: string[]): string[] {
  const short = shortAddress(address);
  return labels.flatMap((label) => new RegExp(`(?:^|; )${label}=([^;]+)`).exec(short)?.[1] ?? []);
}

/** "Ann Smith", for a sentence or where several share a cell. */
export function personOf(address: string): string {
  const [other = shortAddress(address)] = valuesOf(address, 'CN', 'DD.RFC-822');
  return valuesOf(address, 'G', 'S').join(' ') || other;
}

/** "Acme, LONDON, GB" */
export const domainOf = (address: string): string =>
  valuesOf(address, 'O', 'P', 'A', 'C').join(', ');
