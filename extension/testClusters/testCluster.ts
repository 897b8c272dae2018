/**
 * One test cluster of this window: its worker thread, its status, and a session for each pool of built-in
 * members. No VS Code here.
 */
import {
  canPractice,
  unreachable,
  type Action,
  type ClusterAnswer,
  type ClusterCommand,
  type ClusterQuestions,
  type ClusterSpec,
  type ClusterStatus,
  type ClusterWorkerCommand,
  type ClusterWorkerReply,
  type Fault,
  type RunbookCase,
  type SideKey,
  type WorkerReply,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import type { Guide, ShownCluster } from "../../webview/protocol.ts";
import type { KnownPool } from "../pools/pool.ts";
import { PoolSession } from "../pools/poolSession.ts";
import { Thread } from "../thread.ts";
import { realPools } from "./realPools.ts";
import { canLoseQuorum, testMembersOf } from "../../engine/view/testCluster/testMembers.ts";
import { withTestSteps } from "../../engine/view/testCluster/testClusterSteps.ts";

/** How long a cluster may take to stop before its thread is terminated, ms. */
const END_MS_MAX = 3_000;
/**
 * Thousands of simulated members create much short-lived garbage, and run faster with a larger young
 * generation.
 */
export const ROOMY = { maxYoungGenerationSizeMb: 96 };

export const DEMO_NAME = "demo";

export interface ClusterStart {
  readonly spec: ClusterSpec;
  readonly scenario: string | undefined;
  /** A command to run as soon as the cluster has started. */
  readonly accident?: ClusterCommand | undefined;
}

export class TestCluster {
  /** Undefined until it has started. */
  status: ClusterStatus | undefined;
  /** Why it does not run. */
  failure: string | undefined;
  /** Only the demo has one. */
  guide: Guide | undefined;
  private act: (() => Promise<void>) | undefined;
  /** The id of the guide's step whose action is under way. */
  private acting: number | undefined;
  readonly sessions = new Map<string, PoolSession>();
  private worker: Thread<ClusterWorkerCommand, ClusterWorkerReply, ClusterQuestions> | undefined;
  /** The id of the fault that stands for each runbook's firewall rules. */
  private readonly rules = new Map<string, number | undefined>();
  /** Resolves the promise of `watchAgain`. */
  private isWatched: () => void = () => undefined;

  constructor(
    readonly start: ClusterStart,
    private readonly onChange: () => void,
    private readonly onPool: (session: PoolSession) => void,
  ) {}

  get name(): string {
    return this.start.spec.name;
  }

  get isRunning(): boolean {
    return this.worker !== undefined;
  }

  /** What its dashboard gets. */
  get shown(): ShownCluster | undefined {
    if (this.status === undefined) return undefined;
    const { name, state, speed, faults, scenario, agents, real } = this.status;
    const datacenters = new Set(real?.agents.map(({ datacenter }) => datacenter));
    const withQuorum = [...datacenters].filter((datacenter) => canLoseQuorum(agents, datacenter));
    return {
      name,
      state,
      speed,
      faults,
      scenario,
      withQuorum,
      guide: this.guide,
      ...testMembersOf(this.status),
    };
  }

  get firstPoolId(): string | undefined {
    return (this.realPools[0] ?? [...this.sessions.values()][0]?.pool)?.id;
  }

  /** The pools to observe over the network. Only a running cluster of real agents has them. */
  get realPools(): KnownPool[] {
    return this.isRunning && this.status?.real ? realPools(this.name, this.status.real) : [];
  }

  /** Starts the thread; resolves when there is a pool to show, or when the cluster has failed. */
  run(scriptPath: string, consulPath?: string): Promise<void> {
    const options = this.start.spec.runs === "simulated" ? { resourceLimits: ROOMY } : {};
    return new Promise((resolve) => {
      const handle = (reply: ClusterWorkerReply): void => {
        this.handle(reply);
        if (reply.kind === "failed" || reply.kind === "pool" || this.realPools.length > 0) resolve();
      };
      const end = (reason: string | undefined): void => {
        // The thread also ends after `lanekeeper cluster stop`.
        if (this.status?.state !== "stopped") this.failure ??= reason;
        this.ended();
        resolve();
      };
      this.worker = new Thread(scriptPath, handle, end, options);
      this.worker.send({ kind: "start", ...this.start, consulPath });
    });
  }

  async send(command: ClusterCommand): Promise<ClusterAnswer> {
    const answer = await this.worker?.ask.execute(command);
    return answer ?? { isDone: false, text: t`The test cluster ${this.name} is stopped.` };
  }

  /** Like `send`, but throws with the reason if the command fails. */
  async order(command: ClusterCommand): Promise<string> {
    const { isDone, text } = await this.send(command);
    if (!isDone) throw new Error(text);
    return text;
  }

  /** Returns the fault's id. */
  async inject(fault: Fault): Promise<number> {
    const answer = await this.send({ kind: "fault", request: { fault } });
    if (!answer.isDone) throw new Error(answer.text);
    return answer.status.faults.at(-1)?.id ?? 0;
  }

  /** Force-leaves these members on a running agent among `on`. */
  async forceLeave(on: readonly string[], members: readonly string[], prune = false): Promise<void> {
    const agent = this.status?.agents.find(({ name, state }) => state === "running" && on.includes(name));
    if (agent === undefined) throw new Error(t`No member of that pool is running. Undo a fault first.`);
    await this.order({ kind: "forceLeave", agent: agent.name, members, prune });
  }

  /** Does what the commands of a runbook's action do to real hosts. */
  async practice(runbookCase: RunbookCase, action: Action): Promise<void> {
    const { id, members } = runbookCase;
    if (!canPractice(runbookCase, action)) throw new Error(t`These commands need real hosts.`);
    const namesOn = (key: SideKey) => members.filter(({ side }) => side === key).map(({ name }) => name);
    if (action.kind === "forceLeave") {
      const names = action.members.flatMap((member) => members[member]?.name ?? []);
      return this.forceLeave(namesOn(action.on), names, action.prune);
    }
    // New rules replace the old ones without a gap.
    const before = this.rules.get(id);
    const rules = { kind: "partition", from: namesOn("a"), to: namesOn("b"), isOneWay: false } as const;
    this.rules.set(id, action.kind === "block" ? await this.inject(rules) : undefined);
    if (before !== undefined) await this.send({ kind: "undo", id: before });
  }

  isRules(fault: number): boolean {
    return [...this.rules.values()].includes(fault);
  }

  /** `act`: what the step's button does. */
  setGuide(guide: Guide, act: () => Promise<void>): void {
    const isNew = JSON.stringify(guide) !== JSON.stringify(this.guide);
    this.guide = guide;
    this.act = act;
    if (isNew) this.onChange();
  }

  /** Ignores a click on a step that is over, or whose action is under way. */
  async followGuide(step: number): Promise<void> {
    if (this.guide?.id !== step || this.acting === step) return;
    this.acting = step;
    await this.act?.().finally(() => (this.acting = undefined));
  }

  sessionOf(poolId: string): PoolSession | undefined {
    return this.sessions.values().find(({ pool }) => pool.id === poolId);
  }

  /** Attaches its detached pools again; resolves when the first of them has a view. */
  watchAgain(): Promise<void> {
    const missing = (this.status?.pools ?? []).filter(({ key }) => !this.sessions.has(key));
    for (const { key } of missing) this.worker?.send({ kind: "snapshot", pool: key });
    if (this.worker === undefined || this.sessions.size > 0) return Promise.resolve();
    return new Promise((resolve) => (this.isWatched = resolve));
  }

  async stop(): Promise<void> {
    await this.worker?.endAfter({ kind: "stop" }, END_MS_MAX);
  }

  private handle(reply: ClusterWorkerReply): void {
    switch (reply.kind) {
      case "failed":
        this.failure = reply.reason;
        return this.onChange();
      case "status":
        this.status = reply.status;
        return this.onChange();
      case "pool":
        if (reply.reply.kind === "snapshot" && !this.sessions.has(reply.pool))
          this.addSession(reply.pool, reply.reply.view.info.name);
        this.sessions.get(reply.pool)?.handle(inTestCluster(reply.reply, this.name));
        return this.isWatched();
      default:
        return unreachable(reply);
    }
  }

  private addSession(key: string, name: string): void {
    const session = new PoolSession(this.poolOf(key, name), "followed", {
      send: (command) => {
        if (command.kind === "snapshot") this.worker?.send({ kind: "snapshot", pool: key });
      },
      ask: {
        probe: async (probe) => this.worker?.ask.probe(key, probe),
        wireMessages: async (request) => this.worker?.ask.wireMessages(key, request),
      },
      end: () => this.forget(key),
      kill: () => this.forget(key),
    });
    this.sessions.set(key, session);
    this.onPool(session);
  }

  /** Ends the session of a detached pool; the cluster goes on. */
  private forget(key: string): Promise<void> {
    const session = this.sessions.get(key);
    this.sessions.delete(key);
    session?.ended(undefined);
    return Promise.resolve();
  }

  private poolOf(key: string, name: string): KnownPool {
    const { spec } = this.start;
    const first =
      this.status?.agents.find(({ datacenter }) => key === `lan/${datacenter}`) ?? this.status?.agents[0];
    const [host = "", port = "0"] = first?.address.split(":") ?? [];
    return {
      // Must be the id in the pool's views, which the dashboard uses.
      id: `${spec.name}/${key}`,
      name: `${spec.name}: ${name}`,
      kind: first?.product ?? spec.product,
      plane: key === "wan" ? "wan" : "lan",
      host,
      port: Number(port),
      label: spec.label,
      confirmedCidrs: [],
      environment: "development",
    };
  }

  private ended(): void {
    this.worker = undefined;
    for (const session of this.sessions.values()) session.ended(undefined, true);
    this.sessions.clear();
    if (this.status !== undefined) this.status = { ...this.status, state: "stopped", faults: [] };
    this.onChange();
  }
}

/** Gives a pool the steps of a test cluster, and that cluster's name, because a real pool could have the same name. */
function inTestCluster(reply: WorkerReply, name: string): WorkerReply {
  const testCluster = { name };
  if (reply.kind === "delta" && reply.delta.findings !== undefined)
    return {
      ...reply,
      delta: { ...reply.delta, findings: withTestSteps(reply.delta.findings, testCluster) },
    };
  if (reply.kind !== "snapshot") return reply;

  const { view } = reply;
  const info = { ...view.info, name: `${name}: ${view.info.name}`, testCluster };
  return { ...reply, view: { ...view, info, findings: withTestSteps(view.findings, testCluster) } };
}
