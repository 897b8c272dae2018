/** Data for VS Code's context menu of a member, which opens by a right click, or by Shift+F10 on the focused one. */
import type { Place } from "../../engine/view/wholeCluster.ts";

export function memberMenu({ view, id }: Place): string {
  const about = { poolId: view.info.id, member: id, members: [id] };
  return JSON.stringify({ webviewSection: "member", preventDefaultContextMenuItems: true, ...about });
}
