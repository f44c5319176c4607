// SPDX-License-Identifier: Apache-2.0
// One /live for all tabs: a browser has six connections to a site, so with a stream each the seventh
// tab would never load. The tab that holds a Web Lock listens and tells the others.
import { batch, effect } from '@preact/signals';
import { call } from './api.ts';
import { clockOffset } from './clock.ts';
import {
  eventListeners,
  liveState,
  recoveries,
  silentSince,
  stale,
  type LiveState,
} from './live.ts';
import { mergePatch } from './merge.ts';
import { adoptSession, signedIn } from './session.ts';

type Notice =
  | { kind: 'snapshot' | 'change'; data: LiveState }
  | { kind: 'event'; data: Api.LoggedEvent }
  | { kind: 'silent'; since: number }
  | { kind: 'clock'; offset: number }
  | { kind: 'new-tab' | 'session' | 'signed-out' };

/** x400-admin sends something every second. */
const SILENCE_MS = 10_000;
const RETRY_MS = 1500;

const tabs = new BroadcastChannel('live');
let leading = false;
let heardAt = Date.now();

/** Whether x400-admin answered. */
export async function refreshSession(): Promise<boolean> {
  const answer = await call('GET /session', { signal: AbortSignal.timeout(SILENCE_MS) }).catch(
    () => null,
  );
  if (answer) adoptSession(answer);
  return answer !== null;
}

function update(state: LiveState): void {
  const wasStale = stale.value;
  heardAt = Date.now();
  batch(() => {
    liveState.value = state;
    silentSince.value = null;
    if (wasStale && !stale.value) recoveries.value++;
  });
}

function welcome(): void {
  tellTabs({ kind: 'clock', offset: clockOffset.value });
  if (silentSince.value) tellTabs({ kind: 'silent', since: silentSince.value });
  else tellTabs({ kind: 'snapshot', data: liveState.value });
}

function receive(notice: Notice): void {
  switch (notice.kind) {
    case 'snapshot':
      // If x400-admin started while x400d was down, it has no status. Keep the last known state.
      update(notice.data.status ? notice.data : { ...liveState.value, link: notice.data.link });
      break;
    case 'change':
      if (liveState.value.link) update(mergePatch(liveState.value, notice.data) as LiveState);
      break;
    case 'event':
      eventListeners.forEach((listener) => listener(notice.data));
      break;
    case 'silent':
      silentSince.value = notice.since;
      break;
    case 'clock':
      clockOffset.value = notice.offset;
      break;
    case 'new-tab':
      if (leading) welcome();
      break;
    case 'session':
      void refreshSession();
      break;
    case 'signed-out':
      location.reload();
  }
}

export function tellTabs(notice: Notice): void {
  tabs.postMessage(notice);
}

function publish(notice: Notice): void {
  tellTabs(notice);
  receive(notice);
}

function compareClocks(mtaMs: number | undefined): void {
  if (mtaMs === undefined) return;
  const offset = mtaMs - Date.now();
  // Less is the time on the way, and would make the clock jitter.
  if (Math.abs(offset - clockOffset.value) > 2000) publish({ kind: 'clock', offset });
}

/** Until the stream breaks or falls silent. */
function listen(): Promise<void> {
  return new Promise((resolve) => {
    const source = new EventSource('/live');
    let watchdog = setTimeout(end, SILENCE_MS);
    function end() {
      clearTimeout(watchdog);
      source.close();
      resolve();
    }
    source.addEventListener('error', end);
    source.addEventListener('session', end);
    for (const kind of ['snapshot', 'change', 'event']) {
      source.addEventListener(kind, (message: MessageEvent<string>) => {
        clearTimeout(watchdog);
        watchdog = setTimeout(end, SILENCE_MS);
        const notice = { kind, data: JSON.parse(message.data) as unknown } as Notice;
        // The time in a snapshot may be that of the last answer before an outage.
        if (notice.kind === 'change') compareClocks(notice.data.status?.['now-ms']);
        publish(notice);
      });
    }
  });
}

async function lead(): Promise<void> {
  leading = true;
  while (signedIn.value) {
    await listen();
    await refreshSession();
    if (!signedIn.value) break;
    publish({ kind: 'silent', since: heardAt + clockOffset.value });
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
  leading = false;
  tellTabs({ kind: 'session' });
}

export function startStream(): void {
  tabs.onmessage = (message: MessageEvent<Notice>) => receive(message.data);
  effect(() => {
    if (!signedIn.value) return;
    const abort = new AbortController();
    recoveries.value = recoveries.peek() + 1;
    tellTabs({ kind: 'new-tab' });
    navigator.locks.request('live', { signal: abort.signal }, lead).catch((error: unknown) => {
      if (!abort.signal.aborted) throw error;
    });
    return () => abort.abort();
  });
  // If the leading tab hangs, the others must not go on looking fresh.
  setInterval(() => {
    if (signedIn.value && Date.now() - heardAt > 2 * SILENCE_MS)
      silentSince.value ??= heardAt + clockOffset.value;
  }, SILENCE_MS);
}
