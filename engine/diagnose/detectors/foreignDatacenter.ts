/** Kind `pools` by tags: members of two datacenters in one LAN pool. */
import { msg } from "../../base/message.ts";
import { isPresent, type SeenMember } from "../evidence/evidence.ts";
import { firstSeen, type Certainty, type Finding } from "../verdict/finding.ts";
import { byDatacenter, isWanSelf, ownDatacenter, sureness, type Pool, type Pools } from "../verdict/pools.ts";
import { namedAll, RAFT_UNREAD_ON_A_SIDE } from "../verdict/words.ts";
import { plainMembersOf } from "./plainMember.ts";
import { isCutSafe, stateBetween } from "./raftState.ts";

/** One finding for each foreign datacenter of each LAN list. */
export function* foreignDatacenter(pools: Pools): Generator<Finding> {
  for (const pool of pools.pools) {
    if (pool.poolType !== "lan" || pool.product === "nomad") continue;
    const groups = byDatacenter(pool.members.filter((member) => counts(pool, member)));
    if (groups.size < 2) continue;
    // A plain Serf agent that is in both pools lists the members of both. `plainMember` reports it as a bridge.
    if (pool.product === "consul" && plainMembersOf(pool).length > 0) continue;
    const own = ownDatacenter(pool, groups);
    for (const [datacenter, members] of groups) {
      if (datacenter === own) continue;
      if (pool.product === "serf" && isRenamed(groups.get(own) ?? [], members)) continue;
      const raft = stateBetween(groups.get(own) ?? [], members, pools.evidence.raft);
      // `raftPeers` reports a Raft with servers of both: that is kind `raft`.
      if (raft === "merged") continue;
      const isSafe = raft === "apart" || isCutSafe([...groups.values()], pools.evidence.raft);
      yield findingOf(pool, own, datacenter, members, isSafe);
    }
  }
}

/** All of them were of one datacenter when they were first seen: the tag is being changed, member by member. */
function isRenamed(own: readonly SeenMember[], others: readonly SeenMember[]): boolean {
  const names = new Set([...own, ...others].map(({ agent, beganIn = agent.datacenter }) => beganIn));
  return names.size === 1;
}

/** Failed members count too: after a cut, they are what remains of the mix. WAN names do not: `mingle` reports them. */
function counts(pool: Pool, member: SeenMember): boolean {
  const isThere = (isPresent(member) || member.state === "failed") && member.known !== "nothing";
  return isThere && member.agent.product === pool.product && !isWanSelf(member);
}

function findingOf(
  pool: Pool,
  own: string,
  datacenter: string,
  members: readonly SeenMember[],
  isRaftSafe: boolean,
): Finding {
  const present = members.filter(isPresent);
  const certainty = certaintyOf(pool, datacenter, present);
  const isConsul = pool.product === "consul";
  const mustReadRaft = isConsul && !isRaftSafe;
  const count = members.length;
  return {
    id: `mix/P/${[own, datacenter].sort().join("/")}`,
    kind: "pools",
    ...sureness(pool, certainty, isConsul ? ["membersBothSides"] : ["lanes", "serfBothSides"]),
    sentence:
      present.length === 0
        ? msg`${count}{One member|# members} of ${datacenter} ${count}{was|were} in the LAN pool of ${own}, and ${count}{is|are} listed as failed.`
        : msg`${count}{One member|# members} of ${datacenter} ${count}{is|are} in the LAN pool of ${own}.`,
    evidence: [
      msg`${pool.from}: ${namedAll(members)} with datacenter ${datacenter}`,
      ...(pool.beganAs === own
        ? [msg`the pool had only members of ${own} when Lanekeeper began to observe it`]
        : []),
      ...(isConsul
        ? [msg`Consul refuses members of other datacenters in its LAN pool, but accepted them here`]
        : []),
      ...(mustReadRaft ? [RAFT_UNREAD_ON_A_SIDE] : []),
    ],
    step: mustReadRaft ? "readRaft" : "cut",
    members,
    sinceMs: firstSeen(members),
  };
}

/**
 * Consul keeps datacenters apart by itself, so two of them are a mix. A plain Serf pool may span datacenters on
 * purpose: there it is certain only if all members were of one datacenter when watching began.
 */
function certaintyOf(pool: Pool, datacenter: string, present: readonly SeenMember[]): Certainty {
  if (present.length === 0) return "likely";
  if (pool.product === "consul") return "certain";
  const isGrown = pool.beganAs !== "" && pool.beganAs !== datacenter;
  return isGrown ? "certain" : "likely";
}
