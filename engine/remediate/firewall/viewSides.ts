/** The two sides that an edge or a selection of a live view stands for. */
import type { Group } from "../../diagnose/census/census.ts";
import { sidesOfMerge } from "../../diagnose/census/sidePairs.ts";
import { hasLeft } from "../../view/members/memberStates.ts";
import { memberName, type EdgeRow, type MemberId, type PoolView } from "../../view/pool/poolView.ts";
import { rosterOfView } from "./roster.ts";
import {
  clusterSides,
  membersAgainstRest,
  sideOfMembers,
  type SideRule,
  type SidesRule,
} from "../../diagnose/census/sides.ts";
import type { Member } from "../../diagnose/evidence/member.ts";

/** If both ends have the same datacenter name, only the members of the edge tell the sides apart. */
export function sidesOfEdge(view: PoolView, { from, to, members }: EdgeRow): SidesRule {
  return from === to ? sidesOfMembers(view, members) : clusterSides([from], [to]);
}

/**
 * Returns the census's proposed sides if `members` form one of them, leaving members of neither unassigned. Otherwise
 * sets `members` against all others, with a name that stays English, like the documents that contain it.
 */
export function sidesOfMembers(view: PoolView, members: readonly MemberId[]): SidesRule {
  const roster = rosterOfView(view);
  const chosen = new Set<Member["id"]>(members);
  const isChosen = ({ id }: Pick<Member, "id">): boolean => chosen.has(id);
  const pair = sidesOfMerge(roster.members, roster.raft, isChosen);
  const isChosenOrLeft = (member: Member): boolean => isChosen(member) || hasLeft(member.state);
  if (pair?.b.members.every(isChosenOrLeft) === true && !pair.a.members.concat(pair.unplaced).some(isChosen))
    return { a: toSide(pair.a), b: toSide(pair.b), apart: [] };
  const [first] = members;
  const isOne = members.length === 1 && first !== undefined;
  return membersAgainstRest(isOne ? memberName(view, first) : `${members.length} members`, members);
}

function toSide({ name, members }: Group): SideRule {
  return sideOfMembers(
    name,
    members.flatMap(({ id }) => id ?? []),
  );
}
