/** The rows of the last minute's suspicions in the *Pools* tree. No VS Code here. */
import type { WholeCluster } from "../../engine/index.ts";
import {
  areMany,
  beginningText,
  manyTexts,
  outcomeText,
  suspicionText,
  type RecentSuspicion,
} from "../../engine/view/cluster/recentSuspicions.ts";
import { openDashboard, plainRow, type TreeRow } from "./treeRow.ts";

/** They are rows of their own, because the member's row is mostly folded away, and a suspicion is no reason to open it. */
export function suspicionRows(whole: WholeCluster, suspicions: readonly RecentSuspicion[]): TreeRow[] {
  const poolId = whole.own.info.id;
  if (areMany(suspicions)) {
    const { total, outcomes } = manyTexts(suspicions);
    const row = plainRow(poolId, "suspicions", "suspicion", total, outcomes);
    return [{ ...row, click: openDashboard(poolId, { page: "timeline" }) }];
  }

  return suspicions.map((each) => {
    const { view, id } = whole.placeOf(each.row);
    const key = `suspicion/${id}/${view.info.id}`;
    return {
      ...plainRow(poolId, key, "suspicion", outcomeText(each), beginningText(each)),
      click: openDashboard(poolId, { member: id, of: view.info.id }),
      tooltip: `${each.name}: ${suspicionText(each)}`,
    };
  });
}
