// SPDX-License-Identifier: Apache-2.0
// Mailboxes by their short names.
import { ApiError, call } from '../../api.ts';
import { encodeSegment } from '../../format.ts';

export const mailboxHref = (name: string): string => `/mailboxes/${encodeSegment(name)}`;

/** More than one if several sites use the name. */
export async function findMailboxes(name: string, signal?: AbortSignal): Promise<Api.Dn[]> {
  if (!name) return [];
  if (name.startsWith('/')) return [name];
  const found = await call('GET /v1/directory', { query: { class: 'mailbox', name }, signal });
  return found.items.map((item) => item.dn);
}

/** With its address and counts. `where` is the field that a refusal names. */
export async function loadMailbox(name: string, where?: string): Promise<Api.Mailbox> {
  const [dn, ...twins] = await findMailboxes(name);
  const box =
    dn && (await call('GET /v1/mailboxes/search', { query: { cursor: dn, limit: 1 } })).items[0];
  if (box && box.mailbox.toLowerCase() === dn.toLowerCase() && !twins.length) return box;
  const message = twins.length
    ? `Several mailboxes have this name: ${[dn, ...twins].join(', ')}`
    : `Mailbox “${name}” does not exist on this MTA.`;
  throw new ApiError(404, { error: 'not-found', message, where }, name);
}
