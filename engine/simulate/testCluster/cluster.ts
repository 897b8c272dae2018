/**
 * A test cluster: starts its agents, joins them into pools, injects faults, and stops them. The runtime and
 * the clock come from `localCluster.ts` (sockets) or `simulatedCluster.ts` (simulated time).
 */
import { assert } from "../../base/assert.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { Secret } from "../../base/secret.ts";
import { t } from "../../base/message.ts";
import { NodeAead } from "../../io/network/gossip/aead.ts";
import type { SerfEvent } from "../../protocol/serf/events.ts";
import { introduce } from "../../protocol/serf/node.ts";
import type { JoinGossip } from "../../protocol/swim/membership.ts";
import { Identities } from "../../protocol/swim/identities.ts";
import {
  SERF_CLUSTER,
  type ActiveFault,
  type ClusterSpec,
  type FaultRequest,
} from "../../view/testCluster/testCluster.ts";
import type { Plane } from "../../view/pool/poolView.ts";
import { Keyring } from "../../protocol/wire/encryption.ts";
import type { FaultNote } from "../../view/pool/event.ts";
import { ClusterAgent, nodeOptions } from "./agent.ts";
import { TestClusterPool } from "./clusterPool.ts";
import { BuiltInFaults, type FaultTarget } from "./builtInFaults.ts";
import { Faults } from "./faults.ts";
import { Gathering } from "./gathering.ts";
import type { RunningNode, Runtime } from "./runtime.ts";
import { planExtraAgent, type AgentPlan, type Addressing, type Topology } from "./topology.ts";

export interface TestClusterOptions {
  readonly spec: ClusterSpec;
  readonly topology: Topology;
  readonly addressing: Addressing;
  readonly runtime: Runtime;
  /** Gossip key of an encrypted cluster. */
  readonly key: Secret | undefined;
}

export type ClusterListener = (agent: ClusterAgent, plane: Plane, event: SerfEvent) => void;

/** In simulated pools of at least this size, members know each other from the start instead of joining. */
const INTRODUCED_FROM = 500;

/** The WAN pool of all servers. */
const WAN = "wan";

export class Cluster implements FaultTarget {
  readonly agents: ClusterAgent[];
  readonly pools = new Map<string, TestClusterPool>();
  /** Shared by all nodes to save memory: their tables mostly hold the same names, addresses and tags. */
  private readonly identities = new Identities();
  private readonly joinGossip: JoinGossip = { isMuted: true };
  readonly faults: Faults<ClusterAgent>;
  private readonly gatherings = new Set<Gathering>();
  private readonly listeners = new Set<ClusterListener>();
  private extraCount = 0;
  private wrongKey: Secret | undefined;
  private readonly aead = new NodeAead();

  constructor(private readonly make: TestClusterOptions) {
    const { spec, topology } = make;
    this.agents = topology.agents.map((plan) => new ClusterAgent(plan, lanKey(plan.datacenter)));
    // Stays English: it is the name of the pool.
    for (const { name, product } of spec.datacenters)
      this.addPool(lanKey(name), `${name} LAN`, "lan", product);
    if (topology.agents.some(({ wan }) => wan !== undefined)) this.addPool(WAN, "WAN", "wan");
    this.faults = new Faults(new BuiltInFaults(this), make.runtime);
  }

  get runtime(): Runtime {
    return this.make.runtime;
  }

  get spec(): ClusterSpec {
    return this.make.spec;
  }

  get addressing(): Addressing {
    return this.make.addressing;
  }

  /** Starts every agent, each alone for now. */
  startAll(): void {
    for (const agent of this.agents) this.startAgent(agent, this.keyring());
  }

  /** Brings each pool together, then calls back once. `isComplete` is false if some member does not know all others. */
  gather(onDone: (isComplete: boolean) => void): void {
    const apart = new Set([...this.pools.values()].filter(({ running }) => running.length > 0));
    let isComplete = true;
    const settled = (pool: TestClusterPool, isWhole: boolean): void => {
      isComplete &&= isWhole;
      pool.settled();
      apart.delete(pool);
      if (apart.size > 0) return;

      this.joinGossip.isMuted = false;
      onDone(isComplete);
    };

    for (const pool of [...apart]) {
      const [first, ...others] = pool.running;
      if (first === undefined) continue;
      if (this.spec.runs === "simulated" && others.length >= INTRODUCED_FROM) {
        introduce([first, ...others].map(({ node }) => node));
        settled(pool, true);
      } else this.gatherings.add(new Gathering(first, others, (isWhole) => settled(pool, isWhole)));
    }

    for (const gathering of this.gatherings) gathering.begin();
  }

  /** Subscribes to the events of every node, and returns a function that unsubscribes. */
  onEvent(listener: ClusterListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  agent(name: string): ClusterAgent | undefined {
    return this.agents.find((each) => each.name === name);
  }

  /** Starts a fault, which lasts until it is undone or expires. */
  inject(request: FaultRequest): Result<ActiveFault, string> {
    return this.faults.inject(request);
  }

  stop(): void {
    this.faults.cancelAllTimers();
    for (const agent of this.agents) for (const running of agent.nodes.values()) running.stop();
  }

  // The operations that faults use.

  kill(agent: ClusterAgent): void {
    this.halt(agent, t`was killed`);
    agent.state = "killed";
  }

  pause(agent: ClusterAgent, isPaused: boolean): void {
    if (!agent.isThere) return;
    for (const [plane, running] of agent.nodes) {
      running.setPaused(isPaused);
      this.pools.get(this.poolKey(agent, plane))?.setPaused(running, isPaused);
    }
    agent.state = isPaused ? "paused" : "running";
  }

  setClockRate(agent: ClusterAgent, rate: number): void {
    for (const running of agent.nodes.values()) running.setClockRate(rate);
  }

  leave(agent: ClusterAgent): void {
    for (const running of agent.nodes.values()) running.command({ kind: "leave" });
    agent.state = "left";
  }

  /** Starts an agent again, with the cluster's key or a different one, and lets it join its pools. */
  restart(agent: ClusterAgent, key: "cluster's" | "another" = "cluster's"): void {
    if (agent.nodes.size > 0) this.halt(agent, t`is restarting`);
    this.startAgent(agent, key === "another" ? this.wrongKeyring() : this.keyring());
    for (const [plane, running] of agent.nodes) this.joinPool(agent, plane, running);
  }

  /** Adds a stray agent to the LAN pool of `datacenter`: plain Serf, or a duplicate of the agent named `nodeName`. */
  addRogue(datacenter: string, nodeName?: string): Result<ClusterAgent, string> {
    if (!this.pools.has(lanKey(datacenter))) return fail(t`no datacenter is named ${datacenter}`);
    const plan = this.planExtraAgent();
    if (!plan.ok) return plan;
    const twin = this.agent(nodeName ?? "")?.plan;
    const agent = this.add(
      { ...plan.value, ...(twin && { nodeName: twin.name, datacenter, product: twin.product }) },
      datacenter,
    );
    this.restart(agent);
    return ok(agent);
  }

  /** Starts `SERF_CLUSTER` as a pool of its own, under a free name. */
  addSerfCluster(): Result<ClusterAgent[], string> {
    const { product, clients } = SERF_CLUSTER;
    let datacenter: string = SERF_CLUSTER.name;
    for (let number = 2; this.pools.has(lanKey(datacenter)); number += 1)
      datacenter = `${SERF_CLUSTER.name}${number}`;

    const plans: AgentPlan[] = [];
    for (let number = 1; number <= clients; number += 1) {
      const plan = this.planExtraAgent();
      if (!plan.ok) return plan;
      plans.push({ ...plan.value, name: `${datacenter}-${number}`, datacenter, product, role: "client" });
    }

    // Stays English: it is the name of the pool.
    const pool = this.addPool(lanKey(datacenter), `${datacenter} LAN`, "lan", product);
    const agents = plans.map((plan) => this.add(plan, datacenter));
    for (const agent of agents) this.startAgent(agent, this.keyring());
    introduce(pool.running.map(({ node }) => node));
    pool.settled();
    return ok(agents);
  }

  /** Plans an agent at an address that no other has. */
  planExtraAgent(): Result<AgentPlan, string> {
    const { spec, topology, addressing } = this.make;
    this.extraCount += 1;
    return planExtraAgent(spec, topology, addressing, this.extraCount);
  }

  /** Restarts groups of agents, so that each forms a LAN pool of its own and remembers no other. */
  restartApart(groups: readonly (readonly ClusterAgent[])[]): void {
    for (const agent of groups.flat()) this.halt(agent, t`is restarting`);
    for (const group of groups) {
      for (const agent of group) {
        this.startAgent(agent, this.keyring());
        const [first = agent] = group;
        if (agent !== first) this.joinThrough(agent, first);
        const wan = agent.nodes.get("wan");
        if (wan !== undefined) this.joinPool(agent, "wan", wan);
      }
    }
  }

  /** Adds an agent that was not in the specification, without starting it. */
  add(plan: AgentPlan, datacenter: string): ClusterAgent {
    const agent = new ClusterAgent(plan, lanKey(datacenter));
    this.agents.push(agent);
    return agent;
  }

  /** Lets an agent's LAN node join through another agent of any pool. */
  joinThrough(agent: ClusterAgent, other: ClusterAgent, plane: Plane = "lan"): void {
    const address = plane === "lan" ? other.plan.lan : other.plan.wan;
    assert(address !== undefined, "only servers are in the WAN pool");
    agent.nodes.get("lan")?.command({ kind: "join", join: 0, addresses: [address] });
  }

  noteFault(note: FaultNote): void {
    for (const pool of this.pools.values()) pool.noteFault(note);
  }

  poolKey(agent: ClusterAgent, plane: Plane): string {
    return plane === "wan" ? WAN : agent.lanPool;
  }

  private addPool(key: string, name: string, plane: Plane, kind = this.spec.product): TestClusterPool {
    const { spec, runtime } = this.make;
    const { isEncrypted: encrypted, runs, hidesAccusers = false } = spec;
    const attach = runs === "sockets" ? ("cluster" as const) : ("simulation" as const);
    const info = { id: `${spec.name}/${key}`, name, kind, plane, attach, encrypted };
    const security = { label: spec.label, keyring: this.keyring() };
    const pool = new TestClusterPool(
      key,
      { ...info, environment: "development" },
      runtime,
      security,
      hidesAccusers,
    );
    this.pools.set(key, pool);
    return pool;
  }

  private startAgent(agent: ClusterAgent, keyring: Keyring | undefined): void {
    const { spec, runtime } = this.make;
    for (const plane of ["lan", "wan"] as const) {
      const options = nodeOptions(agent.plan, plane, spec);
      if (options === undefined) continue;

      const running = runtime.start({
        ...options,
        keyring,
        label: spec.label,
        random: runtime.random,
        identities: this.identities,
        joinGossip: this.joinGossip,
        // As with real agents, a join that a guard refuses may already have told the other side about us.
        sendsFirst: true,
        snapshot: plane === "lan" ? agent.snapshot : undefined,
        host: agent,
        bind: plane === "lan" ? agent.bind : undefined,
        onEvent: (event) => this.handle(agent, plane, running, event),
      });

      agent.nodes.set(plane, running);
      this.pools.get(this.poolKey(agent, plane))?.joined(running);
    }

    agent.state = "running";
  }

  private halt(agent: ClusterAgent, why: string): void {
    for (const [plane, running] of agent.nodes) {
      running.stop();
      this.pools.get(this.poolKey(agent, plane))?.stopped(running, why);
    }
    agent.nodes.clear();
  }

  private joinPool(agent: ClusterAgent, plane: Plane, running: RunningNode): void {
    const others = this.pools.get(this.poolKey(agent, plane))?.running ?? [];
    const addresses = others.filter((other) => other !== running).map(({ node }) => node.address);
    // One answer is enough, but a paused or partitioned member gives none, so try three.
    running.command({ kind: "join", join: 0, addresses: addresses.slice(0, 3), ignoreOld: true });
  }

  private handle(agent: ClusterAgent, plane: Plane, running: RunningNode, event: SerfEvent): void {
    this.pools.get(this.poolKey(agent, plane))?.handle(running, event);
    if (event.kind === "joinFinished")
      for (const gathering of this.gatherings) gathering.handle(running, event);
    if (event.kind === "left") this.runtime.after(0, () => this.halt(agent, t`has left`));
    for (const listener of this.listeners) listener(agent, plane, event);
  }

  private keyring(): Keyring | undefined {
    return this.make.key === undefined ? undefined : new Keyring(this.aead, [this.make.key]);
  }

  private wrongKeyring(): Keyring {
    const { random } = this.make.runtime;
    this.wrongKey ??= new Secret(Uint8Array.from({ length: 16 }, () => random.below(256)));
    return new Keyring(this.aead, [this.wrongKey]);
  }
}

function lanKey(datacenter: string): string {
  return `lan/${datacenter}`;
}
