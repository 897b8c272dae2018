/** GM102: one LAN seed for two datacenters. */
import { msg, t } from "../../base/message.ts";
import { clusterOf, isSpellingVariant, type Agent } from "../model/agent.ts";
import { memoize, addTo } from "../../base/collections.ts";
import { PRODUCTS } from "../../base/products.ts";
import { seedOf } from "../model/contacts.ts";
import type { NameRecord } from "../model/facts.ts";
import type { Fleet } from "../model/fleet.ts";
import { isAnsweredNearby, isLoopbackHost } from "../model/host.ts";
import type { Join } from "../model/join.ts";
import { siteOf } from "../model/site.ts";
import { wrongJoinFixes } from "../fixes/wrongJoin.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const lanJoinSharedSeed: Rule = {
  code: "GM102",
  id: "lan-join-shared-seed",
  summary: msg`Agents of two datacenters have the same LAN join address`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    yield* acrossInventories(fleet);

    for (const uses of seedUses(fleet).values()) {
      if (uses.every(({ cluster }) => cluster === uses[0]?.cluster)) continue;
      for (const { join, agent, cluster } of uses) {
        // Prefer to cite another file: one file, such as a unit for all hosts, may start agents of both clusters.
        const elsewhere = uses.filter((use) => use.cluster !== cluster && use.join.at.path !== join.at.path);
        const others = elsewhere.length > 0 ? elsewhere : uses.filter((use) => use.cluster !== cluster);
        const other = others.find((use) => !isSpellingVariant(use.cluster, cluster));
        if (other === undefined) continue;

        const noun = PRODUCTS[agent.product].clusterNoun;
        yield {
          at: join.at,
          message: t`\`${join.text}\` is in the LAN join lists of ${noun} "${cluster}" here and of ${noun} "${other.cluster}" in ${fleet.describe(other.join.at)}. It belongs to only one of them. Remove it where it doesn't belong.`,
          related: others.map((use) => ({
            at: use.join.at,
            message: t`also a join address of ${noun} "${use.cluster}"`,
          })),
          ...wrongJoinFixes(
            join,
            others.map((use) => use.agent),
            fleet,
          ),
        };
      }
    }
  },
};

/**
 * Reports joins to a machine in another environment's inventory. Environments may reuse addresses, so an address counts
 * only if a single inventory lists it.
 */
function* acrossInventories(fleet: Fleet): Iterable<RuleReport> {
  if (fleet.records.length === 0) return;

  const records = new Map<string, NameRecord[]>();
  for (const record of fleet.records) for (const key of [record.name, record.ip]) addTo(records, key, record);
  const siteOfRecord = ({ at }: NameRecord): string => siteOf(at.path, new Set());
  const sitesWithInventory = new Set(fleet.records.map(siteOfRecord));

  for (const agent of fleet.agents) {
    const own = clusterOf(agent);
    const hasInventory = agent.site !== "" && sitesWithInventory.has(agent.site);
    if (!hasInventory || own === undefined || agent.product === "memberlist") continue;

    for (const join of agent.joins) {
      if (join.target.kind !== "host" || !isComparable(join, agent, fleet)) continue;
      const { host, isName } = join.target;
      const [record, ...more] = records.get(host) ?? [];
      if (record === undefined || more.some(({ ip }) => ip !== record.ip)) continue;
      // A name that only another inventory has may mean something else here.
      if (isName && [record, ...more].every((each) => siteOfRecord(each) !== "")) continue;

      const sitesOfIp = records.get(record.ip)?.map(siteOfRecord);
      const [site, ...others] = new Set(sitesOfIp?.filter((each) => each !== ""));
      if (site === undefined || site === agent.site || others.length > 0) continue;

      const clustersThere = fleet.lanes
        .filter((lane) => lane.site === site && lane.product === agent.product)
        .map(({ name }) => name);
      if (clustersThere.length === 0 || clustersThere.includes(own)) continue;

      const noun = PRODUCTS[agent.product].clusterNoun;
      yield {
        at: join.at,
        message: t`\`${join.text}\` is a machine of ${site} (${fleet.describe(record.at)}), but ${noun} "${own}" of ${agent.site} joins it. Give each ${noun} its own join addresses.`,
        related: [{ at: record.at, message: t`a machine of ${site}` }],
      };
      break;
    }
  }
}

interface SeedUse {
  readonly join: Join;
  readonly agent: Agent;
  readonly cluster: string;
}

/** The uses of each seed, for seeds at which no file describes an agent. */
function seedUses(fleet: Fleet): Map<string, SeedUse[]> {
  const uses = new Map<string, SeedUse[]>();
  for (const agent of fleet.index.sharing(seedKeys, areOfSeveralClusters))
    for (const [seedKey, use] of usesOf(agent))
      if (isComparable(use.join, agent, fleet)) addTo(uses, seedKey, use);
  return uses;
}

function usesOf(agent: Agent): (readonly [seedKey: string, SeedUse])[] {
  const cluster = clusterOf(agent);
  if (agent.isDev || cluster === undefined || agent.product === "memberlist") return [];
  return agent.joins.flatMap((join) => {
    const seed = join.list === "wan" ? undefined : seedOf(join, agent);
    return seed === undefined ? [] : [[`${agent.product}|${agent.site}|${seed}`, { join, agent, cluster }]];
  });
}

function seedKeys(agent: Agent): string[] {
  return usesOf(agent).map(([seedKey]) => seedKey);
}

const areOfSeveralClusters = memoize((agents: readonly Agent[]) => new Set(agents.map(clusterOf)).size > 1);

/** Servers of Nomad's regions share one pool on purpose, so only the clients' lists are compared. */
function isComparable(join: Join, agent: Agent, fleet: Fleet): boolean {
  const { target, list } = join;
  if (target.kind !== "host" || list !== (PRODUCTS[agent.product].onlyServersGossip ? "rpc" : "lan"))
    return false;
  if (isLoopbackHost(target.host) || isAnsweredNearby(target.host)) return false;
  if (fleet.settings.splitHorizonNames.some((name) => name.toLowerCase() === target.host)) return false;
  return fleet.ownersOf(join, agent).length === 0;
}
