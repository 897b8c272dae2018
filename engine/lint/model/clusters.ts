/**
 * Groups agents into the clusters that they are meant to form, so that rules can report joins between
 * clusters. Agents with the same cluster name that are connected by joins form one cluster, unless they are
 * in two environments, are two sets of servers that each elect their own leader, are Serf pools in separate
 * folders, or can't decrypt each other's gossip.
 */
import { folderOf } from "../fileNames.ts";
import { expectedServers, agentName, type Agent } from "./agent.ts";
import {
  addTo,
  areSame,
  stronglyConnectedComponents,
  flattened,
  memoize,
  UnionFind,
} from "../../base/collections.ts";
import { hasRaft } from "../../base/products.ts";
import { areOfSeveralSites, type Contacts, type JoinContact, type Ownership } from "./contacts.ts";
import { canGossipTogether } from "./gossip.ts";
import type { ListIndex } from "./listIndex.ts";
import { configFolderOf, type Relation } from "./relation.ts";
import { areTwoEnvironments } from "./site.ts";
import { known } from "./source.ts";

export interface AgentCluster {
  readonly agents: readonly Agent[];
}

interface GrowingCluster extends AgentCluster {
  readonly agents: Agent[];
  readonly division?: Division;
}

/** A connection between two agents with the same cluster name, given by their indexes. */
interface Edge {
  readonly ends: readonly [number, number];
  /** True if only a shared folder connects them. */
  readonly isByFolder: boolean;
}

/**
 * How the agents with one cluster name divide into clusters. The object is reused while the agents and their
 * contacts are unchanged.
 */
export interface Division {
  readonly contacts: readonly (readonly JoinContact[])[];
  readonly sets: readonly (readonly Agent[])[];
  /** The id of each agent's connected component, in the order of the agents. */
  readonly components: ReadonlyMap<Agent, string>;
  /** Like `components`, but counts only joins as connections, not shared folders. */
  readonly joined: ReadonlyMap<Agent, string>;
}

export class FleetClusters {
  private readonly byAgent = new Map<Agent, GrowingCluster>();
  private readonly byMembers = new Map<readonly Agent[], Division>();

  constructor(
    private readonly index: ListIndex<Agent>,
    private readonly contacts: Contacts,
    private readonly ownership: Ownership,
    before?: FleetClusters,
  ) {
    for (const members of index.groups(namesOf)) {
      const own = members.map((agent) => contacts.of(agent));
      const last = before?.byMembers.get(members);
      const isSame = last !== undefined && areSame(last.contacts, own);
      const division = isSame ? last : { contacts: own, ...this.divide(members) };
      this.byMembers.set(members, division);
      for (const agents of division.sets) {
        const cluster = { agents: [...agents], division };
        for (const agent of agents) this.byAgent.set(agent, cluster);
      }
    }
    this.assignFollowers(new Set(index.filter(isFollower)));
  }

  /** One division for each cluster name. */
  get divisions(): readonly Division[] {
    return [...this.byMembers.values()];
  }

  of(agent: Agent): AgentCluster {
    return this.byAgent.get(agent) ?? { agents: [agent] };
  }

  /** An id shared by agents with one cluster name that are connected, even across environments. */
  componentOf(agent: Agent): string {
    return this.byAgent.get(agent)?.division?.components.get(agent) ?? agent.id;
  }

  /** How certain it is that the two agents are connected. */
  relation(one: Agent, other: Agent): Relation {
    if (this.componentOf(one) !== this.componentOf(other)) return { certainty: "unknown" };
    const own = this.byAgent.get(one)?.division?.joined.get(one);
    const theirs = this.byAgent.get(other)?.division?.joined.get(other);
    return { certainty: own === theirs ? "certain" : "likely" };
  }

  /** Whether no file describes another server of its cluster. One file often serves them all. */
  isOnlyServer(server: Agent): boolean {
    return !this.of(server).agents.some((other) => other !== server && other.isServer);
  }

  /** Whether the agent's own files say which cluster it is in. */
  isNamed(agent: Agent): boolean {
    return !isFollower(agent);
  }

  /** Whether the agent's cluster works without any other: it has the servers that it expects, or in Serf several agents. */
  standsAlone(agent: Agent): boolean {
    return this.isComplete(this.of(agent));
  }

  private readonly isComplete = memoize((cluster: AgentCluster): boolean => {
    const { agents } = cluster;
    if (!agents.some(({ product }) => hasRaft(product))) return agents.length > 1;

    const servers = agents.filter(isElector);
    const expected = Math.max(0, ...servers.map(expectedServers));
    const ownSeeds = [...this.seedsOf(servers)].filter((seed) =>
      this.contacts.usersOf(seed).every((user) => this.of(user) === cluster),
    );
    return expected > 0 && servers.length + ownSeeds.length >= expected;
  });

  /** The agents of all clusters that join another cluster's agent, or share a seed with one. */
  withOutsideContacts(): Agent[] {
    const open = this.divisions.filter((division) => !this.isSelfContained(division));
    return [...open.flatMap(({ sets }) => sets.flat()), ...this.index.filter(isFollower)];
  }

  /** Whether no join leaves the division. A shortcut, because thousands of agents may share a seed. */
  private isSelfContained(division: Division): boolean {
    const { seeds, isClosed } = reachOf(division);
    const [first] = division.components.keys();
    const own = first && this.of(first);
    const isOwn = (seed: string): boolean =>
      this.contacts.usersOf(seed).every((user) => this.of(user) === own);
    return division.sets.length === 1 && isClosed && seeds.every(isOwn);
  }

  private divide(members: readonly Agent[]): Omit<Division, "contacts"> {
    const edges = this.edgesOf(members);
    const isNamed = members[0]?.cluster.kind !== "unknown";
    const inside = edges.filter(
      ({ ends: [a, b], isByFolder }) => !this.areSeparate(members[a], members[b]) && (isNamed || !isByFolder),
    );
    const links = linkEdges(members, inside);
    if (inside.length < edges.length) this.joinHalves(members, edges, links);

    const byAll = inside.length === edges.length ? links : linkEdges(members, edges);
    const joinEdges = edges.filter(({ isByFolder }) => !isByFolder);
    const byLists = linkEdges(members, joinEdges);

    const components = new Map<Agent, string>();
    const joined = new Map<Agent, string>();
    const groups = new Map<number, Agent[]>();
    const componentIds: string[] = [];
    members.forEach((agent, at) => {
      const root = byAll.find(at);
      const id = componentIds[root] ?? `${agent.id}|component`;
      componentIds[root] = id;
      components.set(agent, id);
      joined.set(agent, members[byLists.find(at)]?.id ?? "");
      addTo(groups, links.find(at), agent);
    });

    const sets = [...groups.values()].flatMap((group) => this.splitGroup(group));
    return { sets: withClientsAtHome(sets), components, joined };
  }

  private edgesOf(members: readonly Agent[]): readonly Edge[] {
    const index = new Map(members.map((agent, at) => [agent, at]));
    const first = new Map<string, Map<string, number>>();
    const firstJoiners = new Map<readonly Agent[], Agent>();
    const hasSeveralKeys = new Set(members.map(gossipKeyOf)).size > 1;
    const edges: Edge[] = [];

    const bind = (at: number, other: number, isByFolder: boolean): void => {
      const last = edges.at(-1);
      // Skip repeats: the seeds of one list usually connect an agent to the same other agent.
      if (last?.ends[0] !== at || last.ends[1] !== other) edges.push({ ends: [at, other], isByFolder });
    };

    // Connect agents with the same key to the first one of each environment, because edges between
    // environments may be dropped later.
    const connectByKey = (text: string, agent: Agent, at: number, isByFolder: boolean): void => {
      const bySite = first.get(text);
      if (bySite === undefined) return void first.set(text, new Map([[agent.site, at]]));
      for (const [site, other] of bySite)
        if (site === agent.site || !bySite.has(agent.site)) bind(at, other, isByFolder);
      if (!bySite.has(agent.site)) bySite.set(agent.site, at);
    };

    members.forEach((agent, at) => {
      for (const { owners, seed } of this.contacts.of(agent)) {
        // Skip the owners if an earlier agent already has edges to them: the shared seed links the two agents.
        const earlier = seed === undefined ? undefined : firstJoiners.get(owners);
        const isBound = earlier !== undefined && !this.areSeparate(agent, earlier);
        if (earlier === undefined && owners.length > 1) firstJoiners.set(owners, agent);
        for (const owner of isBound ? [] : owners) {
          const other = index.get(owner);
          if (other !== undefined) bind(at, other, false);
        }
        if (seed === undefined) continue;

        connectByKey(seed, agent, at, false);
        // If the first agent has a wrong gossip key, the others must still be connected with each other.
        if (hasSeveralKeys) connectByKey(`${seed} ${gossipKeyOf(agent)}`, agent, at, false);
      }

      const mdns = agent.product === "serf" ? known(agent.settings.scalar("discover")) : undefined;
      if (mdns !== undefined && mdns !== "") connectByKey(`mDNS ${String(mdns)}`, agent, at, false);
      connectByKey(folderKey(agent), agent, at, true);
    });

    return edges;
  }

  private areSeparate(one: Agent | undefined, other: Agent | undefined): boolean {
    if (one === undefined || other === undefined) return true;
    return (
      areTwoEnvironments(one.site, other.site) ||
      this.ownership.areIsolated(one.site, other.site) ||
      !canGossipTogether(one, other)
    );
  }

  /** Joins servers from two environments into one cluster if they can only elect a leader together. */
  private joinHalves(members: readonly Agent[], edges: readonly Edge[], links: UnionFind): void {
    const groups = new Map<number, Agent[]>();
    members.forEach((agent, at) => addTo(groups, links.find(at), agent));
    const lacking = new Set([...groups].flatMap(([root, group]) => (this.lacksServers(group) ? [root] : [])));
    const roots = new Map(members.map((agent, at) => [agent, links.find(at)]));
    for (const { ends } of edges) {
      const [one, other] = ends.map((at) => members[at]);
      if (one === undefined || other === undefined) continue;
      const isHalf = [one, other].some((agent) => lacking.has(roots.get(agent) ?? -1));
      if (isHalf && !this.ownership.areIsolated(one.site, other.site) && canGossipTogether(one, other))
        links.join(...ends);
    }
  }

  /**
   * Whether the group has fewer servers than it expects. Only known if each server has a literal address, and
   * so its own file.
   */
  private lacksServers(group: readonly Agent[]): boolean {
    const servers = group.filter(isElector);
    const expected = Math.max(0, ...servers.map(expectedServers));
    if (!servers.every(({ addresses }) => addresses.some(({ isName }) => !isName))) return false;
    return servers.length + this.seedsOf(servers).size < expected;
  }

  /** Machines that the agents join and no file describes. */
  private seedsOf(agents: readonly Agent[]): ReadonlySet<string> {
    const seeds = new Set<string>();
    for (const agent of agents)
      for (const { owners, seed } of this.contacts.of(agent))
        if (owners.length === 0 && seed !== undefined) seeds.add(seed);
    return seeds;
  }

  /**
   * Splits connected agents into independent sets. Every other agent goes to the set that it joins most
   * often.
   */
  private splitGroup(group: readonly Agent[]): readonly (readonly Agent[])[] {
    if (group.length < 2) return [group];
    const sets = group[0]?.product === "serf" ? this.serfPools(group) : this.serverSets(group);
    const [first] = sets;
    if (first === undefined || sets.length < 2) return [group];
    const setOf = new Map(sets.flatMap((set) => set.map((agent) => [agent, set] as const)));
    let open = group.filter((agent) => !setOf.has(agent));
    for (let before = -1; open.length !== before;) {
      before = open.length;
      for (const agent of open) {
        const set = this.nearest(agent, setOf);
        if (set !== undefined) setOf.set(agent, set);
      }
      open = open.filter((agent) => !setOf.has(agent));
    }
    const whole = new Map<readonly Agent[], Agent[]>();
    for (const agent of group) addTo(whole, setOf.get(agent) ?? first, agent);
    return [...whole.values()];
  }

  private nearest(agent: Agent, setOf: ReadonlyMap<Agent, Agent[]>): Agent[] | undefined {
    const counts = new Map<Agent[], number>();
    for (const { owners } of this.contacts.of(agent))
      for (const set of new Set(owners.map((owner) => setOf.get(owner))))
        if (set !== undefined) counts.set(set, (counts.get(set) ?? 0) + 1);
    const [most] = [...counts].sort(([, a], [, b]) => b - a);
    if (most !== undefined) return most[0];
    const joins = (other: Agent): boolean =>
      this.contacts.of(other).some(({ owners }) => owners.includes(agent));
    return [...setOf].find(([other]) => joins(other) || configFolderOf(other) === configFolderOf(agent))?.[1];
  }

  /**
   * Sets of servers that can elect a leader alone: they all reach each other, and there are as many as they
   * expect. A server that no list names counts for those that it joins: the lists may still have the one that it replaced.
   */
  private serverSets(group: readonly Agent[]): Agent[][] {
    const servers = group.filter(isElector);
    const othersJoinedBy = (server: Agent): Agent[] =>
      flattened(this.contacts.of(server), ({ owners }) => owners).filter((owner) => owner !== server);
    const named = new Set(servers.flatMap(othersJoinedBy));
    const unnamed = servers.filter((server) => !named.has(server) && othersJoinedBy(server).some(isElector));
    const candidates = stronglyConnectedComponents(servers, othersJoinedBy).flatMap((component) =>
      splitByFolder(component, unnamed),
    );

    const users = new Map<string, number>();
    for (const component of candidates)
      for (const seed of this.seedsOf(component)) users.set(seed, (users.get(seed) ?? 0) + 1);
    const isComplete = (component: readonly Agent[], joiners: readonly Agent[] = []): boolean => {
      const expected = Math.max(0, ...component.map(expectedServers));
      const elsewhere = [...this.seedsOf(component)].filter((seed) => users.get(seed) === 1).length;
      return expected > 0 && component.length + Math.max(elsewhere, joiners.length) >= expected;
    };

    const setOf = new Map(
      candidates.flatMap((set) => set.filter((one) => named.has(one)).map((one) => [one, set] as const)),
    );
    const dependent = unnamed.filter((server) => !isComplete([server]));
    const joiners = Map.groupBy(dependent, (server) => this.nearest(server, setOf));
    const complete = candidates.filter((component) => isComplete(component, joiners.get(component)));
    return mergeSelfBootstrapping(complete);
  }

  /** Pools of Serf agents without a cluster name: agents in one folder that join each other. */
  private serfPools(group: readonly Agent[]): Agent[][] {
    if (group[0]?.cluster.kind !== "unknown") return [];
    const byFolder = new Map<string, Agent[]>();
    for (const agent of group) addTo(byFolder, `${configFolderOf(agent)}|${stemOf(agent)}`, agent);
    return [...byFolder.values()].filter((agents) =>
      agents.some((agent) =>
        this.contacts
          .of(agent)
          .some(({ owners }) => owners.some((one) => one !== agent && agents.includes(one))),
      ),
    );
  }

  /**
   * Assigns each agent without a cluster name to the cluster of an agent that it joins, is joined by, or
   * shares a seed with.
   */
  private assignFollowers(followers: ReadonlySet<Agent>): void {
    if (followers.size === 0) return;

    const near = new Map<Agent, Agent[]>();
    for (const agent of this.index.items)
      for (const contact of this.contacts.of(agent)) {
        for (const other of [...contact.owners, this.contacts.firstUser(contact, agent) ?? agent]) {
          if (other === agent) continue;
          if (!followers.has(agent) && !followers.has(other)) continue;
          addTo(near, agent, other);
          addTo(near, other, agent);
        }
      }

    const spread = (assigned: Agent[]): void => {
      for (const agent of assigned) {
        const cluster = this.byAgent.get(agent);
        for (const other of near.get(agent) ?? []) {
          if (cluster === undefined || this.byAgent.has(other) || this.areSeparate(agent, other)) continue;
          cluster.agents.push(other);
          this.byAgent.set(other, cluster);
          assigned.push(other);
        }
      }
    };

    spread([...this.byAgent.keys()]);
    for (const follower of followers) {
      if (this.byAgent.has(follower)) continue;
      this.byAgent.set(follower, { agents: [follower] });
      spread([follower]);
    }
  }
}

/** The seeds of a division's agents, and whether they are of one environment and join no agent outside it. */
const reachOf = memoize(({ contacts, components }: Division) => {
  const all = flattened(contacts, (each) => each);
  return {
    seeds: [...new Set(all.map(({ seed }) => seed))].filter((seed) => seed !== undefined),
    isClosed:
      !areOfSeveralSites([...components.keys()]) &&
      all.every(({ owners }) => owners.every((owner) => components.has(owner))),
  };
});

function gossipKeyOf({ key }: Agent): string {
  return key?.kind === "literal" ? key.identity : "";
}

function linkEdges(members: readonly Agent[], edges: readonly Edge[]): UnionFind {
  const links = new UnionFind(members.length);
  for (const { ends } of edges) links.join(...ends);
  return links;
}

/** The cluster name in the agent's own files; undefined if there is none. All unnamed Serf agents get the same name. */
function nameOf({ product, cluster, isDev }: Agent): string | undefined {
  if (isDev) return `${product} -dev ${cluster.kind === "named" ? cluster.name : ""}`;
  if (cluster.kind !== "unknown") return `${product} ${cluster.name}`;
  return product === "serf" && cluster.setting === undefined ? product : undefined;
}

function namesOf(agent: Agent): string[] {
  const name = nameOf(agent);
  return name === undefined ? [] : [name];
}

/** Whether the agent's files name no cluster, so that its joins decide. */
function isFollower(agent: Agent): boolean {
  return nameOf(agent) === undefined;
}

/** A Compose project, a Helm release or a namespace counts as a folder of its own, whatever files are beside it. */
function folderKey({ nameScope, namespace = "", home }: Agent): string {
  return `folder ${namespace} ${nameScope === "" ? folderOf(home.path) : nameScope}`;
}

/** The node name without its number, such as `mail` for `mail-2`. Members of one pool usually share it. */
function stemOf(agent: Agent): string {
  return agentName(agent).replace(/(?:[-_.]?\d+|[-_.][a-z])(?:\.\w+)?$/i, "");
}

function isElector({ product, isServer }: Agent): boolean {
  return hasRaft(product) && isServer === true;
}

/**
 * Merges self-bootstrapping servers of one config folder into one set: they are one misconfigured cluster,
 * not several. Nomad's servers that join nobody and name different datacenters are several.
 */
function mergeSelfBootstrapping(sets: readonly Agent[][]): Agent[][] {
  const alone = new Map<string, Agent[]>();
  return sets.flatMap((set) => {
    const [only] = set;
    if (only === undefined || set.length > 1 || expectedServers(only) !== 1) return [set];
    const key = `${configFolderOf(only)}|${only.joins.length === 0 ? nomadDatacenterOf(only) : undefined}`;
    const rivals = alone.get(key);
    if (rivals === undefined) alone.set(key, set);
    else rivals.push(only);
    return rivals === undefined ? [set] : [];
  });
}

/**
 * Most Nomad clusters keep the default region. If two have all their servers, and those name different datacenters, a
 * client belongs to the one of its datacenter, whichever it joins.
 */
function withClientsAtHome(sets: readonly (readonly Agent[])[]): readonly (readonly Agent[])[] {
  if (sets.length < 2 || sets[0]?.[0]?.product !== "nomad") return sets;

  const placeOf = (agent: Agent): string => `${agent.site}|${nomadDatacenterOf(agent)}`;
  const complete = new Set<readonly Agent[]>();
  const byPlace = new Map<string, (readonly Agent[])[]>();
  for (const set of sets) {
    const servers = set.filter(isElector);
    for (const place of new Set(servers.map(placeOf))) addTo(byPlace, place, set);
    const expected = Math.max(0, ...servers.map(expectedServers));
    const areNamed = servers.every((server) => nomadDatacenterOf(server) !== undefined);
    if (areNamed && expected > 0 && servers.length >= expected) complete.add(set);
  }

  const moved = new Map<readonly Agent[], Agent[]>();
  for (const set of sets)
    for (const agent of set) {
      const [home = set, ...others] = byPlace.get(placeOf(agent)) ?? [];
      const isAway = !isElector(agent) && others.length === 0 && complete.has(set) && complete.has(home);
      addTo(moved, isAway ? home : set, agent);
    }
  return [...moved.values()];
}

function nomadDatacenterOf({ product, settings }: Agent): string | undefined {
  const name = product === "nomad" ? known(settings.scalar("datacenter")) : undefined;
  return typeof name === "string" ? name : undefined;
}

/**
 * Splits servers by config folder if each folder has as many as they expect, even though their join lists
 * name the others.
 */
function splitByFolder(component: readonly Agent[], unnamed: readonly Agent[]): Agent[][] {
  if (component.length < 2) return [[...component]];
  const expected = Math.max(0, ...component.map(expectedServers));
  const byFolder = new Map<string, Agent[]>();
  for (const server of component) addTo(byFolder, configFolderOf(server), server);
  const parts = [...byFolder.values()];
  const areComplete = [...byFolder].every(([folder, part]) => {
    const all = [...part, ...unnamed.filter((server) => configFolderOf(server) === folder)];
    return all.filter((one) => expectedServers(one) === expected).length >= expected;
  });
  return expected > 1 && parts.length > 1 && areComplete ? parts : [[...component]];
}
