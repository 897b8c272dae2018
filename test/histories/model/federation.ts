/** The model of a Consul federation. It moves in steps of one second, and reads no clock. `api.ts` answers for it. */
import assert from "node:assert";
import { DATACENTERS, within, type Act } from "../acts.ts";
import { Datacenter } from "./datacenter.ts";
import { Network, type Host } from "./network.ts";
import { Pool } from "./pool.ts";

const WARM_UP_S = 30;

export class Federation {
  readonly network: Network;
  readonly wan: Pool;
  readonly datacenters = new Map<string, Datacenter>();

  /** All of these run, and each datacenter's first server leads. */
  constructor(agents: readonly string[], seed: number) {
    this.network = new Network(seed);
    this.wan = new Pool(this.network, "wan");
    for (const name of DATACENTERS) {
      const servers = within(agents, name, "server").map((server) => this.network.host(server));
      if (servers.length > 0) this.datacenters.set(name, new Datacenter(this.network, this.wan, servers));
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

  /** The server that takes an agent's requests. A client tries those that it lists as alive, until one answers. */
  serverOf(agent: Host): Host | undefined {
    if (agent.role === "server") return agent;

    const { lan, raft } = this.datacenterOf(agent);
    const alive = raft.servers.filter((server) => lan.statusOf(server, agent) === "alive");
    return alive.find((server) => this.network.calls(agent, server)) ?? alive[0];
  }

  /** The servers of a datacenter that this server knows from the WAN pool, failed ones too. */
  routesTo(datacenter: string, server: Host): Host[] {
    return [...this.wan.listOf(server)].flatMap(([member, { status }]) =>
      member.datacenter === datacenter && status !== "left" ? member : [],
    );
  }

  perform(act: Act): void {
    if (act.kind === "leave") for (const name of act.agents) this.sayGoodbye(this.network.host(name));

    const changed = this.network.perform(act);
    if (act.kind === "start") this.start(changed);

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

  private sayGoodbye(host: Host): void {
    this.datacenterOf(host).release(host);
    for (const pool of this.poolsOf(host)) pool.announceLeave(host);
  }

  private poolsOf(host: Host): Pool[] {
    const { lan } = this.datacenterOf(host);
    return host.role === "server" ? [lan, this.wan] : [lan];
  }
}
