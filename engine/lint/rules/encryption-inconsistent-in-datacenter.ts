/** GM402: agents of one pool with different gossip keys. */
import { majorityOf, memoize } from "../../base/collections.ts";
import { msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { copyKey } from "../fixes/edits.ts";
import { crossingsFor } from "../joins/classify.ts";
import { clusterLocation, gossips, type Agent } from "../model/agent.ts";
import type { Division } from "../model/clusters.ts";
import type { Fleet } from "../model/fleet.ts";
import type { SettingLocation, Location } from "../model/source.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const encryptionInconsistentInDatacenter: Rule = {
  code: "GM402",
  id: "encryption-inconsistent-in-datacenter",
  summary: msg`Agents of one LAN pool have different gossip keys, or only some have one`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const { clusters } = fleet;
    for (const agents of clusters.divisions.flatMap(poolsWithSeveralKeys)) {
      // One key would merge two complete clusters. `lan-join-second-cluster` reports the join between them.
      const isBetweenClusters = crossingsFor("lan-join-second-cluster", fleet).some(
        ({ agent, barrier }) => barrier === "key" && agents.includes(agent),
      );
      const pools = isBetweenClusters
        ? Map.groupBy(agents, (agent) => clusters.of(agent)).values()
        : [agents];
      for (const pool of pools) yield* reportsOf(pool, fleet);
    }
  },
};

/** Agents with a cluster name are one pool if they share a folder. Serf agents without one must join each other. */
const poolsWithSeveralKeys = memoize(({ components, joined }: Division): Agent[][] => {
  const agents = [...components.keys()].filter(({ isDev }) => !isDev);
  const pools = Map.groupBy(
    agents,
    (agent) => `${agent.site}|${(agent.cluster.kind === "unknown" ? joined : components).get(agent)}`,
  );
  return [...pools.values()].filter((pool) => new Set(usesOf(pool).map(({ identity }) => identity)).size > 1);
});

function* reportsOf(agents: readonly Agent[], fleet: Fleet): Iterable<RuleReport> {
  const uses = usesOf(agents);
  const majority = majorityOf(uses.map(({ identity }) => identity));
  for (const use of uses.filter(({ identity }) => identity !== majority)) {
    const other = uses.find(
      ({ identity }) => identity !== use.identity && identity === (majority ?? identity),
    );
    if (other === undefined) continue;

    const location = fleet.describe(other.at);
    const noun = PRODUCTS[agents[0]?.product ?? "consul"].clusterNoun;
    let differs = t`Gossip key differs from ${location} in the same ${noun}.`;
    if (use.setting === undefined)
      differs = t`Gossip key is missing here, but ${location} has one in the same ${noun}.`;
    else if (other.setting === undefined)
      differs = t`Gossip key is set here, but ${location} has none in the same ${noun}.`;

    yield {
      at: use.at,
      message: t`${differs} Agents with different keys can't gossip. Use one key.`,
      related: [
        {
          at: other.at,
          message: other.setting === undefined ? t`no key here` : t`key ${other.fingerprint}`,
        },
      ],
      ...(use.setting !== undefined && other.setting !== undefined && majority !== undefined
        ? {
            fix: {
              title: t`Use the key of the other agents`,
              edits: [copyKey(use.setting, other.setting, fleet)],
              isSafe: false,
            },
          }
        : {}),
    };
  }
}

interface KeyUse {
  /** `""`: no key. */
  readonly identity: string;
  readonly fingerprint: string;
  readonly setting: SettingLocation | undefined;
  readonly at: Location;
}

/**
 * The key of each agent in the pool. Unusable keys are left to `gossip-key-invalid`. A missing key counts only if the
 * agent's whole config is known.
 */
function usesOf(agents: readonly Agent[]): KeyUse[] {
  const members = agents.filter(gossips);
  const uses = members.flatMap((agent) => literalUse(agent) ?? []);
  const withoutKey = members.filter(
    ({ isClosed, key, hasKeyElsewhere }) => isClosed && key === undefined && !hasKeyElsewhere,
  );
  const isSure = members.some((agent) => agent.isClosed && literalUse(agent) !== undefined);
  if (!isSure) return uses;
  return [
    ...uses,
    ...withoutKey.map((agent) => ({
      identity: "",
      fingerprint: "",
      setting: undefined,
      at: clusterLocation(agent),
    })),
  ];
}

function literalUse({ key }: Agent): KeyUse | undefined {
  if (key?.kind !== "literal" || key.problem !== undefined) return undefined;
  return { identity: key.identity, fingerprint: key.fingerprint, setting: key.setting, at: key.setting.at };
}
