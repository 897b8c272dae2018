/** Opens what the picture shows. */
import type { MemberId, PoolView } from "../../engine/view/view.ts";
import { dashboard } from "../state/dashboard.svelte.ts";
import type { Group } from "./groups.ts";

export function isOwn({ info }: PoolView): boolean {
  return info.id === dashboard.pool.view?.info.id;
}

export function openMember(view: PoolView, id: MemberId): void {
  dashboard.openPlace({ view, id });
}

/** No filter describes a side, so its members are selected instead. */
export function openGroup({ view, by, datacenter, ids }: Group): void {
  if (by !== "datacenter")
    dashboard.selection.all(ids.flatMap((id) => dashboard.whole?.rowOf({ view, id }) ?? []));
  dashboard.showMembers(datacenter === "" ? "" : `dc:"${datacenter}"`);
}
