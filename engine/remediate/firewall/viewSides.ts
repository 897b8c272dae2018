/** The two sides that an edge or a selection of a live view stands for. */
import type { Group } from "../../diagnose/census/census.ts";
import { sidesOfMerge } from "../../diagnose/census/sidePairs.ts";
import { hasLeft } from "../../view/members/memberStates.ts";
import {
  memberName,
  stateOf,
  type EdgeRow,
  type MemberId,
  type MergeSide,
  type MergeSides,
  type PoolView,
} from "../../view/pool/poolView.ts";
import { sidesAtEdge } from "../../view/separation/mergeSides.ts";
import { rosterOfView } from "./roster.ts";
import {
  clusterSides,
  membersAgainstRest,
  sideOfMembers,
  type SideRule,
  type SidesRule,
} from "../../diagnose/census/sides.ts";
import type { Member } from "../../diagnose/evidence/member.ts";

/** If both ends have the same datacenter name, the sides are listed member by member, so that nobody's is guessed. */
export function sidesOfEdge(view: PoolView, edge: EdgeRow): SidesRule {
  const sides = edge.from === edge.to ? sidesAtEdge(view, edge) : undefined;
  return sides === undefined ? clusterSides([edge.from], [edge.to]) : toRule(sides);
}

/**
 * Returns the sides of a merge, or two groups of the census, if `members` form one of them, leaving members of neither
 * unassigned. Otherwise sets `members` against all others, with a name that stays English, like the documents that
 * contain it.
 */
export function sidesOfMembers(view: PoolView, members: readonly MemberId[]): SidesRule {
  const ofMerge = view.findings
    .flatMap(({ sides }): MergeSides[] => (sides === undefined ? [] : [sides, [sides[1], sides[0]]]))
    .find(([, side]) => areWholeSide(view, members, side));
  if (ofMerge !== undefined) return toRule(ofMerge);

  const roster = rosterOfView(view);
  const chosen = new Set<Member["id"]>(members);
  const isChosen = ({ id }: Pick<Member, "id">): boolean => chosen.has(id);
  const pair = sidesOfMerge(roster.members, roster.raft, isChosen);
  const isChosenOrLeft = (member: Member): boolean => isChosen(member) || hasLeft(member.state);
  if (pair?.b.members.every(isChosenOrLeft) === true && !pair.a.members.concat(pair.unplaced).some(isChosen))
    return { a: toSide(pair.a), b: toSide(pair.b), apart: [] };
  const [first] = members;
  const isOne = members.length === 1 && first !== undefined;
  // Stays English: it is written into the rules.
  return membersAgainstRest(isOne ? memberName(view, first) : `${members.length} members`, members);
}

/** Members that have left may be missing. */
function areWholeSide(view: PoolView, members: readonly MemberId[], side: MergeSide): boolean {
  const rest = new Set(side.members);
  return (
    members.length > 0 &&
    members.every((id) => rest.delete(id)) &&
    [...rest].every((id) => hasLeft(stateOf(view.columns.state[id])))
  );
}

function toRule([a, b]: MergeSides): SidesRule {
  return { a: sideOfMembers(a.name, a.members), b: sideOfMembers(b.name, b.members), apart: [] };
}

function toSide({ name, members }: Group): SideRule {
  return sideOfMembers(
    name,
    members.flatMap(({ id }) => id ?? []),
  );
}
