/** GM105: a LAN join that links two clusters with no other barrier between them. */
import { listed, msg, t, type Message } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { wrongJoinFixes } from "../fixes/wrongJoin.ts";
import { crossingsFor } from "../joins/classify.ts";
import type { Crossing } from "../joins/crossing.ts";
import { agentName, expectedServers, type Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Rule } from "../rule.ts";

export const lanJoinSecondCluster: Rule = {
  code: "GM105",
  id: "lan-join-second-cluster",
  summary: msg`A LAN join address merges two clusters with the same name, or without one`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    for (const crossing of crossingsFor("lan-join-second-cluster", fleet)) {
      const { agent, join, other = agent, name } = crossing;
      const own = serversInClusterOf(agent, fleet);
      const theirs = serversInClusterOf(other, fleet);
      const isSure = isCertain(crossing);

      const called = name === undefined ? t`another cluster` : t`another cluster called "${name}"`;
      const reason = t`${namesOf(theirs)} ${theirs.length}{forms|form} a cluster without ${namesOf(own)}`;
      yield {
        at: join.at,
        severity: isSure ? "error" : "warning",
        message: isSure
          ? t`\`${join.text}\` belongs to ${called}: ${reason}. ${adviceFor(crossing)}`
          : t`\`${join.text}\` seems to belong to ${called}: ${reason}. ${adviceFor(crossing)}`,
        related: theirs.map(({ home }) => ({
          at: home,
          message: hasRaft(agent.product) ? t`a server of the other cluster` : t`an agent of the other pool`,
        })),
        ...wrongJoinFixes(join, theirs, fleet),
      };
    }
  },
};

function adviceFor(crossing: Crossing): string {
  const { agent, join, barrier } = crossing;
  if (barrier === "key")
    return t`Only the gossip key keeps them apart. If these are two clusters, remove this address. If they are one, give them one key.`;
  if (join.list === "rpc")
    return t`This client may run the jobs of that cluster. List only the servers of its own.`;
  if (!isCertain(crossing)) return t`If these are two clusters, this address merges them, so remove it.`;

  // No setting shows whether two servers that elect themselves were meant to be one cluster.
  return agent.isServer === true
    ? t`Joining it merges the two. Remove this address. If they are meant to be one cluster, set \`bootstrap_expect\` to the number of servers instead, before their first start.`
    : t`Joining it merges the two. Remove this address.`;
}

/**
 * Whether the join is certainly a mistake. True for a client, and for two self-bootstrapping servers. False for servers
 * that expect others (they may be replacements) and for Serf (only folders tell its pools apart).
 */
function isCertain({ agent, join, other = agent, barrier }: Crossing): boolean {
  if (!hasRaft(agent.product) || barrier !== "none" || join.list === "rpc") return false;
  return agent.isServer === false || (expectedServers(agent) === 1 && expectedServers(other) === 1);
}

/** Serf has no roles, so `readAgent` marks every Serf agent as a server. */
function serversInClusterOf(agent: Agent, fleet: Fleet): readonly Agent[] {
  return fleet.clusters.of(agent).agents.filter(({ isServer }) => isServer === true);
}

function namesOf(agents: readonly Agent[]): Message {
  return agents.length === 0 ? msg`the others` : listed(agents.map(agentName));
}
