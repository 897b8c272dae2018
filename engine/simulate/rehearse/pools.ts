/** Assigns each agent to the intended gossip pool of its cluster. Federated Nomad regions share one pool. */
import { series, t } from "../../base/message.ts";
import { agentName, clusterOf, type Agent, type GossipProduct } from "../../lint/model/agent.ts";
import type { AgentCluster } from "../../lint/model/clusters.ts";
import { addTo, UnionFind } from "../../base/collections.ts";
import { hasWanPool, PRODUCTS } from "../../base/products.ts";
import { isStrayWanJoin, type Fleet } from "../../lint/model/fleet.ts";
import { canGossipTogether } from "../../lint/model/gossip.ts";
import { areTwoSystems, systemName } from "../../lint/model/memberlistSystem.ts";
import { tagValue } from "../../protocol/serf/tags.ts";
import type { PlannedContact, PlannedPool, SimulatedMember } from "./plan.ts";

/** One WAN pool for all Consul servers; `splitWanPools` splits it later by who joins whom. */
export const WAN: PlannedPool = {
  id: "consul|wan",
  product: "consul",
  plane: "wan",
  get title() {
    return t`Consul WAN pool`;
  },
};

export class PlannedPools {
  private readonly byAgent = new Map<Agent, PlannedPool>();
  private readonly made = new Map<string, PlannedPool>();
  private readonly titles = new Set<string>();
  private regions: ReadonlyMap<AgentCluster, readonly AgentCluster[]> | undefined;

  constructor(private readonly fleet: Fleet) {
    for (const agent of fleet.agents) if (!this.byAgent.has(agent)) this.enter(agent);
  }

  /** The agent's LAN pool; for Nomad and memberlist its only pool. */
  of(agent: Agent): PlannedPool {
    return this.byAgent.get(agent) ?? this.alone(agent);
  }

  /** Whether files say where the agent belongs; if not, its contacts prove nothing. */
  isCertain(agent: Agent): boolean {
    return agent.product === "memberlist"
      ? agent.system !== "memberlist"
      : this.fleet.clusters.isNamed(agent);
  }

  /** The LAN pool of a network segment of the same datacenter. */
  segment(pool: PlannedPool, name: string): PlannedPool {
    return name === "" ? pool : this.make(`${pool.id}|${name}`, pool, t`${pool.title}, segment ${name}`);
  }

  /** A pool that is known only from a seed's name. */
  foreign(id: string, product: GossipProduct, title: string): PlannedPool {
    return this.make(id, { product, plane: "lan" }, title);
  }

  private enter(agent: Agent): void {
    if (agent.product === "memberlist") return void this.byAgent.set(agent, this.system(agent));
    const clusters = PRODUCTS[agent.product].onlyServersGossip
      ? this.federation(agent)
      : [this.fleet.clusters.of(agent)];
    const agents = clusters.flatMap((cluster) => cluster.agents);
    const pool = this.make(
      `${agent.product}|${agent.id}`,
      { product: agent.product, plane: "lan" },
      this.titleOf(agent),
    );
    for (const member of agents) this.byAgent.set(member, pool);
  }

  /**
   * A title of product, cluster name and environment, with the folder if that is needed to make it unique.
   */
  private titleOf(agent: Agent): string {
    const { product, site, isDev } = agent;
    const name = (isDev ? undefined : clusterOf(agent)) ?? agentName(agent);
    let pool = t`${PRODUCTS[product].name} pool of ${name}`;
    if (hasWanPool(product)) pool = t`${PRODUCTS[product].name} LAN pool of ${name}`;
    else if (PRODUCTS[product].onlyServersGossip && !isDev) pool = t`${PRODUCTS[product].name} pool`;
    const title = pool + inSite(site);
    const unique = this.titles.has(title) ? t`${title}, with ${agentName(agent)}` : title;
    this.titles.add(unique);
    return unique;
  }

  /**
   * The clusters that share a pool on purpose: Nomad regions that join each other, in one environment and
   * with compatible keys. Two clusters of the same region never do.
   */
  private federation(agent: Agent): readonly AgentCluster[] {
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

  /** The Nomad clusters that list each other's servers, or share a seed. */
  private joinedRegions(): ReadonlyMap<AgentCluster, readonly AgentCluster[]> {
    if (this.regions !== undefined) return this.regions;
    const { agents, clusters, contacts } = this.fleet;
    const regions = new Map<AgentCluster, AgentCluster[]>();
    for (const agent of agents.filter(({ product }) => PRODUCTS[product].onlyServersGossip))
      for (const contact of contacts.of(agent).filter(({ join }) => join.list === "lan"))
        for (const other of [...contact.owners, contacts.firstUser(contact, agent) ?? agent]) {
          addTo(regions, clusters.of(agent), clusters.of(other));
          addTo(regions, clusters.of(other), clusters.of(agent));
        }
    this.regions = regions;
    return regions;
  }

  /** Loki, Tempo and similar systems: one pool for each. */
  private system(agent: Agent): PlannedPool {
    if (agent.system === "memberlist") return this.alone(agent);
    const mate = [...this.byAgent].find(
      ([other]) => other.product === "memberlist" && !areTwoSystems(agent, other),
    );
    return (
      mate?.[1] ??
      this.make(
        `memberlist|${agent.id}`,
        { product: "memberlist", plane: "lan" },
        t`pool of ${systemName(agent)}`,
      )
    );
  }

  private alone(agent: Agent): PlannedPool {
    const title = t`${PRODUCTS[agent.product].name} pool of ${agentName(agent)}`;
    return this.make(`alone|${agent.id}`, { product: agent.product, plane: "lan" }, title);
  }

  private make(
    id: string,
    { product, plane }: Pick<PlannedPool, "product" | "plane">,
    title: string,
  ): PlannedPool {
    const before = this.made.get(id);
    if (before !== undefined) return before;
    const pool = { id, product, plane, title };
    this.made.set(id, pool);
    return pool;
  }
}

function areFederated(one: Agent, other: Agent): boolean {
  const isOnPurpose = one.site === other.site && clusterOf(one) !== clusterOf(other);
  return isOnPurpose && !one.isDev && !other.isDev && canGossipTogether(one, other);
}

export function inSite(site: string): string {
  return site === "" ? "" : ` (${site})`;
}

const NAMES_MAX = 3;

/** The same members and contacts, but each WAN member is in its real WAN pool. */
export function splitWanPools(
  members: readonly SimulatedMember[],
  contacts: readonly PlannedContact[],
  fleet: Fleet,
): { readonly members: readonly SimulatedMember[]; readonly contacts: readonly PlannedContact[] } {
  const wanMembers = members.filter(({ pool }) => pool.plane === "wan");
  const links = linksOf(wanMembers, members, contacts, fleet);
  const groups = new Map<number, SimulatedMember[]>();
  wanMembers.forEach((member, index) => addTo(groups, links.find(index), member));
  if (groups.size < 2) return { members, contacts };

  const moved = new Map<SimulatedMember, SimulatedMember>();
  for (const group of groups.values()) {
    const pool = poolOf(group);
    for (const member of group) moved.set(member, { ...member, pool });
  }

  const inPlace = (member: SimulatedMember): SimulatedMember => moved.get(member) ?? member;
  return {
    members: members.map(inPlace),
    contacts: contacts.map((contact) => ({
      ...contact,
      from: inPlace(contact.from),
      to: inPlace(contact.to),
    })),
  };
}

function linksOf(
  wanMembers: readonly SimulatedMember[],
  members: readonly SimulatedMember[],
  contacts: readonly PlannedContact[],
  fleet: Fleet,
): UnionFind {
  const links = new UnionFind(wanMembers.length);
  const index = new Map(wanMembers.map((member, at) => [member, at]));

  // Each simulated agent has a unique IP, so a WAN member's IP identifies its LAN pool.
  const lanPools = new Map(
    members.flatMap(({ pool, address }) => (pool.plane === "lan" ? [[address.ip, pool] as const] : [])),
  );
  const firstByLanPool = new Map<PlannedPool | undefined, number>();
  wanMembers.forEach(({ address }, at) => {
    const lan = lanPools.get(address.ip);
    const mate = firstByLanPool.get(lan);
    if (mate === undefined) firstByLanPool.set(lan, at);
    else links.join(mate, at);
  });

  for (const { from, to } of contacts) {
    const a = index.get(from);
    const b = index.get(to);
    if (a !== undefined && b !== undefined && !cannotBeFederated(from, to, lanPools, fleet)) links.join(a, b);
  }

  // Settings or a shared primary datacenter may show that two LAN pools are federated by hand.
  const onePerLanPool = [...firstByLanPool.values()];
  for (const one of onePerLanPool)
    for (const other of onePerLanPool)
      if (one < other && shareWanPool(wanMembers[one], wanMembers[other], fleet, lanPools))
        links.join(one, other);

  return links;
}

/** Two environments are not meant to be federated, and Consul would confuse two clusters of the same name. */
function cannotBeFederated(
  one: SimulatedMember,
  other: SimulatedMember,
  lanPools: ReadonlyMap<string, PlannedPool>,
  fleet: Fleet,
): boolean {
  if (one.agent !== undefined && other.agent !== undefined && isStrayWanJoin(one.agent, other.agent, fleet))
    return true;
  const isApart = lanPools.get(one.address.ip) !== lanPools.get(other.address.ip);
  return isApart && tagValue(one.tags, "dc") === tagValue(other.tags, "dc");
}

function shareWanPool(
  one: SimulatedMember | undefined,
  other: SimulatedMember | undefined,
  fleet: Fleet,
  lanPools: ReadonlyMap<string, PlannedPool>,
): boolean {
  if (one === undefined || other === undefined || cannotBeFederated(one, other, lanPools, fleet))
    return false;
  const a = one.agent && fleet.laneOf(one.agent);
  const b = other.agent && fleet.laneOf(other.agent);
  return a !== undefined && b !== undefined && fleet.federates(a, b);
}

function poolOf(group: readonly SimulatedMember[]): PlannedPool {
  const datacenters = [
    ...new Set(
      group.flatMap(({ tags, agent }) =>
        agent?.cluster.kind === "unknown" ? agentName(agent) : (tagValue(tags, "dc") ?? []),
      ),
    ),
  ];

  const [site = "", ...sites] = new Set(group.flatMap(({ agent }) => agent?.site ?? []));
  return {
    id: `consul|wan|${group[0]?.name ?? ""}`,
    product: "consul",
    plane: "wan",
    title: t`Consul WAN pool of ${series(datacenters, NAMES_MAX)}${sites.length === 0 ? inSite(site) : ""}`,
  };
}
