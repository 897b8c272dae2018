/** What a pool shows of each datacenter's servers, for the monitor's list of them (`view/pool/serverList.ts`). */
import { withoutDatacenter } from "../../view/kinds/subject.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import type { SeenServer, ServerReading } from "../../view/pool/serverList.ts";
import { isPresent } from "../evidence/member.ts";
import { spansDatacenters, type HealthMember, type PoolSignals } from "../evidence/signals.ts";
import { serverOf } from "./raftCluster.ts";
import { allServers, isStillVoter, knownVoters, type Servers } from "./servers.ts";
import { unreadyServers } from "./unready.ts";

/** A list that may lack members doesn't show who is gone. */
export function serverReadings(pool: PoolSignals): ServerReading[] {
  return allServers(pool)
    .filter(({ cluster, running, states }) => cluster !== "" && running.length > 0 && states.isComplete)
    .map((servers) => {
      const { cluster, size, expected, running, gone, down } = servers;
      const seen = [...new Set([...running, ...gone, ...down])].map((server): SeenServer => ({
        name: withoutDatacenter(server.name, [cluster]),
        ip: server.ip,
        state: server.state,
        isVoter: isVoter(server, servers),
        isDown: down.includes(server),
        leave: leaveOf(server, pool),
      }));
      return { datacenter: cluster, size, expected, isHealthy: isHealthy(servers), servers: seen };
    });
}

function isVoter(server: HealthMember, servers: Servers): boolean {
  if (!isPresent(server)) return isStillVoter(server, servers.raft);

  // A new server may be another cluster's, and the finding about that takes a moment.
  const { ageMs = Infinity } = server;
  return knownVoters(servers)?.some((peer) => serverOf(peer, [server])) ?? ageMs >= SETTLED_MS;
}

function leaveOf(
  { state, mayBeRestarting, hasLeftWan }: HealthMember,
  pool: PoolSignals,
): SeenServer["leave"] {
  if (state !== "left") return undefined;
  if (mayBeRestarting === true) return "graceful";
  return hasLeftWan === true || spansDatacenters(pool) ? "complete" : undefined;
}

function isHealthy({ running, expected, raft }: Servers): boolean {
  const isRaftWhole =
    raft === undefined ||
    (raft.leader !== "" && raft.notFollowing.length === 0 && !raft.missing.some(({ voter }) => voter));
  const areAllAlive = running.every(({ state }) => state === "alive");
  return isRaftWhole && areAllAlive && unreadyServers(running, expected, raft).length === 0;
}
