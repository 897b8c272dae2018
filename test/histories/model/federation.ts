/** The model of a Consul federation. It moves in steps of one second, and reads no clock. `api.ts` answers for it. */
import assert from "node:assert";
import { DATACENTERS, HOME, within, type Act } from "../acts.ts";
import { Datacenter } from "./datacenter.ts";
import { isStopped, Network, type Host } from "./network.ts";
import { Pool } from "./pool.ts";

const WARM_UP_S = 30;

export class Federation {
  readonly network: Network;
  readonly wan: Pool;
  readonly datacenters = new Map<string, Datacenter>();

  /** All of these run, and each datacenter's first server leads. `expected` is the `bootstrap_expect` of fra. */
  constructor(agents: readonly string[], seed: number, expected?: number) {
    this.network = new Network(seed);
    this.wan = new Pool(this.network, "wan");
    for (const name of DATACENTERS) {
      const servers = within(agents, name, "server").map((server) => this.network.host(server));
      const size = name === HOME ? expected : undefined;
      if (servers.length > 0)
        this.datacenters.set(name, new Datacenter(this.network, this.wan, servers, size));
    }

    for (const host of this.network.perform({ kind: "start", agents }))
      for (const pool of this.poolsOf(host)) pool.join(host);
    this.advance(WARM_UP_S);
  }

  datacenterOf({ datacenter: name }: Host): Datacenter {
    const datacenter = this.datacenters.get(name);
    assert(datacenter, `${name} has no servers`);
    return datacenter;
  }

  /** The servers that may take an agent's requests. A client tries those that it lists as alive, until one answers. */
  serversOf(agent: Host): Host[] {
    if (agent.role === "server") return [agent];

    const { lan, raft } = this.datacenterOf(agent);
    const alive = raft.servers.filter((server) => lan.statusOf(server, agent) === "alive");
    const answering = alive.filter((server) => this.network.calls(agent, server));
    return answering.length > 0 ? answering : alive.slice(0, 1);
  }

  /** The servers of a datacenter that this server knows from the WAN pool, failed ones too. */
  routesTo(datacenter: string, server: Host): Host[] {
    return [...this.wan.listOf(server)].flatMap(([member, { status }]) =>
      member.datacenter === datacenter && status !== "left" ? member : [],
    );
  }

  perform(act: Act): void {
    if (act.kind === "leave") for (const name of act.agents) this.sayGoodbye(this.network.host(name));
    if (act.kind === "forceLeave" || act.kind === "prune")
      for (const name of act.agents) this.remove(this.network.host(name), act.kind);

    const changed = this.network.perform(act);
    if (act.kind === "start") this.start(changed);
    if (act.kind === "merge") this.merge(changed);

    this.wan.regroup();
    for (const { lan } of this.datacenters.values()) lan.regroup();
  }

  advance(seconds: number): void {
    for (let count = 0; count < seconds; count += 1) {
      this.network.nowS += 1;
      this.wan.tick();
      for (const datacenter of this.datacenters.values()) datacenter.tick();
    }
  }

  /** All forget first, so that none learns from another's old list. */
  private start(hosts: readonly Host[]): void {
    for (const host of hosts) {
      if (host.role === "server") this.datacenterOf(host).raft.restart(host);
      for (const pool of this.poolsOf(host)) pool.forget(host);
    }
    for (const host of hosts) for (const pool of this.poolsOf(host)) pool.join(host);
  }

  /** However many come, a pool's clock counts one join. */
  private merge(hosts: readonly Host[]): void {
    const clocks = [...new Set(hosts.flatMap((host) => this.poolsOf(host)))].map((pool) => ({
      pool,
      clock: pool.clock,
    }));
    this.start(hosts);
    for (const { pool, clock } of clocks) pool.clock = clock + 1;
  }

  private sayGoodbye(host: Host): void {
    this.datacenterOf(host).release(host);
    for (const pool of this.poolsOf(host)) pool.announceLeave(host);
  }

  /** The command goes to a server of fra that still lists the member. */
  private remove(host: Host, removal: NonNullable<Host["removal"]>): void {
    const pools = host.datacenter === HOME ? this.poolsOf(host) : [this.wan];
    const sender = this.datacenters
      .get(HOME)
      ?.raft.servers.find((server) => server.state === "running" && pools[0]?.listOf(server).has(host));
    if (sender === undefined || !isStopped(host)) return;

    host.removal = removal;
    for (const pool of pools)
      if (removal === "prune") pool.prune(host, sender);
      else pool.announceLeave(host, sender);
  }

  private poolsOf(host: Host): Pool[] {
    const { lan } = this.datacenterOf(host);
    return host.role === "server" ? [lan, this.wan] : [lan];
  }
}
