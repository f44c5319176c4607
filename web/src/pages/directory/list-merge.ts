// SPDX-License-Identifier: Apache-2.0
// Joins two edits of one list, such as the members that two administrators have added.

type Item = string | Api.AddressSpace;

/** What makes an item the same one: an address space stays itself when its cost changes. */
const keyOf = (item: Item) => (typeof item === 'string' ? item : item.space).trim().toLowerCase();
const stateOf = (item?: Item) =>
  typeof item === 'object' ? `${item.cost ?? 1} ${item.to ?? ''}` : item === undefined ? null : '';
const byKey = (list: Item[]) => new Map(list.map((item) => [keyOf(item), item]));

/** Whether the items that both lists have come in another order. */
function isReordered(then: Map<string, Item>, now: Map<string, Item>): boolean {
  const kept = [...then.keys()].filter((key) => now.has(key));
  return [...now.keys()].filter((key) => then.has(key)).some((key, at) => key !== kept[at]);
}

/** undefined: both have changed the same item in different ways, or both have changed the order. */
export function mergeLists(then: Item[], theirs: Item[], yours: Item[]): Item[] | undefined {
  const [base, their, your] = [byKey(then), byKey(theirs), byKey(yours)];
  const youMoved = isReordered(base, your);
  if (youMoved && isReordered(base, their) && isReordered(their, your)) return;
  const keys = youMoved ? [...your.keys(), ...their.keys()] : [...their.keys(), ...your.keys()];
  const merged: Item[] = [];
  for (const key of new Set([...keys, ...base.keys()])) {
    const [old, a, b] = [base.get(key), their.get(key), your.get(key)];
    const [theyChanged, youChanged] = [a, b].map((item) => stateOf(item) !== stateOf(old));
    if (theyChanged && youChanged && stateOf(a) !== stateOf(b)) return;
    const item = youChanged || (!theyChanged && b !== old) ? b : a;
    if (item !== undefined) merged.push(item);
  }
  return merged;
}

/** The items of the first list that the second one lacks, or has with another cost. */
export function missingFrom(list: Item[], other: Item[]): Item[] {
  const there = byKey(other);
  return list.filter((item) => stateOf(there.get(keyOf(item))) !== stateOf(item));
}
