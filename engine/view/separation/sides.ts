/** The sides that a pool is shown in: those of a merge, the halves of a split, or the groups of an open question. */
import { t, textOf } from "../../base/message.ts";
import { ORIGINS } from "../pool/columns.ts";
import { groupNames, nameSides } from "../text/groupNames.ts";
import { unansweredQuestion, type MeantPool } from "./declaredPools.ts";
import { isActive } from "../members/memberStates.ts";
import { opposingReporters, unjoinedReporters } from "../members/poolFacts.ts";
import {
  memberDatacenter,
  memberName,
  stateOf,
  type EdgeRow,
  type MemberId,
  type PoolView,
} from "../pool/poolView.ts";

export interface ShownSide {
  readonly by: "merge" | "split";
  readonly title: string;
  /** Its members have nothing in common that could name it. */
  readonly isUnnamed?: boolean;
  readonly ids: readonly MemberId[];
  /** State codes by member. A half of a split has its own, because the other half lists it as failed. */
  readonly states?: Uint8Array;
}

/**
 * The sides that a datacenter is divided into; empty if it is undivided. Sides may include members of other
 * datacenters.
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

function named(view: PoolView, sides: readonly ShownSide[]): ShownSide[] {
  const names = nameSides(
    sides.map(({ title, ids }) => ({ selector: title, members: ids.map((id) => memberName(view, id)) })),
  );
  return sides.map((side, at) => ({ ...side, title: names[at] ?? side.title }));
}

/** The side of the member that was asked comes first, whichever side a finding names. */
function proposedSides({ census, reporters }: PoolView): ShownSide[] | undefined {
  const asked = reporters[0]?.member ?? -1;
  return census?.proposed
    ?.map(({ label, ids }): ShownSide => ({ by: "merge", title: textOf(label), ids }))
    .sort((a, b) => Number(b.ids.includes(asked)) - Number(a.ids.includes(asked)));
}

/** The two ends of an edge as sides, for a view without proposed sides, such as a recorded one. */
function endsOf(view: PoolView, { members, to }: EdgeRow): ShownSide[] {
  const came = new Set(members);
  const isPlaced = (id: MemberId): boolean =>
    !["either", "unheard"].includes(ORIGINS[view.columns.origin[id] ?? 0] ?? "");
  const own = [...Array(view.count).keys()].filter(
    (id) => !came.has(id) && memberDatacenter(view, id) === to && isPlaced(id),
  );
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

function halvesOf(view: PoolView): ShownSide[] {
  const isUnjoined = view.findings.some(({ kind }) => kind === "notJoined");
  const reporters = isUnjoined ? unjoinedReporters(view.reporters) : opposingReporters(view, view.atMs);
  if (reporters === undefined) return [];
  const halves = reporters.map(({ states }, index) => {
    const other = reporters[1 - index]?.states ?? [];
    // While the failures spread, both sides still list some members as running: their side is unknown.
    return [...states.keys()].filter((id) => isActive(stateOf(states[id])) && !isActive(stateOf(other[id])));
  });
  const titles = titlesOf(view, halves);
  return reporters.map(({ member = 0, states }, index) => {
    const title = titles[index] ?? t`side of ${memberName(view, member)}`;
    return { by: "split", title, ids: halves[index] ?? [], states };
  });
}
