/** GM107: a `-dev` agent that joins a real cluster. */
import { msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { agentName, clusterOf } from "../model/agent.ts";
import { acceptsJoin } from "../model/gossip.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import type { Rule } from "../rule.ts";

export const devAgentJoinsCluster: Rule = {
  code: "GM107",
  id: "dev-agent-joins-cluster",
  summary: msg`An agent started with -dev joins a real cluster as a server`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    for (const { agent, join, other, isDescribed } of fleet.clusters.crossings) {
      const isOneName = PRODUCTS[agent.product].onlyServersGossip || clusterOf(agent) === clusterOf(other);
      if (!agent.isDev || other.isDev || !isDescribed || !isOneName || !acceptsJoin(other, agent)) continue;
      yield {
        at: join.at,
        restsOn: [fleet.reaches(join, [other])],
        message: t`This \`-dev\` agent is a server. Through \`${join.text}\` it joins the ${PRODUCTS[agent.product].clusterNoun} of ${agentName(other)} (${fleet.describe(other.home)}) and votes in its Raft. Remove the join.`,
        related: [{ at: other.home, message: t`an agent of the real cluster` }],
        ...wrongJoinFixes(join, poolOf(other, fleet), fleet),
      };
    }
  },
};
