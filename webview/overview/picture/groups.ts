/** Divides one pool into the groups that the picture draws: datacenters, merged sides, halves of a split. */
import { isServer, ownDatacenter, shownDatacenter } from "../../../engine/view/members/datacenters.ts";
import { compareNames } from "../../../engine/view/members/nameOrder.ts";
import { hasNature } from "../../../engine/view/kinds/problemKinds.ts";
import { shareOf, type Problem, type Report } from "../../../engine/view/report/report.ts";
import { isObserver } from "../../../engine/view/members/role.ts";
import { sidesIn, type ShownSide } from "../../../engine/view/separation/sides.ts";
import { stateCode, type MemberId, type PoolView } from "../../../engine/view/pool/poolView.ts";
import type { ClusterPool } from "../../../engine/view/cluster/wholeCluster.ts";
import { t } from "../../l10n.ts";
import { datacenterText } from "../../words.ts";

export interface DrawnGroup extends Pick<ShownSide, "isUnnamed"> {
  /** The datacenter's name, followed by a number for its second and later groups. */
  readonly key: string;
  readonly datacenter: string;
  /** Why its datacenter has several groups; `unplaced` for the members that belong to neither side. */
  readonly by: "datacenter" | ShownSide["by"] | "unplaced";
  readonly title: string;
  readonly view: PoolView;
  readonly ids: readonly MemberId[];
  readonly servers: readonly MemberId[];
  /** Lanekeeper's own members, which aren't among `ids`. */
  readonly observers: readonly MemberId[];
  /** State codes by member. */
  readonly states: Uint8Array;
}

type Side = Pick<DrawnGroup, "by" | "title" | "ids" | "isUnnamed"> & Partial<Pick<DrawnGroup, "states">>;

const LEFT = stateCode("left");
const REAPED = stateCode("reaped");

/**
 * The pool's own datacenter first, then the others by name. A datacenter has several groups only if the report speaks of a
 * split or a merge. Without a report, it has all that its lists suggest.
 */
export function groupsOf(
  { view, meant }: Pick<ClusterPool, "view" | "meant">,
  report?: Report,
): DrawnGroup[] {
  const { datacenters, observers } = datacentersOf(view);
  return datacenters.flatMap(([datacenter, ids], at) => {
    const name = datacenter === "" && datacenters.length === 1 ? view.info.name : datacenterText(datacenter);
    const reported = sidesIn(view, datacenter, meant).filter(
      (side) => report === undefined || isReported(side, view, report),
    );
    const sides: readonly Side[] = withUnplaced(ids, reported) ?? [{ by: "datacenter", title: name, ids }];
    return sides.map((side, index) => ({
      key: index === 0 ? datacenter : `${datacenter}\n${index}`,
      datacenter,
      view,
      servers: side.ids.filter((id) => isServer(view, id)),
      observers: at === 0 && index === 0 ? observers : [],
      states: view.columns.state,
      ...side,
    }));
  });
}

function isReported({ by }: ShownSide, view: PoolView, report: Report): boolean {
  if (by === "split") return splitsIn(report, view).length > 0;
  return [...report.problems, ...report.notes].some(({ check }) => check === "merges");
}

export function splitsIn(report: Report, view: PoolView): Problem[] {
  return shareOf(report, view).problems.filter(
    (problem) => hasNature(problem, "split") || problem.kind === "notJoined",
  );
}

function datacentersOf(view: PoolView): { datacenters: [string, MemberId[]][]; observers: MemberId[] } {
  const observers: MemberId[] = [];
  const byName = new Map<string, MemberId[]>();
  for (let id = 0; id < view.count; id += 1) {
    if (view.columns.state[id] === REAPED) continue;
    if (isObserver(view, id)) {
      if (view.columns.state[id] !== LEFT) observers.push(id);
      continue;
    }

    const name = shownDatacenter(view, id);
    const ids = byName.get(name);
    if (ids === undefined) byName.set(name, [id]);
    else ids.push(id);
  }

  const own = ownDatacenter(view);
  const datacenters = [...byName].sort(
    ([a], [b]) => Number(b === own) - Number(a === own) || compareNames(a, b),
  );
  return { datacenters, observers };
}

/** Restricts the sides to `ids` and adds a group for the rest. Undefined if fewer than two sides have members. */
function withUnplaced(ids: readonly MemberId[], sides: readonly Side[]): Side[] | undefined {
  if (sides.length < 2) return undefined;
  const rest = new Set(ids);
  // Each side takes its members out of `rest`, so a member of two sides goes to the first.
  const placed = sides
    .map((side) => ({ ...side, ids: side.ids.filter((id) => rest.delete(id)) }))
    .filter((side) => side.ids.length > 0);
  if (placed.length < 2) return undefined;
  return rest.size === 0 ? placed : [...placed, { by: "unplaced", title: t`side unknown`, ids: [...rest] }];
}

/** Whether all its members have left, so that it is no longer part of the pool. */
export function hasLeft({ ids, states }: DrawnGroup): boolean {
  return ids.every((id) => states[id] === LEFT);
}
