// SPDX-License-Identifier: Apache-2.0
// The decoder's list of nodes as a tree.
export interface Node extends Console.TreeNode {
  index: number;
  parent?: Node;
  children: Node[];
}

export function linkNodes(flat: readonly Console.TreeNode[]): Node[] {
  const lastAtDepth: Node[] = [];
  return flat.map((plain, index) => {
    const node: Node = { ...plain, index, parent: lastAtDepth[plain.depth - 1], children: [] };
    node.parent?.children.push(node);
    lastAtDepth[node.depth] = node;
    return node;
  });
}

export const ancestors = ({ parent }: Node): Node[] =>
  parent ? [...ancestors(parent), parent] : [];

export const covers = (node: Node, offset: number): boolean =>
  offset >= node.offset && offset < node.offset + node.length;

/** The innermost one. */
export const nodeAt = (nodes: readonly Node[], offset: number): Node | undefined =>
  nodes.findLast((node) => covers(node, offset));

/** Enough to see the fields of a heading and the kinds of body parts, and the way to the first fault. */
export function openAtFirst(nodes: readonly Node[]): Set<number> {
  const fault = nodes.find((node) => node.problem && !node.children.at(-1)?.problem);
  const outline = nodes.filter(
    ({ depth, value, children }) => depth < 2 || (depth < 5 && !value && children.length <= 4),
  );
  return new Set([...outline, ...(fault ? ancestors(fault) : [])].map((node) => node.index));
}
