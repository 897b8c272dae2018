/** One attached pool: its worker and the latest view of it. No VS Code here. */
import {
  addVitals,
  applyDelta,
  EventRing,
  follows,
  unreachable,
  type AgentMetricsAnswer,
  type EventNews,
  type KeyringAnswer,
  type MemberId,
  type MemberProbe,
  type PoolProblem,
  type PoolView,
  type ProbeAnswer,
  type ViewDelta,
  type VitalsSample,
  type WireAnswer,
  type WireWish,
  type WorkerCommand,
  type WorkerReply,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { Questions } from "../questions.ts";
import type { KnownPool } from "./pool.ts";

/** What a session tells its listeners. */
export type SessionNews =
  | { readonly kind: "snapshot"; readonly view: PoolView }
  | { readonly kind: "delta"; readonly delta: ViewDelta }
  | ({ readonly kind: "events" } & EventNews)
  | { readonly kind: "problem"; readonly problem: PoolProblem }
  | { readonly kind: "ended"; readonly reason: string | undefined };

/** The part of a worker that a session needs; tests implement their own. */
export interface WorkerPort {
  send(command: WorkerCommand): void;
  /** Detaches, then ends the thread. */
  end(): Promise<void>;
  /** Ends the thread at once, without detaching. */
  kill(): Promise<void>;
}

/** The first command of a session: watch as a guest, or join as planned. */
export type FirstCommand = Extract<WorkerCommand, { kind: "attach" | "join" }>;

const ENDED: ProbeAnswer = { kind: "notAsked", reason: t`the pool isn't being observed` };

const NOT_ATTACHED: { readonly kind: "unknown"; readonly reason: string } = {
  kind: "unknown",
  reason: t`The pool isn't being observed.`,
};
const NO_API: typeof NOT_ATTACHED = { kind: "unknown", reason: t`No agent's API is read for this pool.` };

export class PoolSession {
  /** The latest view; undefined before the first answer. */
  view: PoolView | undefined;
  /** By how much, ms, the pool's clock is ahead of the system's: it never goes back, and the system's may be set back. */
  aheadMs = 0;
  /** Why there is no current view; cleared by the next snapshot. */
  problem: PoolProblem | undefined;
  /** True once its thread has ended; the last view stays. */
  hasEnded = false;
  /** The most recent events since the pool was attached. */
  readonly events = new EventRing();
  /** The most recent samples of how gossip works, one every few seconds. */
  vitals: readonly VitalsSample[] = [];
  private isSnapshotAsked = false;
  private readonly probes = new Questions<ProbeAnswer>();
  private readonly metrics = new Questions<AgentMetricsAnswer>();
  private readonly keyrings = new Questions<KeyringAnswer>();
  private readonly wishes = new Questions<WireAnswer>();
  private readonly listeners = new Set<(news: SessionNews) => void>();
  private worker: WorkerPort | undefined;

  /** Called with a line for each message on the pool's sockets, if the setting `trace` is on. */
  onTrace: (line: string) => void = () => undefined;

  /** The one member that is selected in the pool's dashboard. */
  selected: MemberId | undefined;

  /** True if we joined the pool as a member, who must leave before detaching. */
  isMember = false;

  /** `observation` is shared with the session before, if only the pool's settings changed: its past then goes on. */
  constructor(
    readonly pool: KnownPool,
    readonly observation: { sinceMs?: number } = {},
  ) {}

  /** True if another worker feeds the session, such as a test cluster's: the pool cannot be attached again. */
  isFollowed = false;

  /** Uses a worker that is watching already. */
  follow(worker: WorkerPort): void {
    this.worker = worker;
    this.isFollowed = true;
  }

  start(worker: WorkerPort, first: FirstCommand): void {
    this.worker = worker;
    this.isMember = first.kind === "join";
    worker.send(first);
  }

  /** Calls the listener with all news until the returned function is called. */
  onNews(listener: (news: SessionNews) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  hear(reply: WorkerReply): void {
    switch (reply.kind) {
      case "ready":
      case "preflight":
      case "joinPlan":
      case "detached":
        return;
      case "traced":
        return this.onTrace(reply.line);
      case "snapshot":
        this.isSnapshotAsked = false;
        this.view = reply.view;
        this.observation.sinceMs ??= reply.view.atMs;
        this.aheadMs = Math.max(0, reply.view.atMs - Date.now());
        this.problem = undefined;
        this.events.begin(reply.view.atMs, reply.view);
        this.vitals = addVitals(this.vitals, reply.view.atMs, reply.view.vitals);
        return this.tell(reply);
      case "delta":
        return this.fold(reply.delta);
      case "events": {
        const { events, before } = this.events.add({ events: reply.events, before: [] });
        if (events.length > 0) this.tell({ kind: "events", events, before });
        return;
      }
      case "probed":
        return this.probes.answer(reply.probeId, reply.answer);
      case "agentMetrics":
        return this.metrics.answer(reply.id, reply.answer);
      case "keyring":
        return this.keyrings.answer(reply.id, reply.answer);
      case "wireMessages":
        return this.wishes.answer(reply.id, reply.answer);
      case "problem":
        this.problem = reply.problem;
        return this.tell(reply);
      default:
        return unreachable(reply);
    }
  }

  /** Sends a ping that the user asked for. If the session ends first, the answer is `notAsked`. */
  probe(probe: MemberProbe): Promise<ProbeAnswer> {
    const { worker } = this;
    if (this.hasEnded || worker === undefined) return Promise.resolve(ENDED);
    return this.probes.ask((probeId) => worker.send({ kind: "probe", probeId, probe }));
  }

  /** Reads the agent's own gossip metrics; `unknown` unless the pool is observed through an API. */
  agentMetrics(): Promise<AgentMetricsAnswer> {
    const { worker } = this;
    if (this.hasEnded || worker === undefined) return Promise.resolve(NOT_ATTACHED);
    if (this.view?.info.attach !== "api") return Promise.resolve(NO_API);
    return this.metrics.ask((id) => worker.send({ kind: "agentMetrics", id }));
  }

  keyring(): Promise<KeyringAnswer> {
    const { worker } = this;
    if (this.hasEnded || worker === undefined) return Promise.resolve(NOT_ATTACHED);
    if (this.view?.info.attach !== "api") return Promise.resolve(NO_API);
    return this.keyrings.ask((id) => worker.send({ kind: "keyring", id }));
  }

  /** The messages since the last call. The worker records messages only while these calls keep coming. */
  wireMessages(wish: WireWish): Promise<WireAnswer> {
    const { worker } = this;
    if (this.hasEnded || worker === undefined) return Promise.resolve(NOT_ATTACHED);
    return this.wishes.ask((id) => worker.send({ kind: "wireMessages", id, wish }));
  }

  ended(reason: string | undefined): void {
    this.hasEnded = true;
    this.probes.endAll(ENDED);
    this.metrics.endAll(NOT_ATTACHED);
    this.keyrings.endAll(NOT_ATTACHED);
    this.wishes.endAll(NOT_ATTACHED);
    if (reason !== undefined) {
      this.problem = {
        kind: "internal",
        message: t`Stopped observing ${this.pool.name}: ${reason}.`,
        advice: t`Observe the pool again. The log has the details.`,
      };
    }
    this.tell({ kind: "ended", reason });
  }

  async detach(): Promise<void> {
    await this.worker?.end();
  }

  /** Cuts short a detach that takes too long; the pool then sees our member as failed. */
  async goSilent(): Promise<void> {
    await this.worker?.kill();
  }

  /** Applies a delta. If it does not follow the present view, drops it and asks the worker for one snapshot. */
  private fold(delta: ViewDelta): void {
    if (this.view !== undefined && follows(this.view, delta)) {
      this.view = applyDelta(this.view, delta);
      this.aheadMs = Math.max(0, delta.atMs - Date.now());
      this.vitals = addVitals(this.vitals, delta.atMs, delta.vitals);
      return this.tell({ kind: "delta", delta });
    }
    if (this.isSnapshotAsked || (this.view !== undefined && delta.revision <= this.view.revision)) return;
    this.isSnapshotAsked = true;
    this.worker?.send({ kind: "snapshot" });
  }

  private tell(news: SessionNews): void {
    for (const listener of [...this.listeners]) listener(news);
  }
}
