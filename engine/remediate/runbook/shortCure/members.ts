/** Who takes part in the short cure. */
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { caseSplit, otherSide, type CaseMember, type RunbookCase } from "../case.ts";
import { downMembers, type Decision, type Journal, type Snapshot } from "../journal.ts";
import { sharedCluster } from "../../../diagnose/evidence/raft.ts";
import { clusterName, isServer } from "../../../diagnose/evidence/member.ts";
import { offeredFiles } from "./snapshots.ts";

/** The members of both sides, without Nomad's servers of other regions. */
export function cureMembers(runbookCase: RunbookCase, side?: SideKey): CaseMember[] {
  const shared = sharedCluster(caseSplit(runbookCase));
  return runbookCase.members.filter(
    (member) =>
      (side === undefined ? member.side !== "apart" : member.side === side) &&
      (!isServer(member) || clusterName(member) === shared),
  );
}

/** The members that were up when the runbook was opened, and that the user hasn't declared stopped. */
export function runningMembers(journal: Journal, side?: SideKey): CaseMember[] {
  const down = downMembers(journal);
  return cureMembers(journal.case, side).filter(
    ({ id, state }) => state !== "failed" && state !== "left" && !down.has(id),
  );
}

export function runningServers(journal: Journal, side?: SideKey): CaseMember[] {
  return runningMembers(journal, side).filter(isServer);
}

export function runningVoters(
  journal: Journal,
  side: SideKey,
  replicas = journal.decision?.replicas ?? [],
): CaseMember[] {
  return runningServers(journal, side).filter(({ id }) => !replicas.includes(id));
}

/** Whether a lone leaving voter can just be stopped without losing quorum. Removed from Raft, it would elect itself. */
export function isLoneLeaver(journal: Journal, { stays }: Decision): boolean {
  return runningVoters(journal, otherSide(stays)).length === 1 && runningVoters(journal, stays).length > 1;
}

/** The servers of the side that left whose report the last step needs. */
export function serversToCheck(journal: Journal, decision: Decision): CaseMember[] {
  const { alsoClients = [] } = decision;
  const holders = offeredFiles(decision).map(({ agent }) => agent);
  const running = runningServers(journal).filter(
    ({ id }) => holders.includes(id) || alsoClients.includes(id),
  );
  return running.length > 0 ? running : holderOf(journal, decision.file);
}

export function holderOf(journal: Journal, { agent }: Snapshot): CaseMember[] {
  return journal.case.members.filter(({ id }) => id === agent);
}

/**
 * Members that are down and may restart with the other side in their files. Includes members that have left, because
 * Autopilot marks a crashed server as left.
 */
export function stoppedMembers(journal: Journal, side: SideKey): CaseMember[] {
  const running = new Set(runningMembers(journal, side));
  return cureMembers(journal.case, side).filter((member) => !running.has(member));
}
