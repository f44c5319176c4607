// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { asApiError, isCancelled, type ApiError } from '../api.ts';
import { Button, type ButtonProps } from './button.tsx';
import { holdFocus } from './focus.ts';
import { ErrorNotice } from './loaded.tsx';
import { Text } from './values.tsx';

interface ModalProps {
  title: string;
  /** Absent: it cannot be left. */
  onClose?: () => void;
  class?: string;
  /** A click beside it closes it: for layers in which nothing can be lost. */
  light?: boolean;
  children?: ComponentChildren;
}

/** A bare layer, open as long as it is drawn. The focus returns to where it was. */
export function Modal({ title, onClose, children, light, class: name }: ModalProps) {
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    const first = ['[autofocus]', 'input, select, textarea', '.primary[type=submit]'];
    first
      .map((selector) => dialog?.querySelector<HTMLElement>(selector))
      .find(Boolean)
      ?.focus();
    return () => {
      dialog?.close();
      holdFocus();
    };
  }, []);
  function closed() {
    if (!element.current) return;
    if (onClose) onClose();
    else element.current.showModal();
  }
  return (
    <dialog
      ref={element}
      class={name}
      aria-label={title}
      onClose={closed}
      onClick={(event) => light && event.target === element.current && onClose?.()}
    >
      {children}
    </dialog>
  );
}

interface DialogProps extends Omit<ModalProps, 'class' | 'light'> {
  onClose: () => void;
  wide?: boolean;
  /** The label of the button that closes it. */
  cancel?: string;
  /** The main button, also Enter. If `run` fails the dialog shows why; closing is up to `run`. */
  submit?: Pick<ButtonProps, 'kind' | 'need' | 'disabled'> & { label: string; run: () => unknown };
  /** At the left of the buttons. */
  footer?: ComponentChildren;
}

export function Dialog({ title, onClose, wide, cancel, submit, footer, children }: DialogProps) {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<ApiError>();
  async function run(event: Event) {
    event.preventDefault();
    event.stopPropagation();
    setBusy(true);
    setError(undefined);
    try {
      await submit?.run();
    } catch (thrown) {
      if (!isCancelled(thrown)) setError(asApiError(thrown));
    }
    setBusy(false);
  }
  return (
    <Modal title={title} onClose={onClose} class={wide ? 'wide' : undefined}>
      <form onSubmit={run}>
        <div class="dialog-body stack">
          <h2>
            <Text>{title}</Text>
          </h2>
          {children}
          <ErrorNotice error={error} />
        </div>
        <div class="dialog-foot row">
          {footer}
          <div class="actions">
            <Button onClick={onClose}>{cancel ?? (submit ? 'Cancel' : 'Close')}</Button>
            {submit && (
              <Button
                type="submit"
                kind={submit.kind ?? 'primary'}
                need={submit.need}
                disabled={busy || submit.disabled}
              >
                {submit.label}
              </Button>
            )}
          </div>
        </div>
      </form>
    </Modal>
  );
}
