/** Real agents that play acts, each on a host of its own. `heal` and `openRpc` lift all blocks of a host. */
import { Lab } from "../../netns/lab.ts";
import { eventually } from "../../support/agents/agents.ts";
import { startCluster } from "../../support/agents/cluster.ts";
import { curl } from "../../support/agents/curl.ts";
import type { AgentOptions } from "../../support/agents/options.ts";
import { Security } from "../../support/agents/secured.ts";
import { startAgent, type RunningAgent } from "../../support/agents/start.ts";
import { DATACENTERS, HOME, identify, STRAY, within, type Act } from "../acts.ts";
import type { Answered } from "./answers.ts";
import type { Question, Script } from "./scripts.ts";

/** Large parts of answers that nobody compares. */
const LEFT_OUT = ["DebugConfig", "xDS", "Roots", "Coord", "runtime"];

interface Health {
  readonly Servers: readonly { ID: string; Name: string; Leader: boolean; Voter: boolean }[];
}

export class RealFederation {
  readonly lab: Lab;
  private readonly security: Security;
  /** Those that run at first, and all. */
  private readonly first: readonly string[];
  private readonly names: readonly string[];
  private readonly agents = new Map<string, RunningAgent>();

  constructor(title: string, { agents, steps }: Script) {
    this.lab = new Lab(`lkh-${title}`);
    this.first = agents;
    this.names = [...new Set([...agents, ...steps.flatMap(({ acts }) => acts).flatMap((act) => act.agents)])];
    this.security = new Security({
      product: "consul",
      folder: this.lab.folder,
      datacenters: DATACENTERS,
      without: ["tls", "key"],
    });
  }

  async build(): Promise<void> {
    await this.lab.build(this.names.map((name) => this.hostOf(name)));
    const all = this.first.map((name) => this.optionsOf(name));
    const started = await startCluster(
      this.security,
      all.filter(({ server }) => server),
      all.filter(({ server }) => !server),
    );
    for (const agent of started) this.agents.set(agent.name, agent);

    for (const first of started.filter(({ name }) => name.endsWith("-srv-1")))
      await eventually(`${first.name} to lead`, () => this.handLeadTo(first).catch(() => false), 300_000);
  }

  async perform(act: Act): Promise<void> {
    await Promise.all(act.agents.map((name) => this.performOn(name, act)));
  }

  /** The answer has the model's addresses. */
  async ask(question: Question, limitS: number): Promise<Omit<Answered, "step">> {
    const { lab, security } = this;
    const words = question.hasToken ? security.curlWords(security.readingToken) : [];
    const namespace = lab.namespace(this.hostOf(question.agent));

    const began = Date.now();
    const { status, body } = await curl(security.url("127.0.0.1") + question.route, {
      words,
      namespace,
      limitS,
    });
    const tookS = Math.floor((Date.now() - began) / 1_000);

    const text = this.names.reduce((rest, name) => rest.replaceAll(this.ipOf(name), identify(name).ip), body);
    const trim = (key: string, value: unknown): unknown => (LEFT_OUT.includes(key) ? undefined : value);
    return {
      ...question,
      status,
      tookS,
      body: status === 200 || status === 429 ? JSON.parse(text, trim) : text,
    };
  }

  private async performOn(name: string, act: Act): Promise<void> {
    const { lab } = this;
    const host = this.hostOf(name);

    switch (act.kind) {
      case "start":
        this.agents.set(name, await startAgent(name === STRAY ? "serf" : "consul", this.optionsOf(name)));
        return;
      case "merge":
        throw new Error("Real agents don't play a merge yet.");
      case "crash":
        return lab.stop(name);
      case "leave":
        await this.agents.get(name)?.command("leave");
        return lab.ended(name);
      case "forceLeave":
      case "prune": {
        const { datacenter } = identify(name);
        const member = datacenter === HOME ? [name] : ["-wan", `${name}.${datacenter}`];
        await this.agents
          .get(`${HOME}-srv-1`)
          ?.command("force-leave", ...(act.kind === "prune" ? ["-prune"] : []), ...member);
        return;
      }
      case "freeze":
        return lab.signal(name, "SIGSTOP");
      case "thaw":
        return lab.signal(name, "SIGCONT");
      case "closeRpc":
        return lab.drop(host, "tcp dport 8300");
      case "cut": {
        const others = `{ ${act.others.map((other) => this.ipOf(other)).join(", ")} }`;
        return lab.drop(host, `ip saddr ${others}`, act.isOneWay ? "" : `ip daddr ${others}`);
      }
      case "openRpc":
      case "heal":
        return lab.unblock(host);
    }
  }

  /** Whether it already leads a full set of healthy voters. */
  private async handLeadTo(server: RunningAgent): Promise<boolean> {
    const { Servers } = (await server.read("/v1/operator/autopilot/health")) as Health;
    const own = Servers.find(({ Name }) => Name === server.name);
    const isWhole =
      Servers.filter(({ Voter }) => Voter).length ===
      within(this.first, identify(server.name).datacenter, "server").length;
    if (own === undefined || !isWhole) return false;

    if (!own.Leader) await server.command("operator", "raft", "transfer-leader", `-id=${own.ID}`);
    return own.Leader;
  }

  private optionsOf(name: string): AgentOptions {
    const { datacenter, role } = identify(name);
    const place = { ...this.lab.place(this.hostOf(name)), name, hasDefaults: true };
    const serversOf = (each: string) => within(this.first, each, "server").map((server) => this.ipOf(server));
    const join = serversOf(datacenter);
    if (role === "stray") return { ...place, join: join.map((ip) => `${ip}:8301`) };

    const server = { server: true, bootstrapExpect: join.length, joinWan: DATACENTERS.flatMap(serversOf) };
    return { ...place, datacenter, join, security: this.security, ...(role === "server" && server) };
  }

  private hostOf(name: string): string {
    return `${identify(name).datacenter === HOME ? "a" : "b"}${this.names.indexOf(name) + 1}`;
  }

  private ipOf(name: string): string {
    return this.lab.ip(this.hostOf(name));
  }
}
