/**
 * Which agents are meant to be one cluster, whatever their join lists make of them. Agents of one name that joins connect
 * belong together, except for sets that stand by themselves: those of two environments, two sets of servers that each
 * elect a leader without the other, Serf pools in folders of their own, and who cannot read the other's gossip.
 */
import { folderOf } from "../fileNames.ts";
import { agentName, type Agent } from "./agent.ts";
import {
  addTo,
  areSame,
  stronglyConnectedComponents,
  flattened,
  memoize,
  UnionFind,
} from "../../base/collections.ts";
import type { Contacts, JoinContact, Ownership } from "./contacts.ts";
import { understandEachOther } from "./gossip.ts";
import type { Join } from "./join.ts";
import type { ListIndex } from "./listIndex.ts";
import { placeOf, type Relation } from "./relation.ts";
import { areTwoEnvironments } from "./site.ts";
import { known } from "./source.ts";

export interface AgentCluster {
  readonly agents: readonly Agent[];
}

interface GrowingCluster extends AgentCluster {
  readonly agents: Agent[];
  readonly division?: Division;
}

/** A LAN join that leads out of the agent's cluster. */
export interface Crossing {
  readonly agent: Agent;
  readonly join: Join;
  /** Who is there; for a seed that no file describes, the first agent that names it. */
  readonly other: Agent;
  readonly isDescribed: boolean;
}

/** Two agents of one name, by their places in a list, that something connects. */
interface Edge {
  readonly ends: readonly [number, number];
  /** Only their folder does. */
  readonly isByFolder: boolean;
}

/** How the agents of one name fall apart. It stays the same object while they and their contacts do. */
export interface Division {
  readonly contacts: readonly (readonly JoinContact[])[];
  readonly sets: readonly (readonly Agent[])[];
  /** In the order of the agents. */
  readonly components: ReadonlyMap<Agent, string>;
  /** The same for agents that join lists connect, not only a folder. */
  readonly joined: ReadonlyMap<Agent, string>;
}

export class Clusters {
  private readonly byAgent = new Map<Agent, GrowingCluster>();
  private readonly byMembers = new Map<readonly Agent[], Division>();
  private found: readonly Crossing[] | undefined;

  constructor(
    private readonly index: ListIndex<Agent>,
    private readonly contacts: Contacts,
    private readonly ownership: Ownership,
    before?: Clusters,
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
    this.follow(new Set(index.those(isFollower)));
  }

  /** One for each name. */
  get divisions(): readonly Division[] {
    return [...this.byMembers.values()];
  }

  of(agent: Agent): AgentCluster {
    return this.byAgent.get(agent) ?? { agents: [agent] };
  }

  /** The same for agents of one name that joins connect, even across environments, and for no others. */
  componentOf(agent: Agent): string {
    return this.byAgent.get(agent)?.division?.components.get(agent) ?? agent.id;
  }

  /** What connects two agents, so that they would meet. */
  relation(one: Agent, other: Agent): Relation {
    if (this.componentOf(one) !== this.componentOf(other)) return { certainty: "unknown" };
    const [own, theirs] = [one, other].map((agent) => this.byAgent.get(agent)?.division?.joined.get(agent));
    return { certainty: own === theirs ? "certain" : "likely" };
  }

  /** Whether the agent's own files say which cluster it is in. */
  isNamed(agent: Agent): boolean {
    return !isFollower(agent);
  }

  /** The LAN joins that lead from one cluster into another one. */
  get crossings(): readonly Crossing[] {
    if (this.found !== undefined) return this.found;
    const open = this.divisions.filter((division) => !this.isByItself(division));
    const agents = [...open.flatMap(({ sets }) => sets.flat()), ...this.index.those(isFollower)];
    this.index.sorted(agents, (agent) => agent);
    return (this.found = agents.flatMap((agent) => this.crossingsOf(agent)));
  }

  /** Thousands of agents may name one seed, and mostly all who name it are of one cluster. */
  private isByItself(division: Division): boolean {
    const { seeds, isClosed } = reachOf(division);
    const [first] = division.components.keys();
    const own = first && this.of(first);
    const isOwn = (seed: string): boolean =>
      this.contacts.usersOf(seed).every((user) => this.of(user) === own);
    return division.sets.length === 1 && isClosed && seeds.every(isOwn);
  }

  private crossingsOf(agent: Agent): readonly Crossing[] {
    const own = this.of(agent);
    return this.contacts.of(agent).flatMap((contact): Crossing[] => {
      const { join, owners } = contact;
      if (join.list !== "lan" || owners.some((owner) => this.of(owner) === own)) return [];
      const other = owners[0] ?? this.contacts.firstUser(contact, agent);
      if (other === undefined || this.of(other) === own) return [];
      return [{ agent, join, other, isDescribed: owners.length > 0 }];
    });
  }

  private divide(members: readonly Agent[]): Omit<Division, "contacts"> {
    const bonds = this.edgesOf(members);
    const isNamed = members[0]?.cluster.kind !== "unknown";
    const inside = bonds.filter(
      ({ ends: [a, b], isByFolder }) => !this.areStrange(members[a], members[b]) && (isNamed || !isByFolder),
    );
    const links = linked(members, inside);
    if (inside.length < bonds.length) this.joinHalves(members, bonds, links);
    const byAll = linked(members, bonds);
    const byLists = linked(
      members,
      bonds.filter(({ isByFolder }) => !isByFolder),
    );
    const [components, joined] = [new Map<Agent, string>(), new Map<Agent, string>()];
    const groups = new Map<number, Agent[]>();
    const names: string[] = [];
    members.forEach((agent, at) => {
      components.set(agent, (names[byAll.find(at)] ??= `${agent.id}|component`));
      joined.set(agent, members[byLists.find(at)]?.id ?? "");
      addTo(groups, links.find(at), agent);
    });
    return { sets: [...groups.values()].flatMap((group) => this.apart(group)), components, joined };
  }

  private edgesOf(members: readonly Agent[]): readonly Edge[] {
    const index = new Map(members.map((agent, at) => [agent, at]));
    const first = new Map<string, Map<string, number>>();
    const bonds: Edge[] = [];
    const bind = (at: number, other: number, isByFolder: boolean): void => {
      const last = bonds.at(-1);
      // The seeds of one list mostly bind an agent to the same other one, and so does its folder.
      if (last?.ends[0] !== at || last.ends[1] !== other) bonds.push({ ends: [at, other], isByFolder });
    };
    // Agents with one mark are bound to the first of each environment, since those of two may be strange to each other.
    const mark = (text: string, agent: Agent, at: number, isByFolder: boolean): void => {
      const bySite = first.get(text);
      if (bySite === undefined) return void first.set(text, new Map([[agent.site, at]]));
      for (const [site, other] of bySite)
        if (site === agent.site || !bySite.has(agent.site)) bind(at, other, isByFolder);
      if (!bySite.has(agent.site)) bySite.set(agent.site, at);
    };
    members.forEach((agent, at) => {
      for (const { owners, seed } of this.contacts.of(agent)) {
        for (const owner of owners) {
          const other = index.get(owner);
          if (other !== undefined) bind(at, other, false);
        }
        if (seed !== undefined) mark(seed, agent, at, false);
      }
      const mdns = agent.product === "serf" ? known(agent.settings.scalar("discover")) : undefined;
      if (mdns !== undefined && mdns !== "") mark(`mDNS ${String(mdns)}`, agent, at, false);
      mark(folderMark(agent), agent, at, true);
    });
    return bonds;
  }

  private areStrange(one: Agent | undefined, other: Agent | undefined): boolean {
    if (one === undefined || other === undefined) return true;
    return (
      areTwoEnvironments(one.site, other.site) ||
      this.ownership.areIsolated(one.site, other.site) ||
      !understandEachOther(one, other)
    );
  }

  /** Servers in the folders of two environments that can elect a leader only together are one cluster. */
  private joinHalves(members: readonly Agent[], bonds: readonly Edge[], links: UnionFind): void {
    const groups = new Map<number, Agent[]>();
    members.forEach((agent, at) => addTo(groups, links.find(at), agent));
    const lacking = new Set([...groups].flatMap(([root, group]) => (this.lacksServers(group) ? [root] : [])));
    const roots = new Map(members.map((agent, at) => [agent, links.find(at)]));
    for (const { ends } of bonds) {
      const [one, other] = ends.map((at) => members[at]);
      if (one === undefined || other === undefined) continue;
      const isHalf = [one, other].some((agent) => lacking.has(roots.get(agent) ?? -1));
      if (isHalf && !this.ownership.areIsolated(one.site, other.site) && understandEachOther(one, other))
        links.join(...ends);
    }
  }

  /** Whether there are fewer servers than one of them waits for. Literal addresses show that each server has a file. */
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

  /** Splits agents that joins connect into sets that stand by themselves; anyone else is in the set that it joins most. */
  private apart(group: readonly Agent[]): readonly (readonly Agent[])[] {
    const sets =
      group.length < 2 ? [] : group[0]?.product === "serf" ? this.serfPools(group) : this.serverSets(group);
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
    return [...setOf].find(([other]) => joins(other) || placeOf(other) === placeOf(agent))?.[1];
  }

  /** Sets of servers that elect a leader without the others: all reach each other, and they are as many as they wait for. */
  private serverSets(group: readonly Agent[]): Agent[][] {
    const servers = group.filter(isElector);
    const circles = stronglyConnectedComponents(servers, (server) =>
      flattened(this.contacts.of(server), ({ owners }) => owners),
    ).flatMap(byPlace);
    const users = new Map<string, number>();
    for (const circle of circles)
      for (const seed of this.seedsOf(circle)) users.set(seed, (users.get(seed) ?? 0) + 1);
    const complete = circles.filter((circle) => {
      const expected = Math.max(0, ...circle.map(expectedServers));
      const elsewhere = [...this.seedsOf(circle)].filter((seed) => users.get(seed) === 1).length;
      return expected > 0 && circle.length + (expected > 1 ? elsewhere : 0) >= expected;
    });
    return withoutRivals(complete);
  }

  /** Serf agents that name no cluster: those of one folder that join each other. */
  private serfPools(group: readonly Agent[]): Agent[][] {
    if (group[0]?.cluster.kind !== "unknown") return [];
    const places = new Map<string, Agent[]>();
    for (const agent of group) addTo(places, `${placeOf(agent)}|${stemOf(agent)}`, agent);
    return [...places.values()].filter((agents) =>
      agents.some((agent) =>
        this.contacts
          .of(agent)
          .some(({ owners }) => owners.some((one) => one !== agent && agents.includes(one))),
      ),
    );
  }

  /** Agents that name no cluster are in that of an agent that they join, or that joins them, or that has their seed. */
  private follow(followers: ReadonlySet<Agent>): void {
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
    const spread = (placed: Agent[]): void => {
      for (const agent of placed) {
        const cluster = this.byAgent.get(agent);
        for (const other of near.get(agent) ?? []) {
          if (cluster === undefined || this.byAgent.has(other) || this.areStrange(agent, other)) continue;
          cluster.agents.push(other);
          this.byAgent.set(other, cluster);
          placed.push(other);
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

/** The seeds that its agents name, and whether all the agents that they join are its own. */
const reachOf = memoize(({ contacts, components }: Division) => {
  const all = flattened(contacts, (each) => each);
  return {
    seeds: [...new Set(all.map(({ seed }) => seed))].filter((seed) => seed !== undefined),
    isClosed: all.every(({ owners }) => owners.every((owner) => components.has(owner))),
  };
});

function linked(members: readonly Agent[], bonds: readonly Edge[]): UnionFind {
  const links = new UnionFind(members.length);
  for (const { ends } of bonds) links.join(...ends);
  return links;
}

/** What an agent's own files call its cluster; undefined if they don't say. Serf needs no name, so none is one too. */
function nameOf({ product, cluster, isDev }: Agent): string | undefined {
  if (isDev) return `${product} -dev`;
  if (cluster.kind !== "unknown") return `${product} ${cluster.name}`;
  return product === "serf" && cluster.setting === undefined ? product : undefined;
}

function namesOf(agent: Agent): string[] {
  const name = nameOf(agent);
  return name === undefined ? [] : [name];
}

/** It does not say where it belongs, so that a join has to tell it. */
function isFollower(agent: Agent): boolean {
  return nameOf(agent) === undefined;
}

/** A Compose project or a Helm release counts as a folder of its own, whatever files are beside it. */
function folderMark({ nameScope, home }: Agent): string {
  return `folder ${nameScope === "" ? folderOf(home.path) : nameScope}`;
}

/** `mail` of `mail-2`: what names of one pool mostly have in common. */
function stemOf(agent: Agent): string {
  return agentName(agent).replace(/(?:[-_.]?\d+|[-_.][a-z])(?:\.\w+)?$/i, "");
}

function isElector({ product, isServer }: Agent): boolean {
  return product !== "serf" && isServer === true;
}

/** For how many servers it waits before it elects a leader; 0 if it only joins others. */
export function expectedServers({ bootstrap, bootstrapExpect }: Agent): number {
  return known(bootstrap) === true ? 1 : (known(bootstrapExpect) ?? 0);
}

/** Servers that each elect themselves are one set if they are machines of one place: then their number is wrong. */
function withoutRivals(sets: readonly Agent[][]): Agent[][] {
  const alone = new Map<string, Agent[]>();
  return sets.flatMap((set) => {
    const [only] = set;
    if (only === undefined || set.length > 1 || expectedServers(only) !== 1) return [set];
    const rivals = alone.get(placeOf(only));
    rivals?.push(only);
    if (rivals === undefined) alone.set(placeOf(only), set);
    return rivals === undefined ? [set] : [];
  });
}

/** Servers of several places, each with as many as they wait for, are a set each, although their lists name the others. */
function byPlace(circle: readonly Agent[]): Agent[][] {
  if (circle.length < 2) return [[...circle]];
  const expected = Math.max(0, ...circle.map(expectedServers));
  const places = new Map<string, Agent[]>();
  for (const server of circle) addTo(places, placeOf(server), server);
  const parts = [...places.values()];
  const areComplete = parts.every(
    (part) => part.filter((one) => expectedServers(one) === expected).length >= expected,
  );
  return expected > 1 && parts.length > 1 && areComplete ? parts : [[...circle]];
}
