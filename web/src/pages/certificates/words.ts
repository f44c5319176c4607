// SPDX-License-Identifier: Apache-2.0
// Display texts for certificate files. x400d determines the state of each file.
import { nameOf, withQuery } from '../../format.ts';
import type { Tone } from '../../ui/index.ts';

/** The colour and label of each state, with the most severe first. */
export const STATES: Record<Api.Certificate['state'], [Tone, string]> = {
  unusable: ['bad', 'unusable'],
  ended: ['bad', 'expired'],
  'held-back': ['warn', 'not loaded'],
  'ends-soon': ['warn', 'expires soon'],
  doubtful: ['warn', 'warning'],
  ok: ['ok', 'valid'],
};

const PURPOSES: Record<string, string> = {
  certificate: 'Our certificate',
  'client-certificate': 'Client certificate',
  'trust-anchors': 'Trust anchors',
  'remote-certificates': 'Pinned certificates',
  'revocation-lists': 'Revocation lists',
  'client-ca': 'Client CAs',
};

export const purposeOf = ({ attribute }: Api.Certificate): string =>
  PURPOSES[attribute] ?? attribute;
export const isOfConsole = (file: Api.Certificate): boolean => !file['used-by'].length;
/** It has a private key, and the certificates after the first are its issuers. */
export const isOurs = ({ attribute }: Api.Certificate): boolean =>
  attribute.endsWith('certificate');

/** "stack TCP", "gateway Internet" or "connector to Paris". Only stacks lie below a server. */
export function userOf(dn: Api.Dn): string {
  if (/\/cn=(AFTN |SWIM )?Gateways\//.test(dn)) return `gateway ${nameOf(dn)}`;
  return `${dn.includes('/cn=Servers/') ? 'stack' : 'connector'} ${nameOf(dn)}`;
}

/** "LONDON" of "CN=LONDON,O=Acme". */
export const commonName = (name = ''): string =>
  /(?:^|,)CN=((?:\\.|[^,\\])+)/.exec(name)?.[1] ?? name;

/** One file may serve several purposes, and each node of a cluster has its own. */
export const certificateHref = ({ file, attribute, node }: Api.Certificate): string =>
  withQuery('/certificates', { file, as: attribute, node });
