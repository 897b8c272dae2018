/** GM103: an agent that joins others with the default datacenter or region name. */
import { msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { hasNeighbors, misnamedIn } from "../joins/classify.ts";
import { clusterOf, gossips, keyLocation, type Agent } from "../model/agent.ts";
import { isLoopbackHost, isShortName } from "../model/host.ts";
import type { Join } from "../model/join.ts";
import type { Rule } from "../rule.ts";

export const implicitDatacenterJoin: Rule = {
  code: "GM103",
  id: "implicit-datacenter-join",
  summary: msg`An agent that joins others sets no datacenter`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    for (const agent of fleet.index.filter(usesDefaultName)) {
      const joins = agent.joins.filter(({ list }) => list === "lan").filter(reachesOthers);
      const [first] = joins;
      if (first === undefined || misnamedIn(fleet).has(agent)) continue;

      const key = PRODUCTS[agent.product].clusterNoun;
      yield {
        at: keyLocation(first),
        severity: hasNeighbors(agent, fleet) && !staysInside(joins, agent) ? "warning" : "information",
        message: t`No \`${key}\` is set, so this agent is in "${clusterOf(agent) ?? ""}", the default. ${agent.product === "nomad" ? t`If it reaches servers of another cluster that also uses the default, both become one cluster within seconds.` : t`If it reaches another cluster that also uses the default, the two merge.`}`,
      };
    }
  },
};

function usesDefaultName(agent: Agent): boolean {
  return agent.isClosed && !agent.isDev && agent.cluster.kind === "implicit" && gossips(agent);
}

function reachesOthers({ target }: Join): boolean {
  // A variable or a selector always refers to other agents.
  if (target.kind === "unknown" || target.kind === "autoJoin") return true;
  return target.kind === "host" && !isLoopbackHost(target.host);
}

/** Short names inside a Compose project or a namespace never lead to another cluster. */
function staysInside(joins: readonly Join[], { nameScope }: Agent): boolean {
  return (
    nameScope !== "" &&
    joins.every(({ target }) => target.kind === "host" && target.isName && isShortName(target.host))
  );
}
