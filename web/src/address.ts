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
      attribute.startsWith('RFC-822=') ? attribute.replace('(a)', '@') : attribute,
    )
    .join('; ');
}
