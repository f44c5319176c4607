// SPDX-License-Identifier: Apache-2.0
// A tree of values beside their octets; choosing in one marks the other.
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { plural, size } from '../../format.ts';
import { useApi } from '../../resource.ts';
import { Empty, Loaded, Notice, Text } from '../../ui/index.ts';
import { Hex } from './hex.tsx';
import { NodeTree } from './node-tree.tsx';
import { ancestors, linkNodes, nodeAt, type Node } from './nodes.ts';

/** From this width on, 16 octets a line leave room for the tree. */
const WIDE = 1100;

function Chosen({ node }: { node?: Node }) {
  if (!node) return <>Select a value to highlight its bytes, or select a byte to find its value.</>;
  return (
    <>
      <strong>
        {[...ancestors(node), node].map(({ name, type }) => name || type).join(' › ')}
      </strong>
      {` · ${node.type} · ${plural(node.length, 'byte')} at 0x${node.offset.toString(16)}`}
      {node.value && (
        <>
          {' '}
          · <Text>{node.value}</Text>
        </>
      )}
    </>
  );
}

function Inspector({ source, tree }: { source: string; tree: Console.Tree }) {
  const nodes = useMemo(() => linkNodes(tree.nodes), [tree]);
  const [{ index, at }, setPlace] = useState({ index: -1, at: 0 });
  const [perLine, setPerLine] = useState(8);
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() =>
      requestAnimationFrame(() => setPerLine((box.current?.clientWidth ?? 0) < WIDE ? 8 : 16)),
    );
    if (box.current) observer.observe(box.current);
    return () => observer.disconnect();
  }, []);
  return (
    <>
      {tree.decoded < tree.length && (
        <Notice tone="off">
          The tree covers the first {size(tree.decoded)} of {size(tree.length)}. The hex view shows
          all the data.
        </Notice>
      )}
      <div ref={box} class="message-inspector">
        <NodeTree
          nodes={nodes}
          selected={nodes[index]}
          onSelect={(node) => setPlace({ index: node.index, at: node.offset })}
        />
        <Hex
          {...{ source, perLine, at }}
          length={tree.length}
          marked={nodes[index]}
          onPick={(offset) => setPlace({ index: nodeAt(nodes, offset)?.index ?? -1, at: offset })}
        />
      </div>
      <small class="message-chosen" role="status">
        <Chosen node={nodes[index]} />
      </small>
    </>
  );
}

export const syntaxOf = (envelope: Api.Envelope) =>
  /^p22?\b/i.test(envelope['content-type'] ?? '') ? 'ipm' : undefined;

/** `source` is the path of the octets in the API; give it as the key too. */
export function Octets({ source, syntax }: { source: string; syntax?: 'ipm' | 'apdu' }) {
  const tree = useApi('GET /decode/tree', { query: { of: source, syntax } });
  return (
    <Loaded resource={tree}>
      {(data) =>
        data.length ? <Inspector source={source} tree={data} /> : <Empty title="No data" />
      }
    </Loaded>
  );
}
