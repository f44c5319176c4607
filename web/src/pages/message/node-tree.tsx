// SPDX-License-Identifier: Apache-2.0
// The values of a content or envelope as an ARIA tree, in which the selection follows the focus.
import { useId, useLayoutEffect, useState } from 'preact/hooks';
import { State, Text } from '../../ui/index.ts';
import { ancestors, openAtFirst, type Node } from './nodes.ts';

interface Props {
  nodes: readonly Node[];
  selected?: Node;
  onSelect: (node: Node) => void;
}

function Label({ node }: { node: Node }) {
  const innermostFault = node.problem && !node.children.at(-1)?.problem;
  return (
    <span class="clip">
      {node.name} {(!node.name || !node.value) && <small>{node.type} </small>}
      {innermostFault && (
        <>
          <State tone="bad">{node.problem}</State>{' '}
        </>
      )}
      <span class="message-value">
        <Text>{node.value?.replaceAll('\n', '↵')}</Text>
      </span>
    </span>
  );
}

export function NodeTree({ nodes, selected, onSelect }: Props) {
  const id = useId();
  const [opened, setOpened] = useState(() => openAtFirst(nodes));
  const open = new Set([
    ...opened,
    ...(selected ? ancestors(selected) : []).map((node) => node.index),
  ]);
  const shown = nodes.filter((node) => ancestors(node).every(({ index }) => open.has(index)));
  useLayoutEffect(() => {
    setOpened(open);
    document.getElementById(`${id}-${selected?.index}`)?.scrollIntoView({ block: 'nearest' });
  }, [selected]);
  function toggle({ index }: Node): undefined {
    if (!open.delete(index)) open.add(index);
    setOpened(open);
  }
  function onKeyDown(event: KeyboardEvent) {
    const isOpen = (node: Node) => node.children.length > 0 && open.has(node.index);
    const moves: Record<string, (node: Node) => Node | undefined> = {
      ArrowDown: (node) => shown[shown.indexOf(node) + 1],
      ArrowUp: (node) => shown[shown.indexOf(node) - 1],
      ArrowRight: (node) => (isOpen(node) ? node.children[0] : toggle(node)),
      ArrowLeft: (node) => (isOpen(node) ? toggle(node) : node.parent),
      Enter: toggle,
      Home: () => shown[0],
      End: () => shown.at(-1),
    };
    const move = moves[event.key];
    if (!move || event.altKey) return;
    event.preventDefault();
    const next = selected ? move(selected) : shown[0];
    if (next) onSelect(next);
  }
  return (
    <div
      class="message-tree"
      role="tree"
      aria-label="Values"
      tabIndex={0}
      aria-activedescendant={selected && `${id}-${selected.index}`}
      onKeyDown={onKeyDown}
    >
      {shown.map((node) => (
        <div
          key={node.index}
          id={`${id}-${node.index}`}
          role="treeitem"
          aria-level={node.depth + 1}
          aria-selected={node === selected}
          aria-expanded={node.children.length ? open.has(node.index) : undefined}
          style={{ '--depth': String(node.depth) }}
          onClick={() => onSelect(node)}
        >
          <span class="message-twist" onClick={() => toggle(node)} />
          <Label node={node} />
        </div>
      ))}
    </div>
  );
}
