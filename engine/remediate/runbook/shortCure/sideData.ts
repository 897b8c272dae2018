/**
 * Judges whose data each side holds after two clusters, the sides, have merged their Rafts: its own, a mix, its own but
 * frozen, or the other side's (`DataState`). The input is the reports that `cure.sh save` prints on each server.
 *
 * The user names a mark for each side: a KV key or job that only this side had. The script looks for both marks in each
 * server's snapshots. If a new snapshot on stage-1 has prod's mark and not stage's, its data was `replaced`. A server is
 * frozen if its data is ahead of the leader's log, so that it applies no new writes (see `isPastLog`).
 *
 * This is judged once, in the runbook (guided procedure) that separates the sides. Its saved state, the `Journal`, keeps the
 * answer for all later screens. A `RunbookCase` lists the members with their sides.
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
    // A clean snapshot is one from before the merge.
    const cleanFile = newestClean(ownSnapshots(runbookCase, reports, side));
    return { state: combine(ofServers), ...(cleanFile && { cleanFile }) };
  };
  return { a: judge("a"), b: judge("b") };
}

/** Why the marks prove nothing, if they look swapped or every server has both. Undefined if they are usable. */
export function marksDoubt(runbookCase: RunbookCase, reports: readonly ServerReport[]): Message | undefined {
  const { names } = runbookCase;

  // A merge can't replace the data of both sides. If both look replaced, the user has swapped the marks.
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

/** Whose data the server of `report` holds. `reports` are those of all servers, for comparison with the leader's. */
export function dataOn(
  runbookCase: RunbookCase,
  reports: readonly ServerReport[],
  report: ServerReport,
): DataState {
  const side = runbookCase.members[report.agent]?.side ?? "apart";
  if (side === "apart") return "unknown";

  // Look at the snapshot that was just taken. A server that refused its side's ACL token couldn't take one, so look at
  // its older snapshots instead. The refusal alone doesn't prove that its data was replaced: the token may have a typo.
  const shown = report.files.filter(({ isCurrent }) => isCurrent || report.isRefused);
  if (shown.some(({ marks }) => isForeign(marks, side))) return "replaced";
  if (!hasMark(report, side)) return "unknown";
  if (isFrozen(runbookCase, reports, report)) return "frozen";
  if (report.wasFrozen) return "mixed";

  // stage-1's data is `mixed` if it has prod's mark too. It also is if stage-1 follows prod-1, and prod-1 still has
  // prod's mark: stage-1 then applies prod's new writes, even if it never gets the mark, which was written long ago.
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

  // The test above misses a frozen server whose log is in the same term as the leader's. Such a server mistakes the
  // leader's entries for ones that it already has. So recognize it by two signs: it still lists the leader as a
  // non-voter or not at all, and its index is at least the leader's.
  const ofLeader =
    leader === undefined
      ? reports.filter((each) => leadsUnseen(each, report))
      : inSameRaft.filter(({ agent }) => agent === leader.id && !leader.voter);
  return ofLeader.map(currentFile).some((file) => file !== undefined && file.index <= data.index);
}

/** Whether `leader` has `server` as a peer, in a term that isn't earlier, although `server` doesn't list it. */
function leadsUnseen(leader: ServerReport, server: ServerReport): boolean {
  const lists = ({ peers }: ServerReport, { agent }: ServerReport): boolean =>
    peers.some(({ id }) => id === agent);
  const termOf = (report: ServerReport): number => currentFile(report)?.term ?? 0;
  return (
    leaderIn(leader)?.id === leader.agent &&
    lists(leader, server) &&
    // A server that refused its token has printed no peers, which proves nothing.
    lists(server, server) &&
    !lists(server, leader) &&
    termOf(leader) >= termOf(server)
  );
}

/**
 * Sets `wasFrozen` on the new reports of servers that were frozen before. Once the leader's log has passed a server's
 * index, the server looks healthy again, but it has skipped all writes in between.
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

/** Combines the states of a side's servers, which may differ, into one. */
function combine(ofServers: readonly DataState[]): DataState {
  const has = (state: DataState): boolean => ofServers.includes(state);

  if (has("mixed") || (has("own") && (has("frozen") || has("replaced")))) return "mixed";
  if (has("frozen")) return "frozen";
  return has("unknown") ? "unknown" : (ofServers[0] ?? "unknown");
}

function hasMark(report: ServerReport, side: SideKey): boolean {
  return currentFile(report)?.marks.includes(side) === true;
}

/** Whether a snapshot with these marks has only the other side's data. */
function isForeign(marks: readonly SideKey[], side: SideKey): boolean {
  return marks.includes(otherSide(side)) && !marks.includes(side);
}

/** Whether a new snapshot of that side could have writes that the first one lacks. */
export function mayGainFromSaving({ case: { strayToRecover }, data }: Journal, side: SideKey): boolean {
  // `strayToRecover`: one side is a single server that is now stopped. Without it, the frozen servers elect a leader of
  // their own, and apply writes again.
  if (strayToRecover !== undefined) return true;
  return data?.[side].state !== "frozen" && data?.[side].state !== "replaced";
}

/** The line that screens quote: `prod: frozen at the merge; stage: mixed`. It is "" until all running servers have reported. */
export function dataLine(journal: Journal): Message {
  const { names, stray } = journal.case;
  const reports = savedReports(journal);
  const isAllReported = reports.length > 0 && unsavedServers(journal).length === 0;
  const data = journal.data ?? (isAllReported ? judgeData(journal.case, reports) : undefined);
  if (data === undefined) return "";

  const ofSide = (side: SideKey): Message =>
    msg`${names[side]}: ${side === stray?.side ? msg`not wanted` : STATE_TEXTS[data[side].state]}`;
  const isUncompared = SIDES.some((side) => side !== stray?.side && data[side].state === "own");
  const caution = isUncompared ? msg`writes since the merge weren't compared` : "";
  return joinMessages([...SIDES.map(ofSide), caution], "; ");
}

const STATE_TEXTS: Readonly<Record<DataState, Message>> = {
  own: msg`has its mark`,
  mixed: msg`mixed`,
  frozen: msg`frozen at the merge`,
  replaced: msg`replaced`,
  unknown: msg`unknown`,
};
