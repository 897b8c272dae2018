/** Divides one pool into the groups that the picture draws: datacenters, merged sides, halves of a split. */
import { groupNames } from "../../engine/view/groupNames.ts";
import { compareNames } from "../../engine/view/nameOrder.ts";
import { opposingReporters } from "../../engine/view/poolVerdict.ts";
import { roleOf } from "../../engine/view/role.ts";
import { ORIGINS } from "../../engine/view/columns.ts";
import {
  MEMBER_STATES,
  memberDatacenter,
  memberName,
  stateCode,
  type MemberId,
  type PoolView,
  type StateCounts,
} from "../../engine/view/view.ts";
import { t, textOf } from "../l10n.ts";
import { datacenterText } from "../words.ts";

export interface Group {
  /** The datacenter, and a number after it for all groups but its first. */
  readonly key: string;
  readonly datacenter: string;
  /** Why its datacenter has several groups; `unplaced` for the members that belong to neither side. */
  readonly by: "datacenter" | "origin" | "census" | "split" | "unplaced";
  readonly title: string;
  readonly view: PoolView;
  readonly ids: readonly MemberId[];
  readonly servers: readonly MemberId[];
  /** State codes by member. A half of a split has its own side's, because the other lists it as failed. */
  readonly states: Uint8Array;
}

type Side = Pick<Group, "by" | "title" | "ids"> & Partial<Pick<Group, "states">>;

const [ALIVE, SUSPECT, LEFT, REAPED] = (["alive", "suspect", "left", "reaped"] as const).map(stateCode);

function isRunning(code: number | undefined): boolean {
  return code === ALIVE || code === SUSPECT;
}

/** The pool's own datacenter first, then the others by name. `meant`: questions that the user answered. */
export function groupsOf(view: PoolView, meant: readonly string[]): Group[] {
  const isAsked = view.census?.question !== undefined && !meant.includes(view.census.question.id);
  const halves = halvesOf(view);
  const datacenters = datacentersOf(view);
  return datacenters.flatMap(([datacenter, ids]) => {
    const name = datacenter === "" && datacenters.length === 1 ? view.info.name : datacenterText(datacenter);
    const sides: readonly Side[] = byOrigin(view, datacenter, ids) ??
      withUnplaced(ids, halves) ??
      withUnplaced(ids, isAsked ? censusSides(view) : []) ?? [{ by: "datacenter", title: name, ids }];
    return sides.map((side, index) => ({
      key: index === 0 ? datacenter : `${datacenter}\n${index}`,
      datacenter,
      view,
      servers: side.ids.filter((id) => roleOf(view, id) === "server"),
      states: view.columns.state,
      ...side,
    }));
  });
}

function datacentersOf(view: PoolView): (readonly [string, MemberId[]])[] {
  const { state, datacenter } = view.columns;
  const byString = new Map<number, MemberId[]>();
  for (let id = 0; id < view.count; id += 1) {
    if (state[id] === REAPED) continue;
    const ids = byString.get(datacenter[id] ?? 0);
    if (ids === undefined) byString.set(datacenter[id] ?? 0, [id]);
    else ids.push(id);
  }
  const own = ownDatacenter(view);
  return [...byString]
    .map(([string, ids]) => [view.strings[string] ?? "", ids] as const)
    .sort(([a], [b]) => Number(b === own) - Number(a === own) || compareNames(a, b));
}

/** The one from which the pool is seen. */
function ownDatacenter(view: PoolView): string {
  const { edges, reporters, info, columns } = view;
  if (info.poolType === "lan" && edges[0] !== undefined) return edges[0].from;
  const running = reporters.find(({ member = -1 }) => isRunning(columns.state[member]));
  return memberDatacenter(view, running?.member ?? Math.max(0, columns.state.findIndex(isRunning)));
}

/** Two pools of one name that have merged: the pool's clock shows which members came from the other. */
function byOrigin(view: PoolView, datacenter: string, ids: readonly MemberId[]): Side[] | undefined {
  const edge = view.edges.find(({ from, to }) => from === datacenter && to === datacenter);
  if (edge === undefined) return undefined;
  const came = new Set(edge.members);
  const isPlaced = (id: MemberId): boolean =>
    !["either", "unheard"].includes(ORIGINS[view.columns.origin[id] ?? 0] ?? "");
  const own = ids.filter((id) => !came.has(id) && isPlaced(id));
  const [first = t`this pool`, second = t`the other pool`] = titlesOf(view, [own, edge.members]);
  return withUnplaced(ids, [
    { by: "origin", title: first, ids: own },
    { by: "origin", title: second, ids: edge.members },
  ]);
}

function censusSides({ census }: PoolView): Side[] {
  return (census?.groups ?? []).flatMap(({ label, ids }) =>
    ids === undefined ? [] : [{ by: "census", title: textOf(label), ids }],
  );
}

/** The labels of the census groups that have the sides' members, or else what their names have in common; or none. */
function titlesOf(view: PoolView, sides: readonly (readonly MemberId[])[]): readonly string[] {
  const groups = censusSides(view).map(({ title, ids }) => ({ title, ids: new Set(ids) }));
  const titles = new Set(
    sides.flatMap((side) => groups.find(({ ids }) => side.every((id) => ids.has(id)))?.title ?? []),
  );
  if (titles.size === sides.length) return [...titles];
  return groupNames(sides.map((side) => side.map((id) => memberName(view, id)))) ?? [];
}

function halvesOf(view: PoolView): Side[] {
  const reporters = opposingReporters(view, view.atMs);
  if (reporters === undefined) return [];
  const halves = reporters.map(({ states }, index) => {
    const other = reporters[1 - index]?.states ?? [];
    // While the failures spread, both sides still list some members as running: their side is unknown.
    return [...states.keys()].filter((id) => isRunning(states[id]) && !isRunning(other[id]));
  });
  const titles = titlesOf(view, halves);
  return reporters.map(({ member = 0, states }, index) => {
    const title = titles[index] ?? t`side of ${memberName(view, member)}`;
    return { by: "split", title, ids: halves[index] ?? [], states };
  });
}

/** The sides' members that are among `ids`, and a last group for the rest; undefined unless two have some. */
function withUnplaced(ids: readonly MemberId[], sides: readonly Side[]): Side[] | undefined {
  if (sides.length < 2) return undefined;
  const rest = new Set(ids);
  const placed = sides
    .map((side) => ({ ...side, ids: side.ids.filter((id) => rest.delete(id)) }))
    .filter((side) => side.ids.length > 0);
  if (placed.length < 2) return undefined;
  return rest.size === 0 ? placed : [...placed, { by: "unplaced", title: t`side unknown`, ids: [...rest] }];
}

/** Whether all its members have left, so that it is no longer part of the pool. */
export function hasLeft({ ids, states }: Group): boolean {
  return ids.every((id) => states[id] === LEFT);
}

export function countGroup({ ids, states }: Pick<Group, "ids" | "states">): StateCounts {
  const byCode = new Uint32Array(256);
  for (const id of ids) byCode[states[id] ?? 0] = (byCode[states[id] ?? 0] ?? 0) + 1;
  return Object.fromEntries(MEMBER_STATES.map((state, code) => [state, byCode[code]])) as StateCounts;
}
