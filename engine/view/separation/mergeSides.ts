/**
 * Reads the two sides of a merge from its finding. `diagnose/examine/mergeSides.ts` has decided them.
 *
 * An "edge" of a view records that members of one datacenter are in the pool of another. Its `from` and `to` are equal
 * if two pools with the same datacenter name have merged.
 */
import { hasTwoSides, isAboutHealth } from "../kinds/findingKinds.ts";
import { isServer, ownDatacenter } from "../members/datacenters.ts";
import { ORIGINS } from "../pool/columns.ts";
import {
  allIds,
  memberDatacenter,
  memberName,
  type EdgeRow,
  type FindingRow,
  type MemberId,
  type MergeSides,
  type PoolView,
} from "../pool/poolView.ts";
import { firstAndMore, nameSides } from "../text/groupNames.ts";

/** Undefined if the finding isn't about two sides, or nothing tells them apart. */
export function sidesOfFinding(view: PoolView, finding: FindingRow): MergeSides | undefined {
  if (finding.sides !== undefined || !hasTwoSides(finding)) return finding.sides;

  // Older recordings have no sides. A finding that names all servers doesn't say which of them are foreign.
  const { from = ownDatacenter(view), to = from } = edgeOfFinding(view, finding) ?? {};
  const sides = endsOf(view, { from, to, members: finding.members });
  const [isOwnServed, isOtherServed] = (sides ?? []).map(({ members }) =>
    members.some((id) => isServer(view, id)),
  );
  return from === to && isOtherServed === true && isOwnServed === false ? undefined : sides;
}

/** The sides that meet at an edge: those of its merge, or else its two ends. Undefined if one of them is empty. */
export function sidesAtEdge(view: PoolView, edge: EdgeRow): MergeSides | undefined {
  const merge = view.findings.find((each) => each.sides !== undefined && edgeOfFinding(view, each) === edge);
  return merge?.sides ?? endsOf(view, edge);
}

/** The edge that a finding is about: an unexpected one that shares a member with the finding. */
export function edgeOfFinding({ edges }: PoolView, finding: FindingRow): EdgeRow | undefined {
  const concerned = new Set(isAboutHealth(finding) ? [] : finding.members);
  return edges.find((edge) => !edge.expected && edge.members.some((id) => concerned.has(id)));
}

/** Two datacenters, or else the members that came against the others of their datacenter. */
function endsOf(
  view: PoolView,
  { from, to, members }: Pick<EdgeRow, "from" | "to" | "members">,
): MergeSides | undefined {
  const membersOf = (datacenter: string): MemberId[] =>
    allIds(view).filter((id) => memberDatacenter(view, id) === datacenter);
  const came = new Set(members);
  // The origin `either` means that the member joined after the merge, and `unheard` that it has only just appeared.
  const isPlaced = (id: MemberId): boolean =>
    !["either", "unheard"].includes(ORIGINS[view.columns.origin[id] ?? 0] ?? "");
  const own = membersOf(from).filter((id) => !came.has(id) && (from !== to || isPlaced(id)));
  const foreign = from === to ? members : [...new Set([...members, ...membersOf(to)])];
  if (own.length === 0 || foreign.length === 0) return undefined;

  const [a = from, b = to] = from === to ? namesOf(view, [own, foreign]) : [];
  return [
    { name: a, members: own },
    { name: b, members: foreign },
  ];
}

function namesOf(view: PoolView, sides: readonly (readonly MemberId[])[]): string[] {
  const lists = sides.map((ids) => ids.map((id) => memberName(view, id)));
  return nameSides(lists.map((members) => ({ selector: firstAndMore(members), members })));
}
