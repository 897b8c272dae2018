/** The two sides that an edge or a selection of a live view stands for. */
import { groupNames } from "../../view/groupNames.ts";
import { memberName, type EdgeRow, type MemberId, type PoolView } from "../../view/view.ts";
import { haveOwnNames } from "../../diagnose/census/traits.ts";
import { rosterOfView } from "./roster.ts";
import {
  clusterSides,
  membersAgainstRest,
  sideOfMembers,
  type SideRule,
  type SidesRule,
} from "../../diagnose/census/sides.ts";
import { sidesByOrigin, type RosterMember } from "../../diagnose/evidence/member.ts";

/**
 * If both ends have the same datacenter name, only the pool's clock or the members of the edge tell the sides
 * apart.
 */
export function sidesOfEdge(view: PoolView, { from, to, members }: EdgeRow): SidesRule {
  if (from !== to) return clusterSides([from], [to]);
  const met = originSides(rosterOfView(view).members);
  return met === undefined ? sidesOfMembers(view, members) : byNames(view, met);
}

function byNames(view: PoolView, { a, b, apart }: SidesRule): SidesRule {
  const names = groupNames([a, b].map(({ members }) => members.map((id) => memberName(view, id))));
  return { a: { ...a, name: names?.[0] ?? a.name }, b: { ...b, name: names?.[1] ?? b.name }, apart };
}

/**
 * The two pools that met while they were watched; undefined if none did. Who joined later may belong to either, and gets no
 * side.
 */
function originSides(members: readonly RosterMember[]): SidesRule | undefined {
  const met = sidesByOrigin(members);
  if (met === undefined) return undefined;
  const side = (of: readonly RosterMember[]): SideRule => {
    const [first = ""] = of.map(({ name }) => name).sort();
    // Stays English, as "the rest" does.
    return sideOfMembers(
      `pool of ${first}`,
      of.map(({ id }) => id),
    );
  };
  return { a: side(met.own), b: side(met.came), apart: [] };
}

/** These members against all others. Their side's name stays English, like the documents that contain it. */
export function sidesOfMembers(view: PoolView, members: readonly MemberId[]): SidesRule {
  const groups = censusSides(view, new Set(members));
  if (groups !== undefined) return haveOwnNames(view.census?.by ?? []) ? groups : byNames(view, groups);
  const [first] = members;
  const isOne = members.length === 1 && first !== undefined;
  return membersAgainstRest(isOne ? memberName(view, first) : `${members.length} members`, members);
}

/** If the members are one of the pool's two groups: both by their names. Members of neither get no side. */
function censusSides({ census }: PoolView, members: ReadonlySet<MemberId>): SidesRule | undefined {
  const sides = (census?.groups ?? []).flatMap(({ selector, ids }): SideRule[] =>
    ids === undefined ? [] : [sideOfMembers(selector, ids)],
  );
  const b = sides.find(
    (side) => side.members.length === members.size && side.members.every((id) => members.has(id)),
  );
  const a = sides.find((side) => side !== b);
  return sides.length === 2 && a !== undefined && b !== undefined ? { a, b, apart: [] } : undefined;
}
