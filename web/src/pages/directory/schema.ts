// SPDX-License-Identifier: Apache-2.0
// The classes and their property pages, as x400d describes them.
import { call } from '../../api.ts';
import { recoveries } from '../../live.ts';
import { useApi, useLoad, type Resource } from '../../resource.ts';

export type Schema = Record<string, Api.ClassSchema>;

export interface Attribute extends Api.AttributeSchema {
  name: string;
  label: string;
  /** The id of its tab. */
  tab: string;
  needed: boolean;
}

export const TAKES_EFFECT: Record<Api.Reload, string> = {
  live: 'immediately',
  next: 'with the next association',
  reopen: 'immediately (reopens the listener)',
  restart: 'after a restart',
};

/** It holds until an outage, after which another version may answer. */
let known: { schema: Schema; outages: number } | undefined;

export async function loadSchema(): Promise<Schema> {
  const outages = recoveries.peek();
  if (known?.outages !== outages) known = { schema: await call('GET /v1/schema'), outages };
  return known.schema;
}

export function useSchema(): Resource<Schema> {
  const resource = useLoad('schema', loadSchema);
  return { ...resource, data: resource.data ?? known?.schema };
}

export const useSites = (): Api.DirectoryNode[] =>
  useApi('GET /v1/directory', { query: { class: 'site', limit: 1000 } }).data?.items ?? [];

/** Nobody types a hash or a key: they are set on the pages Accounts and People. */
export function attributesOf(schema: Api.ClassSchema): Attribute[] {
  return Object.entries(schema.properties)
    .filter(([name]) => !['class', 'password-hash', 'totp-secret'].includes(name))
    .map(([name, field]) => ({
      ...field,
      name,
      label: field['x-label'] ?? name,
      tab: (field['x-page'] ?? '').toLowerCase().replaceAll(' ', '-'),
      needed: schema.required?.includes(name) ?? false,
    }))
    .sort((a, b) => (a['x-order'] ?? 0) - (b['x-order'] ?? 0));
}
