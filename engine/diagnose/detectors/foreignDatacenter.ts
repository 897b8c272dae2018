/** Members of two datacenters in one LAN pool, by their tags or by a log. */
import { listed, msg } from "../../base/message.ts";
import { hasRaft, PRODUCTS } from "../../base/products.ts";
import { stateBetween } from "../census/raftBetween.ts";
import { isListedTogether } from "../census/raftState.ts";
import { isPresent, isWanSelf, type Member } from "../evidence/member.ts";
import { factsOf } from "../evidence/memberEvents.ts";
import type { Detector } from "../model/detector.ts";
import { merge, type Detection } from "../model/finding.ts";
import { areInOneLane } from "../census/sides.ts";
import { aboutSidesIn, aboutSidesInLog } from "../evidence/subjects.ts";
import { byDatacenter, hasSerfCluster, mayBeBridgeList, ownDatacenter, type Pool } from "../model/pools.ts";
import { namedAll, RAFT_UNREAD, RAFT_UNREAD_ON_A_SIDE } from "../model/words.ts";

export const foreignDatacenter: Detector = {
  *inPool(pool, { lanes, evidence: { raft } }) {
    if (pool.plane !== "lan" || PRODUCTS[pool.product].clusterNoun === "region") return;
    const groups = byDatacenter(pool.members.filter((member) => isOfLanPool(member, pool)));
    if (groups.size < 2 || mayBeBridgeList(pool)) return;

    const own = ownDatacenter(pool, groups);
    const ownMembers = groups.get(own) ?? [];
    for (const [datacenter, members] of groups) {
      const both = [...ownMembers, ...members];
      const isIntended = pool.product === "serf" && (isBeingRenamed(both) || areInOneLane(lanes, both));
      const state = stateBetween({ a: ownMembers, b: members }, raft);
      // A Raft with servers of both is a merge of another kind.
      if (datacenter === own || isIntended || isListedTogether(state)) continue;
      const isRaftSafe = !hasRaft(pool.product) || hasSerfCluster(pool) || state === "apart";
      yield inList(pool, own, datacenter, members, isRaftSafe);
    }
  },
  *inLog(log) {
    // "adding server: a-1 (DC: dc1)", and later "adding server: b-1 (DC: dc2)".
    const servers = factsOf(log, "serverSeen");
    const datacenters = [...new Set(servers.map(({ datacenter }) => datacenter))].sort();
    const foreign = servers.find(({ datacenter }) => datacenter !== servers[0]?.datacenter);
    if (foreign !== undefined)
      yield {
        ...merge("pools", ...datacenters),
        subject: aboutSidesIn(...datacenters),
        certainty: "likely",
        sentence: msg`Servers of ${listed(datacenters)} are in one LAN pool.`,
        evidence: [
          msg`${log.from}, line ${foreign.line}: ${foreign.name} of ${foreign.datacenter}`,
          RAFT_UNREAD,
        ],
        checks: [msg`run \`consul members -detailed\` on this agent`],
        raft: "otherNames",
        sinceMs: foreign.atMs,
      };

    // A client of dc1 warns that it ignores b-1, a server of dc2.
    for (const { server, datacenter, line, atMs } of factsOf(log, "serverElsewhere"))
      yield {
        ...merge("pools", `${log.from}/${datacenter}`),
        subject: aboutSidesInLog(log),
        certainty: "likely",
        sentence: msg`${server}, a server of ${datacenter}, is in the LAN pool of another datacenter.`,
        evidence: [msg`${log.from}, line ${line}: the agent warns of it`],
        checks: ["members"],
        raft: "otherNames",
        sinceMs: atMs,
      };
  },
};

/** Failed members count: once the sides are isolated, they are what remains of the merge. */
function isOfLanPool(member: Member, pool: Pool): boolean {
  const isThere = (isPresent(member) || member.state === "failed") && member.known !== "nothing";
  return isThere && (member.agent.product === pool.product || hasSerfCluster(pool)) && !isWanSelf(member);
}

/** Whether all members had the same datacenter when first seen. If so, they are being retagged one by one. */
function isBeingRenamed(members: readonly Member[]): boolean {
  return new Set(members.map(({ agent, beganIn = agent.datacenter }) => beganIn)).size === 1;
}

function inList(
  pool: Pool,
  own: string,
  datacenter: string,
  members: readonly Member[],
  isRaftSafe: boolean,
): Detection {
  const { from, product, beganAs } = pool;
  const isConsul = product === "consul";
  const whyAccepted = hasSerfCluster(pool)
    ? msg`one side runs plain Serf, and Consul checks the datacenter only of its own agents`
    : msg`Consul refuses members of other datacenters in its LAN pool, but accepted them here`;

  const isThere = members.some(isPresent);
  const count = members.length;
  // A Serf pool may span datacenters on purpose, unless it had only one when watching began.
  const isUnintended = isConsul || (beganAs !== "" && beganAs !== datacenter);

  return {
    ...merge("pools", own, datacenter),
    subject: aboutSidesIn(own, datacenter),
    certainty: isThere && isUnintended ? "certain" : "likely",
    sentence: isThere
      ? msg`${count}{One member|# members} of ${datacenter} ${count}{is|are} in the LAN pool of ${own}.`
      : msg`${count}{One member|# members} of ${datacenter} ${count}{was|were} in the LAN pool of ${own}, and ${count}{is|are} listed as failed.`,
    evidence: [
      msg`${from}: ${namedAll(members)} with datacenter ${datacenter}`,
      beganAs === own ? msg`the pool had only members of ${own} when Lanekeeper began to observe it` : "",
      isConsul ? whyAccepted : "",
      isRaftSafe ? "" : RAFT_UNREAD_ON_A_SIDE,
    ],
    checks: isConsul ? ["members"] : ["lanes", "members"],
    raft: isRaftSafe ? "apart" : "otherNames",
    members,
  };
}
