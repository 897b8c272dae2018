/** Data for VS Code's context menu of a member, which opens by a right click, or by Shift+F10 on the focused one. */
import type { ChosenMember } from "../../engine/view/commandSheet.ts";
import type { MemberId } from "../../engine/view/view.ts";
import type { Place, WholeCluster } from "../../engine/view/wholeCluster.ts";

/** No command works on a member that no pool lists. */
export function memberMenu({ view, id }: Place): string | undefined {
  if (view.info.isForwarded) return undefined;

  const about = { poolId: view.info.id, member: id, members: [id] };
  return JSON.stringify({ webviewSection: "member", preventDefaultContextMenuItems: true, ...about });
}

/** For an element around the members. VS Code adds its data to that of the member that is clicked. */
export function selectionMenu(
  whole: WholeCluster | undefined,
  rows: ReadonlySet<MemberId>,
): string | undefined {
  if (whole === undefined || rows.size < 2) return undefined;
  return JSON.stringify({ selected: [...rows].map((row) => toChosen(whole.placeOf(row))) });
}

export function toChosen({ view, id }: Place): ChosenMember {
  return { poolId: view.info.id, member: id };
}
