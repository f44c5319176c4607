// SPDX-License-Identifier: Apache-2.0
// The state of the MTA as /live reports it (stream.ts). Test members with `== null`: a merge patch
// turns null into absent.
import { computed, signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import type { Answer } from './api.ts';
import { encodeSegment, nameOf } from './format.ts';

export interface LiveState {
  link?: Console.Link;
  status?: Api.Status;
  connectors?: Record<Api.Dn, Answer<'GET /v1/connectors'>[number]>;
  associations?: Answer<'GET /v1/associations'>;
  attention?: Api.Attention[];
  peers?: Api.ObservedPeer[];
}

export const liveState = signal<LiveState>({});
const connectorsByDn = computed(() => liveState.value.connectors ?? {});

/** During an outage these keep their last values. */
export const live = {
  link: computed(() => liveState.value.link),
  status: computed(() => liveState.value.status),
  connectorsByDn,
  connectors: computed(() => Object.values(connectorsByDn.value)),
  associations: computed(() => liveState.value.associations ?? []),
  attention: computed(() => liveState.value.attention ?? []),
  revision: computed(() => liveState.value.status?.revision),
};

/** When x400-admin was last heard, once it has fallen silent. */
export const silentSince = signal<number | null>(null);
/** x400d or x400-admin is lost. */
export const stale = computed(() => silentSince.value !== null || live.link.value?.up === false);
/** Counts the outages that have ended. */
export const recoveries = signal(0);
/** The operator has asked lists to stand still. */
export const paused = signal(false);

export const eventListeners = new Set<(event: Api.LoggedEvent) => void>();

/** Calls `listener` with each new event of the MTA. */
export function useLiveEvents(listener: (event: Api.LoggedEvent) => void): void {
  const latest = useRef(listener);
  latest.current = listener;
  useEffect(() => {
    const forward = (event: Api.LoggedEvent) => latest.current(event);
    eventListeners.add(forward);
    return () => eventListeners.delete(forward);
  }, []);
}

/** /connectors/NAME, with the DN for a name that is not unique. */
export function connectorHref(dn: Api.Dn): string {
  const name = nameOf(dn);
  const twin = Object.keys(connectorsByDn.peek()).some(
    (other) => other !== dn && other.endsWith(`=${name}`),
  );
  return `/connectors/${encodeSegment(twin || name === 'new' ? dn : name)}`;
}
