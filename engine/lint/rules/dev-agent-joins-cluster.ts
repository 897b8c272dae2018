/** GM107: a `-dev` agent that joins a real cluster. */
import { msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { poolOf, wrongJoinFixes } from "../fixes/wrongJoin.ts";
import { crossingsFor } from "../joins/classify.ts";
import { agentName } from "../model/agent.ts";
import type { Rule } from "../rule.ts";

export const devAgentJoinsCluster: Rule = {
  code: "GM107",
  id: "dev-agent-joins-cluster",
  summary: msg`An agent started with -dev joins a real cluster as a server`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    for (const { agent, join, other = agent, barrier } of crossingsFor("dev-agent-joins-cluster", fleet)) {
      const noun = PRODUCTS[agent.product].clusterNoun;
      const cluster = t`the ${noun} of ${agentName(other)} (${fleet.describe(other.home)})`;
      const guard = barrier === "key" ? t`the gossip key` : t`the name of the ${noun}`;
      yield {
        at: join.at,
        severity: barrier === "none" ? "error" : "information",
        restsOn: [fleet.reaches(join, [other])],
        message:
          barrier === "none"
            ? t`This \`-dev\` agent is a server. Through \`${join.text}\` it joins ${cluster} and votes in its Raft. Remove the join.`
            : t`Through \`${join.text}\`, this \`-dev\` agent tries to join ${cluster}. Only ${guard} keeps it out. Remove the join.`,
        related: [{ at: other.home, message: t`an agent of the real cluster` }],
        ...wrongJoinFixes(join, poolOf(other, fleet), fleet),
      };
    }
  },
};
