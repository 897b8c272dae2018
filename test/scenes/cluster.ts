/** The real agents of one scene, each on a host of its own, and what the acts have done to them. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { Lab } from "../netns/lab.ts";
import { findAgent } from "../support/agents/agents.ts";
import { curl, type HttpAnswer } from "../support/agents/curl.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { bootstrap, PROTECTIONS, Security } from "../support/agents/secured.ts";
import { startAgent, writeConfig } from "../support/agents/start.ts";
import { datacenterAt, datacentersOf } from "./places.ts";
import { GOSSIP_KEY, PRODUCTS, type Product } from "./products.ts";
import type { PlannedAgent, Scene, Site } from "./scene.ts";
import { Visitors } from "./visitors.ts";

export interface Agent extends PlannedAgent {
  host: string;
  /** Whether it runs, and isn't cut off. */
  isUp: boolean;
  /** Whether its certificate has expired. */
  isExpired?: boolean;
  readonly blocked: Set<"udp" | "tcp" | "rpc" | "wan">;
}

/** The host that Lanekeeper runs on. */
export const OPERATOR = "a90";

export class Cluster {
  readonly lab: Lab;
  readonly product: Product;
  /** Of Consul and Nomad. A foreign cluster is a copy, with the same CA and tokens. */
  readonly security: Security | undefined;
  readonly agents: readonly Agent[];
  readonly witness: Agent;
  readonly everStopped = new Set<string>();
  readonly visitors = new Visitors(this);
  isMerged = false;
  private hostCount = 0;

  constructor(readonly scene: Scene) {
    this.lab = new Lab(`lks${scene.seed}`);
    this.product = PRODUCTS[scene.product];
    this.security = this.newSecurity();
    this.agents = scene.agents.map((agent) => ({
      ...agent,
      host: this.newHost(agent.site),
      isUp: false,
      blocked: new Set(),
    }));
    this.witness = this.agents[0] as Agent;
  }

  async build(): Promise<void> {
    await this.lab.build([OPERATOR, ...this.agents.map(({ host }) => host)]);
    writeFileSync(this.file("key.txt"), GOSSIP_KEY);

    const foreign = this.at("foreign");
    // Nomad makes a reading token for each cluster, and only the last one is kept.
    await this.startCluster(foreign);
    await this.startCluster(this.agents.filter((agent) => !foreign.includes(agent)));
  }

  private async startCluster(agents: readonly Agent[]): Promise<void> {
    const first = agents.find(({ isServer }) => isServer);
    if (this.security === undefined || first === undefined) return this.start(agents);

    await this.start(agents.filter(({ isServer }) => isServer));
    await bootstrap(this.security, { ip: this.ip(first), namespace: this.lab.namespace(first.host) });
    await this.start(agents.filter(({ isServer }) => !isServer));
  }

  /** One after the other, so that each finds those before it. */
  async start(agents: readonly Agent[]): Promise<void> {
    for (const agent of agents) {
      await startAgent(this.product.program, this.optionsOf(agent));
      agent.isUp = true;
    }
  }

  reload(agent: Agent): void {
    writeConfig(this.product.program, this.optionsOf(agent), this.file(agent.name));
    this.lab.signal(agent.name, "SIGHUP");
  }

  private optionsOf(agent: Agent): AgentOptions {
    return {
      ...this.lab.place(agent.host),
      name: agent.name,
      folder: this.file(agent.name),
      apiIp: "0.0.0.0",
      datacenter: datacenterAt(this.scene, agent.site),
      server: agent.isServer,
      bootstrapExpect: this.bootstrapExpect(agent),
      security: this.security,
      hasExpiredCertificate: agent.isExpired,
      hasDefaults: true,
      ...this.product.options(this, agent),
    };
  }

  async stop(agents: readonly Agent[], signal?: "SIGTERM"): Promise<void> {
    for (const agent of agents) {
      agent.isUp = false;
      this.everStopped.add(agent.name);
    }
    await Promise.all(agents.map(({ name }) => this.lab.stop(name, signal)));
  }

  /** What a command prints on the agent's host, errors included. */
  async shell(agent: Agent, command: string, token = this.security?.managementToken): Promise<string> {
    const { stdout } = await this.lab.exec(agent.host, "sh", ["-c", `timeout 30 ${command} 2>&1`], {
      PATH: this.path,
      ...this.variables(agent, token),
    });
    return stdout;
  }

  /** Those of a shell that asks this agent; by default with the reading token. */
  variables(agent: Agent, token?: string): Record<string, string> | undefined {
    const ip = this.ip(agent);
    return agent.isServer ? this.security?.variables(ip, token) : this.security?.clientVariables(ip, token);
  }

  /** A GET, or with a body a PUT; by default with the management token. */
  http(
    agent: Agent,
    route: string,
    { body, token, limitS }: { body?: object; token?: string | undefined; limitS?: number } = {},
  ): Promise<HttpAnswer> {
    const words = this.security?.curlWords(token) ?? [];
    return curl(this.url(agent) + route, { words, namespace: this.lab.namespace(agent.host), body, limitS });
  }

  async json<Body>(agent: Agent, route: string, token?: string): Promise<Body | undefined> {
    const { status, body } = await this.http(agent, route, { token });
    return status === 200 ? (JSON.parse(body) as Body) : undefined;
  }

  has(setting: Scene["settings"][number]): boolean {
    return this.scene.settings.includes(setting);
  }

  at(site: Site): Agent[] {
    return this.agents.filter((agent) => agent.site === site);
  }

  /** The other datacenters join this one. */
  get firstServer(): Agent {
    return this.agents.find(({ isServer }) => isServer) as Agent;
  }

  get runningServers(): Agent[] {
    return this.at("own").filter(({ isServer, isUp }) => isServer && isUp);
  }

  /** The agents that belong in the witness's member list. Nomad's regions share one pool. */
  get pool(): Agent[] {
    const isNomad = this.scene.product === "nomad";
    const isListed = { own: true, remote: isNomad, third: isNomad, foreign: this.isMerged, retired: false };
    return this.agents.filter(({ site }) => isListed[site]);
  }

  bootstrapExpect({ site }: Agent): number {
    return site === "own" ? this.scene.bootstrapExpect : Math.max(1, this.at(site).length);
  }

  joinAddresses({ site }: Agent): string[] {
    const core = this.at(site).filter(({ isServer }) => isServer || this.product.raft === undefined);
    const seeds = core.slice(0, 3);
    if (site === "foreign" && this.isMerged) seeds.push(this.witness);
    return seeds.map((seed) => this.gossipAddress(seed));
  }

  newHost(site: Site): string {
    this.hostCount += 1;
    return `${site === "own" ? "a" : "b"}${this.hostCount}`;
  }

  ip({ host }: Agent): string {
    return this.lab.ip(host);
  }

  gossipAddress(agent: Agent): string {
    return `${this.ip(agent)}:${this.product.gossipPort}`;
  }

  url(agent: Agent): string {
    return `${this.has("tls") ? "https" : "http"}://${this.ip(agent)}:${this.apiPort}`;
  }

  /** An agent's folder has the agent's name, because it moves with it to another host. */
  file(...names: string[]): string {
    return path.join(this.lab.folder, ...names);
  }

  private newSecurity(): Security | undefined {
    const { product } = this.scene;
    if (product !== "consul" && product !== "nomad") return undefined;
    return new Security({
      product,
      folder: this.file("tls"),
      datacenters: [...datacentersOf(this.scene), datacenterAt(this.scene, "retired")],
      without: PROTECTIONS.filter((protection) => !this.has(protection)),
      gossipKey: GOSSIP_KEY,
    });
  }

  private get apiPort(): number {
    return (this.security ?? this.product).apiPort;
  }

  private get path(): string {
    return `${path.dirname(findAgent(this.product.program) ?? "")}:${process.env["PATH"] ?? ""}`;
  }
}
