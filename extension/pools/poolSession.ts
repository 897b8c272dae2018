/** One attached pool: its worker and the copy of the pool that the worker keeps current. No VS Code here. */
import type { CancellationToken } from "vscode";
import {
  isAnswering,
  memberName,
  MeteredPool,
  unreachable,
  withoutMeant,
  type AttachRequest,
  type JoinPlan,
  type KeyringAnswer,
  type MeantPool,
  type MemberId,
  type MemberProbe,
  type PoolUpdate,
  type PoolProblem,
  type PoolQuestions,
  type PoolView,
  type ProbeAnswer,
  type MovableSession,
  type SessionRole,
  type SharedRaft,
  type WireAnswer,
  type WireRequest,
  type WorkerCommand,
  type WorkerReply,
} from "../../engine/index.ts";
import type { PoolMemory, ReachableAgent } from "../../engine/view/requests/poolProtocol.ts";
import { t } from "../../webview/l10n.ts";
import { Thread } from "../thread.ts";
import type { KnownPool } from "./pool.ts";

/** What a session emits to its listeners. */
export type SessionUpdate =
  | PoolUpdate
  | { readonly kind: "problem"; readonly problem: PoolProblem }
  | { readonly kind: "ended"; readonly reason: string | undefined; readonly hasStopped?: boolean };

/** The part of a worker that a session needs. Test clusters and recordings have their own. */
export interface WorkerPort {
  send(command: WorkerCommand): void;
  /** The questions that it can answer. */
  readonly ask?: Partial<PoolQuestions>;
  /** Detaches, then ends the thread. */
  end(): Promise<void>;
  /** Ends the thread at once, without detaching. */
  kill(): Promise<void>;
}

/** How long a guest may take to detach before its thread is killed, ms. */
const DETACH_MS_MAX = 3_000;

/** Starts one thread per pool, so pools share nothing. `onEnd` gets a reason if the thread ended by itself. */
export function startPoolWorker(
  script: string,
  onReply: (reply: WorkerReply) => void,
  onEnd: (reason: string | undefined) => void,
  detachMsMax = DETACH_MS_MAX,
): WorkerPort {
  const thread = new Thread<WorkerCommand, WorkerReply, PoolQuestions>(script, onReply, onEnd);
  return {
    send: (command) => thread.send(command),
    ask: thread.ask,
    end: () => thread.endAfter({ kind: "detach" }, detachMsMax),
    kill: () => thread.kill(),
  };
}

/** `ended`: its thread is gone, and the last view stays. A `problem` says why there is no current view. */
type SessionState =
  | { readonly kind: "watching" }
  | { readonly kind: "failing"; readonly problem: PoolProblem }
  | { readonly kind: "ended"; readonly problem: PoolProblem | undefined };

const NOT_ASKED: ProbeAnswer = { kind: "notAsked", reason: t`the pool isn't being observed` };
export const NOT_OBSERVED = { kind: "unknown", reason: t`This pool isn't being observed.` } as const;
const NO_API = { kind: "unknown", reason: t`No agent's API is read for this pool.` } as const;

export class PoolSession implements MovableSession {
  readonly mirror = new MeteredPool(() => this.worker.send({ kind: "snapshot" }));
  /**
   * How far the pool's clock is ahead of the system's, ms. The system clock may be set back; the pool's never
   * is.
   */
  aheadMs = 0;
  /** Called with a line for each message on the pool's sockets, if the setting `trace` is on. */
  onTrace: (line: string) => void = () => undefined;
  /** The groups that the user declared to be one pool. */
  meant: readonly MeantPool[] = [];
  /** The view without the merges that the user declared as intended; undefined before the first answer. */
  view: PoolView | undefined;
  /** What to tell the user if this session ends now. Set while our member may be in the pool. */
  unconfirmedLeave: JoinPlan["ifLeaveFails"] | undefined;
  movedTo: ReachableAgent | undefined;
  private selected: readonly (readonly [id: MemberId, name: string])[] = [];
  private state: SessionState = { kind: "watching" };
  private readonly listeners = new Set<(update: SessionUpdate) => void>();

  /**
   * `observation` is shared with the previous session if only the pool's settings changed, so that its
   * history continues.
   */
  constructor(
    readonly pool: KnownPool,
    readonly role: SessionRole,
    readonly worker: WorkerPort,
    public observation: { sinceMs?: number; mirrors?: Map<string, MeteredPool> } = {},
  ) {}

  /**
   * The members that were selected last, in the dashboard or the tree. A hidden dashboard forgets them. A newcomer that
   * has taken the row of one isn't among them.
   */
  get selection(): readonly MemberId[] {
    const { view } = this;
    return this.selected.flatMap(([id, name]) => (view && memberName(view, id) === name ? id : []));
  }

  set selection(ids: readonly MemberId[]) {
    const { view } = this;
    this.selected = view === undefined ? [] : ids.map((id) => [id, memberName(view, id)]);
  }

  get problem(): PoolProblem | undefined {
    return this.state.kind === "watching" ? undefined : this.state.problem;
  }

  get hasEnded(): boolean {
    return this.state.kind === "ended";
  }

  get isFailing(): boolean {
    return this.state.kind !== "watching";
  }

  /** Whether this is a guest that gets no answer. Another key or a restart may fix that. */
  get isStuck(): boolean {
    return (
      this.role === "guest" &&
      (this.view === undefined ? this.problem !== undefined : !isAnswering(this.view))
    );
  }

  /** Resolves when the pool has answered, or failed to. */
  async settled(): Promise<void> {
    if (this.view !== undefined || this.problem !== undefined || this.hasEnded) return;
    await new Promise<void>((resolve) => {
      const stop = this.onUpdate(() => (stop(), resolve()));
    });
  }

  setMeant(meant: readonly MeantPool[]): void {
    this.meant = meant;
    this.worker.send({ kind: "snapshot" });
  }

  shareRaft(raft: SharedRaft): void {
    this.worker.send({ kind: "raft", raft });
  }

  async failOver(memory: PoolMemory | undefined): Promise<ReachableAgent | undefined> {
    return this.questions?.failOver?.(memory);
  }

  async moveTo(address: ReachableAgent): Promise<void> {
    await this.questions?.moveTo?.(address);
  }

  end(): Promise<void> {
    return this.worker.end();
  }

  /** Calls the listener with every update until the returned function is called. */
  onUpdate(listener: (update: SessionUpdate) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  handle(reply: WorkerReply): void {
    switch (reply.kind) {
      case "ready":
      case "preflight":
      case "checked":
      case "joinPlan":
      case "detached":
        return;
      case "left":
        this.unconfirmedLeave = undefined;
        return;
      case "moved":
        this.movedTo = reply.address;
        return;
      case "traced":
        return this.onTrace(reply.line);
      case "snapshot":
        this.state = { kind: "watching" };
        this.observation.sinceMs ??= reply.view.atMs;
        return this.pass({ kind: "view", view: reply.view });
      case "delta":
      case "events":
        return this.pass(reply);
      case "problem":
        this.state = { kind: "failing", problem: reply.problem };
        return this.emit(reply);
      default:
        return unreachable(reply);
    }
  }

  async probe(probe: MemberProbe): Promise<ProbeAnswer> {
    return (await this.questions?.probe?.(probe)) ?? NOT_ASKED;
  }

  async keyring(): Promise<KeyringAnswer> {
    if (this.view?.info.attach !== "api") return NO_API;
    return (await this.questions?.keyring?.()) ?? NOT_OBSERVED;
  }

  async wireMessages(request: WireRequest): Promise<WireAnswer> {
    return (await this.questions?.wireMessages?.(request)) ?? NOT_OBSERVED;
  }

  /** Undefined once the session has ended, even though a test cluster's thread keeps running. */
  private get questions(): WorkerPort["ask"] {
    return this.hasEnded ? undefined : this.worker.ask;
  }

  /** `hasStopped`: the pool itself is gone, with its test cluster. */
  ended(reason: string | undefined, hasStopped = false): void {
    const message = t`Stopped observing ${this.pool.name}: ${reason ?? ""}.`;
    const advice = t`Observe the pool again. The log has the details.`;
    this.state = {
      kind: "ended",
      problem: reason === undefined ? this.problem : { kind: "internal", message, advice },
    };
    this.emit({ kind: "ended", reason, ...(hasStopped && { hasStopped }) });
  }

  private pass(received: PoolUpdate): void {
    const update = this.mirror.handle(received);
    if (update === undefined) return;
    const { view } = this.mirror;
    if (update.kind === "events" || view === undefined) return this.emit(update);
    this.aheadMs = Math.max(0, view.atMs - Date.now());
    const filteredLists = this.meant.length === 0 ? {} : withoutMeant(view, this.meant);
    this.view = this.meant.length === 0 ? view : { ...view, ...filteredLists };
    if (update.kind === "view") return this.emit({ ...update, view: this.view });
    const changesLists = update.delta.findings !== undefined || update.delta.edges !== undefined;
    this.emit({ ...update, delta: { ...update.delta, ...(changesLists ? filteredLists : {}) } });
  }

  private emit(update: SessionUpdate): void {
    for (const listener of [...this.listeners]) listener(update);
  }
}

/** A member announces its leave twice and waits for it to spread, which takes at most 20 s. */
const LEAVE_MS_MAX = 25_000;

/** A plan for joining the pool, or why it cannot be joined. */
export type JoinPlanAnswer =
  | { readonly ok: true; readonly planned: PendingJoin }
  | { readonly ok: false; readonly problem: PoolProblem };

/**
 * A worker that has queried a pool as a guest and waits for the user's consent to join. Calling `drop` leaves no member
 * behind in the pool.
 */
export class PendingJoin {
  private session: PoolSession | undefined;

  private constructor(
    private readonly worker: WorkerPort,
    readonly plan: JoinPlan,
  ) {}

  /** Looks at the pool once. Rejects if the user cancelled. */
  static ask(
    workerPath: string,
    request: AttachRequest,
    name: string,
    cancel: CancellationToken,
  ): Promise<JoinPlanAnswer> {
    return new Promise((resolve, reject) => {
      let planned: PendingJoin | undefined;

      const handleReply = (reply: WorkerReply): void => {
        if (planned !== undefined) return planned.session?.handle(reply);
        if (reply.kind === "joinPlan") {
          planned = new PendingJoin(worker, reply.plan);
          resolve({ ok: true, planned });
        } else if (reply.kind === "problem") {
          resolve({ ok: false, problem: reply.problem });
          void worker.end();
        }
      };

      const end = (reason: string | undefined): void => {
        planned?.session?.ended(reason);
        reject(new Error(reason ?? t`The check was canceled.`));
      };

      const worker = startPoolWorker(workerPath, handleReply, end, LEAVE_MS_MAX);
      cancel.onCancellationRequested(() => planned === undefined && void worker.kill());
      worker.send({ kind: "planJoin", request, name });
    });
  }

  /** Joins, after the user agreed. From now on the session gets the worker's messages. */
  join(pool: KnownPool, observation?: PoolSession["observation"]): PoolSession {
    this.session = new PoolSession(pool, "member", this.worker, observation);
    this.session.unconfirmedLeave = this.plan.ifLeaveFails;
    this.worker.send({ kind: "join" });
    return this.session;
  }

  drop(): Promise<void> {
    return this.worker.end();
  }
}
