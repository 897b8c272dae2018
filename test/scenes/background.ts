/** What a lived-in cluster has before the first act: clients that were terminated, and a datacenter that was switched off. */
import { eventually } from "../support/agents/agents.ts";
import type { Agent, Cluster } from "./cluster.ts";
import { datacenterAt } from "./places.ts";
import type { PlannedAgent, Scene } from "./scene.ts";

const LEFTOVERS = 2;
/** Their hosts are numbered above those of the other agents, and below the operator's. */
const FIRST_HOST = 80;
/** Longer than the longest suspicion in a small WAN pool. */
const NOTICED_MS_MAX = 240_000;

export class Background {
  readonly agents: readonly Agent[];
  /** The values of `--accept`. */
  readonly accepted: readonly string[];

  constructor(private readonly cluster: Cluster) {
    const { scene } = cluster;
    this.agents = planBackground(scene).map((agent, at) => ({
      ...agent,
      host: `${agent.isServer ? "b" : "a"}${FIRST_HOST + at}`,
      isUp: false,
      blocked: new Set(),
    }));
    const conditions = this.agents.map(({ site }) =>
      site === "own" ? `leftovers=${LEFTOVERS}` : datacenterAt(scene, site),
    );
    this.accepted = [...new Set(conditions)];
  }

  /** Each agent joins, and is then switched off with its host. */
  async create(): Promise<void> {
    const { cluster, agents } = this;
    for (const agent of agents) {
      await cluster.lab.addHosts([agent.host]);
      await cluster.start([agent]);
      await this.untilListed(agent, "alive");
      await cluster.lab.drop(agent.host, "iifname eth0", "oifname eth0");
      await cluster.stop([agent]);
    }
    for (const agent of agents) await this.untilListed(agent, "failed");
  }

  /** `diagnose` can't accept anything, so it gets only the lines that aren't about the background. */
  removeFrom(text: string): string {
    const { cluster, agents } = this;
    const own = new Set(agents.flatMap((agent) => [agent.name, cluster.ip(agent)]));
    if (agents.some(({ site }) => site === "retired")) own.add(datacenterAt(cluster.scene, "retired"));

    const isAboutIt = (line: string): boolean =>
      line.match(/\d+(\.\d+){3}|[\w-]+/g)?.some((word) => own.has(word)) === true;
    return text
      .split("\n")
      .filter((line) => !isAboutIt(line))
      .join("\n");
  }

  private async untilListed({ name, isServer }: Agent, state: string): Promise<void> {
    const { cluster } = this;
    const isInWan = isServer && cluster.scene.product === "consul";
    const command = cluster.product.outputs.members + (isInWan ? " -wan" : "");
    const row = new RegExp(`^${name}\\b.* ${state} `, "m");

    for (const server of cluster.runningServers)
      await eventually(
        `${server.name} to list ${name} as ${state}`,
        async () => row.test(await cluster.shell(server, command)),
        NOTICED_MS_MAX,
      );
  }
}

/** Only Consul's clients gossip, and so become leftovers. */
function planBackground({ product, settings }: Scene): PlannedAgent[] {
  const leftovers = Array.from({ length: product === "consul" ? LEFTOVERS : 0 }, (_, at): PlannedAgent => ({
    name: `prod-client-${FIRST_HOST + at}`,
    site: "own",
    isServer: false,
  }));
  const retired: PlannedAgent = { name: "legacy-server-1", site: "retired", isServer: true };
  return settings.includes("federation") ? [retired, ...leftovers] : leftovers;
}
