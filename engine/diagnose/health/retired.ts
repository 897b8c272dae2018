/**
 * A server is retired if Raft's configuration lacks it, and it was replaced. It is not missing, and must not be started
 * with its data. "Left" alone proves nothing: Autopilot marks a crashed server so too.
 */
import type { RebuiltServer } from "../../view/pool/raft.ts";
import { expectedServers, isPresent, successorOf } from "../evidence/member.ts";
import { isPeer } from "../evidence/raft.ts";
import type { HealthMember } from "../evidence/signals.ts";
import { isFullSet } from "./clusterSize.ts";
import type { RaftCluster } from "./raftCluster.ts";

/** `server` is one of `servers` that is gone. */
export function isRetired(
  server: HealthMember,
  servers: readonly HealthMember[],
  raft: RaftCluster | undefined,
): boolean {
  // While Raft is unread, one that has left is retired only if a watch has seen a full set of servers since.
  if (raft === undefined ? server.state !== "left" : !isOutOfRaft(server, raft)) return false;

  const expected = Math.max(0, ...servers.map(expectedServers));
  const voters = (raft?.answers ?? []).map(({ peers }) => peers.filter(({ voter }) => voter).length);
  return [...voters, ...countsSince(server, servers)].some((count) => isFullSet(count, expected));
}

/** The retired servers whose address a voter has taken over. None unless every voter is known to run. */
export function rebuiltServers(
  servers: readonly HealthMember[],
  raft: RaftCluster | undefined,
): RebuiltServer[] {
  if (!raft?.leader || !raft.areVotersRead || raft.missing.length + raft.notFollowing.length > 0) return [];
  const voters = { peers: raft.peers.filter(({ voter }) => voter) };

  return servers.flatMap((server) => {
    const successor = successorOf(server, servers);
    const isReplaced =
      successor !== undefined && isPeer(successor, voters) && isRetired(server, servers, raft);
    return isReplaced ? { name: server.name, successor: successor.name } : [];
  });
}

function isOutOfRaft(server: HealthMember, { answers, peers, leader, unlisted }: RaftCluster): boolean {
  // Gossip has forgotten its address, so it may be a peer that matches no member.
  if (peers.length === 0 || (server.ip === "" && unlisted.length > 0)) return false;

  // The survivors may not have heard that it was added.
  if (!leader && server.state !== "left") return false;

  return !answers.some((answer) => isPeer(server, answer));
}

/** How many servers ran just before each later departure. Only a watch has these times. */
function countsSince(server: HealthMember, servers: readonly HealthMember[]): number[] {
  const goneForMs = (each: HealthMember): number => (isPresent(each) ? 0 : (each.forMs ?? Infinity));

  return servers
    .filter((each) => !isPresent(each) && goneForMs(each) < goneForMs(server))
    .map(goneForMs)
    .map(
      (agoMs) =>
        servers.filter((each) => goneForMs(each) <= agoMs && (each.ageMs ?? Infinity) > agoMs).length,
    );
}
