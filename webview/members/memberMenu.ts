/** Data for VS Code's context menu of a member, which opens by a right click, or by Shift+F10 on the focused one. */
import { toChosen } from "../../engine/view/cluster/chosenMembers.ts";
import { rulesOffered } from "../../engine/view/report/memberMarks.ts";
import { actionsOn, agentName } from "../../engine/view/testCluster/testMembers.ts";
import { memberName, type MemberId } from "../../engine/view/pool/poolView.ts";
import { stateAt, type MemberRef, type WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
import { dashboard } from "../state/dashboard.svelte.ts";

export function memberMenu({ view, id }: MemberRef): string | undefined {
  const { whole, report, cluster } = dashboard;
  const row = whole?.rowOf({ view, id });

  // Only a test cluster's commands work on a member that no pool lists.
  const inPool = !view.info.isForwarded && {
    webviewSection: "member",
    poolId: view.info.id,
    member: id,
    members: [id],
    memberState: stateAt({ view, id }),
    rules: whole && row !== undefined ? rulesOffered(row, whole, report) : undefined,
  };

  const agent = agentName(memberName(view, id));
  const inTest = cluster && {
    cluster: cluster.name,
    agent,
    agentActions: actionsOn(cluster, agent).join("."),
  };

  if (!inPool && !inTest) return undefined;
  return JSON.stringify({ preventDefaultContextMenuItems: true, ...inPool, ...inTest });
}

/** For an element around the members. VS Code adds its data to that of the member that is clicked. */
export function selectionMenu(
  whole: WholeCluster | undefined,
  rows: ReadonlySet<MemberId>,
): string | undefined {
  if (whole === undefined || rows.size < 2) return undefined;
  return JSON.stringify({ selected: [...rows].map((row) => toChosen(whole.placeOf(row))) });
}
