/** Who takes part in the short cure. */
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { caseSplit, otherSide, type CaseMember, type RunbookCase } from "../state/case.ts";
import { downMembers, type SurvivorChoice, type Journal, type DataSnapshot } from "../state/journal.ts";
import { sharedCluster } from "../../../diagnose/evidence/raft.ts";
import { clusterName, isServer } from "../../../diagnose/evidence/member.ts";
import { reportsOn, type ServerReport } from "../state/serverReport.ts";
import { filesToRestore, lostFiles, offeredFiles } from "./snapshots.ts";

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
  replicas = (journal.decision ?? journal.case.stray)?.replicas ?? [],
): CaseMember[] {
  return runningServers(journal, side).filter(({ id }) => !replicas.includes(id));
}

/** Undefined until that is decided. */
export function stayingSide({ decision, case: { stray } }: Journal): SideKey | undefined {
  return stray === undefined ? decision?.stays : otherSide(stray.side);
}

/**
 * Whether the leaving servers just stop. A lone one costs no quorum, and would elect itself once it is out of Raft. A
 * stray that is recovered needs no quorum.
 */
export function skipsLeave(journal: Journal, { stays }: Pick<SurvivorChoice, "stays">): boolean {
  if (journal.case.stray !== undefined || journal.case.strayToRecover !== undefined) return true;
  return runningVoters(journal, otherSide(stays)).length === 1 && runningVoters(journal, stays).length > 1;
}

/** The reports for the open step. */
export function reportsOf({ reports = [] }: Journal, task: ServerReport["task"]): ServerReport[] {
  return reports.filter((report) => report.task === task);
}

/** The report of a server that was stopped since no longer counts. */
export function savedReports(journal: Journal): ServerReport[] {
  const down = downMembers(journal);
  return reportsOf(journal, "save").filter(({ agent }) => !down.has(agent));
}

/** A server that sends a new report runs, whatever gossip or the user said before. A firewall may have hidden it. */
export function withReturnedServers(
  journal: Journal,
  added: readonly ServerReport[],
  savedAtMs: number,
): Journal {
  const known = new Set((journal.reports ?? []).map(filesOf));
  const stoppedSince = journal.said.filter(({ atMs }) => atMs > savedAtMs).map(({ member }) => member);
  const running = runningServers(journal).map(({ id }) => id);
  const returned = added
    .filter((report) => !known.has(filesOf(report)))
    .map(({ agent }) => agent)
    .filter((id) => !running.includes(id) && !stoppedSince.includes(id));
  return returned.length === 0 ? journal : withRunning(journal, returned);
}

export function withRunning(journal: Journal, ids: readonly number[]): Journal {
  const members = journal.case.members.map((member) =>
    ids.includes(member.id) ? { ...member, state: "alive" as const } : member,
  );
  const said = journal.said.filter(({ member = -1 }) => !ids.includes(member));
  return { ...journal, case: { ...journal.case, members }, said };
}

function filesOf({ agent, files }: ServerReport): string {
  return [agent, ...files.map(({ path }) => path)].join("\n");
}

export function checkReportsOn(journal: Journal, side: SideKey): ServerReport[] {
  return reportsOn(journal.case, reportsOf(journal, "check"), side);
}

export function unsavedServers(journal: Journal): CaseMember[] {
  const reported = new Set(savedReports(journal).map(({ agent }) => agent));
  return runningServers(journal).filter(({ id }) => !reported.has(id));
}

/** The servers of the side that left whose report the last step needs. */
export function serversToCheck(journal: Journal, decision: SurvivorChoice): CaseMember[] {
  const { alsoClients = [] } = decision;
  const holders = offeredFiles(decision).map(({ agent }) => agent);
  const running = runningServers(journal).filter(
    ({ id }) => holders.includes(id) || alsoClients.includes(id),
  );
  return running.length > 0 ? running : holderOrOther(journal, decision);
}

/** Whether the user has said that a server with a file to restore stays stopped. */
export function isHolderGone(journal: Journal, decision: SurvivorChoice): boolean {
  return lostFiles(journal, decision).length > 0;
}

/** The server on which the restore runs. */
export function holderOrOther(journal: Journal, decision: SurvivorChoice): CaseMember[] {
  const { file } = filesToRestore(journal, decision) ?? {};
  return file ? holderOf(journal, file) : runningServers(journal, otherSide(decision.stays)).slice(0, 1);
}

export function holderOf(journal: Journal, { agent }: DataSnapshot): CaseMember[] {
  return journal.case.members.filter(({ id }) => id === agent);
}

/**
 * Members that are down and may restart with the other side in their files. Includes members that have left, because
 * Autopilot marks a crashed server as left.
 */
export function stoppedMembers(journal: Journal, side?: SideKey): CaseMember[] {
  const running = new Set(runningMembers(journal, side));
  return cureMembers(journal.case, side).filter((member) => !running.has(member));
}
