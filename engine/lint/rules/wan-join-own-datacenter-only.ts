/** GM206: a WAN join list that names only the agent's own datacenter. */
import { msg, t } from "../../base/message.ts";
import { clusterOf, joinsWan, keyLocation, type Agent } from "../model/agent.ts";
import { datacenterKey, type Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import type { Rule } from "../rule.ts";

export const wanJoinOwnDatacenterOnly: Rule = {
  code: "GM206",
  id: "wan-join-own-datacenter-only",
  summary: msg`All WAN join addresses are in this agent's own datacenter`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const servers = fleet.index.filter(joinsWan);
    for (const agent of servers) {
      const own = clusterOf(agent);
      const wan = agent.joins.filter(({ list }) => list === "wan");
      const [first] = wan;
      if (first === undefined || !wan.every((join) => isOwn(join, agent, own, fleet))) continue;

      // In a hub, the servers of all datacenters have the same list.
      const incoming = joinsFromElsewhere(agent, servers, fleet);
      if (incoming.some((join) => wan.some(({ text }) => text === join.text))) continue;

      const datacenter = own === undefined ? t`this same datacenter` : t`this same datacenter "${own}"`;
      yield {
        at: keyLocation(first),
        severity: incoming.length > 0 ? "information" : "warning",
        message: t`${wan.length}{The only WAN join address is an agent|All # WAN join addresses are agents} of ${datacenter}, so no other datacenter is joined. Check if the lists were copied or swapped.`,
      };
    }
  },
};

/** The WAN joins by which other datacenters reach this one. */
function joinsFromElsewhere(agent: Agent, servers: readonly Agent[], fleet: Fleet): Join[] {
  const own = clusterOf(agent);
  const reachesAgent = (join: Join, server: Agent): boolean =>
    join.list === "wan" &&
    fleet.contacts.federatedBy(join, server).some((other) => datacenterKey(other) === datacenterKey(agent));
  return servers
    .filter((server) => clusterOf(server) !== own)
    .flatMap((server) => server.joins.filter((join) => reachesAgent(join, server)));
}

function isOwn(join: Join, agent: Agent, own: string | undefined, fleet: Fleet): boolean {
  const { target } = join;
  if (target.kind !== "host") return false;
  const owners = fleet.ownersOf(join, agent);
  if (owners.length > 0) return own !== undefined && owners.every((owner) => clusterOf(owner) === own);
  return agent.joins.some(
    ({ list, target: seed }) => list === "lan" && seed.kind === "host" && seed.host === target.host,
  );
}
