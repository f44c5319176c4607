// SPDX-License-Identifier: Apache-2.0
// Taking things out of the page: clipboard and files.
import { useState } from 'preact/hooks';
import { csv, shellCommand, type Cell } from '../text.ts';
import { Button } from './button.tsx';
import { toast } from './toast.tsx';

export async function copy(text: string): Promise<void> {
  await navigator.clipboard.writeText(text);
  toast('Copied');
}

export function Copy({ text, label = 'Copy' }: { text: string | (() => string); label?: string }) {
  const [done, setDone] = useState(false);
  async function write() {
    await navigator.clipboard.writeText(typeof text === 'string' ? text : text());
    setDone(true);
    setTimeout(() => setDone(false), 1500);
  }
  return (
    <Button kind="quiet" small aria-live="polite" onClick={write}>
      {done ? 'Copied' : label}
    </Button>
  );
}

/** `args` are the words after x400ctl, not quoted. */
export function CopyAsCtl({ args }: { args: readonly string[] }) {
  return <Copy label="Copy as x400ctl" text={shellCommand(['x400ctl', ...args])} />;
}

/** A command for the shell, shown and ready to copy. */
export function Command({ children }: { children: string }) {
  return (
    <span class="command">
      <code>{children}</code>
      <Copy text={children} />
    </span>
  );
}

/** The browser streams it to the disk by itself, and the page learns nothing of the outcome. */
export function startDownload(name: string, href: string): void {
  const link = document.createElement('a');
  link.href = href;
  link.download = name;
  link.click();
}

export function download(name: string, data: BlobPart): void {
  const href = URL.createObjectURL(new Blob([data], { type: 'application/octet-stream' }));
  startDownload(name, href);
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** The byte order mark tells spreadsheets that it is UTF-8. */
export function downloadCsv(name: string, rows: readonly (readonly Cell[])[]): void {
  download(name, `\ufeff${csv(rows)}`);
}
