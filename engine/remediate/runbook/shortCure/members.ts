/** Who takes part in the short cure. */
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { caseSplit, type CaseMember, type RunbookCase } from "../case.ts";
import { downMembers, type Journal } from "../journal.ts";
import { sharedCluster } from "../../../diagnose/evidence/raft.ts";
import { clusterName, isServer } from "../../../diagnose/evidence/member.ts";

/** The members of both sides, without Nomad's servers of other regions. */
export function cureMembers(runbookCase: RunbookCase, side?: SideKey): CaseMember[] {
  const shared = sharedCluster(caseSplit(runbookCase));
  return runbookCase.members.filter(
    (member) =>
      (side === undefined ? member.side !== "apart" : member.side === side) &&
      (!isServer(member) || clusterName(member) === shared),
  );
}

/** Those that were up when the runbook was opened, and that the user hasn't declared stopped. */
export function runningMembers(journal: Journal, side?: SideKey): CaseMember[] {
  const down = downMembers(journal);
  return cureMembers(journal.case, side).filter(
    ({ id, state }) => state !== "failed" && state !== "left" && !down.has(id),
  );
}

export function runningServers(journal: Journal, side?: SideKey): CaseMember[] {
  return runningMembers(journal, side).filter(isServer);
}

/** Those that may start again, with the other side in their files. Autopilot marks a crashed server as left. */
export function stoppedMembers(journal: Journal, side: SideKey): CaseMember[] {
  const running = new Set(runningMembers(journal, side));
  return cureMembers(journal.case, side).filter((member) => !running.has(member));
}
