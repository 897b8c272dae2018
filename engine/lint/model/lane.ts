/** A lane: the agents and files that are meant to be one gossip pool. */
import { folderOf } from "../fileNames.ts";
import type { Agent, GossipProduct } from "./agent.ts";
import type { Division } from "./clusters.ts";
import { addTo, flattened, memoize, UnionFind } from "../../base/collections.ts";
import { federationListOf, hasRaft } from "../../base/products.ts";
import { seedOf, type Contacts } from "./contacts.ts";
import type { FleetSettings } from "./facts.ts";
import type { Join } from "./join.ts";
import { known } from "./source.ts";

export interface ConfigLane {
  /** Stable while product, cluster name, site and first agent stay the same. */
  readonly id: string;
  readonly product: GossipProduct;
  /** Datacenter, region, tag or label. */
  readonly name: string;
  readonly site: string;
  /** An id shared by lanes with one name that join each other across sites. */
  readonly component: string;
  /** In path order, without `-dev` agents. */
  readonly agents: readonly Agent[];
  readonly servers: readonly Agent[];
  /** The addresses that its agents join first. */
  readonly seeds: readonly Join[];
}

/** Raft works best with seven servers at most, so this many show what a cluster's servers agree on. */
export const SERVERS_MAX = 9;

/** The lanes formed by the agents with one cluster name. */
export const lanesOf = memoize(({ components }: Division): readonly ConfigLane[] => {
  const groups = new Map<string, Agent[]>();
  for (const [agent, component] of components)
    if (!agent.isDev) addTo(groups, `${component}|${agent.site}`, agent);
  return [...groups.values()].flatMap((group) => laneOf(group, components) ?? []);
});

function laneOf(agents: readonly Agent[], components: Division["components"]): ConfigLane | undefined {
  const [first] = agents;
  if (first === undefined || first.cluster.kind === "unknown") return undefined;
  const { product, site, cluster } = first;
  return {
    id: `${product}|${cluster.name}|${site}|${first.id}`,
    product,
    name: cluster.name,
    site,
    component: components.get(first) ?? first.id,
    agents,
    servers: agents.filter(({ isServer }) => isServer === true),
    seeds: flattened(agents, ({ joins }) => joins).filter(({ list }) => list !== "wan"),
  };
}

/**
 * Which lanes are WAN-joined, or meant to be: by WAN join addresses, shared WAN seeds and selectors, mesh
 * gateways, an equal primary datacenter, or because the operator says so. Federated lanes share a gossip key;
 * others must not.
 */
export class Federation {
  private readonly index: ReadonlyMap<ConfigLane, number>;
  private readonly links: UnionFind;

  constructor(
    lanes: readonly ConfigLane[],
    laneOf: (agent: Agent) => ConfigLane | undefined,
    contacts: Contacts,
    settings: FleetSettings,
  ) {
    this.index = new Map(lanes.map((lane, index) => [lane, index]));
    this.links = new UnionFind(lanes.length);
    for (const lane of lanes) {
      for (const owner of wanJoinsOf(lane).flatMap(({ join, agent }) => contacts.federatedBy(join, agent))) {
        const other = laneOf(owner);
        if (other !== undefined) this.join(lane, other);
      }
      for (const primary of primariesOf(lane, lanes)) this.join(lane, primary);
    }
    const primaries = new Set(lanes.flatMap(primaryNames));
    this.joinAlike(lanes, (lane) => federationKeys(lane, primaries));
    this.joinAlike(lanes, (lane) => groupsOf(lane, settings));
  }

  federates(one: ConfigLane, other: ConfigLane): boolean {
    const a = this.index.get(one);
    const b = this.index.get(other);
    return a !== undefined && b !== undefined && this.links.find(a) === this.links.find(b);
  }

  private join(one: ConfigLane, other: ConfigLane): void {
    const a = this.index.get(one);
    const b = this.index.get(other);
    if (a !== undefined && b !== undefined && one.product === other.product) this.links.join(a, b);
  }

  private joinAlike(lanes: readonly ConfigLane[], keysOf: (lane: ConfigLane) => Iterable<string>): void {
    const seen = new Map<string, ConfigLane>();
    for (const lane of lanes) {
      for (const key of keysOf(lane)) {
        const other = seen.get(`${lane.product} ${key}`);
        if (other === undefined) seen.set(`${lane.product} ${key}`, lane);
        else this.join(lane, other);
      }
    }
  }
}

const wanJoinsOf = memoize(({ product, agents }: ConfigLane) => {
  const list = federationListOf(product);
  return flattened(agents, (agent) =>
    agent.joins.filter((join) => join.list === list).map((join) => ({ join, agent })),
  );
});

/**
 * Keys that federated lanes have in common: a WAN seed or selector, or mesh gateways with the same primary.
 */
function federationKeys(lane: ConfigLane, primaries: ReadonlySet<string>): string[] {
  if (!hasRaft(lane.product)) return [];
  const seeds = wanJoinsOf(lane).flatMap(({ join, agent }) => seedOf(join, agent) ?? []);
  const centre = primaryNames(lane)[0] ?? (primaries.has(lane.name) ? lane.name : "");
  return lane.product === "consul" && hasMeshGateways(lane) ? [...seeds, `mesh gateways ${centre}`] : seeds;
}

export const hasMeshGateways = memoize(({ agents }: Pick<ConfigLane, "agents">): boolean =>
  agents.some(
    ({ settings }) => known(settings.scalar("connect.enable_mesh_gateway_wan_federation")) === true,
  ),
);

const primaryNames = memoize(({ servers }: ConfigLane): readonly string[] => [
  ...new Set(servers.flatMap(({ primary }) => known(primary)?.toLowerCase() ?? [])),
]);

/**
 * The lanes that this lane's servers name as primary. If several clusters have that name, those in the same
 * folder.
 */
function primariesOf(lane: ConfigLane, lanes: readonly ConfigLane[]): readonly ConfigLane[] {
  return primaryNames(lane).flatMap((name) => {
    const sameName = lanes.filter((other) => other.product === lane.product && other.name === name);
    // Clients that no file connects to their servers aren't a separate cluster.
    const withServers = sameName.filter(({ servers }) => servers.length > 0);
    const clusters = withServers.length > 0 ? withServers : sameName;
    const inSameSite = clusters.filter(({ site }) => site === lane.site);
    const candidates = inSameSite.length > 0 ? inSameSite : clusters;
    if (new Set(candidates.map(({ component }) => component)).size < 2) return candidates;
    const folders = foldersOf(lane);
    return candidates.filter((other) => [...foldersOf(other)].some((folder) => folders.has(folder)));
  });
}

function foldersOf({ agents }: ConfigLane): ReadonlySet<string> {
  return new Set(agents.map(({ home: { path } }) => folderOf(path)));
}

function groupsOf(lane: ConfigLane, { federations }: FleetSettings): string[] {
  return federations.flatMap((group, index) =>
    group.some((name) => name.toLowerCase() === lane.name.toLowerCase()) ? [String(index)] : [],
  );
}
