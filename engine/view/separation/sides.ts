/**
 * Divides the members of a pool into the "sides" that the dashboard's picture draws as separate groups
 * (`webview/overview/picture/groups.ts`). A pool has sides in three cases:
 * - A merge: two pools have become one, such as prod-1 to prod-5 and stage-1 to stage-3, which all call themselves dc1.
 * - A split: one pool has fallen into two halves that list each other as failed, or that never joined each other.
 * - An open question: the census (the members grouped by tags, names or networks) has found groups that could each be a
 *   cluster, and the user hasn't said whether they belong together.
 *
 * An "edge" of a view records that members of one datacenter are in the pool of another. Its `from` and `to` are equal
 * if two pools with the same datacenter name have merged. A "finding" is a conclusion of the diagnosis, such as "Merged
 * pools". A "reporter" is a member that we asked for its member list.
 */
import { t, textOf } from "../../base/message.ts";
import { groupNames, nameSides } from "../text/groupNames.ts";
import { unansweredQuestion, type MeantPool } from "./declaredPools.ts";
import { isActive, isInPool } from "../members/memberStates.ts";
import { opposingReporters, unjoinedReporters } from "../members/poolFacts.ts";
import {
  memberName,
  stateOf,
  type FindingRow,
  type MemberId,
  type MergeSide,
  type PoolView,
} from "../pool/poolView.ts";
import { isObserver } from "../members/role.ts";
import { rowsOfSides, toKnownSide, type KnownMerge } from "./knownMerge.ts";
import { sidesAtEdge, sidesOfFinding } from "./mergeSides.ts";

export interface ShownSide {
  /** The groups of an open question count as `merge`. */
  readonly by: "merge" | "split";
  readonly title: string;
  readonly ids: readonly MemberId[];
  /**
   * Only for a half of a split: the state codes by member id, as that half sees them. The other half lists these
   * members as failed.
   */
  readonly states?: Uint8Array;
}

/**
 * The sides that a datacenter is divided into; empty if it is undivided. Sides may include members of other
 * datacenters. `meant` are the groups that the user has declared to be one pool.
 */
export function sidesIn(view: PoolView, datacenter: string, meant: readonly MeantPool[]): ShownSide[] {
  const edge = view.edges.find(({ from, to }) => from === datacenter && to === datacenter);
  if (edge !== undefined) return shownSides(view, sidesAtEdge(view, edge) ?? []);

  const halves = halvesOf(view);
  if (halves.length > 0 || !unansweredQuestion(view, meant)?.sides.length) return halves;
  const sides = view.findings.find((finding) => finding.sides)?.sides;
  return sides === undefined ? named(view, censusGroups(view)) : shownSides(view, sides);
}

/** The sides of a finding about a merge by their members' names, to remember. Undefined if a side is empty. */
export function sidesToRemember(view: PoolView, finding: FindingRow): KnownMerge["sides"] | undefined {
  const isOnSide = (id: MemberId): boolean =>
    isInPool(stateOf(view.columns.state[id])) && !isObserver(view, id);
  const [a, b] = shownSides(view, sidesOfFinding(view, finding) ?? []).map(({ title, ids }) =>
    toKnownSide(view, title, ids.filter(isOnSide)),
  );
  return a?.members.length && b?.members.length ? [a, b] : undefined;
}

/** The side of the member that we asked comes first. */
function shownSides({ reporters }: PoolView, sides: readonly MergeSide[]): ShownSide[] {
  const asked = reporters[0]?.member ?? -1;
  return sides
    .map(({ name, members }): ShownSide => ({ by: "merge", title: name, ids: members }))
    .sort((a, b) => Number(b.ids.includes(asked)) - Number(a.ids.includes(asked)));
}

/** The sides of a merge that was found earlier, and is remembered by its members' names until it is undone. */
export function knownSides(view: PoolView, merge: KnownMerge): ShownSide[] {
  return rowsOfSides(merge, view).map((ids, at) => ({
    by: "merge",
    title: merge.sides[at]?.name ?? "",
    ids,
  }));
}

/** Replaces a title that is a pattern or an address range with a name where possible: `prod-*` becomes `prod`. */
function named(view: PoolView, sides: readonly ShownSide[]): ShownSide[] {
  const names = nameSides(
    sides.map(({ title, ids }) => ({ selector: title, members: ids.map((id) => memberName(view, id)) })),
  );
  return sides.map((side, at) => ({ ...side, title: names[at] ?? side.title }));
}

function censusGroups({ census }: PoolView): ShownSide[] {
  return (census?.groups ?? []).flatMap(({ label, ids }) =>
    ids === undefined ? [] : [{ by: "merge", title: textOf(label), ids }],
  );
}

/** Titles for the sides: their census groups' labels, or else patterns of their members' names. May be empty. */
function titlesOf(view: PoolView, sides: readonly (readonly MemberId[])[]): readonly string[] {
  const groups = censusGroups(view).map(({ title, ids }) => ({ title, ids: new Set(ids) }));
  const titles = new Set(
    sides.flatMap((side) => groups.find(({ ids }) => side.every((id) => ids.has(id)))?.title ?? []),
  );
  if (titles.size === sides.length) return [...titles];
  return groupNames(sides.map((side) => side.map((id) => memberName(view, id)))) ?? [];
}

/** The halves of a split, from the member lists of one member of each half. Empty if the pool isn't split. */
function halvesOf(view: PoolView): ShownSide[] {
  const isUnjoined = view.findings.some(({ kind }) => kind === "notJoined");
  const reporters = isUnjoined ? unjoinedReporters(view.reporters) : opposingReporters(view, view.atMs);
  if (reporters === undefined) return [];
  const halves = reporters.map(({ states }, index) => {
    const other = reporters[1 - index]?.states ?? [];
    // A member belongs to the half whose list alone has it as running. One that both still list as running is left out.
    return [...states.keys()].filter((id) => isActive(stateOf(states[id])) && !isActive(stateOf(other[id])));
  });
  const titles = titlesOf(view, halves);
  return reporters.map(({ member = 0, states }, index) => {
    const title = titles[index] ?? t`side of ${memberName(view, member)}`;
    return { by: "split", title, ids: halves[index] ?? [], states };
  });
}
