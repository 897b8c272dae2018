/** Gives each datacenter whose servers are in trouble one reason: none is missed, and none is told twice. */
import { joinMessages, msg, type Message } from "../base/message.ts";
import { countsServers } from "../view/findingKinds.ts";
import { leadershipOf } from "../view/seen.ts";
import { noLeaderSentence, type Leadership } from "../view/servers.ts";
import { withFailedRequests } from "./failedRequests.ts";
import { isAbout, type Gathered, type Reason } from "./reason.ts";
import { isOutage, leaderStatus } from "./severity.ts";

export function withServers({ reasons, seen }: Gathered): Gathered {
  const kept = reasons.filter(
    (reason) => !reasons.some((other) => tellsMore(other, reason) || hasMoreBehind(other, reason)),
  );
  const datacenters = new Set(seen.servers.map(({ cluster }) => cluster));
  const added = [...datacenters].flatMap((name) => unreported(leadershipOf(name, seen), kept));
  return withFailedRequests({ reasons: [...kept, ...added], seen });
}

/** fra's API says that ams has no leader, and another pool says which servers of ams are down. */
function tellsMore(one: Reason, { finding, subject, pool }: Reason): boolean {
  if (one.kind !== "problem" || !one.finding?.members.length || !isOutage(one) || !countsServers(one.finding))
    return false;
  if (pool === one.pool || finding === undefined || subject?.kind !== "datacenter") return false;
  return countsServers(finding) && finding.members.length === 0 && isAbout(one, subject.name);
}

/** A guest gets Autopilot's answer a moment after the API, so it may still count on a follower that has fallen behind. */
function hasMoreBehind(one: Reason, other: Reason): boolean {
  if (one.kind !== "problem" || ![one, other].every(({ finding }) => finding?.kind === "notFollowing"))
    return false;

  const [more = [], fewer = []] = [one, other].map(({ finding }) => finding?.members);
  return more.length > fewer.length && fewer.every((name) => more.includes(name));
}

/** What the servers' own answers show, while no finding says it. */
function unreported(servers: Leadership, reasons: readonly Reason[]): Reason[] {
  const { cluster, leader, mayHaveLeader, size = 0, running = 0 } = servers;
  const subject = { kind: "datacenter", name: cluster } as const;
  const place = cluster || msg`the cluster`;

  if (leader === "" && !reasons.some((reason) => isOutage(reason) && isAbout(reason, cluster))) {
    const sentence = joinMessages([noLeaderSentence(place, mayHaveLeader), whyLeaderless(servers, reasons)]);
    const label = mayHaveLeader ? msg`no leader seen in ${place}` : msg`no leader in ${place}`;
    return [
      {
        kind: "election",
        subject,
        sentence,
        label,
        effect: { check: "leader", status: leaderStatus(servers) },
      },
    ];
  }

  if (running >= size || reasons.length > 0) return [];
  const sentence = msg`Only ${running} of the ${size} servers of ${place} ${running}{runs|run}.`;
  const label = msg`too few servers in ${place}`;
  return [{ kind: "doubt", subject, sentence, label, effect: { check: "servers", status: "warning" } }];
}

function whyLeaderless({ isPastElection, suspectPort }: Leadership, reasons: readonly Reason[]): Message {
  if (isPastElection !== true) return msg`An election may be under way.`;
  if (suspectPort === undefined) return "";
  return reasons.some(({ finding }) => finding?.kind === "raft")
    ? msg`Is TCP port ${String(suspectPort)} blocked between the sides? Then waiting won't help. Copy Raft's folder and start the runbook before you open it.`
    : msg`Is TCP port ${String(suspectPort)} blocked between the servers?`;
}
