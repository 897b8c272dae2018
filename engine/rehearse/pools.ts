/** The gossip pool that each agent is meant to be in: its cluster's; for Nomad the one of all regions that join each other. */
import { agentName, clusterOf, type Agent, type Product } from "../lint/model/agent.ts";
import type { Cluster } from "../lint/model/clusters.ts";
import { addTo } from "../lint/model/collections.ts";
import type { Fleet } from "../lint/model/fleet.ts";
import { understandEachOther } from "../lint/model/gossipSeal.ts";
import { areTwoSystems, systemName } from "../lint/model/memberlistSystem.ts";
import type { Pool } from "./plan.ts";

/** Product names for people. */
export const PRODUCT_NAMES: Readonly<Record<Product, string>> = {
  consul: "Consul",
  nomad: "Nomad",
  serf: "Serf",
  memberlist: "memberlist",
};

/** One WAN pool for all Consul servers; `wanPools.ts` splits it later by who joins whom. */
export const WAN: Pool = { id: "consul|wan", product: "consul", plane: "wan", title: "Consul WAN pool" };

export class Pools {
  private readonly byAgent = new Map<Agent, Pool>();
  private readonly made = new Map<string, Pool>();
  private readonly titles = new Set<string>();
  private regions: ReadonlyMap<Cluster, readonly Cluster[]> | undefined;

  constructor(private readonly fleet: Fleet) {
    for (const agent of fleet.agents) if (!this.byAgent.has(agent)) this.enter(agent);
  }

  /** The agent's LAN pool; for Nomad and memberlist its only pool. */
  of(agent: Agent): Pool {
    return this.byAgent.get(agent) ?? this.alone(agent);
  }

  /** Whether files say where the agent belongs; if not, its contacts prove nothing. */
  isCertain(agent: Agent): boolean {
    return agent.product === "memberlist"
      ? agent.system !== "memberlist"
      : this.fleet.clusters.isNamed(agent);
  }

  /** The LAN pool of a network segment of the same datacenter. */
  segment(pool: Pool, name: string): Pool {
    return name === "" ? pool : this.make(`${pool.id}|${name}`, pool, `${pool.title}, segment ${name}`);
  }

  /** A pool that is known only from a seed's name. */
  foreign(id: string, product: Product, title: string): Pool {
    return this.make(id, { product, plane: "lan" }, title);
  }

  private enter(agent: Agent): void {
    if (agent.product === "memberlist") return void this.byAgent.set(agent, this.system(agent));
    const clusters = agent.product === "nomad" ? this.federation(agent) : [this.fleet.clusters.of(agent)];
    const agents = clusters.flatMap((cluster) => cluster.agents);
    const pool = this.make(
      `${agent.product}|${agent.id}`,
      { product: agent.product, plane: "lan" },
      this.titleOf(agent),
    );
    for (const member of agents) this.byAgent.set(member, pool);
  }

  /** The pool's product and the cluster's name and environment; its folder too where another pool has the same. */
  private titleOf(agent: Agent): string {
    const { product, site, isDev } = agent;
    const kind = `${PRODUCT_NAMES[product]}${product === "consul" ? " LAN" : ""} pool`;
    const name = isDev ? undefined : clusterOf(agent);
    const title =
      product === "nomad" && !isDev
        ? `${kind}${inSite(site)}`
        : `${kind} of ${name ?? agentName(agent)}${inSite(site)}`;
    const unique = this.titles.has(title) ? `${title}, with ${agentName(agent)}` : title;
    this.titles.add(unique);
    return unique;
  }

  /**
   * Nomad's servers of all regions that join each other share one pool on purpose, if they are of one environment and read
   * each other's gossip; but two clusters of one region do not.
   */
  private federation(agent: Agent): readonly Cluster[] {
    const { clusters } = this.fleet;
    const found = [clusters.of(agent)];
    for (const cluster of found)
      for (const other of this.joinedRegions().get(cluster) ?? []) {
        const [first] = other.agents;
        if (first === undefined || found.includes(other) || this.byAgent.has(first)) continue;
        const areMates = found.every(({ agents: [mate] }) => mate === undefined || areFederated(mate, first));
        if (areMates) found.push(other);
      }
    return found;
  }

  /** Which clusters of Nomad name each other's servers, or one seed. */
  private joinedRegions(): ReadonlyMap<Cluster, readonly Cluster[]> {
    if (this.regions !== undefined) return this.regions;
    const { agents, clusters, contacts } = this.fleet;
    const regions = new Map<Cluster, Cluster[]>();
    for (const agent of agents.filter(({ product }) => product === "nomad"))
      for (const contact of contacts.of(agent).filter(({ join }) => join.list === "lan"))
        for (const other of [...contact.owners, contacts.firstUser(contact, agent) ?? agent]) {
          addTo(regions, clusters.of(agent), clusters.of(other));
          addTo(regions, clusters.of(other), clusters.of(agent));
        }
    this.regions = regions;
    return regions;
  }

  /** Loki, Tempo and similar systems: one pool for each. */
  private system(agent: Agent): Pool {
    const mate = [...this.byAgent].find(
      ([other]) => other.product === "memberlist" && !areTwoSystems(agent, other),
    );
    if (agent.system === "memberlist") return this.alone(agent);
    return (
      mate?.[1] ??
      this.make(
        `memberlist|${agent.id}`,
        { product: "memberlist", plane: "lan" },
        `pool of ${systemName(agent)}`,
      )
    );
  }

  private alone(agent: Agent): Pool {
    const title = `${PRODUCT_NAMES[agent.product]} pool of ${agentName(agent)}`;
    return this.make(`alone|${agent.id}`, { product: agent.product, plane: "lan" }, title);
  }

  private make(id: string, { product, plane }: Pick<Pool, "product" | "plane">, title: string): Pool {
    const before = this.made.get(id);
    if (before !== undefined) return before;
    const pool = { id, product, plane, title };
    this.made.set(id, pool);
    return pool;
  }
}

function areFederated(one: Agent, other: Agent): boolean {
  const isOnPurpose = one.site === other.site && clusterOf(one) !== clusterOf(other);
  return isOnPurpose && !one.isDev && !other.isDev && understandEachOther(one, other);
}

export function inSite(site: string): string {
  return site === "" ? "" : ` (${site})`;
}
