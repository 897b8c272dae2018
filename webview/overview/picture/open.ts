/** Selects and opens what the picture shows. */
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import type { MemberRef } from "../../../engine/view/cluster/wholeCluster.ts";
import { dashboard } from "../../state/dashboard.svelte.ts";
import type { DrawnGroup } from "./groups.ts";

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

/** No filter describes a side, so its members are selected instead. */
export function openGroup({ view, by, datacenter, ids }: DrawnGroup): void {
  if (by !== "datacenter")
    dashboard.selection.all(ids.flatMap((id) => dashboard.whole?.rowOf({ view, id }) ?? []));
  dashboard.showMembers(datacenter === "" ? "" : `dc:"${datacenter}"`);
}
