/** GM105: a LAN join that links two clusters with no other barrier between them. */
import { listed, msg, t, type Message } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { expectedServers, agentName, clusterOf, type Agent } from "../model/agent.ts";
import type { Crossing } from "../model/clusters.ts";
import type { Fleet } from "../model/fleet.ts";
import { acceptsJoin } from "../model/gossip.ts";
import { areTwoEnvironments } from "../model/site.ts";
import { wrongJoinFixes } from "../fixes/wrongJoin.ts";
import type { Rule } from "../rule.ts";

export const lanJoinSecondCluster: Rule = {
  code: "GM105",
  id: "lan-join-second-cluster",
  summary: msg`A LAN join address merges two clusters with the same name, or without one`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    for (const crossing of fleet.clusters.crossings) {
      const { agent, join, other } = crossing;
      if (!isInScope(crossing)) continue;

      const own = serversInClusterOf(agent, fleet);
      const theirs = serversInClusterOf(other, fleet);
      const isSure = isCertain(crossing);

      const name = clusterOf(other);
      const count = theirs.length;
      const called = name === undefined ? t`another cluster` : t`another cluster called "${name}"`;
      // No setting shows whether two servers that elect themselves were meant to be one cluster.
      const advice =
        agent.isServer === true
          ? t`Remove this address. If they are meant to be one cluster, set \`bootstrap_expect\` to the number of servers instead, before their first start.`
          : t`Remove this address.`;

      yield {
        at: join.at,
        severity: isSure ? "error" : "warning",
        message: isSure
          ? t`\`${join.text}\` belongs to ${called}: ${namesOf(theirs)} ${count}{forms|form} a cluster without ${namesOf(own)}. Joining it merges the two. ${advice}`
          : t`\`${join.text}\` seems to belong to ${called}: ${namesOf(theirs)} ${count}{forms|form} a cluster without ${namesOf(own)}. If these are two clusters, this address merges them, so remove it.`,
        related: theirs.map(({ home }) => ({
          at: home,
          message: hasRaft(agent.product) ? t`a server of the other cluster` : t`an agent of the other pool`,
        })),
        ...wrongJoinFixes(join, theirs, fleet),
      };
    }
  },
};

/** Other rules report joins between two environments or two names, and those of `-dev` agents. */
function isInScope({ agent, other }: Crossing): boolean {
  if (agent.isDev || other.isDev || agent.product === "memberlist" || !acceptsJoin(other, agent))
    return false;
  return clusterOf(agent) === clusterOf(other) && !areTwoEnvironments(agent.site, other.site);
}

/**
 * Whether the join is certainly a mistake. True for a client, and for two self-bootstrapping servers. False for servers
 * that expect others (they may be replacements) and for Serf (only folders tell its pools apart).
 */
function isCertain({ agent, other }: Crossing): boolean {
  if (!hasRaft(agent.product)) return false;
  return agent.isServer === false || (expectedServers(agent) === 1 && expectedServers(other) === 1);
}

/** Serf has no roles, so `readAgent` marks every Serf agent as a server. */
function serversInClusterOf(agent: Agent, fleet: Fleet): readonly Agent[] {
  return fleet.clusters.of(agent).agents.filter(({ isServer }) => isServer === true);
}

function namesOf(agents: readonly Agent[]): Message {
  return agents.length === 0 ? msg`the others` : listed(agents.map(agentName));
}
