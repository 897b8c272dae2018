/**
 * Decides for each failure in a log (a failed connection, join or request) whether it is over. `diagnosis.ts` passes those
 * that aren't (the "open" failures) on to the code that detects problems. For "dial tcp 10.1.0.3:8300: i/o timeout", there
 * are three outcomes:
 * - A later line shows that 10.1.0.3 is back. The failure is over, and is dropped.
 * - The line repeats up to the end of the log. The failure is kept with `isCurrent`, and can be reported as a problem.
 * - The log shows neither. The failure is kept without `isCurrent`, and only keeps us from saying that all is well.
 */
import { ipOf } from "../../base/hostPort.ts";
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
  // Ignore failures that a person mentions in prose, as in a ticket, if the text has real log lines too.
  const logged = text.messages.failures.filter(({ isProse }) => !isProse || !hasLogLines(text.messages));
  const open = logged.flatMap((failure) => {
    // `course` says what became of the failure: whether it has ended, and how many of its lines go on to the log's end.
    const course = history.courseOf(text, failure.key, endingsOf(failure));
    return course.end === undefined ? [{ failure, course }] : [];
  });

  // Repeats are counted by kind of error: one timeout to each of three hosts counts like three timeouts to one host.
  return [...Map.groupBy(open, ({ failure }) => failure.error).values()].flatMap((alike) => {
    const repeats = alike.reduce((sum, { course }) => sum + course.countAtEnd, 0);

    return alike.map(({ failure, course: { countAtEnd, lastTime, logs, isBefore } }): Failure => {
      const isDenied = logs.length > 0 && logs.every((log) => isContradicted(failure, log, evidence));

      // If "entering follower state" follows "Election timeout reached", don't call the failure current: there may be a
      // leader, since Nomad doesn't log who won.
      const mayBeOver = failure.error === "noLeader" && isBefore("following");
      const isLasting = countAtEnd > 0 && repeats >= REPEATED_MIN && !isDenied && !mayBeOver;
      const isBeforeReload = OF_TLS.includes(failure.error) && isBefore("reloaded");
      return { ...failure, lastTime, isBeforeReload, isCurrent: failure.isCurrent || isLasting };
    });
  });
}

/**
 * Whether a pasted member list or Raft configuration shows that the agent that wrote `log` doesn't have this failure.
 * The list must be about that very agent, because other agents may have a leader that this one can't reach.
 */
function isContradicted({ error }: Failure, log: AgentLog, { raft, lists }: Evidence): boolean {
  const name = ownName(log);
  // A `reporter` is the host on which a list or a log was taken.
  const isWriter = (other = ""): boolean => other !== "" && [name, log.reporter, log.ip].includes(other);

  // For example, srv-1 logs "No cluster leader", but the peers listed on srv-1 have a leader, or srv-1 is the leader.
  if (error === "noLeader" || error === "noPeers")
    return raft.some(({ peers, reporter }) => {
      const leader = peers.find((peer) => peer.leader);
      return leader !== undefined && [reporter, leader.node, ipOf(leader.address)].some(isWriter);
    });

  // For example, web-1 logs "No known Consul servers", but the members listed on web-1 include a running server.
  if (error === "notJoined")
    return lists.some(
      ({ reporter, members }) =>
        isWriter(reporter) && members.some((one) => isServer(one) && isPresent(one) && !isWriter(one.name)),
    );

  return false;
}
