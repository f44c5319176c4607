// SPDX-License-Identifier: Apache-2.0
// Data that a component loads and keeps fresh.
import { useEffect, useRef, useState } from 'preact/hooks';
import {
  apiUrl,
  asApiError,
  call,
  type Answer,
  type ApiError,
  type Request,
  type Route,
} from './api.ts';
import { paused, recoveries } from './live.ts';
import { signedIn } from './session.ts';

export interface Resource<T> {
  /** The last answer. It stays while the next is on its way, and after an error. */
  data?: T;
  /** The question that `data` answers. */
  view?: string;
  error?: ApiError;
  /** The present question has neither answer nor error yet. */
  loading: boolean;
  reload: () => void;
}

export interface Refresh {
  /** Milliseconds between loads, while the tab is seen and not paused. */
  every?: number;
  /** Load again when one of these changes. */
  on?: readonly unknown[];
}

/** Calls that come while `work` runs become one more run, so a slow MTA is never asked faster. */
function oneAtATime(work: () => Promise<void>): () => void {
  let running = false;
  let again = false;
  return function start() {
    again = running;
    if (running) return;
    running = true;
    void work().finally(() => {
      running = false;
      if (again) start();
    });
  };
}

/** Loads whenever `question` changes and after an outage; null loads nothing. */
export function useLoad<T>(
  question: string | null,
  load: (signal: AbortSignal) => Promise<T>,
  { every, on = [] }: Refresh = {},
): Resource<T> {
  const [state, setState] = useState<{ asked?: string; view?: string; data?: T; error?: ApiError }>(
    {},
  );
  const latest = useRef({ question, load });
  latest.current = { question, load };
  const start = useRef<() => void>(undefined);
  const [reload] = useState(() => () => start.current?.());

  useEffect(() => {
    if (question === null) return setState({});
    const abort = new AbortController();
    const wanted = () => !abort.signal.aborted && latest.current.question === question;
    start.current = oneAtATime(async () => {
      if (!wanted()) return;
      try {
        const data = await latest.current.load(abort.signal);
        if (wanted()) setState({ asked: question, view: question, data });
      } catch (error) {
        if (wanted()) setState((old) => ({ ...old, asked: question, error: asApiError(error) }));
      }
    });
    return () => abort.abort();
  }, [question]);
  useEffect(reload, [question, recoveries.value, ...on]);
  const period = every || (state.error?.outage ? 5000 : 0);
  useEffect(() => {
    if (!period) return;
    const timer = setInterval(() => {
      if (!document.hidden && !paused.value && signedIn.value) reload();
    }, period);
    return () => clearInterval(timer);
  }, [period]);

  if (question === null) return { loading: false, reload };
  const loading = state.asked !== question;
  return {
    data: state.data,
    view: state.view,
    error: loading ? undefined : state.error,
    loading,
    reload,
  };
}

/** `useApi('GET /v1/queue/{id}', { path: { id } }, { every: 2000 })`; null asks nothing. */
export function useApi<R extends Route & `GET ${string}`>(
  route: R,
  request: Request<never> | null = {},
  refresh?: Refresh,
): Resource<Answer<R>> {
  return useLoad(
    request && apiUrl(route, request),
    (signal) => call(route, { ...request, signal }),
    refresh,
  );
}

const TYPING_MS = 400;

/** Debounces the text, so that a partly typed name is not rejected. */
export function useSettled(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), TYPING_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}
