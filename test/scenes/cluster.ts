/** The real agents of one scene, each on a host of its own, and what the acts have done to them. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { Lab } from "../netns/lab.ts";
import { eventually, findAgent } from "../support/agents/agents.ts";
import { makeCertificates } from "../support/agents/certificates.ts";
import type { HttpAnswer } from "./capture.ts";
import { GOSSIP_KEY, PRODUCTS, TLS_NAME, TOKEN, type Product } from "./products.ts";
import type { PlannedAgent, Scene, Site } from "./scene.ts";

export interface Agent extends PlannedAgent {
  host: string;
  /** Whether it runs, and isn't cut off. */
  isUp: boolean;
  readonly blocked: Set<"udp" | "tcp" | "rpc">;
}

/** The host that Lanekeeper runs on. */
export const OPERATOR = "a90";

export class Cluster {
  readonly lab: Lab;
  readonly product: Product;
  readonly agents: readonly Agent[];
  readonly witness: Agent;
  readonly everStopped = new Set<string>();
  isMerged = false;
  private hostCount = 0;

  constructor(readonly scene: Scene) {
    this.lab = new Lab(`lks${scene.seed}`);
    this.product = PRODUCTS[scene.product];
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
    writeFileSync(this.file("token.txt"), TOKEN);
    if (this.has("tls")) makeCertificates(this.lab.folder);
    await this.start(this.agents);
    if (this.scene.product !== "nomad" || !this.has("acls")) return;
    for (const server of [this.witness, ...this.at("foreign").slice(0, 1)])
      await eventually("Nomad's first token", async () => {
        await this.http(server, "/v1/acl/bootstrap", { BootstrapSecret: TOKEN });
        return (await this.http(server, "/v1/acl/tokens")).status === 200;
      });
  }

  /** One after the other, so that each finds those before it. */
  async start(agents: readonly Agent[]): Promise<void> {
    for (const agent of agents) {
      const { host, name } = agent;
      this.lab.write(host, "agent.json", JSON.stringify(this.product.config(this, agent)));
      this.lab.start(host, name, "env", [`PATH=${this.path}`, ...this.product.command(this, agent)]);
      await eventually(
        () => `${name} to start: ${this.lab.log(name).slice(-500)}`,
        async () => (await this.shell(agent, `ss -Hltn sport ${this.product.apiPort}`)).includes("LISTEN"),
      );
      agent.isUp = true;
    }
  }

  async stop(agents: readonly Agent[], signal?: "SIGTERM"): Promise<void> {
    for (const agent of agents) {
      agent.isUp = false;
      this.everStopped.add(agent.name);
    }
    await Promise.all(agents.map(({ name }) => this.lab.stop(name, signal)));
  }

  /** What a command prints on the agent's host, errors included. */
  async shell(agent: Agent, command: string): Promise<string> {
    const { stdout } = await this.lab.exec(agent.host, "sh", ["-c", `timeout 30 ${command} 2>&1`], {
      PATH: this.path,
      CONSUL_HTTP_ADDR: this.url(agent),
      NOMAD_ADDR: this.url(agent),
      ...(this.has("acls") && { CONSUL_HTTP_TOKEN: TOKEN, NOMAD_TOKEN: TOKEN }),
      ...(this.has("tls") && {
        CONSUL_CACERT: this.file("ca.pem"),
        NOMAD_CACERT: this.file("ca.pem"),
        CONSUL_TLS_SERVER_NAME: TLS_NAME,
        NOMAD_TLS_SERVER_NAME: TLS_NAME,
      }),
    });
    return stdout;
  }

  /** A GET, or with a body a PUT. */
  async http(agent: Agent, route: string, body?: object): Promise<HttpAnswer> {
    const words = ["--silent", "--insecure", "--max-time", "3", "--write-out", "%{http_code}"];
    if (this.has("acls")) words.push("--header", `Authorization: Bearer ${TOKEN}`);
    if (body !== undefined) words.push("--request", "PUT", "--data", JSON.stringify(body));
    const { stdout } = await this.lab.exec(agent.host, "curl", [...words, this.url(agent) + route]);
    return { status: Number(stdout.slice(-3)), body: stdout.slice(0, -3) };
  }

  async json<Body>(agent: Agent, route: string): Promise<Body | undefined> {
    const { status, body } = await this.http(agent, route);
    return status === 200 ? (JSON.parse(body) as Body) : undefined;
  }

  has(setting: Scene["settings"][number]): boolean {
    return this.scene.settings.includes(setting);
  }

  at(site: Site): Agent[] {
    return this.agents.filter((agent) => agent.site === site);
  }

  get runningServers(): Agent[] {
    return this.at("own").filter(({ isServer, isUp }) => isServer && isUp);
  }

  /** The agents that belong in the witness's member list. Nomad's regions share one pool. */
  get pool(): Agent[] {
    const isListed = { own: true, remote: this.scene.product === "nomad", foreign: this.isMerged };
    return this.agents.filter(({ site }) => isListed[site]);
  }

  bootstrapExpect({ site }: Agent): number {
    return site === "own" ? this.scene.bootstrapExpect : this.at(site).length;
  }

  joinAddresses({ site }: Agent): string[] {
    const seeds = this.at(site).slice(0, 3);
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
    return `${this.has("tls") ? "https" : "http"}://${this.ip(agent)}:${this.product.apiPort}`;
  }

  /** An agent's data folder has the agent's name. */
  file(...names: string[]): string {
    return path.join(this.lab.folder, ...names);
  }

  private get path(): string {
    return `${path.dirname(findAgent(this.product.program) ?? "")}:${process.env["PATH"] ?? ""}`;
  }
}
