/** GM206: a WAN join list that names only the agent's own datacenter. */
import { msg, t } from "../../base/message.ts";
import { clusterOf, keyLocation, whyNoWanPool, type Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import type { Rule } from "../rule.ts";

export const wanJoinOwnDatacenterOnly: Rule = {
  code: "GM206",
  id: "wan-join-own-datacenter-only",
  summary: msg`All WAN join addresses are in this agent's own datacenter`,
  severity: "warning",
  scope: "joins",
  products: ["consul"],
  *check(agent, fleet) {
    const own = clusterOf(agent);
    if (whyNoWanPool(agent) !== undefined) return;
    const wan = agent.joins.filter(({ list }) => list === "wan");
    const [first] = wan;
    if (first === undefined || !wan.every((join) => isOwn(join, agent, own, fleet))) return;
    const datacenter = own === undefined ? t`this same datacenter` : t`this same datacenter "${own}"`;
    yield {
      at: keyLocation(first),
      message: t`${wan.length}{The only WAN join address is an agent|All # WAN join addresses are agents} of ${datacenter}, so no other datacenter is joined. Check if the lists were copied or swapped.`,
    };
  },
};

function isOwn(join: Join, agent: Agent, own: string | undefined, fleet: Fleet): boolean {
  const { target } = join;
  if (target.kind !== "host") return false;
  const owners = fleet.ownersOf(join, agent);
  if (owners.length > 0) return own !== undefined && owners.every((owner) => clusterOf(owner) === own);
  return agent.joins.some(
    ({ list, target: seed }) => list === "lan" && seed.kind === "host" && seed.host === target.host,
  );
}
