/** Helpers for collections: grouping, memoizing, comparing lists, and connected components. */

/** Appends to the key's list in place, because copying lists is slow in large fleets. */
export function addTo<K, T>(map: Map<K, T[]>, key: K, item: T): void {
  const list = map.get(key);
  if (list === undefined) map.set(key, [item]);
  else list.push(item);
}

/** The items in order, `size` to a list; the last list may be shorter. */
export function chunks<T>(items: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, at) =>
    items.slice(at * size, (at + 1) * size),
  );
}

/** Like `flatMap`, which is slow in V8. For work on all files or agents after each edit. */
export function flattened<T, Part>(items: readonly T[], partsOf: (item: T) => readonly Part[]): Part[] {
  const all: Part[] = [];
  for (const item of items) for (const part of partsOf(item)) all.push(part);
  return all;
}

/** Caches the result for each object, which must be immutable. */
export function memoize<K extends object, T>(of: (key: K) => T): (key: K) => T {
  const known = new WeakMap<K, { readonly value: T }>();
  return (key) => {
    let entry = known.get(key);
    if (entry === undefined) {
      entry = { value: of(key) };
      known.set(key, entry);
    }
    return entry.value;
  };
}

/** Caches the result for each text. The cache is cleared when it has `most` entries. */
export function memoizeByText<T>(most: number, of: (text: string) => T): (text: string) => T {
  const known = new Map<string, { readonly value: T }>();
  return (text) => {
    let entry = known.get(text);
    if (entry === undefined) {
      if (known.size >= most) known.clear();
      const copy = copyText(text);
      entry = { value: of(copy) };
      known.set(copy, entry);
    }
    return entry.value;
  };
}

/** Caches the last result, and recomputes it only if the lists have different items. */
export function memoizeLast<Lists extends (readonly unknown[])[], T>(
  of: (...lists: Lists) => T,
): (...lists: Lists) => T {
  let last: { readonly lists: Lists; readonly value: T } | undefined;
  return (...lists) => {
    if (last === undefined || !areSame(last.lists, lists, areSame)) last = { lists, value: of(...lists) };
    return last.value;
  };
}

/** Whether both lists have equal items in the same order; by default, identical ones. */
export function areSame<T>(
  one: readonly T[],
  other: readonly T[],
  isSame: (a: T, b: T) => boolean = Object.is,
): boolean {
  return (
    one === other || (one.length === other.length && one.every((item, at) => isSame(item, other[at] as T)))
  );
}

/** The items that were removed and added. Items that changed their order count as both. */
export function changeBetween<T>(
  old: readonly T[],
  now: readonly T[],
): { readonly removed: readonly T[]; readonly added: readonly T[] } {
  let start = 0;
  let oldEnd = old.length;
  let nowEnd = now.length;
  while (start < oldEnd && start < nowEnd && old[start] === now[start]) start++;
  while (start < oldEnd && start < nowEnd && old[oldEnd - 1] === now[nowEnd - 1]) {
    oldEnd--;
    nowEnd--;
  }

  const removed = old.slice(start, oldEnd);
  const added = now.slice(start, nowEnd);
  const inOld = new Set(removed);
  const inNow = new Set(added);
  const isInOrder = areSame(
    removed.filter((item) => inNow.has(item)),
    added.filter((item) => inOld.has(item)),
  );
  return isInOrder
    ? { removed: removed.filter((item) => !inNow.has(item)), added: added.filter((item) => !inOld.has(item)) }
    : { removed, added };
}

/** The most frequent value; `undefined` for a tie, or if there are no values. */
export function majorityOf<T>(values: Iterable<T>): T | undefined {
  const counts = new Map<T, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  const [first, second] = [...counts].sort(([, a], [, b]) => b - a);
  return first !== undefined && first[1] !== second?.[1] ? first[0] : undefined;
}

/** The middle value, or the upper one of two; undefined if there are none. */
export function median(values: ArrayLike<number>): number | undefined {
  return Float64Array.from(values).sort()[values.length >> 1];
}

export class UnionFind {
  private readonly parents: number[];

  constructor(size: number) {
    this.parents = new Array<number>(size).fill(0).map((_, index) => index);
  }

  /** The item's group, as the smallest index in it. */
  find(index: number): number {
    let root = index;
    for (let up = this.parents[root] ?? root; up !== root; up = this.parents[root] ?? root) root = up;
    this.parents[index] = root;
    return root;
  }

  join(one: number, other: number): void {
    const a = this.find(one);
    const b = this.find(other);
    this.parents[Math.max(a, b)] = Math.min(a, b);
  }
}

/** Groups of items that can all reach each other, in the order of their first items. Kosaraju's algorithm. */
export function stronglyConnectedComponents<T>(items: readonly T[], next: (item: T) => Iterable<T>): T[][] {
  const into = new Map<T, T[]>(items.map((item) => [item, []]));
  const outOf = new Map(items.map((item) => [item, [...next(item)].filter((other) => into.has(other))]));
  for (const [item, others] of outOf) for (const other of others) into.get(other)?.push(item);
  const seen = new Set<T>();
  const done = flattened(items, (item) => reached(item, outOf, seen));
  const assigned = new Set<T>();
  const groups = done.reverse().map((item) => reached(item, into, assigned));
  const order = new Map(items.map((item, at) => [item, at]));
  const first = ([item]: readonly T[]): number => (item === undefined ? 0 : (order.get(item) ?? 0));
  return groups
    .filter(({ length }) => length > 0)
    .map((group) => group.sort((a, b) => (order.get(a) ?? 0) - (order.get(b) ?? 0)))
    .sort((a, b) => first(a) - first(b));
}

/** The items that are reachable from `start` and not in `seen`, in post-order. */
function reached<T>(start: T, next: ReadonlyMap<T, readonly T[]>, seen: Set<T>): T[] {
  if (seen.has(start)) return [];
  seen.add(start);
  const found: T[] = [];
  const path = [{ item: start, at: 0 }];
  for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
    const other = next.get(top.item)?.[top.at];
    top.at += 1;
    if (other === undefined) {
      found.push(top.item);
      path.pop();
    } else if (!seen.has(other)) {
      seen.add(other);
      path.push({ item: other, at: 0 });
    }
  }
  return found;
}

/** Copies a string, because a slice of a large text keeps all of that text in memory. */
export function copyText(text: string): string {
  return ` ${text}`.slice(1);
}

/** The index of the first item that passes, or else the length. All items after it must pass too. */
export function firstWhere<Item>(items: readonly Item[], passes: (item: Item) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(items[middle] as Item)) high = middle;
    else low = middle + 1;
  }
  return low;
}
