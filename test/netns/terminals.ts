/** Terminals of 110 columns on the hosts of a lab, with what the examples of the README and the manual need. */
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { eventually } from "../support/agents/agents.ts";
import { serversAt } from "../support/agents/cluster.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { memberlistPage, pod, podList, ringPage } from "../support/pods.ts";
import { Bastion, bastionObstacle } from "./bastion.ts";
import { Lab, labObstacle } from "./lab.ts";

export function terminalsObstacle(): string | undefined {
  return bastionObstacle() ?? labObstacle(["consul"], ["jq"]);
}

export class Terminals {
  readonly lab = new Lab("lkterm");

  /** Besides these hosts there are `laptop`, and `rt`, which is its bastion. `program` becomes their `lanekeeper`. */
  async build(hosts: readonly string[], program: string): Promise<void> {
    const { lab } = this;
    await lab.build(hosts);
    await new Bastion(lab).build();
    await lab.exec("rt", "ip", ["link", "set", "lo", "up"]);
    mkdirSync(path.join(lab.folder, "bin"));
    const size = lab.write("bin", "size.cjs", "Object.assign(process.stdout, { isTTY: true, columns: 110 })");
    lab.write("bin", "lanekeeper", `#!/bin/sh\nNODE_OPTIONS="-r ${size}" exec ${program} "$@"\n`);
  }

  /** What the terminal shows after this line. With `readyAt`, the command keeps running once it has printed that. */
  async type(host: string, line: string, readyAt?: string): Promise<string> {
    const { lab } = this;
    const variables = `PATH=${lab.folder}/bin:$PATH TMPDIR=$PWD XDG_STATE_HOME=$PWD NO_COLOR=1`;
    const words = ["-c", `export ${variables}; exec 2>&1; exec ${line}`];
    if (readyAt === undefined) return (await lab.exec(host, "sh", words)).stdout;
    const name = `${host} ${line}`;
    lab.start(host, name, "sh", words);
    await eventually(
      () => `${line} to print ${readyAt}: ${lab.log(name)}`,
      () => Promise.resolve(lab.log(name).includes(readyAt)),
    );
    return lab.log(name);
  }

  async startTestCluster(host: string, shape: string): Promise<void> {
    // Its members share one thread, and suspect each other if a busy machine holds that up for a second.
    await this.type(host, `nice -n -15 lanekeeper cluster start --dc ${shape}`, "Ctrl-C");
  }

  /** A test cluster that stands in for a real one. */
  async startCluster(host: string, shape: string): Promise<void> {
    await this.startTestCluster(host, shape);
    // With this file, reports would know it as a test cluster, and advise undoing its faults.
    await this.type(host, "rm lanekeeper-*/test.json");
  }

  /** Three real servers, from `srv-1` at 127.77.1.1 on. */
  async startConsul(host: string): Promise<void> {
    // An answer about the leader has another sentence, so srv-1 must follow. It starts last, and waits longest.
    const patient = { extra: { performance: { raft_multiplier: 10 } } };
    const agents: RunningAgent[] = [];
    for (const server of serversAt("127.77.1", 3).reverse())
      agents.push(await this.startOnLoopback(host, { ...server, ...(server.name === "srv-1" && patient) }));

    const leader = () => this.type(host, "curl -s 127.77.1.2:8500/v1/status/leader");
    await eventually("a leader", async () => (await leader()).includes(":8300"));
    if (!(await leader()).includes("127.77.1.1:")) return;

    // It has bootstrapped before the others could.
    agents.at(-1)?.signal("SIGSTOP");
    await eventually("another leader", async () => /127\.77\.1\.[23]:/.test(await leader()));
    agents.at(-1)?.signal("SIGCONT");
  }

  /** A Consul agent that shares its host with others. */
  startOnLoopback(host: string, agent: AgentOptions): Promise<RunningAgent> {
    const place = { ...this.lab.place(host), folder: undefined, apiIp: agent.ip };
    return startAgent("consul", { ...place, hasDefaults: true, ...agent });
  }

  copy(host: string, fixture: string, name: string): void {
    cpSync(`test/fixtures/${fixture}`, path.join(this.lab.folder, host, name), { recursive: true });
  }

  /** `loki-memberlist:7946` answers every push/pull as a real Loki did, whose pool had merged with that of a Tempo. */
  async startLoki(host: string): Promise<void> {
    const hex = readFileSync("test/fixtures/rings/mixed-loki-0.hex", "utf8").replace(/\s/g, "");
    const server = `require("net").createServer((socket) => socket.on("error", () => {}).end("${hex}", "hex"))
      .listen(7946, "127.66.1.1", () => console.log("ready"))`;
    this.lab.writeEtc(host, "hosts", "127.66.1.1 loki-memberlist\n");
    await this.type(host, `"${process.execPath}" ${this.lab.write(host, "loki.cjs", server)}`, "ready");
  }

  /** A stand-in, in whose cluster a pod of staging has been given the address of a member of production's Loki. */
  addKubectl(): void {
    const { lab } = this;
    const members = ["loki-0 10.1.0.10", "loki-1 10.1.0.11", "loki-2 10.1.0.12"];
    const prod = [pod("loki", "prod/loki-0", "10.1.0.10"), pod("loki", "prod/loki-1", "10.1.0.11")];
    const answers = {
      "*/prod/pods\\?*": podList(prod),
      "*/v1/pods\\?*": podList([...prod, pod("loki", "staging/loki-5", "10.1.0.12")]),
      "*/endpointslices*": podList([]),
      "*/memberlist*": memberlistPage(members),
      "*/proxy/ring*": ringPage(members.slice(0, 2)),
    };
    const cases = Object.entries(answers).map(
      ([request, text], index) => `${request}) cat ${lab.write("bin", `answer-${index}`, text)};;`,
    );
    const otherwise = `*) echo "Error from server (NotFound): the server could not find the requested resource" >&2; exit 1;;`;
    lab.write("bin", "kubectl", ["#!/bin/sh", 'case "$*" in', ...cases, otherwise, "esac"].join("\n"));
  }
}
