// SPDX-License-Identifier: Apache-2.0
// Octets as offset, hexadecimal and text. Only the block in sight is fetched.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { send } from '../../api.ts';
import { count, encodePath } from '../../format.ts';
import { useLoad } from '../../resource.ts';
import { Button, Loaded } from '../../ui/index.ts';
import { covers, type Node } from './nodes.ts';

const PAGE = 1024;
/** Many pages, because each request is an event in the audit. */
const BLOCK = 1024 * PAGE;

interface Props {
  source: string;
  length: number;
  perLine: number;
  /** The octet to keep in sight. */
  at: number;
  marked?: Node;
  onPick: (offset: number) => void;
}

const hex = (value: number, digits: number) => value.toString(16).padStart(digits, '0');
const letter = (octet: number) =>
  octet >= 0x20 && octet < 0x7f ? String.fromCharCode(octet) : '·';

function Line({
  start,
  octets,
  at,
  marked,
  length,
  onPick,
}: Props & { start: number; octets: number[] }) {
  const cells = (show: (octet: number) => string) =>
    octets.map((octet, index) => {
      const offset = start + index;
      const inside = marked && covers(marked, offset);
      const Cell = inside ? 'mark' : 'span';
      return (
        <Cell
          key={offset}
          class={inside && offset < marked.offset + marked.header ? 'message-tag' : undefined}
          aria-current={offset === at || undefined}
          onClick={() => onPick(offset)}
        >
          {show(octet)}
        </Cell>
      );
    });
  return (
    <div>
      <span class="dim">{hex(start, Math.max(4, hex(length, 0).length))}</span>
      <span class="message-digits">{cells((octet) => hex(octet, 2))}</span>
      <span class="message-letters">{cells(letter)}</span>
    </div>
  );
}

function Pager({ start, length, onPick }: Props & { start: number }) {
  const [wrong, setWrong] = useState(false);
  function go(text: string) {
    const offset = /^\s*(0x)?[\da-f]+\s*$/i.test(text) ? parseInt(text, 16) : length;
    setWrong(offset >= length);
    if (offset < length) onPick(offset);
  }
  return (
    <div class="row control message-pager">
      <Button
        small
        aria-label="Previous bytes"
        disabled={start === 0}
        onClick={() => onPick(start - PAGE)}
      >
        ‹
      </Button>
      <Button
        small
        aria-label="Next bytes"
        disabled={start + PAGE >= length}
        onClick={() => onPick(start + PAGE)}
      >
        ›
      </Button>
      <small class="grow" role="status">
        {wrong
          ? `Valid range: 0 to ${hex(length - 1, 0)}`
          : `${count(start / PAGE + 1)} of ${count(Math.ceil(length / PAGE))}`}
      </small>
      <input
        aria-label="Go to offset"
        placeholder="Offset (hex)"
        aria-invalid={wrong}
        onKeyDown={(event) => event.key === 'Enter' && go(event.currentTarget.value)}
      />
    </div>
  );
}

export function Hex(props: Props) {
  const { source, length, perLine, at, onPick } = props;
  const pane = useRef<HTMLDivElement>(null);
  const [start, first] = [at - (at % PAGE), at - (at % BLOCK)];
  const question = `${source} ${first}`;
  const block = useLoad(question, async (signal) => {
    const headers = { Range: `bytes=${first}-${first + BLOCK - 1}` };
    return new Uint8Array(
      await (await send(`GET ${encodePath(source)}`, { headers, signal })).arrayBuffer(),
    );
  });
  useLayoutEffect(() => {
    if (props.marked)
      pane.current?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest' });
  }, [at, block.data]);
  function onKeyDown(event: KeyboardEvent) {
    const step = {
      ArrowLeft: -1,
      ArrowRight: 1,
      ArrowUp: -perLine,
      ArrowDown: perLine,
      PageUp: -PAGE,
      PageDown: PAGE,
      Home: -length,
      End: length,
    }[event.key];
    if (!step || event.altKey) return;
    event.preventDefault();
    onPick(Math.max(0, Math.min(length - 1, at + step)));
  }
  const lines = Array.from(
    { length: Math.ceil(Math.min(PAGE, length - start) / perLine) },
    (_, line) => start + line * perLine,
  );
  return (
    <div class="message-hex" style={{ '--per-line': String(perLine) }}>
      <div
        ref={pane}
        class="message-lines mono"
        role="group"
        aria-label="Bytes"
        tabIndex={0}
        onKeyDown={onKeyDown}
      >
        <Loaded resource={block.view === question ? block : { ...block, data: undefined }}>
          {(octets) =>
            lines.map((line) => (
              <Line
                key={line}
                {...props}
                start={line}
                octets={[...octets.subarray(line - first, line - first + perLine)]}
              />
            ))
          }
        </Loaded>
      </div>
      {length > PAGE && <Pager {...props} start={start} />}
    </div>
  );
}
