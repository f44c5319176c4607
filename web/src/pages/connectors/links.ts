// SPDX-License-Identifier: Apache-2.0
import { encodePath, nameOf, withQuery } from '../../format.ts';
import { connectorHref, live } from '../../live.ts';
import { quoteValue } from '../../ui/index.ts';

export const objectHref = (dn: Api.Dn): string =>
  dn in live.connectorsByDn.peek() ? connectorHref(dn) : `/directory${encodePath(dn)}`;

/** The property pages find the tab of the attribute. */
export const fieldHref = (dn: Api.Dn, attribute: string): string =>
  `${objectHref(dn)}#${attribute}`;

export const queueFilter = (...dns: Api.Dn[]): string =>
  `connector=${dns.map((dn) => quoteValue(nameOf(dn))).join(',')}`;

export const queueHref = (dn: Api.Dn, terms = ''): string =>
  withQuery('/queue', { q: `${queueFilter(dn)} ${terms}`.trim() });

export const eventFilter = (dn: Api.Dn): string => `connector=${quoteValue(dn)}`;
