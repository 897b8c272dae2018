/**
 * Whose data does each side hold? This is judged once, from the reports of `cure.sh save`. The journal keeps the
 * answer, and every later screen quotes it, whichever runbook follows.
 */
import { joinMessages, msg, type Message } from "../../../base/message.ts";
import { isShared } from "../../../diagnose/census/raftState.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { otherSide, SIDES, type RunbookCase } from "../state/case.ts";
import type { DataState, Journal, SideData } from "../state/journal.ts";
import { placedReading } from "../readings/raftChecks.ts";
import { savedReports, unsavedServers } from "./members.ts";
import { currentFile, isPastLog, leaderIn, reportsOn, type ServerReport } from "../state/serverReport.ts";
import { newestClean, ownSnapshots } from "./snapshots.ts";

export function judgeData(
  runbookCase: RunbookCase,
  reports: readonly ServerReport[],
): Record<SideKey, SideData> {
  const judge = (side: SideKey): SideData => {
    if (marksDoubt(runbookCase, reports) !== undefined) return { state: "unknown" };

    const ofServers = reportsOn(runbookCase, reports, side).map((report) =>
      dataOn(runbookCase, reports, report),
    );
    const cleanFile = newestClean(ownSnapshots(runbookCase, reports, side));
    return { state: combine(ofServers), ...(cleanFile && { cleanFile }) };
  };
  return { a: judge("a"), b: judge("b") };
}

/** Why the marks prove nothing. */
export function marksDoubt(runbookCase: RunbookCase, reports: readonly ServerReport[]): Message | undefined {
  const { names } = runbookCase;

  // A merge can't replace the data of both sides.
  const looksReplaced = (side: SideKey): boolean =>
    reportsOn(runbookCase, reports, side).some(({ files }) =>
      files.some(({ marks, servers }) => isForeign(marks, side) && servers.includes(side)),
    );
  if (SIDES.every(looksReplaced))
    return msg`The marks look swapped. Set MARK_A to a name in the data of ${names.a}, and MARK_B to one of ${names.b}. Then run cure.sh again on every server.`;

  const current = reports.flatMap((report) => currentFile(report) ?? []);
  return current.length > 0 && current.every(({ marks }) => marks.length === 2)
    ? msg`Both marks are in the data of every server, so they show nothing. Choose longer ones, which only one side had and nothing has written since the merge.`
    : undefined;
}

/** What the server of one of the reports holds. */
export function dataOn(
  runbookCase: RunbookCase,
  reports: readonly ServerReport[],
  report: ServerReport,
): DataState {
  const side = runbookCase.members[report.agent]?.side ?? "apart";
  if (side === "apart") return "unknown";

  // A refused token may be a typo, so it counts only beside a snapshot of the other side's data.
  const shown = report.files.filter(({ isCurrent }) => isCurrent || report.isRefused);
  if (shown.some(({ marks }) => isForeign(marks, side))) return "replaced";
  if (!hasMark(report, side)) return "unknown";
  if (isFrozen(runbookCase, reports, report)) return "frozen";
  if (report.wasFrozen) return "mixed";

  // A mark is old, so a server can apply the other side's log without ever getting its mark.
  const other = otherSide(side);
  const foreignLeader = reportsOn(runbookCase, reports, other).find(
    ({ agent }) => agent === leaderIn(report)?.id,
  );
  return hasMark(report, other) || (foreignLeader && hasMark(foreignLeader, other)) ? "mixed" : "own";
}

/** Whether a server of that side has skipped writes, now or earlier. */
export function hasFrozen(
  runbookCase: RunbookCase,
  reports: readonly ServerReport[],
  side: SideKey,
): boolean {
  return reportsOn(runbookCase, reports, side).some((report) => {
    const state = dataOn(runbookCase, reports, report);
    return state === "frozen" || (state === "mixed" && report.wasFrozen === true);
  });
}

function isFrozen(runbookCase: RunbookCase, reports: readonly ServerReport[], report: ServerReport): boolean {
  const data = currentFile(report) ?? { index: 0 };
  const leader = leaderIn(report);

  const isInSharedRaft = isShared(placedReading(runbookCase, { server: report.agent, peers: report.peers }));
  const inSameRaft = reports.filter((each) => isInSharedRaft && leaderIn(each)?.id === leader?.id);
  const logs = [report.logEnd, ...inSameRaft.map(currentFile)];
  if (logs.some((log) => log !== undefined && isPastLog(data, log))) return true;

  // In the same term, it takes the leader's entries for its own, and so keeps a list in which the leader has no vote.
  const ofLeader = inSameRaft.filter(({ agent }) => agent === leader?.id).map(currentFile);
  return leader?.voter === false && ofLeader.some((file) => file !== undefined && file.index <= data.index);
}

/**
 * Marks the new reports of servers that were frozen before. Once the log has passed a server's index, it looks healthy
 * again, but it has skipped all writes in between.
 */
export function withEarlierFreezes(journal: Journal, added: readonly ServerReport[]): ServerReport[] {
  const earlier = savedReports(journal);
  const frozen = earlier.filter(
    (report) => report.wasFrozen ?? dataOn(journal.case, earlier, report) === "frozen",
  );
  return added.map((report) =>
    frozen.some(({ agent }) => agent === report.agent) ? { ...report, wasFrozen: true } : report,
  );
}

/** The state of a side, whose servers may differ. */
function combine(ofServers: readonly DataState[]): DataState {
  const has = (state: DataState): boolean => ofServers.includes(state);

  if (has("mixed") || (has("own") && (has("frozen") || has("replaced")))) return "mixed";
  if (has("frozen")) return "frozen";
  return has("unknown") ? "unknown" : (ofServers[0] ?? "unknown");
}

function hasMark(report: ServerReport, side: SideKey): boolean {
  return currentFile(report)?.marks.includes(side) === true;
}

function isForeign(marks: readonly SideKey[], side: SideKey): boolean {
  return marks.includes(otherSide(side)) && !marks.includes(side);
}

/** Whether a new snapshot of that side could have writes that the first one lacks. */
export function mayGainFromSaving({ case: { strayToRecover }, data }: Journal, side: SideKey): boolean {
  // Under a leader of their own, frozen servers apply writes again.
  if (strayToRecover !== undefined) return true;
  return data?.[side].state !== "frozen" && data?.[side].state !== "replaced";
}

/** The line that screens quote: `prod: its own; stage: mixed`. "" if the servers haven't all reported. */
export function dataLine(journal: Journal): Message {
  const { names, stray } = journal.case;
  const reports = savedReports(journal);
  const isAllReported = reports.length > 0 && unsavedServers(journal).length === 0;
  const data = journal.data ?? (isAllReported ? judgeData(journal.case, reports) : undefined);
  if (data === undefined) return "";

  const ofSide = (side: SideKey): Message =>
    msg`${names[side]}: ${side === stray?.side ? msg`not wanted` : STATE_TEXTS[data[side].state]}`;
  return joinMessages(SIDES.map(ofSide), "; ");
}

const STATE_TEXTS: Readonly<Record<DataState, Message>> = {
  own: msg`its own`,
  mixed: msg`mixed`,
  frozen: msg`frozen at the merge`,
  replaced: msg`replaced`,
  unknown: msg`unknown`,
};
