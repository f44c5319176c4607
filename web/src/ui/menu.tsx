// SPDX-License-Identifier: Apache-2.0
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { whyNot, type Need } from '../session.ts';
import { Button, sayWhyNot, type ButtonProps } from './button.tsx';
import { attempt } from './toast.tsx';

export interface MenuItem {
  label: string;
  run: () => unknown;
  need?: Need;
  /** A text is the reason. */
  disabled?: boolean | string;
  danger?: boolean;
}

interface PopupProps {
  items: readonly MenuItem[];
  /** In the window. */
  at: { x: number; y: number };
  onClose: () => void;
}

/** The open list alone, as a context menu. */
export function MenuPopup({ items, at, onClose }: PopupProps) {
  const element = useRef<HTMLDivElement>(null);
  const buttons = () => [...(element.current?.querySelectorAll('button') ?? [])];
  useLayoutEffect(() => {
    const menu = element.current;
    if (!menu) return;
    menu.showPopover();
    menu.style.left = `${Math.max(0, Math.min(at.x, innerWidth - menu.offsetWidth - 8))}px`;
    menu.style.top = `${Math.max(0, Math.min(at.y, innerHeight - menu.offsetHeight - 8))}px`;
    buttons()[0]?.focus();
  }, [at.x, at.y]);
  function close() {
    element.current?.hidePopover(); // gives the focus back
    onClose();
  }
  function onKeyDown(event: KeyboardEvent) {
    event.stopPropagation();
    if (event.key === 'Tab') return close();
    const index = buttons().findIndex((button) => button === event.target);
    const next = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: -1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    buttons()
      .at(next % items.length)
      ?.focus();
  }
  return (
    <div
      ref={element}
      class="popup"
      role="menu"
      popover="auto"
      onKeyDown={onKeyDown}
      onToggle={(event) => event.newState === 'closed' && onClose()}
    >
      {items.map(({ label, run, need, disabled, danger }) => {
        const refusal = whyNot(need) ?? disabled;
        function choose() {
          if (refusal) return sayWhyNot(refusal);
          close();
          void attempt(run);
        }
        return (
          <button
            key={label}
            type="button"
            role="menuitem"
            tabIndex={-1}
            class={danger ? 'bad' : undefined}
            aria-disabled={Boolean(refusal)}
            title={typeof refusal === 'string' ? refusal : undefined}
            onClick={choose}
          >
            {label}
          </button>
        );
      })}
    </div>
  );
}

export function Menu({
  label,
  items,
  ...button
}: ButtonProps & { label: string; items: readonly MenuItem[] }) {
  const [at, setAt] = useState<PopupProps['at']>();
  function toggle(event: MouseEvent) {
    const box = (event.currentTarget as Element).getBoundingClientRect();
    setAt(at ? undefined : { x: box.left, y: box.bottom + 4 });
  }
  return (
    <>
      <Button {...button} aria-haspopup="menu" aria-expanded={Boolean(at)} onClick={toggle}>
        {label}
      </Button>
      {at && <MenuPopup items={items} at={at} onClose={() => setAt(undefined)} />}
    </>
  );
}
