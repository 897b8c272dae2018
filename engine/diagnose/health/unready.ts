/** Finds the servers that run, but can't yet stand in for another one. A rolling restart must wait for them. */
import type { RaftAnswer, UnreadyServer } from "../../view/pool/raft.ts";
import { isWanSelf } from "../evidence/member.ts";
import { leaderOf } from "../evidence/raft.ts";
import type { HealthMember } from "../evidence/signals.ts";
import { isFullSet } from "./clusterSize.ts";
import { healthOf, serverOf, type RaftCluster } from "./raftCluster.ts";

/** `running` has no server that is tagged as a non-voter. `expected` is their `bootstrap_expect`. */
export function unreadyServers(
  running: readonly HealthMember[],
  expected: number,
  raft: RaftCluster | undefined,
): UnreadyServer[] {
  if (!raft?.leader || running.length < 2 || running.some(isWanSelf)) return [];

  // Pasted peers may be older than the list, and another datacenter's may have addresses that we don't know.
  const isUnsure = ({ member, forwardedTo, hasOnlyAddresses }: RaftAnswer): boolean =>
    member === undefined || (forwardedTo !== undefined && hasOnlyAddresses !== false);
  if (raft.answers.every(isUnsure)) return [];

  return running.flatMap((server) => {
    const why = whyUnready(server, expected, raft);
    return why === undefined ? [] : { name: server.name, why };
  });
}

function whyUnready(
  server: HealthMember,
  expected: number,
  raft: RaftCluster,
): UnreadyServer["why"] | undefined {
  const { peers, answers } = raft;
  if (server.state === "leaving") return "leaving";

  // Raft dropped it while it was away. Without IDs, it may instead be a peer at an address that we can't match.
  const peer = peers.find((each) => serverOf(each, [server]) !== undefined);
  if (peer === undefined) return raft.areVotersRead || raft.unlisted.length === 0 ? "noVote" : undefined;

  // Beside a full set of voters, it is a standby, as in a redundancy zone.
  if (!peer.voter)
    return isFullSet(peers.filter(({ voter }) => voter).length, expected) ? undefined : "noVote";
  if (server.name === raft.leader) return undefined;

  const knowsNoLeader = answers.some((answer) => answer.member === server.name && leaderOf(answer) === "");
  const isAutopilotRead = answers.some(({ autopilot }) => autopilot && autopilot.failure === undefined);
  return knowsNoLeader || (isAutopilotRead && !healthOf(server, answers).includes(true))
    ? "behind"
    : undefined;
}
