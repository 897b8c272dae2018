/** GM102: one LAN seed for two datacenters. */
import { clusterNoun, clusterOf, isSpellingVariant, type Agent } from "../model/agent.ts";
import { addTo } from "../model/collections.ts";
import { seedOf } from "../model/contacts.ts";
import type { Fleet } from "../model/fleet.ts";
import { isAnsweredNearby, isLoopbackHost } from "../model/host.ts";
import type { Join } from "../model/join.ts";
import type { Rule } from "../rule.ts";

export const lanJoinSharedSeed: Rule = {
  code: "GM102",
  id: "lan-join-shared-seed",
  summary: "Agents of two datacenters have the same LAN join address",
  severity: "error",
  presets: ["recommended", "strict"],
  scope: "fleet",
  *check(fleet) {
    for (const uses of seedUses(fleet).values()) {
      // Thousands of agents may name the seed of their own cluster.
      if (uses.every(({ cluster }) => cluster === uses[0]?.cluster)) continue;
      for (const { join, agent, cluster } of uses) {
        // One file may start agents of both, such as a unit for all hosts: name a use in another file if there is one.
        const elsewhere = uses.filter((use) => use.cluster !== cluster && use.join.at.path !== join.at.path);
        const others = elsewhere.length > 0 ? elsewhere : uses.filter((use) => use.cluster !== cluster);
        const other = others.find((use) => !isSpellingVariant(use.cluster, cluster));
        if (other === undefined) continue;
        const noun = clusterNoun(agent.product);
        yield {
          at: join.at,
          message: `\`${join.text}\` is in the LAN join lists of ${noun} "${cluster}" here and of ${noun} "${other.cluster}" in ${fleet.describe(other.join.at)}. It belongs to only one of them. Remove it from the other.`,
          related: others.map((use) => ({
            at: use.join.at,
            message: `also a join address of ${noun} "${use.cluster}"`,
          })),
        };
      }
    }
  },
};

interface SeedUse {
  readonly join: Join;
  readonly agent: Agent;
  readonly cluster: string;
}

/** The uses of each seed, for seeds at which no file describes an agent. */
function seedUses(fleet: Fleet): Map<string, SeedUse[]> {
  const uses = new Map<string, SeedUse[]>();
  for (const agent of fleet.agents) {
    const cluster = clusterOf(agent);
    if (agent.isDev || cluster === undefined || agent.product === "memberlist") continue;
    for (const join of agent.joins) {
      const seed = seedOf(join, agent);
      if (seed === undefined || !isComparable(join, agent, fleet)) continue;
      const key = `${agent.product}|${agent.site}|${seed}`;
      addTo(uses, key, { join, agent, cluster });
    }
  }
  return uses;
}

/** Servers of Nomad's regions share one pool on purpose; their clients' lists are what must differ. */
function isComparable(join: Join, agent: Agent, fleet: Fleet): boolean {
  const { target, list } = join;
  if (target.kind !== "host" || list !== (agent.product === "nomad" ? "rpc" : "lan")) return false;
  if (isLoopbackHost(target.host) || isAnsweredNearby(target.host)) return false;
  if (fleet.settings.splitHorizonNames.some((name) => name.toLowerCase() === target.host)) return false;
  return fleet.ownersOf(join, agent).length === 0;
}
