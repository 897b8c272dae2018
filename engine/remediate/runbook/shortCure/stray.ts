/**
 * One stray server, such as a laptop, whose data the user doesn't want. After the first two steps of the short cure, it
 * is stopped and removed. Nothing else is run on it.
 */
import { joinMessages, msg, type Message } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { utcText } from "../../../base/time.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { rotationText } from "../steps/aftermath.ts";
import { otherSide, straySide, type RunbookCase, type Stray } from "../state/case.ts";
import { memberNames } from "../readings/listChecks.ts";
import type { Journal } from "../state/journal.ts";
import { hasFrozen, judgeData } from "./sideData.ts";
import type { Remaining, RunbookStep } from "../state/step.ts";
import {
  checkReportsOn,
  cureMembers,
  holderOf,
  reportsOf,
  runningServers,
  savedReports,
  unsavedServers,
} from "./members.ts";
import { awaiting, failing, serverProblems, sideProblems } from "./problems.ts";
import { leaderIn, replicasIn, reportsOn, type ServerReport } from "../state/serverReport.ts";
import { choiceAmong, dataTime, ownSnapshots } from "./snapshots.ts";

/**
 * The stray server, or why the others can't do without it. Undefined if no side is a single server, or until the
 * others have reported.
 */
export function removableStray(journal: Journal): Result<Stray, Message> | undefined {
  const side = straySide(journal.case);
  if (side === undefined || unsavedServers(journal).some((server) => server.side !== side)) return undefined;

  const loss = lostWritesText(journal, side);
  if (loss !== undefined) return fail(loss);

  const reports = savedReports(journal);
  const stays = otherSide(side);
  const ofStaying = reportsOn(journal.case, reports, stays);
  const obstacle = dataObstacle(journal, stays) ?? quorumObstacle(journal.case, stays, ofStaying);
  if (obstacle !== undefined)
    return fail(
      runningServers(journal, side).length > 0
        ? msg`Don't stop ${strayName(journal.case, side)}. ${obstacle}`
        : joinMessages([obstacle, startAgainText(journal, side)]),
    );

  const hasEntries = ofStaying
    .flatMap(({ peers }) => peers)
    .some((peer) => journal.case.members[peer.id ?? -1]?.side === side && (peer.voter || peer.hasEntries));
  const hasMark = reportsOn(journal.case, reports, side)
    .flatMap(({ files }) => files)
    .some(({ marks }) => marks.includes(stays));
  return ok({ side, hasRaftData: hasEntries || hasMark, replicas: replicasIn(ofStaying) });
}

/** Frozen servers that regain the lead overwrite the stray, which alone had applied the writes since the merge. */
export function lostWritesText(journal: Journal, side: SideKey): Message | undefined {
  // Its report counts even if it was stopped since.
  const reports = reportsOf(journal, "save");
  const stays = otherSide(side);
  const isReplaced = judgeData(journal.case, reports)[side].state === "replaced";
  if (!isReplaced || !hasFrozen(journal.case, reports, stays)) return undefined;

  const name = strayName(journal.case, side);
  return msg`${journal.case.names[stays]} may lack writes made since the merge, and the data of ${name} has been overwritten. Keep every copy of its data folder: those writes may be only in the Raft log there. This runbook can't restore them.`;
}

function dataObstacle(journal: Journal, stays: SideKey): Message | undefined {
  const name = journal.case.names[stays];
  const { state } = judgeData(journal.case, savedReports(journal))[stays];

  if (state === "own") return undefined;
  return state === "unknown"
    ? msg`The output doesn't show that ${name} has its mark, and only that. Check the marks and the token.`
    : msg`${journal.case.names[otherSide(stays)]} has taken over the Raft of ${name}, and may have the only copy of some writes.`;
}

/** The way on if the stray is stopped, and the others may have lost their data. */
function startAgainText(journal: Journal, side: SideKey): Message {
  const reports = savedReports(journal);
  const stays = otherSide(side);
  const name = strayName(journal.case, side);
  const staying = journal.case.names[stays];
  const { state } = judgeData(journal.case, reports)[stays];
  if (state === "own")
    return msg`Start the servers of ${staying} that are down. If Raft still needs the vote of ${name} for a leader, start it too. Run cure.sh again in a minute.`;

  return joinMessages([
    state === "unknown"
      ? msg`Keep ${name} stopped. The rest applies only if you have seen for yourself that ${staying} lacks its older data.`
      : "",
    msg`Copy the data folder of ${name} first, because the leader may overwrite it. Then start it, and run cure.sh on every server. If its data survives, this runbook restores ${staying}.`,
    goneForGoodText(journal, side),
  ]);
}

export function goneForGoodText(journal: Journal, side: SideKey): Message {
  const cluster = journal.case.names[otherSide(side)];
  const file = choiceAmong(ownSnapshots(journal.case, savedReports(journal), otherSide(side)))?.file;

  return file === undefined
    ? msg`No snapshot has the mark of ${cluster}, so look for a backup.`
    : msg`If ${strayName(journal.case, side)} is gone for good, restore ${cluster} yourself. Its newest snapshot is \`${quoteIfNeeded(file.path)}\` on ${memberNames(holderOf(journal, file))}, whose data ends at ${dataTime(file)} or earlier.`;
}

function quorumObstacle(
  { members, names }: RunbookCase,
  stays: SideKey,
  ofStaying: readonly ServerReport[],
): Message | undefined {
  const [leader, ...others] = new Set(ofStaying.flatMap((report) => leaderIn(report)?.id ?? []));
  const ofLeader = ofStaying.find((report) => report.agent === leader && leaderIn(report) !== undefined);
  if (ofLeader === undefined || others.length > 0)
    return msg`No server of ${names[stays]} is the agreed leader.`;
  if (ofLeader.peers.some(({ id }) => id === undefined))
    return msg`Raft has a server that isn't in this runbook.`;

  // Autopilot may give the stray a vote at any moment.
  const voters = ofLeader.peers.filter(({ id = -1, voter }) => voter || members[id]?.side !== stays);
  const healthy = voters.filter(({ id }) =>
    ofStaying.some((report) => report.agent === id && leaderIn(report)?.voter === true),
  );
  return healthy.length * 2 > voters.length
    ? undefined
    : msg`Without it, only ${healthy.length} of ${voters.length} servers follow the leader and vote, which is no majority.`;
}

export function strayQuestion(runbookCase: RunbookCase, { side }: Stray): Message {
  const name = strayName(runbookCase, side);
  return msg`${runbookCase.names[otherSide(side)]} has its mark, the leader, and a quorum without ${name}. Writes since the merge weren't compared. If you don't want the data of ${name}, one more step removes it.`;
}

export function removeStray(runbookCase: RunbookCase, { side }: Stray): RunbookStep {
  const name = strayName(runbookCase, side);
  const stays = otherSide(side);

  return {
    id: "forceLeave",
    report: "check",
    title: msg`Remove the stray server`,
    instruction: msg`Stop ${name}, and whatever restarts it. Keep its data folder. Copy cure.sh again. The script waits until ${name} is gone.`,
    why: msg`A server that runs comes back at once. The others have a quorum without it.`,
    doneWhen: msg`Raft no longer lists ${name}, and ${runbookCase.names[stays]} has a leader and all its voters.`,
    otherwise: msg`Any way to stop it will do, such as turning its host off. If it stays in Raft, remove it with \`operator raft remove-peer\`.`,
    goBack: msg`Start it, and join it again.`,
    actions: () => [{ kind: "cure", task: "removeStray" }],
    check: ({ journal }) => {
      const reports = checkReportsOn(journal, stays);
      if (reports.length === 0) return awaiting(runningServers(journal, stays).slice(0, 1));

      const missing = reports.flatMap((report) => [
        ...serverProblems(journal, { stays }, report),
        ...sideProblems(journal, stays, report),
      ]);
      return missing.length > 0 ? failing(missing) : { isDone: true, progress: msg`it is gone`, missing };
    },
  };
}

export function afterStray(
  { case: runbookCase, verified }: Journal,
  { side, hasRaftData }: Stray,
): Remaining {
  const name = strayName(runbookCase, side);
  const staying = runbookCase.names[otherSide(side)];
  const secrets =
    runbookCase.poolKind === "nomad"
      ? msg`all ACL tokens, including management tokens, and all jobs and variables`
      : msg`all ACL tokens, including management tokens, all KV values, and the key of Connect's built-in CA`;

  return {
    headline: msg`the Raft of ${staying} no longer lists ${name}, as of ${utcText(verified.forceLeave ?? 0)}`,
    notes: [
      msg`${name} can rejoin when it starts, even without a join in its config. Before that, rename its data folder, and remove the join. Remove its address from the configs of ${staying} too. \`lanekeeper check-pool\` shows whether it is back.`,
      joinMessages([
        msg`It has the gossip key of ${staying}, if there is one. Only a new key keeps it out for good.`,
        rotationText(runbookCase),
      ]),
      hasRaftData
        ? msg`It got the data of ${staying}: ${secrets}. Replace those secrets, and the CA if it signed a server certificate for ${name}.`
        : msg`Unless TLS kept it out of Raft, as another CA does, assume that it got the data of ${staying}: ${secrets}.`,
      msg`${staying} keeps anything that was written to it through ${name}. Check that before deleting *.copy-* and lanekeeper-*.`,
    ],
  };
}

export function strayName(runbookCase: RunbookCase, side: SideKey): Message {
  return memberNames(cureMembers(runbookCase, side));
}
