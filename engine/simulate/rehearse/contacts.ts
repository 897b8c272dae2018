/** Finds whom each agent would contact by its join lists, and which of these contacts lead out of its pool. */
import { hideSecrets } from "../../base/hideSecrets.ts";
import { t } from "../../base/message.ts";
import { expectedServers, clusterOf, type Agent } from "../../lint/model/agent.ts";
import { dependsOnHost, isIncomparable } from "../../lint/model/autoJoin.ts";
import { addTo } from "../../base/collections.ts";
import { CONSUL, productOfPort, PRODUCTS } from "../../base/products.ts";
import { seedOf } from "../../lint/model/contacts.ts";
import { selects } from "../../lint/model/facts.ts";
import type { Fleet } from "../../lint/model/fleet.ts";
import { encryptionOf, canGossipTogether } from "../../lint/model/gossip.ts";
import { isLoopbackHost, isShortName, isUnspecified } from "../../lint/model/host.ts";
import type { Join } from "../../lint/model/join.ts";
import { joinMemberHost, systemInName } from "../../lint/model/memberlistSystem.ts";
import { foreignNamespaceOf } from "../../lint/model/namespaces.ts";
import { discoverEachOther, registrationsOf } from "../../lint/model/nomadDiscovery.ts";
import { isPlaceholderName } from "../../lint/model/placeholder.ts";
import { areTwoEnvironments } from "../../lint/model/site.ts";
import { snapshotPaths, snapshotsOf } from "../../lint/model/snapshot.ts";
import { known } from "../../lint/model/source.ts";
import { rivalLeaders } from "../../lint/rules/several-self-bootstrapping-servers.ts";
import { capital } from "../../view/text/formatting.ts";
import { RING_SYSTEMS } from "../../view/members/ringRoles.ts";
import { writtenGossipSettings } from "./agentConfig.ts";
import { SimulatedMembers } from "./members.ts";
import type { PlannedContact, PlannedPool, RehearsalPlan, SimulatedMember, SkippedJoin } from "./plan.ts";
import { PlannedPools, splitWanPools } from "./pools.ts";

interface AgentJoin {
  readonly agent: Agent;
  readonly join: Join;
}

/** A seed that no file describes, and who named it first. */
interface NamedSeed {
  readonly namedBy: Agent;
  readonly members: readonly SimulatedMember[];
}

export function planRehearsal(fleet: Fleet): RehearsalPlan {
  return new Planner(fleet).plan();
}

class Planner {
  private readonly pools: PlannedPools;
  private readonly members: SimulatedMembers;
  private readonly withRivalLeaders: ReadonlySet<PlannedPool>;
  private readonly unknownSeeds = new Map<string, NamedSeed[]>();
  private readonly contacts: PlannedContact[] = [];
  private readonly skipped: SkippedJoin[] = [];
  private readonly assumptions = new Set<string>();

  constructor(private readonly fleet: Fleet) {
    this.pools = new PlannedPools(fleet);
    this.members = new SimulatedMembers(fleet, this.pools);
    this.withRivalLeaders = new Set(rivalLeaders(fleet).map((server) => this.pools.of(server)));
  }

  plan(): RehearsalPlan {
    const all = this.fleet.agents;
    // Agents with a known pool go first, because the first agent that names a seed decides the seed's pool.
    const agents = [true, false].flatMap((isCertain) =>
      all.filter((agent) => this.pools.isCertain(agent) === isCertain),
    );

    // LAN joins go first: they imply an unknown seed's datacenter, while a WAN join only implies another one.
    const joins = agents.flatMap((agent) => agent.joins.map((join) => ({ agent, join })));
    for (const { agent, join } of this.majorityFirst(joins.filter(({ join }) => join.list === "lan")))
      this.follow(agent, join, "lan");
    for (const { agent, join } of joins) if (join.list === "wan") this.follow(agent, join, "wan");

    for (const agent of agents) this.discover(agent);
    this.snapshots();
    this.registrations();
    this.services();

    const unknownKeys = this.members.members.filter(({ seal }) => seal.kind === "any").length;
    if (unknownKeys > 0)
      this.assumptions.add(
        unknownKeys === 1
          ? t`The gossip key of one member isn't in these files. The simulation assumes that it fits.`
          : t`The gossip keys of ${unknownKeys} members aren't in these files. The simulation assumes that they fit.`,
      );
    const settings = new Set(all.flatMap(writtenGossipSettings));
    if (settings.size > 0)
      this.assumptions.add(t`Times depend on the gossip settings in the files: ${[...settings].join(", ")}.`);

    const { members, contacts } = splitWanPools(this.members.members, this.contacts, this.fleet);
    const crossings = contacts.filter(({ from, to }) => from.pool !== to.pool);
    return { members, crossings, skipped: this.skipped, assumptions: [...this.assumptions] };
  }

  /** Moves a join to the end if more agents of another pool name its seed: the seed is probably in that pool. */
  private majorityFirst(joins: readonly AgentJoin[]): AgentJoin[] {
    const counts = new Map<string | undefined, Map<PlannedPool, number>>();
    for (const { agent, join } of joins.filter(({ agent }) => this.pools.isCertain(agent))) {
      const seed = seedOf(join, agent);
      const pool = this.pools.of(agent);
      const byPool = counts.get(seed) ?? new Map<PlannedPool, number>();
      // One server outweighs one client.
      const weight = agent.isServer === true ? 1.5 : 1;
      byPool.set(pool, (byPool.get(pool) ?? 0) + weight);
      counts.set(seed, byPool);
    }
    const most = new Map([...counts].map(([seed, byPool]) => [seed, Math.max(...byPool.values())]));
    const isOutnumbered = ({ agent, join }: AgentJoin): boolean => {
      const seed = seedOf(join, agent);
      return seed !== undefined && (counts.get(seed)?.get(this.pools.of(agent)) ?? 0) < (most.get(seed) ?? 0);
    };
    return [...joins.filter((each) => !isOutnumbered(each)), ...joins.filter(isOutnumbered)];
  }

  private follow(agent: Agent, join: Join, plane: "lan" | "wan"): void {
    const from = this.members.side(agent, plane);
    if (from === undefined)
      return this.leaveOut(
        join,
        agent.isServer === undefined
          ? t`no file says whether the agent is a server`
          : t`the agent has no such pool`,
      );

    const { target } = join;
    switch (target.kind) {
      case "host":
        return this.followHost(agent, from, join, target.host, target.port ?? from.address.port);
      case "autoJoin":
        return this.followSelector(agent, from, join);
      case "malformed":
        return this.leaveOut(join, t`it ${target.reason}`);
      case "unknown":
        // A chart's own join list leads to the members of its release.
        if (join.written !== "chart") this.leaveOut(join, t`the address is a placeholder`);
    }
  }

  private followHost(agent: Agent, from: SimulatedMember, join: Join, host: string, port: number): void {
    const owners = this.fleet.machinesOf(join, agent).flatMap((all) => {
      // Several agents may have one address. Prefer those that are, or may be, in the same pool.
      const near = all.filter((one) => one.product === agent.product && !this.isForeign(one, from.pool));
      return near.length > 0 ? near : all;
    });
    if (owners.length > 0) {
      const to = owners.flatMap((owner) => this.members.at(owner, port, host) ?? []);
      for (const member of to) this.add(from, member, join);
      if (to.length === 0) this.leaveOut(join, t`no agent there gossips at port ${port}`);
      return;
    }

    const foreign = foreignNamespaceOf(join, agent, this.fleet);
    if (foreign !== undefined) {
      const to = foreign.other && this.members.side(foreign.other, from.pool.plane);
      if (to !== undefined) return this.add(from, to, join);
      return this.leaveOut(join, t`no file describes the pool in namespace ${foreign.namespace}`);
    }

    if (isLoopbackHost(host) || isUnspecified(host))
      return this.leaveOut(join, t`it is a loopback address, which no file describes`);
    if (Object.values(PRODUCTS).some(({ services }) => port in services))
      return this.leaveOut(join, t`port ${port} isn't a gossip port`);
    if (agent.isDev)
      return this.leaveOut(join, t`no file shows which cluster an agent with -dev finds there`);

    const behind = this.unknownSeedAt(agent, from, join, host, port);
    const to =
      behind.find(({ address }) => address.port === port) ??
      behind.find(({ pool }) => pool.plane === from.pool.plane);
    if (to !== undefined) this.add(from, to, join);
  }

  private isForeign(owner: Agent, pool: PlannedPool): boolean {
    return this.pools.isCertain(owner) && this.pools.of(owner) !== pool && pool.plane === "lan";
  }

  /** Members behind an address that no file describes. The first agent that names it decides which pool they are in. */
  private unknownSeedAt(
    agent: Agent,
    from: SimulatedMember,
    join: Join,
    host: string,
    port: number,
  ): readonly SimulatedMember[] {
    const lan = this.pools.of(agent);
    const foreign = this.foreignBehind(agent, host, join.list === "wan" ? undefined : port);
    const key = `${foreign?.id ?? agent.product}|${seedOf(join, agent) ?? host}`;
    const before = this.unknownSeeds.get(key)?.find((one) => this.isSameSeed(join, one.namedBy, agent));
    if (before !== undefined) return before.members;

    const isRemote = join.list === "wan";
    const pool = foreign ?? (isRemote ? this.remote(host) : lan);
    const members = this.members.addUnknownSeed(host, {
      pool,
      datacenter: datacenterOf(agent, pool, lan),
      lanPort: isRemote || port === CONSUL.wanPort ? PRODUCTS[pool.product].gossipPort : port,
      seal:
        foreign === undefined || from.seal.kind === "none"
          ? encryptionOf(agent, this.fleet.clusters.of(agent).agents)
          : { kind: "any" },
      label: foreign === undefined ? from.label : "",
    });

    addTo(this.unknownSeeds, key, { namedBy: agent, members });
    return members;
  }

  /**
   * Whether the join address means the same machine to both agents. Across two environments, that requires clusters
   * that could be copies of each other.
   */
  private isSameSeed(join: Join, one: Agent, other: Agent): boolean {
    if (this.pools.of(one) === this.pools.of(other)) return true;
    const isShort = join.target.kind === "host" && join.target.isName && isShortName(join.target.host);
    if (other.product === "memberlist" && isShort) return false;
    const areAlike = PRODUCTS[other.product].onlyServersGossip || clusterOf(one) === clusterOf(other);
    return this.fleet.contacts.meansOneMachine(join, one, other) && (one.site === other.site || areAlike);
  }

  private remote(host: string): PlannedPool {
    return this.pools.foreign(`remote|${host}`, "consul", t`Consul LAN pool of ${host}`);
  }

  /** The pool that a seed's name or port points to, if that is another datacenter, product or system. */
  private foreignBehind(agent: Agent, host: string, port: number | undefined): PlannedPool | undefined {
    if (agent.product === "consul") {
      const name = /\.(?:node|service)\.([a-z0-9_-]+)\.consul$/.exec(`.${host}`)?.[1];
      const own = agent.cluster.kind === "unknown" ? undefined : agent.cluster.name;
      if (name !== undefined && own !== undefined && name !== own && port !== undefined)
        return this.pools.foreign(`dns|${name}`, "consul", t`Consul LAN pool of ${name}`);
    }

    if (agent.product === "memberlist") {
      const named = systemInName(joinMemberHost(host) ?? "");
      if (named === undefined || named === agent.system || !RING_SYSTEMS.includes(agent.system))
        return undefined;
      return this.systemPool(named, agent.site);
    }

    const product = port === undefined ? undefined : productOfPort(port);
    if (product === undefined || product === agent.product) return undefined;
    return this.pools.foreign(
      `port|${product}|${host}`,
      product,
      t`${PRODUCTS[product].name} pool behind ${host}`,
    );
  }

  /** Cloud auto-join finds agents by their tags; we take all agents with the same selector in any join list. */
  private followSelector(agent: Agent, from: SimulatedMember, join: Join): void {
    if (join.target.kind !== "autoJoin") return;
    const { autoJoin } = join.target;
    if (isIncomparable(autoJoin)) return this.leaveOut(join, t`only the running agent knows what it finds`);
    if (dependsOnHost(autoJoin)) return this.leaveOut(join, t`what it finds depends on where the agent runs`);

    const users = this.fleet.agents.filter(
      (other) =>
        other !== agent &&
        other.product === agent.product &&
        other.joins.some(
          ({ target, list }) =>
            list !== "rpc" && target.kind === "autoJoin" && target.autoJoin.selector === autoJoin.selector,
        ),
    );
    if (users.some(({ site }) => areTwoEnvironments(site, agent.site)))
      this.leaveOut(join, t`another environment has the same selector, and may be in the same cloud account`);

    for (const other of users.filter(({ site }) => site === agent.site)) {
      const to = this.members.side(other, join.list === "wan" ? "wan" : "lan");
      if (to !== undefined) this.add(from, to, join);
    }
  }

  /** `serf agent -discover NAME`: agents with the same name on one network find each other. */
  private discover(agent: Agent): void {
    const setting = agent.product === "serf" ? agent.settings.scalar("discover") : undefined;
    const name = known(setting);
    const from = this.members.side(agent, "lan");
    if (setting === undefined || name === undefined || name === "" || from === undefined) return;
    if (isPlaceholderName(String(name))) return;
    for (const other of this.fleet.agents) {
      if (other === agent || other.product !== "serf" || known(other.settings.scalar("discover")) !== name)
        continue;
      const to = this.members.side(other, "lan");
      if (to === undefined || this.contacts.some((one) => one.from === from && one.to.pool === to.pool))
        continue;
      this.contacts.push({ from, to, at: setting.at, text: String(name) });
      this.assumptions.add(t`Agents with the same mDNS name are in the same network.`);
    }
  }

  /**
   * Adds contacts from Serf snapshots, whose members an agent rejoins when it starts. A snapshot path that another pool
   * also uses is reported as skipped.
   */
  private snapshots(): void {
    for (const { agent, foreignMembers } of snapshotsOf(this.fleet))
      for (const { rejoin, agent: other } of foreignMembers) {
        const from = agent && this.members.side(agent, "lan");
        const to = other && this.members.side(other, "lan");
        if (from !== undefined && to !== undefined)
          this.contacts.push({ from, to, at: rejoin.at, text: rejoin.name });
      }
    for (const { agent, setting, twins } of snapshotPaths(this.fleet)) {
      const twin = twins.find((other) => canGossipTogether(agent, other.agent));
      if (twin === undefined) continue;
      const why = t`the ${this.pools.of(twin.agent).title} has its snapshot there too, and on a copied disk the agent rejoins that pool`;
      this.skipped.push({ at: setting.at, text: String(setting.value), why });
    }
  }

  /** A Nomad server without a leader joins all servers that are registered under its service in Consul. */
  private registrations(): void {
    const all = registrationsOf(this.fleet);
    for (const one of all.filter(({ agent }) => expectedServers(agent) !== 1)) {
      const other = all.find((each) => each !== one && discoverEachOther(each, one, this.fleet));
      const from = this.members.side(one.agent, "lan");
      const to = other && this.members.side(other.agent, "lan");
      if (from !== undefined && to !== undefined)
        this.contacts.push({ from, to, at: one.at, text: t`Consul service ${one.service}` });
    }
  }

  /** A headless service that selects pods of two systems is a seed that leads from one to the other. */
  private services(): void {
    for (const service of this.fleet.headlessServices) {
      const systems = new Set(
        this.fleet.labelledPods.filter((pods) => selects(service, pods)).map(({ system }) => system),
      );
      const sides = [...systems].map((system) => this.memberOf(system));
      const [from] = sides;
      for (const to of sides.slice(1))
        if (from !== undefined && to !== undefined)
          this.contacts.push({ from, to, at: service.at, text: service.name });
    }
  }

  /** A member of a system: an agent whose config is here, or a new one if only its pods are described. */
  private memberOf(system: string): SimulatedMember | undefined {
    const known = this.members.members.find(({ agent }) => agent?.system === system);
    if (known !== undefined) return known;
    const pool = this.systemPool(system, "");
    const place = {
      datacenter: "",
      lanPort: PRODUCTS.memberlist.gossipPort,
      seal: { kind: "none" },
      label: "",
    } as const;
    return this.members.addUnknownSeed(system, { pool, ...place })[0];
  }

  /** The pool of a system's files, if they describe exactly one; else a pool that is known by its name only. */
  private systemPool(system: string, site: string): PlannedPool {
    const own = this.fleet.agents.filter((agent) => agent.system === system && agent.site === site);
    const [only, ...others] = new Set(own.filter(({ isDev }) => !isDev).map((agent) => this.pools.of(agent)));
    return only !== undefined && others.length === 0
      ? only
      : this.pools.foreign(`system|${system}`, "memberlist", t`pool of ${capital(system)}`);
  }

  private add(from: SimulatedMember, to: SimulatedMember, join: Join): void {
    const isCertain = [from.agent, to.agent].every(
      (agent) => agent === undefined || this.pools.isCertain(agent),
    );
    if (from.pool !== to.pool && !isCertain && from.pool.product === to.pool.product)
      return this.leaveOut(join, t`no file shows to which cluster one of the two agents belongs`);
    if (from.pool === to.pool && this.withRivalLeaders.has(from.pool))
      return this.leaveOut(
        join,
        t`it may connect servers that each elect themselves and keep their own data. Run \`lanekeeper lint\``,
      );

    this.contacts.push({ from, to, at: join.at, text: hideSecrets(join.text) });
  }

  private leaveOut({ at, text }: Join, why: string): void {
    this.skipped.push({ at, text: hideSecrets(text), why });
  }
}

/** The datacenter of an unknown seed: the joiner's, unless the seed belongs to another pool. */
function datacenterOf(agent: Agent, pool: PlannedPool, own: PlannedPool): string {
  if (pool === own && agent.cluster.kind !== "unknown") return agent.cluster.name;
  return /^(?:dns|remote)\|(.+)$/.exec(pool.id)?.[1] ?? pool.title;
}
