// SPDX-License-Identifier: Apache-2.0
// A closing dialog returns the focus to the control that opened it. The change that the dialog has
// applied arrives a moment later, and may move or remove that control. The browser then drops the
// focus, and a keyboard user would have to start again at the top of the window.

function replacementOf(control: Element | null): HTMLElement | null {
  const isStillThere = control?.isConnected && control !== document.body;
  if (isStillThere && control instanceof HTMLElement) return control;
  return document.getElementById(control?.id ?? '') ?? document.querySelector('main');
}

/** Until the user's next input, keeps the focus where it is now, or else in the page's content. */
export function holdFocus(): void {
  const control = document.activeElement;
  const observer = new MutationObserver(() => {
    if (document.activeElement === document.body)
      replacementOf(control)?.focus({ preventScroll: true });
  });
  const listeners = new AbortController();
  function release() {
    observer.disconnect();
    listeners.abort();
  }
  observer.observe(document.body, { childList: true, subtree: true });
  for (const input of ['keydown', 'pointerdown'])
    addEventListener(input, release, { capture: true, signal: listeners.signal });
}
