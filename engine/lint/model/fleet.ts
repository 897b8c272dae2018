/**
 * The model of a whole workspace: its agents, the lanes that they form, and which agent has which address.
 */
import { clusterOf, type Agent } from "./agent.ts";
import { FleetClusters } from "./clusters.ts";
import { Contacts, Ownership } from "./contacts.ts";
import type { FleetSettings, HeadlessService, LabelledPods, NameRecord, Rejoin } from "./facts.ts";
import { HOST_ADDRESS_PREFIX, isLoopbackHost, isShortName } from "./host.ts";
import type { Join } from "./join.ts";
import { Federation, lanesOf, type ConfigLane } from "./lane.ts";
import { ListIndex } from "./listIndex.ts";
import type { Relation } from "./relation.ts";
import { environmentWord } from "./site.ts";
import { known, type SourceText, type Location } from "./source.ts";

export interface Fleet {
  /** In the order of their first files' paths; includes `-dev` agents. */
  readonly agents: readonly Agent[];
  /** Fleet-wide rules select their agents here, so that they don't scan all agents after each edit. */
  readonly index: ListIndex<Agent>;
  /** Agents whose cluster has a name, grouped by product, name and site, then by their joins. */
  readonly lanes: readonly ConfigLane[];
  /** Which agents are meant to be one cluster, and which joins lead from one to another. */
  readonly clusters: FleetClusters;
  readonly contacts: Contacts;
  readonly settings: FleetSettings;
  /** The Kubernetes services by whose names memberlist finds its members. */
  readonly headlessServices: readonly HeadlessService[];
  readonly labelledPods: readonly LabelledPods[];
  /** The members that agents rejoin at startup, from the Serf snapshots in the workspace. */
  readonly rejoins: readonly Rejoin[];
  /** The folders that have a Vagrantfile, each with its trailing slash. */
  readonly vagrantFolders: readonly string[];
  /** Names and addresses from hosts files and inventories. */
  readonly records: readonly NameRecord[];
  laneOf(agent: Agent): ConfigLane | undefined;
  /** The agents at the join's address, perhaps the joiner itself; empty if no file describes one. */
  ownersOf(join: Join, joiner: Agent): readonly Agent[];
  /** Like `ownersOf`, but per machine, because a name may have several addresses. */
  machinesOf(join: Join, joiner: Agent): readonly (readonly Agent[])[];
  /** How sure it is that these agents are at the join's address. */
  reaches(join: Join, owners: readonly Agent[]): Relation;
  /**
   * Whether the two lanes are WAN-joined, directly or through others, or federated by `settings.federations`.
   */
  federates(one: ConfigLane, other: ConfigLane): boolean;
  /** A path as the user can open it. */
  shownPath(path: string): string;
  /** A location for a message, such as `dc1/server.hcl:4`. */
  describe(where: Location): string;
  /** The text at a location, for a fix that copies it. */
  textAt(where: Location): string;
  /** The whole text of a file, for a fix that depends on what surrounds a value. */
  text(path: string): string;
}

export interface FleetParts {
  readonly agents: readonly Agent[];
  readonly records: readonly NameRecord[];
  readonly headlessServices: Fleet["headlessServices"];
  readonly labelledPods: Fleet["labelledPods"];
  readonly rejoins: Fleet["rejoins"];
  readonly vagrantFolders: Fleet["vagrantFolders"];
  readonly settings: FleetSettings;
  readonly shownPath: (path: string) => string;
  readonly source: (path: string) => SourceText | undefined;
}

/** Reuses unchanged parts of `before`, which must have the same settings. */
export function buildFleet(parts: FleetParts, before?: Fleet): Fleet {
  const { agents, records, settings, source, headlessServices, labelledPods } = parts;
  const index = new ListIndex(agents, before?.index);
  const ownership = new Ownership(index, records, settings.resolved);
  const contacts = new Contacts(index, ownership, settings, before?.contacts);
  const clusters = new FleetClusters(index, contacts, ownership, before?.clusters);

  const lanes = index.sorted(clusters.divisions.flatMap(lanesOf), (lane) => lane.agents[0]);
  const laneByAgent = new Map<Agent, ConfigLane>();
  for (const lane of lanes) for (const agent of lane.agents) laneByAgent.set(agent, lane);
  const laneOf = (agent: Agent): ConfigLane | undefined => laneByAgent.get(agent);
  const federation = new Federation(lanes, laneOf, contacts, settings);

  const lineOf = ({ path, span }: Location): number => source(path)?.position(span.start).line ?? 1;
  return {
    agents,
    index,
    lanes,
    settings,
    headlessServices,
    labelledPods,
    rejoins: parts.rejoins,
    vagrantFolders: parts.vagrantFolders,
    records,
    clusters,
    contacts,
    laneOf,
    ownersOf: (join, joiner) => ownership.ownersOf(join, joiner),
    machinesOf: (join, joiner) => ownership.machinesOf(join, joiner),
    reaches: (join, owners) => ownership.certaintyOf(join, owners),
    federates: (one, other) => federation.federates(one, other),
    shownPath: parts.shownPath,
    describe: (where) => `${parts.shownPath(where.path)}:${lineOf(where)}`,
    text: (path) => source(path)?.text ?? "",
    textAt: ({ path, span }) => source(path)?.slice(span) ?? "",
  };
}

/**
 * Agents of the same product, cluster name and environment, the agent itself included; empty where its name
 * is unknown.
 */
export function agentsOfDatacenter(agent: Agent, fleet: Fleet): readonly Agent[] {
  const key = datacenterKey(agent);
  return key === undefined ? [] : fleet.index.withKey(datacenterKeys, key);
}

/** The names of all clusters in the lane's federation, in quotes. They need one gossip key. */
export function federatedNames(lane: ConfigLane | undefined, fleet: Fleet): string[] {
  const lanes = fleet.lanes.filter((other) => lane !== undefined && fleet.federates(lane, other));
  return [...new Set(lanes.map(({ name }) => `"${name}"`))];
}

/** Equal for agents of one datacenter and environment; undefined where the agent's is unknown. */
export function datacenterKey({ product, site, cluster }: Agent): string | undefined {
  return cluster.kind === "unknown" ? undefined : [product, site, cluster.name].join("\n");
}

/** Whether all `others` are in the agent's datacenter; undefined if a name is unknown, or only some are. */
export function areInDatacenterOf(agent: Agent, others: readonly Agent[]): boolean | undefined {
  const [own, ...names] = [agent, ...others].map(clusterOf);
  if (own === undefined || names.length === 0 || names.includes(undefined)) return undefined;
  if (names.every((name) => name === own)) return true;
  return names.includes(own) ? undefined : false;
}

function datacenterKeys(agent: Agent): string[] {
  const key = agent.isDev ? undefined : datacenterKey(agent);
  return key === undefined ? [] : [key];
}

/**
 * Endings that mean something inside one cluster only: Kubernetes, Consul's own DNS, and what never resolves.
 */
const LOCAL_ENDING = /\.(?:svc|cluster\.local|consul|internal|local|invalid|localhost)$/;

/** Names in join lists, without repetition, in the order of their agents. */
export function resolvableNames(fleet: Fleet): readonly string[] {
  const names = new Set<string>();
  for (const agent of fleet.agents) {
    for (const join of agent.joins) {
      if (join.target.kind !== "host" || !join.target.isName) continue;
      const { host } = join.target;
      if (isShortName(host) || LOCAL_ENDING.test(host) || /\.svc\./.test(host) || isLoopbackHost(host))
        continue;
      if (!host.startsWith(HOST_ADDRESS_PREFIX) && fleet.ownersOf(join, agent).length === 0) names.add(host);
    }
  }
  return [...names];
}

/**
 * Whether a WAN join between the two would connect, say, staging and production, and nothing says that this
 * is meant.
 */
export function isStrayWanJoin(one: Agent, other: Agent, fleet: Fleet): boolean {
  const word = environmentWord(one.site);
  const otherWord = environmentWord(other.site);
  if (word === undefined || otherWord === undefined || word === otherWord) return false;
  if (areDeclaredFederated(one, other, fleet)) return false;
  const primary = primaryOf(one);
  const otherPrimary = primaryOf(other);
  return primary !== undefined && otherPrimary !== undefined && primary !== otherPrimary;
}

/** Whether `federations` in lanekeeper.yaml lists both clusters together. */
export function areDeclaredFederated(one: Agent, other: Agent, { settings }: Fleet): boolean {
  const names = [one, other].map((agent) => clusterOf(agent)?.toLowerCase());
  return settings.federations.some((group) =>
    names.every((name) => group.some((each) => each.toLowerCase() === name)),
  );
}

function primaryOf(agent: Agent): string | undefined {
  return agent.primary === undefined ? clusterOf(agent) : known(agent.primary)?.toLowerCase();
}
