// SPDX-License-Identifier: Apache-2.0
// A change of the configuration, as a page describes it. Only review.tsx sends one.
import { call, type Body, type Request, type Route } from '../../api.ts';
import type { Query } from '../../format.ts';
import { live } from '../../live.ts';
import { useApi } from '../../resource.ts';

export interface Change extends Request {
  route: Route;
  /** The revision of the object in the path, or else of the configuration, that it is based on. */
  version?: number;
}

export const changeOf = <R extends Route>(
  route: R,
  request: Request<Body<R>> & Pick<Change, 'version'>,
): Change => ({ route, ...request });

export async function sendChange({ route, version, ...request }: Change, query: Query) {
  return (await call(route, {
    ...(request as Request<never>),
    query: { ...request.query, ...query },
    headers: { ...request.headers, ...(version && { 'If-Match': `"${version}"` }) },
  })) as Api.ChangeResult;
}

export const readObject = (dn: Api.Dn) =>
  call('GET /v1/objects{dn}', { path: { dn }, query: { effective: true } });

export const useObject = (dn?: Api.Dn) =>
  useApi('GET /v1/objects{dn}', dn ? { path: { dn }, query: { effective: true } } : null, {
    on: [live.revision.value],
  });
