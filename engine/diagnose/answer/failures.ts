/** Decides for each logged failure whether it is over, still goes on, or can't be judged. */
import { ipOf } from "../../base/hostPort.ts";
import { groupBy } from "../../base/collections.ts";
import type { Evidence } from "../evidence/evidence.ts";
import { OF_TLS, type Failure } from "../evidence/failure.ts";
import { REPEATED_MIN, type AgentLog } from "../evidence/logFact.ts";
import { isPresent, isServer } from "../evidence/member.ts";
import { ownName } from "../evidence/memberEvents.ts";
import { hasLogLines } from "../input/logs/messageGroups.ts";
import type { Paste } from "../input/paste.ts";
import { endingsOf } from "./endings.ts";
import type { LogHistory } from "./history.ts";

/** The failures that this text doesn't show to be over. */
export function openFailures(text: Paste, history: LogHistory, evidence: Evidence): Failure[] {
  const logged = text.messages.failures.filter(({ isProse }) => !isProse || !hasLogLines(text.messages));
  const open = logged.flatMap((failure) => {
    const course = history.courseOf(text, failure.key, endingsOf(failure));
    return course.end === undefined ? [{ failure, course }] : [];
  });

  // Timeouts to three hosts, one each, are as much a repetition as three to one host.
  return [...groupBy(open, ({ failure }) => failure.error).values()].flatMap((alike) => {
    const repeats = alike.reduce((sum, { course }) => sum + course.countAtEnd, 0);

    return alike.map(({ failure, course: { countAtEnd, lastTime, logs, isBefore } }): Failure => {
      const isDenied = logs.length > 0 && logs.every((log) => isContradicted(failure, log, evidence));

      // "Election timeout reached", and then "entering follower state". Nomad doesn't log who has won.
      const mayBeOver = failure.error === "noLeader" && isBefore("following");
      const isLasting = countAtEnd > 0 && repeats >= REPEATED_MIN && !isDenied && !mayBeOver;
      const isBeforeReload = OF_TLS.includes(failure.error) && isBefore("reloaded");
      return { ...failure, lastTime, isBeforeReload, isCurrent: failure.isCurrent || isLasting };
    });
  });
}

/** Only a list that speaks for this very agent counts: the others may have a leader that it can't reach. */
function isContradicted({ error }: Failure, log: AgentLog, { raft, lists }: Evidence): boolean {
  const name = ownName(log);
  const isWriter = (other = ""): boolean => other !== "" && [name, log.reporter, log.ip].includes(other);

  // kv-1 logs "No cluster leader", but its own peers have a leader, or kv-1 is the leader.
  if (error === "noLeader" || error === "noPeers")
    return raft.some(({ peers, reporter }) => {
      const leader = peers.find((peer) => peer.leader);
      return leader !== undefined && [reporter, leader.node, ipOf(leader.address)].some(isWriter);
    });

  // web-1 logs "No known Consul servers", but its own list has a running server.
  if (error === "notJoined")
    return lists.some(
      ({ reporter, members }) =>
        isWriter(reporter) && members.some((one) => isServer(one) && isPresent(one) && !isWriter(one.name)),
    );

  return false;
}
