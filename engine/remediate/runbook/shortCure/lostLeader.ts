/** A shared Raft whose servers have no leader, usually because a firewall rule has cut it in two. */
import { rpcPortOf } from "../../../base/products.ts";
import { joinMessages, listed, msg, type Message } from "../../../base/message.ts";
import { isShared } from "../../../diagnose/census/raftState.ts";
import { SIDES } from "../state/case.ts";
import { memberNames } from "../readings/listChecks.ts";
import type { Journal } from "../state/journal.ts";
import { placedReading } from "../readings/raftChecks.ts";
import { runningServers } from "./members.ts";
import { leaderIn, type ServerReport } from "../state/serverReport.ts";
import { ownSnapshots } from "./snapshots.ts";

/** What to do if no server has a leader. Undefined if one has, or if nothing shows that Raft is shared. */
export function lostLeaderText(journal: Journal, reports: readonly ServerReport[]): Message | undefined {
  const [report] = withoutLeader(journal, reports);
  if (report === undefined || reports.some((each) => leaderIn(each) !== undefined)) return undefined;

  const voters = report.peers.filter(({ voter }) => voter);
  const silent = voters.filter(({ id }) => !reports.some(({ agent }) => agent === id));
  const running = voters.length - silent.length;
  if (running > silent.length)
    return msg`Both sides are down: ${running} of ${voters.length} voters run, but none has a leader. ${reopenText(journal, reports)}`;

  const missing = silent.flatMap(({ id = -1 }) => journal.case.members[id] ?? []);
  return missing.length === 0
    ? undefined
    : msg`There is no leader, because Raft needs the votes of ${memberNames(missing)}. Copy Raft there, as in step 1. Start any that are stopped. Then run cure.sh on them too, before you change a firewall rule.`;
}

/** What to do if some servers have no leader, although there is one. They couldn't leave Raft. */
export function cutOffText(journal: Journal, reports: readonly ServerReport[]): Message | undefined {
  const leader = reports.flatMap((report) => leaderIn(report)?.id ?? [])[0];
  const servers = withoutLeader(journal, reports)
    .filter(({ peers }) => peers.some(({ id, voter }) => voter && id === leader))
    .flatMap(({ agent }) => journal.case.members[agent] ?? []);

  return servers.length === 0
    ? undefined
    : msg`The leader doesn't reach ${memberNames(servers)}. ${reopenText(journal, reports)}`;
}

function withoutLeader(journal: Journal, reports: readonly ServerReport[]): ServerReport[] {
  return reports
    .filter((report) => leaderIn(report) === undefined)
    .filter(({ agent, peers }) => isShared(placedReading(journal.case, { server: agent, peers })));
}

function reopenText(journal: Journal, reports: readonly ServerReport[]): Message {
  const { names, poolKind } = journal.case;
  const ports = new Set(runningServers(journal).map((server) => String(rpcPortOf(server, poolKind))));
  const unsaved = SIDES.filter((side) => ownSnapshots(journal.case, reports, side).length === 0);

  return joinMessages([
    msg`Is TCP port ${listed([...ports])} blocked between ${names.a} and ${names.b}?`,
    unsaved.length === 0
      ? msg`Then open it again, and any gossip port too: each side has a snapshot now, and this runbook separates them without a firewall.`
      : msg`It must be open to go on, but no snapshot has the mark of ${listed(unsaved.map((side) => names[side]))}, and a leader may overwrite what is left. Check the marks and look for a backup before you open it.`,
    msg`Restart nothing, and write no peers.json. A minute later, run cure.sh again on every server.`,
  ]);
}
