/** GM104: two unconnected clusters with the same name. */
import { msg, t } from "../../base/message.ts";
import { clusterLocation, type Agent } from "../model/agent.ts";
import { addTo, flattened } from "../../base/collections.ts";
import { hasRaft, PRODUCTS } from "../../base/products.ts";
import type { Fleet } from "../model/fleet.ts";
import { haveDifferentKeys } from "../model/gossip.ts";
import { isLoopbackHost, isShortName } from "../model/host.ts";
import type { ConfigLane } from "../model/lane.ts";
import { areTwoEnvironments } from "../model/site.ts";
import type { Rule } from "../rule.ts";

export const datacenterNameReused: Rule = {
  code: "GM104",
  id: "datacenter-name-reused",
  summary: msg`Two separate clusters have the same datacenter name`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const clusters = clustersOf(fleet);
    for (const cluster of clusters) {
      const others = clusters.filter((other) => areAlike(cluster, other));
      const [first] = others;
      if (first === undefined) continue;

      const { product, name, server } = cluster;
      const at = clusterLocation(server);
      const isLocked = others.every((other) => haveDifferentKeys(server, other.server));
      yield {
        at,
        severity: isLocked ? "information" : "warning",
        message: t`The ${PRODUCTS[product].clusterNoun} name "${name}" is used by two separate clusters (${fleet.describe(at)}, ${fleet.describe(clusterLocation(first.server))}). ${PRODUCTS[product].name} merges them if one ever joins the other. Give each its own name.`,
        related: others.map((other) => ({
          at: clusterLocation(other.server),
          message: t`also called "${name}"`,
        })),
      };
    }
  },
};

/** A cluster of servers: lanes of one name that join each other, even across sites. */
interface NamedCluster {
  readonly product: Agent["product"];
  readonly name: string;
  readonly component: string;
  readonly sites: ReadonlySet<string>;
  readonly serverCount: number;
  /** Its first server. */
  readonly server: Agent;
}

function clustersOf({ lanes }: Fleet): NamedCluster[] {
  const byComponent = new Map<string, ConfigLane[]>();
  for (const lane of lanes.filter(({ product }) => hasRaft(product))) {
    addTo(byComponent, lane.component, lane);
  }
  return [...byComponent.values()].flatMap((parts) => {
    const [first] = parts;
    const servers = flattened(parts, (lane) => lane.servers);
    const [server] = parts.some((lane) => lane.agents.some(mayMeetOthers)) ? servers : [];
    const sites = new Set(parts.map(({ site }) => site));
    if (first === undefined || server === undefined) return [];
    const { product, name, component } = first;
    return [{ product, name, component, sites, serverCount: servers.length, server }];
  });
}

/**
 * Whether two separate clusters share a name and should be reported. Two environments must never share one. Examples
 * within one site often do, so those are reported only if their gossip keys differ.
 */
function areAlike(one: NamedCluster, other: NamedCluster): boolean {
  if (one.component === other.component || one.product !== other.product || one.name !== other.name)
    return false;
  if (![...one.sites].some((site) => other.sites.has(site)))
    return [...one.sites].every((here) => [...other.sites].every((there) => areTwoEnvironments(here, there)));
  const isFleet = one.serverCount > 1 || other.serverCount > 1;
  return isFleet && haveDifferentKeys(one.server, other.server);
}

/** An agent on loopback, or in its own Compose network, can't reach another cluster. */
function mayMeetOthers({ joins, addresses, nameScope }: Agent): boolean {
  const hasAddress = addresses.some(
    ({ host, isName, scope }) => !isName && scope === "" && !isLoopbackHost(host),
  );
  const joinsOthers = joins.some(({ target }) =>
    target.kind === "host"
      ? !isLoopbackHost(target.host) && !(nameScope !== "" && isShortName(target.host))
      : true,
  );
  return hasAddress || joinsOthers;
}
