/** Which members the table shows, and in which order. Works on the view's columns and returns ids. Pure. */
import type { WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
import type { MemberFilter } from "../../engine/view/members/filter.ts";
import { compareSortKeys, ranksOfNames, sortText } from "../../engine/view/text/nameOrder.ts";
import { troubleOf } from "../../engine/view/members/role.ts";
import { stateOf, type MemberId, type PoolView } from "../../engine/view/pool/poolView.ts";
import { cellText, type ColumnKey } from "./columns.ts";

export interface Sort {
  readonly key: ColumnKey;
  readonly isDescending: boolean;
}

/** A click sorts by that column, a second one reverses the order. `isAdded` (Shift) sorts by earlier columns first. */
export function sortedBy(sorts: readonly Sort[], key: ColumnKey, isAdded: boolean): readonly Sort[] {
  const before = sorts.find((sort) => sort.key === key);
  const sort = { key, isDescending: before !== undefined && !before.isDescending };
  if (!isAdded) return [sort];
  return before === undefined ? [...sorts, sort] : sorts.map((each) => (each === before ? sort : each));
}

/** Ids that pass the filter; reaped members only when the filter asks for them. */
export function shownIds(
  view: PoolView,
  filter: MemberFilter,
  isReapedShown: boolean,
  whole?: WholeCluster,
): MemberId[] {
  const ids: MemberId[] = [];
  for (let id = 0; id < view.count; id += 1) {
    if (!isReapedShown && stateOf(view.columns.state[id]) === "reaped") continue;
    if (filter.isEmpty || filter.matches(view, id, whole?.placeOf(id))) ids.push(id);
  }
  return ids;
}

/** Sorts by the keys in their order, then by name and id, so that equal rows keep their places. `named`: by findings. */
export function sortIds(
  view: PoolView,
  ids: readonly MemberId[],
  sorts: readonly Sort[],
  named: ReadonlySet<MemberId> = new Set(),
): MemberId[] {
  const nameRanks = ranksOfNames(view);
  let ranks = nameRanks;
  let sorted: MemberId[] = [];
  for (const sort of sorts.toReversed()) {
    if (sorted.length > 0) ranks = ranksOf(view.count, sorted);
    sorted = sortOnce(view, ids, sort, sort.key === "name" ? nameRanks : ranks, named);
  }
  return sorted;
}

function ranksOf(count: number, order: readonly MemberId[]): Uint32Array {
  const ranks = new Uint32Array(count);
  order.forEach((id, rank) => (ranks[id] = rank));
  return ranks;
}

/** Sorts by one key; members with equal values stay in the order of `ranks`. */
function sortOnce(
  view: PoolView,
  ids: readonly MemberId[],
  { key, isDescending }: Sort,
  ranks: Uint32Array,
  named: ReadonlySet<MemberId>,
): MemberId[] {
  const value = key === "name" ? () => 0 : sortValue(view, key, named);
  const sign = isDescending ? -1 : 1;

  // One number per row, value × count + rank: typed arrays are sorted without a callback, which is fast.
  const packed = new Float64Array(ids.length);
  const byRank = new Uint32Array(view.count);
  const isRankReversed = key === "name" && isDescending;
  ids.forEach((id, row) => {
    const rank = ranks[id] ?? 0;
    const place = isRankReversed ? view.count - 1 - rank : rank;
    byRank[place] = id;
    packed[row] = sign * value(id) * view.count + place;
  });
  packed.sort();

  const sorted = new Array<MemberId>(packed.length);
  for (let row = 0; row < packed.length; row += 1) {
    const number = packed[row] ?? 0;
    // The remainder is the rank. `%` would give a negative one in descending order.
    sorted[row] = byRank[number - view.count * Math.floor(number / view.count)] ?? 0;
  }
  return sorted;
}

/** States that need attention sort first. Only members that don't belong in the pool come before them. */
const STATE_RANKS = { suspect: 0, failed: 1, leaving: 2, unknown: 3, alive: 4, left: 5, reaped: 6 } as const;
/** The longest round trip, whole µs. Also stands for one that was never measured, which therefore comes last. */
const RTT_US_MAX = 1e9;

/** A whole number, small enough that value × count + rank is exact. */
function sortValue(
  view: PoolView,
  key: Exclude<ColumnKey, "name">,
  named: ReadonlySet<MemberId>,
): (id: MemberId) => number {
  const { columns } = view;
  switch (key) {
    case "state":
      return (id) => (troubleOf(view, id, named) === 0 ? 0 : 1 + STATE_RANKS[stateOf(columns.state[id])]);
    case "inc":
      return (id) => columns.incarnation[id] ?? 0;
    case "rtt":
      return (id) => Math.round(Math.min(RTT_US_MAX, 1_000 * (columns.rttMs[id] ?? NaN)) || RTT_US_MAX);
    case "first":
      // Seconds, because with ms the number would not be exact.
      return (id) => Math.floor((columns.firstSeenMs[id] ?? 0) / 1_000);
    case "accusers": {
      const counts = accuserCounts(view);
      return (id) => counts.get(id) ?? 0;
    }
    case "address":
      return ranked(view, (id) => view.strings[columns.ip[id] ?? 0] ?? "");
    default:
      return ranked(view, (id) => cellText(view, id, key));
  }
}

/** Number of accusers of each accused member. */
export function accuserCounts(view: PoolView): Map<MemberId, number> {
  const counts = new Map<MemberId, number>();
  for (const { accused } of view.accusations) counts.set(accused, (counts.get(accused) ?? 0) + 1);
  return counts;
}

/** Gives each text its rank; equal texts have the same. */
function ranked(view: PoolView, text: (id: MemberId) => string): (id: MemberId) => number {
  const texts = Array.from({ length: view.count }, (_, id) => text(id));
  const distinct = [...new Set(texts)].map((each) => ({ each, key: sortText(each) }));
  distinct.sort((a, b) => compareSortKeys(a.key, b.key));
  const rank = new Map(distinct.map(({ each }, index) => [each, index]));
  return (id) => rank.get(texts[id] ?? "") ?? 0;
}
