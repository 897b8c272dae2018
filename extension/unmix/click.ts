/**
 * Derives the pool and the two sides from what the user clicked, without guessing any member's side. No VS
 * Code here.
 */
import {
  clusterSides,
  memberDatacenter,
  rosterOfView,
  sidesOfEdge,
  sidesOfMembers,
  splitMembers,
  stateOf,
  type MemberId,
  type PoolView,
  type SidesRule,
} from "../../engine/index.ts";
import type { ChosenMember } from "../../engine/view/separation/commandSheet.ts";

/**
 * The argument of a command: a row of any tree, a code lens, or a request of the dashboard or a notification.
 */
export interface Clicked {
  readonly poolId?: string;
  /** A tree row's id. In the Pools view it is `POOL/KIND/NAME`. */
  readonly id?: string;
  readonly edge?: string;
  readonly member?: MemberId;
  readonly members?: readonly MemberId[];
  /** All members that are selected on the dashboard, if they are several. */
  readonly selected?: readonly ChosenMember[];
  readonly datacenters?: readonly [a: string, b: string] | undefined;
  readonly lanes?: readonly [a: string, b: string];
  readonly ruleSetId?: string;
  readonly file?: string;
  readonly runbookId?: string;
}

export type Click =
  | { readonly kind: "palette" }
  | { readonly kind: "pool"; readonly poolId: string }
  | { readonly kind: "edge" | "dc"; readonly poolId: string; readonly name: string }
  | {
      readonly kind: "members";
      readonly poolId: string;
      readonly members: readonly MemberId[];
      /** The selected members of other pools. */
      readonly elsewhere?: readonly ChosenMember[];
    }
  | { readonly kind: "link"; readonly poolId: string; readonly datacenters: readonly [a: string, b: string] }
  | { readonly kind: "lanes"; readonly lanes: readonly [a: string, b: string] }
  | { readonly kind: "ruleSet"; readonly id: string; readonly file: string | undefined }
  | { readonly kind: "runbook"; readonly id: string };

/** `rows`: all selected rows. */
export function parseClick(clicked: Clicked = {}, rows: readonly Clicked[] = selectionOf(clicked)): Click {
  const {
    poolId,
    id = "",
    edge,
    member,
    members = [],
    datacenters,
    lanes,
    ruleSetId,
    file,
    runbookId,
  } = clicked;
  if (ruleSetId !== undefined) return { kind: "ruleSet", id: ruleSetId, file };
  if (runbookId !== undefined) return { kind: "runbook", id: runbookId };
  if (lanes !== undefined) return { kind: "lanes", lanes };
  if (poolId === undefined) return { kind: "palette" };
  if (datacenters !== undefined) return { kind: "link", poolId, datacenters };
  if (edge !== undefined) return { kind: "edge", poolId, name: edge };
  if (member !== undefined) return clickOnMembers(poolId, rows);
  if (members.length > 0) return { kind: "members", poolId, members };
  const [, kind, name = ""] = id.slice(poolId.length).split("/").map(decodeURIComponent);
  const isNamed = (kind === "edge" || kind === "dc") && name !== "";
  return isNamed ? { kind, poolId, name } : { kind: "pool", poolId };
}

/** A click on a member outside the selection is about that member alone. */
function selectionOf(clicked: Clicked): readonly Clicked[] {
  const { selected = [], poolId, member } = clicked;
  return selected.some((each) => each.poolId === poolId && each.member === member) ? selected : [clicked];
}

function clickOnMembers(poolId: string, rows: readonly Clicked[]): Click {
  const chosen = rows.flatMap((row) =>
    row.poolId === undefined || row.member === undefined ? [] : { poolId: row.poolId, member: row.member },
  );
  const members = chosen.filter((each) => each.poolId === poolId).map(({ member }) => member);
  const elsewhere = chosen.filter((each) => each.poolId !== poolId);
  return { kind: "members", poolId, members, ...(elsewhere.length > 0 && { elsewhere }) };
}

/** Undefined if the click doesn't give each side a member, so that the user has to choose. */
export function sidesOfClick(view: PoolView, click: Click): SidesRule | undefined {
  if (click.kind === "link")
    return ifBothHaveMembers(view, clusterSides([click.datacenters[0]], [click.datacenters[1]]));
  if (click.kind === "dc") return ifBothHaveMembers(view, datacenterAgainstOthers(view, click.name));
  if (click.kind === "members") return ifBothHaveMembers(view, sidesOfMembers(view, click.members));
  if (click.kind !== "edge") return undefined;
  const edge = view.edges.find(({ id }) => id === click.name);
  return edge && ifBothHaveMembers(view, sidesOfEdge(view, edge));
}

/** The two sides, if exactly two have merged in this pool. */
export function onlyMerge(view: PoolView): SidesRule | undefined {
  const [edge, ...more] = view.edges.filter(({ expected }) => !expected);
  return edge === undefined || more.length > 0 ? undefined : ifBothHaveMembers(view, sidesOfEdge(view, edge));
}

function ifBothHaveMembers(view: PoolView, sides: SidesRule): SidesRule | undefined {
  const { a, b } = splitMembers(rosterOfView(view).members, sides);
  return a.length > 0 && b.length > 0 ? sides : undefined;
}

/** The datacenters of the pool's members, sorted. */
function datacentersOf(view: PoolView): string[] {
  const names = new Set<string>();
  for (let id = 0; id < view.count; id += 1) {
    if (stateOf(view.columns.state[id]) !== "reaped") names.add(memberDatacenter(view, id));
  }
  return [...names].filter((name) => name !== "").sort();
}

/** One datacenter against all others. Members without a datacenter get no side, so the user is asked. */
function datacenterAgainstOthers(view: PoolView, datacenter: string): SidesRule {
  const others = datacentersOf(view).filter((name) => name !== datacenter);
  return clusterSides(others, [datacenter]);
}
