/**
 * A side that can't be read from here, as when this machine has no route to its network. The user can say so. The
 * runbook then goes on with the lists of the other side, and the user has to confirm that the unread one is clean before
 * the rules may go.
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

/** The side that the user may now declare unread. Where servers may share Raft, nobody's word replaces reading it. */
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
