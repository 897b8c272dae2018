/**
 * An incremental index over a list, such as the agents of a fleet. It reuses the results of the previous
 * index and looks only at items that changed, so an edit among a thousand files stays cheap.
 *
 * Results are cached by the identity of the function that is passed in. That function must be a constant,
 * and must read nothing but its item.
 */
import { addTo, changeBetween, memoize } from "../../base/collections.ts";

type MarksOf<T> = (item: T) => readonly string[];

interface Answer<T> {
  /** The list that the groups were computed for. Successive indexes share this object. */
  items: readonly T[];
  /** Items by key, in no order. A group stays the same array until one of its items changes. */
  readonly groups: Map<string, readonly T[]>;
}

const NONE: readonly never[] = [];
const PICKED = [""];

/** Items must be immutable and unique. All results keep the order of `items`. */
export class ListIndex<T> {
  private readonly answers: WeakMap<object, Answer<T>>;
  readonly changeSince = memoize((old: readonly T[]) => changeBetween(old, this.items));
  private positions: Map<T | undefined, number> | undefined;

  constructor(
    readonly items: readonly T[],
    before?: ListIndex<T>,
  ) {
    this.answers = before?.answers ?? new WeakMap();
  }

  those(test: (item: T) => boolean): readonly T[] {
    return this.answer(test, (item) => (test(item) ? PICKED : NONE)).get("") ?? NONE;
  }

  marked(marksOf: MarksOf<T>, mark: string): readonly T[] {
    return this.answer(marksOf, marksOf).get(mark) ?? NONE;
  }

  /** The number of distinct keys. */
  count(marksOf: MarksOf<T>): number {
    return this.answer(marksOf, marksOf).size;
  }

  /** The items grouped by key. Each item must have at most one key. */
  groups(marksOf: MarksOf<T>): (readonly T[])[] {
    return this.sorted([...this.answer(marksOf, marksOf).values()], (group) => group[0]);
  }

  /** The items that share a key with another item, in groups for which `matters` is true. */
  sharing(marksOf: MarksOf<T>, matters: (group: readonly T[]) => boolean = () => true): T[] {
    const found = new Set<T>();
    for (const group of this.answer(marksOf, marksOf).values())
      if (group.length > 1 && matters(group)) for (const item of group) found.add(item);
    return this.sorted([...found], (item) => item);
  }

  /** Sorts in place, by the position of each thing's item in the list. */
  sorted<Thing>(things: Thing[], itemOf: (thing: Thing) => T | undefined): Thing[] {
    return things.sort((one, other) => this.positionOf(itemOf(one)) - this.positionOf(itemOf(other)));
  }

  private positionOf(item: T | undefined): number {
    if (this.positions === undefined) {
      this.positions = new Map();
      for (const each of this.items) this.positions.set(each, this.positions.size);
    }
    return this.positions.get(item) ?? -1;
  }

  private answer(asked: object, marksOf: MarksOf<T>): Answer<T>["groups"] {
    let answer = this.answers.get(asked);
    if (answer === undefined)
      this.answers.set(asked, (answer = { items: this.items, groups: grouped(this.items, marksOf) }));
    else if (answer.items !== this.items) this.renew(answer, marksOf);
    return answer.groups;
  }

  private renew(answer: Answer<T>, marksOf: MarksOf<T>): void {
    const { removed, added } = this.changeSince(answer.items);
    const [gone, fresh] = [grouped(removed, marksOf), grouped(added, marksOf)];
    for (const mark of new Set([...gone.keys(), ...fresh.keys()])) {
      const leaving = new Set(gone.get(mark));
      const kept = (answer.groups.get(mark) ?? NONE).filter((item) => !leaving.has(item));
      const group = this.sorted(kept.concat(fresh.get(mark) ?? NONE), (item) => item);
      if (group.length === 0) answer.groups.delete(mark);
      else answer.groups.set(mark, group);
    }
    answer.items = this.items;
  }
}

function grouped<T>(items: readonly T[], marksOf: MarksOf<T>): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items)
    for (const mark of marksOf(item)) if (groups.get(mark)?.at(-1) !== item) addTo(groups, mark, item);
  return groups;
}
