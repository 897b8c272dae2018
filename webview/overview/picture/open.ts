/**
 * Connects the picture of the cluster to the dashboard's state: selects the member that the user clicks, and opens a
 * group on the Members page. The picture identifies a member by its pool and its id there (a `MemberRef`), while the
 * selection holds rows of the cluster's combined member list, so these functions convert from one to the other.
 */
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import type { MemberRef } from "../../../engine/view/cluster/wholeCluster.ts";
import { dashboard } from "../../state/dashboard.svelte.ts";
import type { DrawnGroup } from "./groups.ts";

/** Whether this is the pool that the dashboard was opened for, rather than another pool of the same cluster. */
export function isOwn({ info }: PoolView): boolean {
  return info.id === dashboard.pool.view?.info.id;
}

export function selectMember(place: MemberRef): void {
  const row = dashboard.whole?.rowOf(place);
  if (row !== undefined) dashboard.selection.choose(row);
}

export function isSelected(place: MemberRef): boolean {
  const { ids } = dashboard.selection;
  return ids.size === 1 && ids.has(dashboard.whole?.rowOf(place) ?? -1);
}

/**
 * Opens the Members page with a filter for the group's datacenter, such as `dc:"fra"`. A group can also be just a part
 * of a datacenter, if two pools have merged or one has split. No filter can express that, so its members are then
 * selected as well.
 */
export function openGroup({ view, by, datacenter, ids }: DrawnGroup): void {
  if (by !== "datacenter")
    dashboard.selection.all(ids.flatMap((id) => dashboard.whole?.rowOf({ view, id }) ?? []));
  dashboard.showMembers(datacenter === "" ? "" : `dc:"${datacenter}"`);
}
