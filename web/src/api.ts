// SPDX-License-Identifier: Apache-2.0
// Requests to x400d and x400-admin, typed by their tables of routes.
import { encodePath, withQuery, type Query } from './format.ts';
import { askPassword, signedIn } from './session.ts';

type Routes = Api.Routes & Console.Routes;
export type Route = keyof Routes;
export type Answer<R extends Route> = Routes[R][keyof Routes[R] & ('answer' | 'accepted')];
export type Body<R extends Route> = Routes[R][keyof Routes[R] & 'body'];

export interface Request<B = unknown> {
  /** Values for {dn}, {id} and the like. */
  path?: Record<string, string | number>;
  query?: Query;
  /** Sent as JSON. */
  body?: B;
  /** Sent as it is; name its Content-Type in `headers`. */
  raw?: BodyInit;
  headers?: Record<string, string>;
  /** Ask this other MTA. */
  peer?: string;
  signal?: AbortSignal;
}

export interface Refusal {
  error: string;
  message: string;
  where?: string;
  filter?: Api.FilterError;
  [more: string]: unknown;
}

export class ApiError extends Error {
  /** 0: no answer. */
  readonly status: number;
  readonly body: Refusal;
  readonly request: string;

  constructor(status: number, body: Refusal, request: string) {
    super(body.message);
    this.status = status;
    this.body = body;
    this.request = request;
  }

  /** The frame has a banner or the sign-in form for it, and it passes without the page's help. */
  get outage(): boolean {
    return ['no-answer', 'mta-down', 'signed-out'].includes(this.body.error);
  }
}

export function asApiError(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  const message = error instanceof Error ? error.message : String(error);
  return new ApiError(0, { error: 'page', message }, location.pathname);
}

/** The person has closed the question for the password, and so knows why nothing was done. */
export const isCancelled = (error: unknown): boolean =>
  asApiError(error).body.error === 'cancelled';

/** Also for <a download>. */
export function apiUrl(route: string, { path = {}, query, peer }: Request = {}): string {
  const filled = route
    .replace(/^[A-Z]+ /, '')
    .replace(/\{([\w-]+)\}/g, (_, name: string) =>
      (name === 'dn' ? encodePath : encodeURIComponent)(String(path[name])),
    );
  const relay = peer ? `/peers/${encodeURIComponent(peer)}` : '/api';
  return withQuery(filled.startsWith('/v1/') ? relay + filled : filled, query);
}

async function refusalOf(response: Response): Promise<Refusal> {
  const body = (await response.json().catch(() => null)) as Partial<Refusal> | null;
  const message = typeof body?.message === 'string' ? body.message : `HTTP ${response.status}`;
  return { error: 'http', ...body, message };
}

/** For headers, and answers that are not JSON. Asks for the password if need be; throws ApiError. */
export async function send(route: string, request: Request = {}): Promise<Response> {
  const method = route.slice(0, route.indexOf(' '));
  const target = apiUrl(route, request);
  const json = request.body === undefined ? undefined : JSON.stringify(request.body);
  const response = await fetch(target, {
    method,
    body: request.raw ?? json,
    headers: {
      'X-X400': '1',
      ...(json && { 'Content-Type': 'application/json' }),
      ...request.headers,
    },
    signal: request.signal,
    cache: 'no-store',
  }).catch(() => null);
  if (response?.ok) return response;
  const refusal = response
    ? await refusalOf(response)
    : { error: 'no-answer', message: 'x400-admin is not responding.' };
  if (!request.peer) {
    if (refusal.error === 'signed-out') signedIn.value = false;
    if (refusal.error === 'password-again') {
      if (await askPassword()) return send(route, request);
      refusal.error = 'cancelled';
    }
  }
  throw new ApiError(response?.status ?? 0, refusal, `${method} ${target}`);
}

/** `await call('POST /v1/queue/{id}/hold', { path: { id } })` */
export async function call<R extends Route>(
  route: R,
  request?: Request<Body<R>>,
): Promise<Answer<R>> {
  return (await (await send(route, request)).json()) as Answer<R>;
}
