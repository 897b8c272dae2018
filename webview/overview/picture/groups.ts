/**
 * Divides the members of one pool into groups, each of which the dashboard's picture of the cluster draws as a box.
 * Normally there is one group per datacenter. A datacenter is divided further into "sides" if it holds two clusters
 * that have (or may have) merged, or if it has split into halves that can't reach each other.
 *
 * For example, a WAN pool gives the groups fra and ams, while a LAN pool in which two clusters that are both named dc1
 * have merged gives the groups prod and dev. `picture.ts` combines the groups of all pools of a cluster.
 */
import { isServer, ownDatacenter, shownDatacenter } from "../../../engine/view/members/datacenters.ts";
import { compareNames } from "../../../engine/view/text/nameOrder.ts";
import { hasNature } from "../../../engine/view/kinds/problemKinds.ts";
import { knownMergesOf, shareOf, type Problem, type Report } from "../../../engine/view/report/report.ts";
import { isObserver } from "../../../engine/view/members/role.ts";
import { knownSides, sidesIn, type ShownSide } from "../../../engine/view/separation/sides.ts";
import { stateCode, type MemberId, type PoolView } from "../../../engine/view/pool/poolView.ts";
import type { ClusterPool } from "../../../engine/view/cluster/wholeCluster.ts";
import { t } from "../../l10n.ts";
import { datacenterText } from "../../words.ts";

export interface DrawnGroup {
  /**
   * `fra` for a datacenter's first group, and `fra\n1`, `fra\n2` for further ones. So `key === datacenter` marks the
   * first.
   */
  readonly key: string;
  readonly datacenter: string;
  /**
   * `datacenter`: the group is a whole datacenter. `merge` or `split`: it is one side of a merge or a split.
   * `unplaced`: it holds the members of a divided datacenter whose side is unknown.
   */
  readonly by: "datacenter" | ShownSide["by"] | "unplaced";
  readonly title: string;
  readonly view: PoolView;
  readonly ids: readonly MemberId[];
  readonly servers: readonly MemberId[];
  /** The members' state codes, indexed by member id. A half of a split has the states as that half sees them. */
  readonly states: Uint8Array;
}

type Side = Pick<DrawnGroup, "by" | "title" | "ids"> & Partial<Pick<DrawnGroup, "states">>;

const LEFT = stateCode("left");
const REAPED = stateCode("reaped");

/**
 * The pool's groups: its own datacenter first, then the others by name. With a `report` (the cluster's health report),
 * a datacenter is divided into sides only if the report mentions a split or a merge. Without one, it is divided
 * whenever the member lists suggest sides. `meant` has the merges that the user has declared to be intended.
 */
export function groupsOf(
  { view, meant }: Pick<ClusterPool, "view" | "meant">,
  report?: Report,
): DrawnGroup[] {
  const datacenters = datacentersOf(view);
  return datacenters.flatMap(([datacenter, ids]) => {
    const name = datacenter === "" && datacenters.length === 1 ? view.info.name : datacenterText(datacenter);
    // A merge that was found earlier keeps its remembered sides, even once a firewall hides it from the member lists.
    const [merge] = knownMergesOf(report, view);
    const reported = (
      merge === undefined ? sidesIn(view, datacenter, meant) : knownSides(view, merge)
    ).filter((side) => report === undefined || isReported(side, view, report));
    const sides: readonly Side[] = withUnplaced(ids, reported) ?? [{ by: "datacenter", title: name, ids }];
    return sides.map((side, index) => ({
      key: index === 0 ? datacenter : `${datacenter}\n${index}`,
      datacenter,
      view,
      servers: side.ids.filter((id) => isServer(view, id)),
      states: view.columns.state,
      ...side,
    }));
  });
}

/** Whether the report mentions this kind of division at all, as a problem or as a harmless remark (`notes`). */
function isReported({ by }: ShownSide, view: PoolView, report: Report): boolean {
  if (by === "split") return splitsIn(report, view).length > 0;
  return [...report.problems, ...report.notes].some(({ check }) => check === "merges");
}

/** The report's problems that say that this pool has split, or that its parts have never joined. */
export function splitsIn(report: Report, view: PoolView): Problem[] {
  return shareOf(report, view).problems.filter(
    (problem) => hasNature(problem, "split") || problem.kind === "notJoined",
  );
}

function datacentersOf(view: PoolView): [string, MemberId[]][] {
  const byName = new Map<string, MemberId[]>();
  for (let id = 0; id < view.count; id += 1) {
    if (view.columns.state[id] === REAPED || isObserver(view, id)) continue;

    const name = shownDatacenter(view, id);
    const ids = byName.get(name);
    if (ids === undefined) byName.set(name, [id]);
    else ids.push(id);
  }

  const own = ownDatacenter(view);
  return [...byName].sort(([a], [b]) => Number(b === own) - Number(a === own) || compareNames(a, b));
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

/** Whether all members of the group have left, so that the group is no longer part of the pool. */
export function hasLeft({ ids, states }: DrawnGroup): boolean {
  return ids.every((id) => states[id] === LEFT);
}
