/**
 * Exported clusters run: each agent's command line is started as it was written, on a host of its own, where a name is
 * known from the moment its agent starts, as with Compose and Kubernetes.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { exportCluster } from "../../engine/simulate/testCluster/export.ts";
import { eventually, requireAgent, skip } from "../support/agents/agents.ts";
import { specOf } from "../engine/simulate/testCluster/clusters.ts";
import { startAgent } from "../support/agents/start.ts";
import { setsOf, type ExportedAgent, type ExportedSet } from "./exportedSets.ts";
import { Lab, labObstacle, type Outcome } from "./lab.ts";

const obstacle = labObstacle(["serf", "consul"], []);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

/** Any key of 16 bytes. */
const KEY = "bGFuZWtlZXBlci10ZXN0cw==";
const SPARE = "a9";

class ExportedLab {
  readonly lab: Lab;
  private readonly names = new Map<string, string>();
  private sets: ExportedSet[] = [];

  constructor(private readonly kind: (typeof CASES)[number]) {
    this.lab = new Lab(`lkx${CASES.indexOf(kind)}`);
  }

  async start(): Promise<void> {
    const text = exportCluster(specOf(this.kind), this.kind.format);
    if (!text.ok) throw new Error(text.error);
    this.sets = setsOf(text.value, this.kind.format);
    await this.lab.build([...this.agents.map(({ host }) => host), SPARE]);
    await Promise.all(this.sets.map((set) => this.startSet(set)));
  }

  get agents(): ExportedAgent[] {
    return this.sets.flatMap(({ agents }) => agents);
  }

  async add({ host, dnsName, args }: ExportedAgent): Promise<void> {
    this.names.set(dnsName, this.lab.ip(host));
    this.lab.name(this.names);
    const folder = `${this.lab.folder}/${host}`;
    this.lab.write(host, "gossip.json", JSON.stringify({ [this.keySetting]: KEY }));
    const verbatim = args.map((word) =>
      word
        .replace("$(POD_IP)", this.lab.ip(host))
        .replace("/consul/data", `${folder}/data`)
        .replace("/etc/lanekeeper-key", folder),
    );
    await startAgent(this.kind.product, { ...this.lab.place(host), verbatim });
  }

  /** Runs a command as it stands in the manifest, such as `consul members`. */
  run(host: string, [, ...args]: readonly string[]): Promise<Outcome> {
    return this.lab.exec(host, requireAgent(this.kind.product), args);
  }

  async alive(host: string, ...flags: string[]): Promise<string[]> {
    const { stdout } = await this.run(host, [this.kind.product, "members", ...flags]);
    const rows = stdout.split("\n").map((line) => line.split(/\s+/));
    return rows.flatMap(([name = "", , status]) => (status === "alive" ? [name] : [])).sort();
  }

  /** Waits until every agent sees its own datacenter, and nobody else. */
  async untilLanesForm(agents: readonly ExportedAgent[]): Promise<void> {
    for (const { name, host } of agents) {
      const near = agents.filter((other) => other.host[0] === host[0]).map((other) => other.name);
      await eventually(
        () => `${name} to see ${near.join()}: ${this.lab.log(host).slice(-1_000)}`,
        async () => (await this.alive(host)).join() === near.sort().join(),
      );
    }
  }

  private async startSet({ agents, isOrdered, readiness }: ExportedSet): Promise<void> {
    if (!isOrdered) {
      await Promise.all(agents.map((agent) => this.add(agent)));
      return;
    }

    for (const agent of agents) {
      await this.add(agent);
      await eventually(
        `${agent.name} to be ready`,
        async () => (await this.run(agent.host, readiness)).code === 0,
      );
    }
  }

  private get keySetting(): string {
    return this.kind.product === "consul" ? "encrypt" : "encrypt_key";
  }
}

const CASES = [
  { format: "compose", product: "consul", isEncrypted: true },
  { format: "kubernetes", product: "consul", isEncrypted: false },
  { format: "compose", product: "serf", isEncrypted: false },
  { format: "kubernetes", product: "serf", isEncrypted: true },
] as const;

describe.skipIf(isSkipped).each(CASES)("a cluster exported for $format, with $product", (kind) => {
  const exported = new ExportedLab(kind);
  beforeAll(() => exported.start());
  afterAll(() => exported.lab.remove());

  it("becomes one LAN pool a datacenter", async () => {
    await exported.untilLanesForm(exported.agents);
  });

  it.runIf(kind.product === "consul")(
    "has a leader in each datacenter, and one WAN pool of all servers",
    async () => {
      const servers = exported.agents.filter(({ args }) => args.includes("-server"));
      const wan = servers.map(({ name, host }) => `${name}.${host.startsWith("a") ? "dc1" : "dc2"}`).sort();
      for (const { host } of servers) {
        await eventually(
          `the WAN pool on ${host}`,
          async () => (await exported.alive(host, "-wan")).join() === wan.join(),
        );
        await eventually(`a leader on ${host}`, async () =>
          (await exported.run(host, ["consul", "operator", "raft", "list-peers"])).stdout.includes("leader"),
        );
      }
    },
  );

  it.runIf(kind.format === "kubernetes")(
    "takes back a pod that was replaced at another address",
    async () => {
      const [first, ...others] = exported.agents;
      if (first?.beforeStop === undefined) throw new Error("no pod, or it does not leave");
      expect((await exported.run(first.host, first.beforeStop)).code).toBe(0);
      await exported.lab.stop(first.host);
      const next = { ...first, host: SPARE };
      await exported.add(next);
      await exported.untilLanesForm([next, ...others]);
    },
  );
});
