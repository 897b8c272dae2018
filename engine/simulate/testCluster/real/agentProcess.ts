/** One real agent: its process, its files, and its API. */
import { existsSync, readFileSync, renameSync, statSync } from "node:fs";
import { request } from "node:http";
import path from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import { t } from "../../../base/message.ts";
import type { AgentStatus, StopFault } from "../../../view/testCluster/testCluster.ts";
import { SHARED_IP, type RealAgent } from "../../../view/pool/testClusterInfo.ts";
import { agentConfig, type SharedConfig } from "./consul.ts";
import type { Supervised, Supervisor } from "./supervisor.ts";
import { writePrivateFile } from "../../../io/files/writeFiles.ts";

export const POLL_MS = 100;
const REQUEST_MS_MAX = 10_000;
const START_MS_MAX = 60_000;
/** An agent that was asked to end is killed after this time. */
const END_MS_MAX = 30_000;
const ERROR_LINES_MAX = 3;

/** The caller must let one change finish before it begins the next. */
export class AgentProcess {
  state: AgentStatus["state"] = "killed";
  /** Called if the agent ends by itself, as after `consul leave`, or can't start. `state` is still `running` then. */
  onLost = (): void => undefined;

  private process: Supervised | undefined;
  private isReplacement = false;
  /** Where the log of the last start begins, in bytes. */
  private logOffset = 0;

  constructor(
    readonly plan: RealAgent,
    private readonly shared: SharedConfig,
    private readonly supervisor: Supervisor,
  ) {}

  get name(): string {
    return this.plan.name;
  }

  get datacenter(): string {
    return this.plan.datacenter;
  }

  get status(): AgentStatus {
    const { name, datacenter, role, ports } = this.plan;
    return {
      name,
      datacenter,
      product: "consul",
      role,
      state: this.state,
      address: `${SHARED_IP}:${ports.lan}`,
    };
  }

  /** Starts the agent, or resumes it. Resolves when its API answers, and rejects with the agent's own error. */
  async run(): Promise<void> {
    this.state = "running";
    if (this.process !== undefined) return this.process.signal("SIGCONT");

    const started = this.spawn();
    const deadline = performance.now() + START_MS_MAX;
    while ((await this.ask("/v1/agent/members")) === undefined) {
      if (performance.now() > deadline) started.signal("SIGKILL");
      if (started.hasEnded) throw this.startError();
      await pause(POLL_MS);
    }
  }

  /** `shutdown` is what a service manager does: a client leaves, and a server stays in Raft. */
  async stop(how: StopFault["kind"] | "shutdown"): Promise<void> {
    const { process } = this;
    if (how === "pause" && process !== undefined) {
      this.state = "paused";
      return process.signal("SIGSTOP");
    }

    this.state = how === "leave" ? "left" : "killed";
    this.process = undefined;
    if (process === undefined || how === "pause") return;

    process.signal(({ kill: "SIGKILL", leave: "SIGINT", shutdown: "SIGTERM" } as const)[how]);
    process.signal("SIGCONT");
    const timer = setTimeout(() => process.signal("SIGKILL"), END_MS_MAX);
    await process.ended;
    clearTimeout(timer);
  }

  /** The text of the peers.json that the next start will recover from; "" if there is none. */
  peersJson(): string {
    const file = path.join(this.plan.dataDir, "raft", "peers.json");
    return existsSync(file) ? readFileSync(file, "utf8") : "";
  }

  /** Moves Raft's folder aside, so that the stopped server starts as an empty replacement. */
  becomeReplacement(): void {
    const folder = path.join(this.plan.dataDir, "raft");
    if (existsSync(folder)) renameSync(folder, `${folder}.old-${Date.now()}`);
    this.isReplacement = true;
  }

  /** The body of the API's answer; undefined unless the request succeeds. */
  ask(route: string, method: "GET" | "PUT" = "GET"): Promise<string | undefined> {
    const options = { method, agent: false, signal: AbortSignal.timeout(REQUEST_MS_MAX) };
    return new Promise((resolve) => {
      const giveUp = (): void => resolve(undefined);
      request(`${this.plan.url}${route}`, options, (answer) => {
        text(answer).then(answer.statusCode === 200 ? resolve : giveUp, giveUp);
      })
        .on("error", giveUp)
        .end();
    });
  }

  /** Quotes the errors in the agent's log, or else its last lines. */
  startError(): Error {
    const lines = readFileSync(this.plan.logFile)
      .subarray(this.logOffset)
      .toString()
      .trim()
      .split(/\s*\n\s*/);
    // Stays English: it is Consul's text.
    const errors = lines.filter((line) => line.includes("Error starting agent"));
    const quoted = (errors.length > 0 ? errors : lines).slice(-ERROR_LINES_MAX).join(" ");
    return new Error(t`${this.name} didn't start: ${quoted || t`it printed nothing`}`);
  }

  private spawn(): Supervised {
    const { plan, shared } = this;
    const configFile = `${plan.dataDir}.json`;
    writePrivateFile(configFile, JSON.stringify(agentConfig(plan, shared, this.isReplacement), null, 2));
    this.logOffset = statSync(plan.logFile, { throwIfNoEntry: false })?.size ?? 0;

    // Releases differ in the UI's setting, but all have its flag. package.json keeps VS Code from forwarding the
    // ports of a process with this command line.
    const command = [shared.consul.program, "agent", "-ui", `-config-file=${configFile}`];
    const started = this.supervisor.start(command, plan.logFile);
    this.process = started;

    void started.ended.then(() => {
      if (this.process !== started) return;
      this.process = undefined;
      this.onLost();
    });
    return started;
  }
}
