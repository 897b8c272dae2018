/** GM801: one mDNS name in two Serf clusters. */
import { msg, t } from "../../base/message.ts";
import { isSerf, type Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { isPlaceholderName } from "../model/placeholder.ts";
import { areTwoEnvironments } from "../model/site.ts";
import { known, type Known } from "../model/source.ts";
import type { Rule } from "../rule.ts";

const GENERIC = new Set(["serf", "cluster", "default", "test", "dev"]);

export const serfDiscoverShared: Rule = {
  code: "GM801",
  id: "serf-discover-shared",
  summary: msg`Different Serf clusters have the same mDNS name`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const uses = usesOf(fleet);
    for (const use of uses) {
      const rival = uses.find((candidate) => clash(use, candidate));
      const joined = joinedElsewhere(use, fleet);
      const { value: name, at } = use.discover;

      if (rival !== undefined) {
        yield {
          at,
          message: t`mDNS name "${name}" is also used by ${describe(rival.agent)} (${fleet.describe(rival.discover.at)}). Agents with one mDNS name merge if they are on the same network. Give each cluster its own name.`,
          related: [{ at: rival.discover.at, message: describe(rival.agent) }],
        };
      } else if (joined !== undefined) {
        yield {
          at,
          message: t`This agent also joins ${describe(joined)} (${fleet.describe(joined.home)}), so all agents with mDNS name "${name}" merge with it. Remove that join.`,
          related: [{ at: joined.home, message: describe(joined) }],
        };
      } else if (
        GENERIC.has(name.toLowerCase()) &&
        use.agent.key === undefined &&
        !use.agent.hasKeyElsewhere
      ) {
        yield {
          at,
          severity: "information",
          message: t`mDNS name "${name}" is a common one, and no gossip key is set. Another Serf cluster with that name on the same network merges with this one. Use the name of your cluster.`,
        };
      }
    }
  },
};

interface Use {
  readonly agent: Agent;
  readonly discover: Known<string>;
}

function usesOf({ index }: Fleet): Use[] {
  return index.filter(isSerf).flatMap((agent) => {
    const discover = agent.settings.scalar("discover");
    if (discover?.known !== true || discover.value === "" || agent.isDev) return [];
    if (isPlaceholderName(String(discover.value))) return [];
    return [{ agent, discover: { ...discover, value: String(discover.value) } }];
  });
}

function clash(one: Use, other: Use): boolean {
  if (one.agent === other.agent || one.discover.value !== other.discover.value) return false;
  const { cluster, key, site } = one.agent;
  const { cluster: otherCluster, key: otherKey, site: otherSite } = other.agent;
  const namesDiffer =
    cluster.kind !== "unknown" && otherCluster.kind !== "unknown" && cluster.name !== otherCluster.name;
  if (namesDiffer || areTwoEnvironments(site, otherSite)) return true;
  return key?.kind === "literal" && otherKey?.kind === "literal" && key.identity !== otherKey.identity;
}

/** An agent of another cluster that this one joins by address. */
function joinedElsewhere({ agent }: Use, fleet: Fleet): Agent | undefined {
  const { cluster } = agent;
  if (cluster.kind === "unknown") return undefined;
  for (const join of agent.joins) {
    const owner = fleet
      .ownersOf(join, agent)
      .find(
        ({ product, cluster: other }) =>
          product === "serf" && other.kind !== "unknown" && other.name !== cluster.name,
      );
    if (owner !== undefined) return owner;
  }
  return undefined;
}

function describe({ cluster, nodeName, files }: Agent): string {
  if (cluster.kind !== "unknown") return t`cluster "${cluster.name}"`;
  return known(nodeName) ?? files[0] ?? t`another agent`;
}
