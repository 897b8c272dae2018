/**
 * Lets a runbook continue if one of its two sides can't be reached. A runbook is the guided procedure that separates two
 * merged gossip pools, the sides, and it normally reads the member list of every agent.
 *
 * If this machine has no route to one side, the user can say so; `said` in the runbook's saved state (`Journal`) records
 * that. The runbook then goes on with the other side's lists. Before the firewall rules are removed, the user has to confirm
 * that the unread side is clean too.
 */
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { hasSharedRaft, isLabelRunbook, otherSide, SIDES } from "../state/case.ts";
import type { Journal } from "../state/journal.ts";
import type { RunbookContext } from "../state/step.ts";

/** The side of which no agent has given a list, while the other side has. */
export function sideWithoutLists({
  journal,
  seen,
}: Pick<RunbookContext, "journal" | "seen">): SideKey | undefined {
  const read = new Set(seen.lists.map(({ agent }) => journal.case.members[agent]?.side));
  return SIDES.find((side) => !read.has(side) && read.has(otherSide(side)));
}

/**
 * The side that the user may now declare unread. That is allowed only if just the gossip pools have merged: servers that may
 * share Raft must always be read.
 */
export function sideToGiveUp(context: RunbookContext): SideKey | undefined {
  const { journal } = context;
  const isPlain =
    journal.case.kind === "pools" && !isLabelRunbook(journal.case) && !hasSharedRaft(journal.case);
  return isPlain && unreadSide(journal) === undefined ? sideWithoutLists(context) : undefined;
}

/** The side that the user has declared unread. The statement names one of its members. */
export function unreadSide({ said, case: { members } }: Journal): SideKey | undefined {
  const side = members[said.find(({ what }) => what === "unread")?.member ?? -1]?.side;
  return side === "apart" ? undefined : side;
}
