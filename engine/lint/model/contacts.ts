/** Resolves join lists: which configured agents each join reaches, and which seeds no file describes. */
import { subnetOf } from "../../base/address.ts";
import { segmentsOf, type Agent, type AgentAddress } from "./agent.ts";
import { dependsOnHost, isIncomparable } from "./autoJoin.ts";
import { addTo, areSame, flattened, memoize } from "../../base/collections.ts";
import { CONSUL, hasWanPool } from "../../base/products.ts";
import type { FleetSettings, NameRecord } from "./facts.ts";
import { firstLabel, ipOfHost, isAnsweredNearby, isLoopbackHost, isShortName } from "./host.ts";
import type { Join } from "./join.ts";
import type { ListIndex } from "./listIndex.ts";
import type { Relation } from "./relation.ts";
import { areOneFleet, areTwoEnvironments, environmentWord, exampleOfSite } from "./site.ts";

interface Claim {
  readonly agent: Agent;
  readonly address: AgentAddress;
}

const NO_MACHINES = [[]] as const;

/**
 * Finds the agents at an address: by bind and advertise settings, names, host folders, Compose services,
 * hosts files.
 */
export class Ownership {
  private readonly claims = new Map<string, readonly Claim[]>();
  private readonly ips = new Map<string, string[]>();
  /** Names for which DNS, or one hosts file, has several addresses: an agent joins all of them. */
  private readonly roundRobinNames = new Map<string, readonly string[]>();
  /** A cache, because many rules ask. */
  private readonly machines = new Map<Join | string, readonly (readonly Agent[])[]>();
  /** Pairs of sites that use the same addresses for different machines, as `a|b`. */
  private readonly isolated = new Set<string>();
  /** Addresses that a site copied from another, as `site|address`. Only the original site owns them. */
  private readonly copied = new Set<string>();

  constructor(
    private readonly index: ListIndex<Agent>,
    private readonly records: readonly NameRecord[],
    resolved: FleetSettings["resolved"] = new Map(),
  ) {
    for (const { name, ip, nameScope } of records) addTo(this.ips, `${nameScope}|${name}`, ip);
    for (const [name, ips] of resolved) for (const ip of ips) addTo(this.ips, `|${name}`, ip);
    const inFiles = new Map<string, string[]>();
    for (const { name, ip, nameScope, at } of records)
      if (nameScope === "") addTo(inFiles, `${at.path}\n${name}`, ip);
    for (const [key, ips] of [...inFiles, ...resolved])
      if (ips.length > 1) this.roundRobinNames.set(key.slice(key.indexOf("\n") + 1), ips);
    const shared = new Set(index.sharing(hostsOf, areOfSeveralSites).flatMap(hostsOf));
    this.noteCopies(shared);
    this.noteCopiedNames(shared);
    for (const host of shared) this.noteIsolation(this.claimsAt(host));
  }

  /** The agents whose joins may resolve differently than in the previous fleet, including new agents. */
  affectedSince(before: Ownership): readonly Agent[] {
    const agents = this.index.items;
    const { removed, added } = this.index.changeSince(before.index.items);
    const siteFacts = ({ isolated, copied }: Ownership): string => [...isolated, ...copied].sort().join("\n");
    if (siteFacts(this) !== siteFacts(before) || !areSame(this.records, before.records)) return agents;
    const hosts = new Set([...removed, ...added].flatMap(hostsOf));
    const names = [...this.ips].flatMap(([key, ips]) =>
      ips.some((ip) => hosts.has(ip)) ? [key.slice(key.lastIndexOf("|") + 1)] : [],
    );
    const keys = new Set([...hosts, ...names].flatMap((host) => [host, firstLabel(host)]));
    return [...new Set([...added, ...[...keys].flatMap((key) => this.index.withKey(joinedHosts, key))])];
  }

  /** The agents that the join reaches, perhaps the joiner itself; empty if no file describes one. */
  ownersOf(join: Join, joiner: Agent): readonly Agent[] {
    const machines = this.machinesOf(join, joiner);
    return machines.length > 1 ? [...new Set(machines.flat())] : (machines[0] ?? []);
  }

  /** For each machine that the join reaches, the agents that may be there. */
  machinesOf(join: Join, joiner: Agent): readonly (readonly Agent[])[] {
    if (join.target.kind !== "host") return NO_MACHINES;
    const { host, isName, port } = join.target;
    if (!isName && this.index.withKey(hostsOf, host).length === 0) return NO_MACHINES;

    // Thousands of agents may join one address. They share one answer, unless their networks may differ.
    const isShared =
      joiner.nameScope === "" &&
      !isLoopbackHost(host) &&
      joiner.addresses.every(({ networks }) => networks === undefined);
    const key = isShared ? `${joiner.site}|${joiner.product}|${join.list}|${host}|${port}` : join;
    const before = this.machines.get(key);
    if (before !== undefined) return before;

    const round = this.roundRobinNames.get(host)?.map((ip) => this.claimsAt(ip));
    const found = (round ?? [])
      .map((all) => this.nearest(all, host, joiner))
      .filter(({ length }) => length > 0);
    const machines =
      found.length > 1 ? found : [this.nearest(this.claimsOn(host, isName, joiner), host, joiner)];
    const atPort = machines.map((agents) => byPort(agents, join, port, joiner));
    this.machines.set(key, atPort);
    return atPort;
  }

  private nearest(all: readonly Claim[], host: string, joiner: Agent): readonly Agent[] {
    const visible = all.filter((claim) => isVisible(claim, host, joiner));
    const claims = visible.length > 0 ? visible : all.filter((claim) => sharesNetwork(claim, joiner));
    const here = claims.filter(({ agent }) => agent.site === joiner.site);
    const near = here.length > 0 ? here : claims.filter((claim) => this.reachesAcross(claim, joiner));
    return [...new Set(near.map(({ agent }) => agent))];
  }

  /**
   * How sure it is that the join reaches these agents: a short name may belong to another machine than a full
   * one.
   */
  certaintyOf({ target }: Join, owners: readonly Agent[]): Relation {
    const isExact =
      target.kind !== "host" ||
      !target.isName ||
      owners.some(({ addresses }) => addresses.some(({ host }) => host === target.host)) ||
      this.ips.keys().some((key) => key.endsWith(`|${target.host}`));
    return isExact ? { certainty: "certain" } : { certainty: "likely" };
  }

  /**
   * Whether the two sites use the same addresses for different machines, so that no join leads from one to
   * the other.
   */
  areIsolated(site: string, other: string): boolean {
    return site !== other && this.isolated.has(pair(site, other));
  }

  private claimsAt(host: string): readonly Claim[] {
    const claims =
      this.claims.get(host) ??
      flattened(this.index.withKey(hostsOf, host), claimsOf).filter(
        ({ agent, address }) => address.host === host && !this.copied.has(`${agent.site}|${host}`),
      );
    this.claims.set(host, claims);
    return claims;
  }

  private claimsOn(host: string, isName: boolean, joiner: Agent): readonly Claim[] {
    const exact = this.claimsAt(host);
    if (!isName) return exact;
    const scopes = new Set([joiner.nameScope, ""]);
    const ips = [...scopes].flatMap((scope) => this.ips.get(`${scope}|${host}`) ?? []);
    const resolved = ips.flatMap((ip) => this.claimsAt(ip));
    if (exact.length + resolved.length > 0) return [...exact, ...resolved];
    // Within one site, a short name matches the first label of a full one.
    const label = firstLabel(host);
    const alike = this.index.withKey(labelsOf, label).filter(({ site }) => site === joiner.site);
    return alike
      .flatMap(claimsOf)
      .filter(({ address }) => address.isName && firstLabel(address.host) === label)
      .filter(({ address }) => isShortName(host) !== isShortName(address.host));
  }

  /** Another environment's machine is reached only by an address that means one machine in both. */
  private reachesAcross({ agent, address: { host, isName } }: Claim, joiner: Agent): boolean {
    if (isLoopbackHost(host) || (isName && isShortName(host))) return false;
    if (!areOneFleet(agent.site, joiner.site)) return false;
    return !this.areIsolated(agent.site, joiner.site);
  }

  /** Marks an IP as copied if it is in another site's subnet, while this site's other IPs have subnets of their own. */
  private noteCopies(hosts: ReadonlySet<string>): void {
    if (hosts.size === 0) return;

    const networks = new Map<string, Map<string, Set<string>>>();
    for (const { site, addresses } of this.index.items)
      for (const { host } of addresses.filter((each) => !each.isName && !isLoopbackHost(each.host))) {
        const bySubnet = networks.get(site) ?? new Map<string, Set<string>>();
        const subnet = subnetOf(host);
        bySubnet.set(subnet, (bySubnet.get(subnet) ?? new Set()).add(host));
        networks.set(site, bySubnet);
      }

    for (const host of [...hosts].filter((each) => ipOfHost(each) !== undefined)) {
      const sites = [...new Set(this.index.withKey(hostsOf, host).map(({ site }) => site))];
      const countIn = (site: string): number => networks.get(site)?.get(subnetOf(host))?.size ?? 0;
      const owner = sites.find((site) => countIn(site) > 1);
      if (owner === undefined) continue;

      for (const site of sites.filter((each) => countIn(each) === 1)) {
        const others = [...(networks.get(site) ?? [])].filter(([network]) => network !== subnetOf(host));
        const areOwn = others.every(([network]) => networks.get(owner)?.has(network) !== true);
        if (areOwn && others.some(([, { size }]) => size > 1)) this.copied.add(`${site}|${host}`);
      }
    }
  }

  /**
   * Marks a full host name as copied if two environments share it, but not their other machines. Its owner is the
   * environment that appears in the name, or else production.
   */
  private noteCopiedNames(hosts: ReadonlySet<string>): void {
    const isFullName = ({ host, isName, scope }: AgentAddress): boolean =>
      isName && scope === "" && !isShortName(host) && !isAnsweredNearby(host) && !/\.svc(?:\.|$)/.test(host);
    const names = [...hosts].filter((host) =>
      this.index
        .withKey(hostsOf, host)
        .some(({ addresses }) => addresses.some((each) => each.host === host && isFullName(each))),
    );
    if (names.length === 0) return;

    const withOwn = new Set(
      this.index.items
        .filter(({ addresses }) => addresses.some((each) => isFullName(each) && !hosts.has(each.host)))
        .map(({ site }) => site),
    );

    for (const host of names) {
      const sites = [...new Set(this.index.withKey(hostsOf, host).map(({ site }) => site))];
      const owner = sites.find((site) => environmentWord(site) === (environmentWord(host) ?? "prod"));
      for (const site of sites)
        if (owner !== undefined && withOwn.has(site) && areTwoEnvironments(site, owner))
          this.copied.add(`${site}|${host}`);
    }
  }

  /** If agents in two sites have the same address, the sites' networks must be separate. */
  private noteIsolation(claims: readonly Claim[]): void {
    const literal = claims.filter(({ address }) => !address.isName && !isLoopbackHost(address.host));
    const sites = [...new Set(literal.map(({ agent }) => agent.site))];
    for (const one of sites)
      for (const other of sites) if (one !== other) this.isolated.add(pair(one, other));
  }
}

/** The agent's addresses, including those on which only a segment listens. */
function claimsOf(agent: Agent): Claim[] {
  const claims = agent.addresses.map((address) => ({ agent, address }));
  for (const { bind, port } of agent.product === "consul" ? segmentsOf(agent) : []) {
    if (bind === undefined || agent.addresses.some(({ host }) => host === bind)) continue;
    claims.push({
      agent,
      address: { host: bind, isName: false, plane: "lan", scope: agent.nameScope, at: port.at },
    });
  }
  return claims;
}

function hostsOf(agent: Agent): string[] {
  return claimsOf(agent).map(({ address }) => address.host);
}

function labelsOf({ addresses }: Agent): string[] {
  return addresses.filter(({ isName }) => isName).map(({ host }) => firstLabel(host));
}

/** The hosts in the agent's join lists. A name is reduced to its first label, by which it may match. */
function joinedHosts({ joins }: Agent): string[] {
  return joins.flatMap(({ target }) => {
    if (target.kind !== "host") return [];
    return target.isName ? firstLabel(target.host) : target.host;
  });
}

export function areOfSeveralSites(agents: readonly Agent[]): boolean {
  return agents.some(({ site }) => site !== agents[0]?.site);
}

/**
 * Names and container addresses are valid only inside their project, loopback addresses only on one machine.
 */
function isVisible({ agent, address }: Claim, host: string, joiner: Agent): boolean {
  if (isLoopbackHost(host)) {
    const isHere = agent.site === joiner.site && agent.nameScope === joiner.nameScope;
    return isHere && joiner.addresses.some((own) => isLoopbackHost(own.host));
  }
  if (address.scope === joiner.nameScope || address.scope === "") {
    return !address.isName || address.scope === joiner.nameScope || !isShortName(host);
  }
  return false;
}

function sharesNetwork({ address: { networks = [] } }: Claim, joiner: Agent): boolean {
  return networks.some((network) => joiner.addresses.some((own) => own.networks?.includes(network)));
}

/** If several agents share a host, picks by port; without one, by the default port of the joiner's pool. */
function byPort(
  owners: readonly Agent[],
  join: Join,
  port: number | undefined,
  joiner: Agent,
): readonly Agent[] {
  if (owners.length < 2) return owners;
  const fits = owners.filter(({ ports, product }) => {
    if (port !== undefined) return ports.lan === port || ports.wan === port || ports.others.has(port);
    if (product !== joiner.product || !hasWanPool(product)) return product === joiner.product;
    return join.list === "wan" ? ports.wan === CONSUL.wanPort : ports.lan === CONSUL.gossipPort;
  });
  return fits.length > 0 ? fits : owners;
}

function pair(one: string, other: string): string {
  return one < other ? `${one}|${other}` : `${other}|${one}`;
}

/** One machine that a join reaches. */
export interface JoinContact {
  readonly join: Join;
  /** The agents of the joiner's product at the address. */
  readonly owners: readonly Agent[];
  /** Equal for joins that find the same machines. */
  readonly seed: string | undefined;
}

/** An agent's LAN joins, each with a seed key that is unique to its product and fleet. */
const seedsOf = memoize((agent: Agent): readonly Omit<JoinContact, "owners">[] =>
  agent.joins.filter(({ list }) => list !== "wan").map((join) => ({ join, seed: seedKey(join, agent) })),
);

export function seedKey(join: Join, agent: Agent): string | undefined {
  const seed = seedOf(join, agent);
  return seed && `${agent.product}|${exampleOfSite(agent.site)}|${seed}`;
}

function seedKeys(agent: Agent): string[] {
  return seedsOf(agent).flatMap(({ seed }) => seed ?? []);
}

/** Filters by product. Returns the input array if all match, so that agents with the same seed still share it. */
function ofProduct(agents: readonly Agent[], { product }: Agent): readonly Agent[] {
  const products = productsOf(agents);
  return products.size === 1 && products.has(product)
    ? agents
    : agents.filter((each) => each.product === product);
}

const productsOf = memoize((agents: readonly Agent[]) => new Set(agents.map(({ product }) => product)));

export class Contacts {
  private readonly byAgent: Map<Agent, readonly JoinContact[]>;
  private readonly splitNames: ReadonlySet<string>;

  constructor(
    private readonly index: ListIndex<Agent>,
    private readonly ownership: Ownership,
    { splitHorizonNames }: FleetSettings,
    before?: Contacts,
  ) {
    this.splitNames = new Set(splitHorizonNames.map((name) => name.toLowerCase()));
    this.byAgent = new Map(before?.byAgent);
    for (const agent of before === undefined ? [] : index.changeSince(before.index.items).removed)
      this.byAgent.delete(agent);
    for (const agent of before === undefined ? index.items : ownership.affectedSince(before.ownership))
      this.byAgent.set(agent, this.contactsOf(agent));
  }

  /**
   * Returns the same array as in the previous fleet if all the agent's joins, including WAN joins, resolve as
   * before.
   */
  of(agent: Agent): readonly JoinContact[] {
    return this.byAgent.get(agent) ?? [];
  }

  usersOf(seed: string | undefined): readonly Agent[] {
    return seed === undefined ? [] : this.index.withKey(seedKeys, seed);
  }

  /**
   * The agents at the address of a join that federates. If no file has that address, the servers whose LAN list names it
   * stand in for them.
   */
  federatedBy(join: Join, agent: Agent): readonly Agent[] {
    const owners = this.ownership.ownersOf(join, agent);
    if (owners.length > 0 || join.target.kind !== "host") return owners;

    const users = this.usersOf(seedKey(join, agent));
    if (join.list === "wan" && users.includes(agent)) return [];
    return users.filter(
      (user) => user.isServer === true && user.site === agent.site && this.meansOneMachine(join, user, agent),
    );
  }

  /** The first agent for which the contact's seed means the same machine. May be the agent itself. */
  firstUser({ seed, join }: JoinContact, agent: Agent): Agent | undefined {
    return this.usersOf(seed).find((user) => user === agent || this.meansOneMachine(join, user, agent));
  }

  /** Whether the address leads both agents to the same machine. */
  meansOneMachine({ target }: Join, one: Agent, other: Agent): boolean {
    if (this.ownership.areIsolated(one.site, other.site) || !areOneFleet(one.site, other.site)) return false;
    const isSameScope = one.site === other.site && one.nameScope === other.nameScope;
    if (target.kind === "autoJoin")
      return !isIncomparable(target.autoJoin) && (isSameScope || !dependsOnHost(target.autoJoin));
    if (target.kind !== "host" || isLoopbackHost(target.host)) return false;
    if (!target.isName) return true;
    if (isAnsweredNearby(target.host) || this.splitNames.has(target.host)) return false;
    return isSameScope || !isShortName(target.host);
  }

  private contactsOf(agent: Agent): JoinContact[] {
    const contacts: JoinContact[] = [];
    for (const { join, seed } of seedsOf(agent))
      for (const all of this.ownership.machinesOf(join, agent))
        contacts.push({ join, owners: ofProduct(all, agent), seed });
    return contacts;
  }
}

/**
 * A key that is equal for joins to the same seed. Short names are equal only within one name scope; loopback
 * addresses have no key.
 */
export function seedOf({ target }: Join, agent: Agent): string | undefined {
  if (target.kind === "host") {
    if (isLoopbackHost(target.host)) return undefined;
    const isLocal = target.isName && (isShortName(target.host) || /\.svc(?:\.|$)/.test(target.host));
    return `host ${isLocal ? `${agent.nameScope}|` : ""}${target.host}`;
  }
  if (target.kind === "autoJoin" && !target.autoJoin.hasPlaceholder)
    return `selector ${target.autoJoin.selector}`;
  return undefined;
}
