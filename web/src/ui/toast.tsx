// SPDX-License-Identifier: Apache-2.0
import { signal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import { asApiError, isCancelled } from '../api.ts';
import { useKeys } from '../keys.ts';
import { url } from '../router.ts';
import { Shape, type Tone } from './state.tsx';
import { Text } from './values.tsx';

interface ToastOptions {
  tone?: Tone;
  /** Offered as a button and as the key z. */
  undo?: () => unknown;
  seconds?: number;
  /**
   * It concerns what the present page shows. It then has a line of its own below the page, where it
   * covers nothing, and ends when the page is left or another one of its kind comes. That is
   * the default for one with an undo.
   */
  ofPage?: boolean;
}

interface Toast extends ToastOptions {
  text: string;
  path: string;
  close: () => void;
}

const toasts = signal<Toast[]>([]);

url.subscribe(({ pathname }) => {
  toasts.value = toasts.peek().filter(({ ofPage, path }) => !ofPage || path === pathname);
});

/** Says what was done. Returns a function that takes the notice away. */
export function toast(text: string, options: ToastOptions = {}): () => void {
  const { ofPage = !!options.undo } = options;
  const close = () => {
    toasts.value = toasts.peek().filter((other) => other.close !== close);
  };
  const kept = toasts.peek().filter((other) => other.text !== text && !(other.ofPage && ofPage));
  toasts.value = [
    ...kept.slice(-4),
    { ...options, ofPage, text, path: url.peek().pathname, close },
  ];
  return close;
}

/** Runs an act of the operator; if it fails, a toast says why. */
export async function attempt(act: () => unknown): Promise<void> {
  try {
    await act();
  } catch (error) {
    if (!isCancelled(error)) toast(asApiError(error).message, { tone: 'bad', seconds: 30 });
  }
}

function ToastLine({ text, tone = 'ok', undo, seconds = undo ? 20 : 5, close }: Toast) {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const timer = setInterval(() => {
      if (!element.current?.matches(':hover, :focus-within')) close();
    }, seconds * 1000);
    return () => clearInterval(timer);
  }, []);
  function takeBack() {
    close();
    if (undo) void attempt(undo);
  }
  useKeys(undo ? { z: ['Undo', takeBack] } : {});
  return (
    <div class="toast" ref={element}>
      <Shape tone={tone} />
      <span class="grow">
        <Text>{text}</Text>
      </span>
      {undo && (
        <button class="button small" onClick={takeBack}>
          Undo
        </button>
      )}
      <button class="button small quiet" aria-label="Dismiss" onClick={close}>
        ×
      </button>
    </div>
  );
}

export function Toasts({ ofPage = false }) {
  return (
    <div class={ofPage ? 'page-toasts' : 'toasts'} role="status" aria-atomic="false">
      {toasts.value
        .filter((item) => !!item.ofPage === ofPage)
        .map((item) => (
          <ToastLine key={item} {...item} />
        ))}
    </div>
  );
}
