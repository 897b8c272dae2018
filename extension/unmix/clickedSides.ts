/** Turns what was clicked into the two sides of a cut, without guessing the side of any member. No VS Code here. */
import {
  datacenterSides,
  memberRow,
  metSides,
  membersAgainstRest,
  rosterOfView,
  stateOf,
  type EdgeRow,
  type MemberId,
  type PoolView,
  type SideRule,
  type SidesRule,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import type { RemedyRequest } from "../dashboard/handlers.ts";
import type { TreeRow } from "../trees/treeRow.ts";

/** A request as from the dashboard. A row of the tree can also name a datacenter or a finding. */
export interface RowRequest extends RemedyRequest {
  readonly datacenter?: string;
  readonly finding?: string;
}

/** Turns clicked rows into a request like the dashboard's; rows of another pool are left out. */
export function requestOfRows(row: TreeRow, rows: readonly TreeRow[]): RowRequest {
  const { poolId } = row;
  const members = rows
    .filter((each) => each.poolId === poolId)
    .flatMap(({ member }) => (member === undefined ? [] : [member]));
  if (row.member !== undefined) return { poolId, members };
  const [, kind, id] = row.id.slice(poolId.length).split("/").map(decodeURIComponent);
  if (kind === "edge" && id !== undefined) return { poolId, edge: id };
  if (kind === "finding" && id !== undefined) return { poolId, finding: id };
  if (kind === "dc" && id !== undefined) return { poolId, datacenter: id };
  return { poolId };
}

/** The two sides in a request; undefined if it names none, so that the user has to choose. */
export function sidesOfRequest(view: PoolView, request: RowRequest): SidesRule | undefined {
  const { edge: edgeId, sides, members, datacenter, finding } = request;
  const edge = view.edges.find(({ id }) => id === edgeId) ?? edgeOfFinding(view, finding);
  if (edge !== undefined) return sidesOfEdge(view, edge);
  if (sides !== undefined && sides.b.length > 0) {
    if (sides.a.length === 0) return membersAgainstRest(membersName(view, sides.b), sides.b);
    const nobody = { datacenters: [], ranges: [] };
    return {
      a: { name: membersName(view, sides.a), members: sides.a, ...nobody },
      b: { name: membersName(view, sides.b), members: sides.b, ...nobody },
      apart: [],
    };
  }
  if (members !== undefined && members.length > 0)
    return membersAgainstRest(membersName(view, members), members);
  if (datacenter !== undefined && datacenter !== "") return datacenterAgainstOthers(view, datacenter);
  return undefined;
}

/** The two sides, if exactly two have merged in this pool. */
export function onlyMerge(view: PoolView): SidesRule | undefined {
  const [edge, ...more] = view.edges.filter(({ expected }) => !expected);
  return edge === undefined || more.length > 0 ? undefined : sidesOfEdge(view, edge);
}

/** The unexpected edge that has all members of a finding. */
function edgeOfFinding(view: PoolView, findingId: string | undefined): EdgeRow | undefined {
  const finding = view.findings.find(({ id }) => id === findingId);
  if (finding === undefined || finding.members.length === 0) return undefined;
  return view.edges.find(
    (edge) => !edge.expected && finding.members.every((id) => edge.members.includes(id)),
  );
}

/** All pairs of sides that the pool suggests, for a list of choices; unexpected edges come first. */
export function suggestedSides(
  view: PoolView,
): readonly { label: string; detail: string; sides: SidesRule }[] {
  const edges = [...view.edges].sort((a, b) => Number(a.expected) - Number(b.expected));
  const suggestions = edges.map((edge) => ({
    label: `${edge.from} | ${edge.to}`,
    detail: edge.expected
      ? t`Expected over the WAN. Firewall rules between them end the federation.`
      : t`Unexpected: these datacenters shouldn't gossip here.`,
    sides: sidesOfEdge(view, edge),
  }));
  if (suggestions.length > 0) return suggestions;
  return datacentersOf(view).map((name) => ({
    label: t`${name} | all others`,
    detail: t`Split by the datacenter that each member reports.`,
    sides: datacenterAgainstOthers(view, name),
  }));
}

/** The datacenters of the pool's members, sorted. */
function datacentersOf(view: PoolView): string[] {
  const names = new Set<string>();
  for (let id = 0; id < view.count; id += 1) {
    if (stateOf(view.columns.state[id]) !== "reaped")
      names.add(view.strings[view.columns.datacenter[id] ?? 0] ?? "");
  }
  return [...names].filter((name) => name !== "").sort();
}

/** If both ends have the same datacenter name, only the pool's clock or the members of the edge tell the sides apart. */
function sidesOfEdge(view: PoolView, { from, to, members }: EdgeRow): SidesRule {
  if (from !== to) return datacenterSides(from, to);
  return metSides(rosterOfView(view).members) ?? membersAgainstRest(membersName(view, members), members);
}

/** One datacenter against all others. Members without a datacenter get no side, so the user is asked. */
function datacenterAgainstOthers(view: PoolView, datacenter: string): SidesRule {
  const others = datacentersOf(view).filter((name) => name !== datacenter);
  const side = (datacenters: readonly string[]): SideRule => ({
    name: datacenters.join("+"),
    datacenters,
    ranges: [],
    members: [],
  });
  return { a: side(others), b: side([datacenter]), apart: [] };
}

/** English, like the documents that contain it. */
function membersName(view: PoolView, members: readonly MemberId[]): string {
  const [first] = members;
  return members.length === 1 && first !== undefined
    ? memberRow(view, first).name
    : `${members.length} members`;
}
