/** Pools of real agents that are mixed on purpose: observed as a guest, with the agents' own outputs and logs. */
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { textOf } from "../../engine/base/message.ts";
import { attachPool } from "../../engine/io/network/attach.ts";
import type { PoolSource } from "../../engine/observe/client/poolSource.ts";
import type { PoolEvent } from "../../engine/view/pool/event.ts";
import {
  memberRow,
  type FindingRow,
  type Plane,
  type PoolKind,
  type PoolView,
} from "../../engine/view/pool/poolView.ts";
import { eventually } from "../support/agents/agents.ts";
import type { RunningAgent } from "../support/agents/start.ts";

/** Everything that one test file started; `stop` ends it. */
export class Lab {
  readonly agents: RunningAgent[] = [];
  readonly watches: Watch[] = [];

  async agent<Agent extends RunningAgent>(starting: Promise<Agent>): Promise<Agent> {
    const agent = await starting;
    this.agents.push(agent);
    return agent;
  }

  async watch(ip: string, port: number, plane: Plane, options: WatchOptions = {}): Promise<Watch> {
    const watch = await Watch.attach(ip, port, plane, options);
    this.watches.push(watch);
    return watch;
  }

  /** Observes the pool through the HTTP API of one agent, which also has Raft's peers. */
  async watchApi(ip: string, url: string): Promise<Watch> {
    const watch = await Watch.attach(ip, 8301, "lan", { kind: "consul", url });
    this.watches.push(watch);
    return watch;
  }

  async stop(): Promise<void> {
    await Promise.all(this.watches.splice(0).map(({ pool }) => pool.detach()));
    await Promise.all(this.agents.splice(0).map((agent) => agent.stop()));
  }
}

export interface WatchOptions {
  readonly kind?: PoolKind;
  readonly cidrs?: readonly string[];
  readonly key?: Uint8Array;
  readonly intervalMs?: number;
  /** URL of Consul's HTTP API, to ask that instead of the gossip port. */
  readonly url?: string;
}

/** An observed pool with all its events. */
export class Watch {
  readonly events: PoolEvent[] = [];

  private constructor(readonly pool: PoolSource) {
    pool.onChange(() => this.take());
  }

  static async attach(ip: string, port: number, plane: Plane, options: WatchOptions): Promise<Watch> {
    const attached = await attachPool({
      poolId: `${ip}:${port}`,
      poolName: `${plane} of ${ip}`,
      kind: options.kind ?? "serf",
      plane,
      environment: "development",
      seed: { host: ip, port },
      ...(options.url === undefined ? {} : { api: { kind: "consulHttp", url: options.url, tls: {} } }),
      label: "",
      keys: options.key === undefined ? [] : [options.key],
      confirmedCidrs: options.cidrs ?? [],
      intervalMs: options.intervalMs ?? 1_000,
    });
    if (!attached.ok) throw new Error(textOf(attached.error.message));
    return new Watch(attached.value);
  }

  get view(): PoolView {
    this.take();
    return this.pool.snapshot();
  }

  /** Waits for a finding of that kind. */
  async finding(kind: string, timeoutMs = 120_000): Promise<FindingRow> {
    return eventually(
      () =>
        `a finding of kind ${kind} among ${this.names().join()}; there are ${JSON.stringify(this.view.findings)}`,
      () => Promise.resolve(this.view.findings.find((finding) => finding.kind === kind)),
      timeoutMs,
    );
  }

  /** Waits until the member is in the view. */
  async sees(name: string, timeoutMs = 120_000): Promise<void> {
    await eventually(`${name} to be seen`, () => Promise.resolve(this.names().includes(name)), timeoutMs);
  }

  /** How long the pool has been watched. */
  ageMs(): number {
    const { columns, count, atMs } = this.view;
    return atMs - Math.min(...Array.from({ length: count }, (_, id) => columns.firstSeenMs[id] ?? Infinity));
  }

  names(): string[] {
    const { view } = this;
    return Array.from({ length: view.count }, (_, id) => memberRow(view, id).name);
  }

  /** ms from when one of the finding's members was first seen to the event that reports the finding, both by one clock. */
  delayMs({ members }: FindingRow): number {
    const { columns, strings } = this.view;
    const names = members.map((id) => strings[columns.name[id] ?? 0]);
    const seen = Math.min(...members.map((id) => columns.firstSeenMs[id] ?? Infinity));
    const told = this.events.find(({ kind, member }) => kind === "mixFound" && names.includes(member));
    return (told?.atMs ?? Infinity) - seen;
  }

  private take(): void {
    this.pool.takeDelta();
    this.events.push(...this.pool.takeEvents());
  }
}

const OUTPUTS = "test/fixtures/outputs";

/** Returns the output of the commands; with RECORD=1, also saves it as a fixture. */
export async function outputsOf(
  name: string,
  asked: readonly (readonly [RunningAgent, ...string[]])[],
): Promise<string> {
  let text = "";
  for (const [agent, ...words] of asked) {
    const program = agent.port === 8301 ? "consul" : "serf";
    const output = await agent
      .command(...words)
      .catch((error: unknown) => (error as { stderr?: string }).stderr ?? "");
    text += `root@${agent.name}:~# ${program} ${words.join(" ")}\n${output}`;
  }
  record(`${name}.txt`, text);
  return text;
}

/** An agent's log without the lines that say nothing about pools; with RECORD=1, also saves it as a fixture. */
export function logOf(name: string, agent: RunningAgent): string {
  const text = agent
    .log()
    .split("\n")
    .filter(
      (line) =>
        !/\[DEBUG\] (?:serf: message|http|agent\.http|agent\.ipc)|agent\.ipc:|Stream connection/.test(line),
    )
    .join("\n");
  record(`${name}.log`, text);
  return text;
}

function record(file: string, text: string): void {
  if (process.env["RECORD"] !== "1") return;
  mkdirSync(OUTPUTS, { recursive: true });
  writeFileSync(`${OUTPUTS}/${file}`, text);
}

/** Waits until the agent lists a member as alive. */
export async function lists(agent: RunningAgent, name: string, wan = false): Promise<void> {
  await eventually(`${agent.name} to list ${name}`, async () =>
    (await agent.members(wan)).some((member) => member.name === name && member.status === "alive"),
  );
}

/** Runs a command that may fail, such as a join that is refused, and returns its output. */
export async function tryCommand(agent: RunningAgent, ...words: string[]): Promise<string> {
  return agent.command(...words).catch((error: unknown) => {
    const { stdout = "", stderr = "" } = error as { stdout?: string; stderr?: string };
    return `${stdout}${stderr}`;
  });
}

/** Prints a measured time, and appends it to the file that LK_TIMES names. */
export function noteTime(what: string, ms: number): void {
  console.log(`${what}: ${Math.round(ms)} ms`);
  const file = process.env["LK_TIMES"];
  if (file !== undefined) appendFileSync(file, `${what}\t${Math.round(ms)}\n`);
}
