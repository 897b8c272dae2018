/** The natural order in which all screens sort names: `web-2` comes before `web-10`, and letter case is ignored. */
import { allIds, type MemberId, type PoolView } from "../pool/poolView.ts";

const DIGITS_PADDED = "000000000000";

/** A key for natural sort order. It is much faster than a collator, which also has to load a locale. */
export function sortText(text: string): string {
  return text
    .toLowerCase()
    .replace(/\d+/g, (digits) =>
      digits.length >= DIGITS_PADDED.length ? digits : DIGITS_PADDED.slice(digits.length) + digits,
    );
}

/** Compares by code unit, as the keys of `sortText` need. */
export function compareSortKeys(a: string, b: string): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** For a few names. To sort many, use `sortedNames`. */
export function compareNames(a: string, b: string): number {
  return compareSortKeys(sortText(a), sortText(b)) || compareSortKeys(a, b);
}

export function sortedNames(names: Iterable<string>): string[] {
  return Array.from(names, (name) => ({ name, key: sortText(name) }))
    .sort((a, b) => compareSortKeys(a.key, b.key) || compareSortKeys(a.name, b.name))
    .map(({ name }) => name);
}

/** Cached by the column of names, which is replaced only if there are new members. */
const namesRanked = new WeakMap<Uint32Array, Uint32Array>();

/** By member id, the position of its name in sort order. */
export function ranksOfNames(view: PoolView): Uint32Array {
  const { strings, columns, count } = view;
  const known = namesRanked.get(columns.name);
  if (known !== undefined) return known;
  const ids = allIds(view);
  const keys = ids.map((id) => sortText(strings[columns.name[id] ?? 0] ?? ""));
  ids.sort((a, b) => compareSortKeys(keys[a] ?? "", keys[b] ?? "") || a - b);
  const ranks = new Uint32Array(count);
  ids.forEach((id, rank) => (ranks[id] = rank));
  namesRanked.set(columns.name, ranks);
  return ranks;
}

export function sortedByName(view: PoolView, ids: readonly MemberId[]): MemberId[] {
  const ranks = ranksOfNames(view);
  return ids.toSorted((a, b) => (ranks[a] ?? 0) - (ranks[b] ?? 0));
}
