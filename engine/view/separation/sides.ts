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
import { ORIGINS } from "../pool/columns.ts";
import { firstAndMore, groupNames, nameSides } from "../text/groupNames.ts";
import { unansweredQuestion, type MeantPool } from "./declaredPools.ts";
import { isActive, isInPool } from "../members/memberStates.ts";
import { opposingReporters, unjoinedReporters } from "../members/poolFacts.ts";
import {
  allAddresses,
  allIds,
  memberDatacenter,
  memberName,
  stateOf,
  type EdgeRow,
  type FindingRow,
  type MemberId,
  type PoolView,
} from "../pool/poolView.ts";
import { hasTwoSides } from "../kinds/findingKinds.ts";
import { isObserver } from "../members/role.ts";
import { rowsOfSides, type KnownMerge } from "./knownMerge.ts";
import { ownDatacenter } from "../members/datacenters.ts";
import { edgeOfFinding } from "./mergedPool.ts";

export interface ShownSide {
  /** The groups of an open question count as `merge`. */
  readonly by: "merge" | "split";
  readonly title: string;
  /** Set if the members' names and tags suggest no title, so that the title is just "the other pool". */
  readonly isUnnamed?: boolean;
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
  const question = unansweredQuestion(view, meant);
  const ofMerge = proposedSides(view);
  const edge = view.edges.find(({ from, to }) => from === datacenter && to === datacenter);
  if (edge !== undefined) return named(view, ofMerge ?? endsOf(view, edge));
  const halves = halvesOf(view);
  if (halves.length > 0 || !question?.sides.length) return halves;
  return named(view, ofMerge ?? censusGroups(view));
}

/**
 * The two sides of a finding about a merge, by their members' names. Members of a third pool, which another finding
 * names, are on neither. Undefined if a side is empty.
 */
export function sidesOfFinding(view: PoolView, finding: FindingRow): KnownMerge["sides"] | undefined {
  const came = new Set(finding.members);
  const ofOthers = new Set(
    view.findings.filter(hasTwoSides).flatMap(({ members }) => members.filter((id) => !came.has(id))),
  );
  const isOnSide = (id: MemberId): boolean =>
    isInPool(stateOf(view.columns.state[id])) && !ofOthers.has(id) && !isObserver(view, id);

  // "this pool" and "the other pool" will do in a picture, but not as names in a sentence.
  const shown = shownSidesOf(view, finding);
  const namesOf = (ids: readonly MemberId[]): string[] => ids.map((id) => memberName(view, id));
  const byMembers = (side: ShownSide): ShownSide => ({ ...side, title: firstAndMore(namesOf(side.ids)) });
  const sides = shown.some(({ isUnnamed }) => isUnnamed) ? named(view, shown.map(byMembers)) : shown;

  const addresses = allAddresses(view);
  const [a, b] = sides.map(({ title, ids }) => {
    const own = ids.filter(isOnSide);
    return { name: title, members: namesOf(own), addresses: own.map((id) => addresses[id] ?? "") };
  });
  return a?.members.length && b?.members.length ? [a, b] : undefined;
}

/**
 * The two sides of a merge. The first of these that applies is used:
 * - The merge is between two datacenters, such as fra and ams: each is a side.
 * - It is the view's first merge, and the picture divides the datacenter in two: those are the sides.
 * - Otherwise, the finding's members are one side, and the datacenter's other members are the other.
 */
function shownSidesOf(view: PoolView, finding: FindingRow): ShownSide[] {
  const { from = ownDatacenter(view), to = from } = edgeOfFinding(view, finding) ?? {};
  if (from !== to)
    return [from, to].map((title) => ({
      by: "merge",
      title,
      ids: allIds(view).filter((id) => memberDatacenter(view, id) === title),
    }));

  const isFirst = view.findings.find(hasTwoSides) === finding;
  const proposed = isFirst ? proposedSides(view) : undefined;
  const shown = proposed === undefined ? sidesIn(view, from, []) : named(view, proposed);
  if (isFirst && shown.length === 2 && shown.every(({ by }) => by === "merge")) return shown;

  return named(view, endsOf(view, { members: finding.members, to: from }));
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

/** The sides that Lanekeeper proposes to separate after a merge. The side of the member that we asked comes first. */
function proposedSides({ census, reporters }: PoolView): ShownSide[] | undefined {
  const asked = reporters[0]?.member ?? -1;
  return census?.proposed
    ?.map(({ label, ids }): ShownSide => ({ by: "merge", title: textOf(label), ids }))
    .sort((a, b) => Number(b.ids.includes(asked)) - Number(a.ids.includes(asked)));
}

/**
 * The sides of a merge, for a view without proposed sides, such as a recorded one: this pool's own members, and those
 * that came from the other pool. Members whose origin is unclear are on neither side.
 */
function endsOf(view: PoolView, { members, to }: Pick<EdgeRow, "members" | "to">): ShownSide[] {
  const came = new Set(members);
  // The origin `either` means that the member joined after the merge, and `unheard` that it has only just appeared.
  const isPlaced = (id: MemberId): boolean =>
    !["either", "unheard"].includes(ORIGINS[view.columns.origin[id] ?? 0] ?? "");
  const own = allIds(view).filter((id) => !came.has(id) && memberDatacenter(view, id) === to && isPlaced(id));
  const [first, second] = titlesOf(view, [own, members]);
  return [
    { by: "merge", title: first ?? t`this pool`, ids: own },
    { by: "merge", title: second ?? t`the other pool`, ids: members, isUnnamed: second === undefined },
  ];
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
