/** A pool that is observed through one agent's API. It polls the agent, and an `Observer` builds the view. */
import { setTimeout as sleep } from "node:timers/promises";
import { t } from "../../../base/message.ts";
import { PRODUCTS } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { Instant } from "../../../base/time.ts";
import { raftOnly } from "../../../observe/client/connection/apiProblems.ts";
import { readScale } from "../../../observe/client/guest/budget.ts";
import type { AgentReading } from "../../../observe/client/members/answer.ts";
import { Observer } from "../../../observe/client/observer.ts";
import type { PoolSource } from "../../../observe/client/poolSource.ts";
import type { RaftReport } from "../../../observe/client/raft/raftAnswers.ts";
import { NO_KEYRING, type KeyringAnswer } from "../../../view/requests/keyring.ts";
import type { ProbeAnswer } from "../../../view/requests/poolProtocol.ts";
import type { SharedRaft } from "../../../view/cluster/sameCluster.ts";
import { NO_TRAFFIC, type OwnTraffic, type PoolInfo, type PoolProblem } from "../../../view/pool/poolView.ts";
import type { AgentMetrics, AgentMetricsAnswer } from "../../../view/pool/vitals.ts";
import { now, wallMs } from "../../clock.ts";
import { FedPool } from "../poolFeed.ts";

/** The API of a Consul, Nomad or Serf agent. */
export interface ApiAgent {
  /** The agent's address, as users see it. */
  readonly reporter: string;
  readonly traffic: { readonly requests: number; readonly bytesOut: number; readonly bytesIn: number };
  /** One round of requests. Never rejects. */
  read(now: Instant): Promise<Result<AgentReading, PoolProblem>>;
  /** Only the small requests about Raft, for the rounds between a large pool's lists. Undefined if a list is needed. */
  readRaft?(now: Instant): Promise<readonly RaftReport[] | undefined>;
  /** The agent's own gossip counters; absent where they are not read. Never rejects. */
  readonly metrics?: ((now: Instant) => Promise<Result<AgentMetrics, PoolProblem>>) | undefined;
  readonly keyring?: (() => Promise<KeyringAnswer>) | undefined;
  /** Whether the agent is a server that has ever had a leader; undefined if it doesn't say. Never rejects. */
  hasRaftData?(): Promise<boolean | undefined>;
  /** Absent for a product without servers. */
  isServer?(): Promise<Result<boolean, PoolProblem>>;
  /** Closes connections; a read in progress fails. */
  end(): void;
}

export interface ApiPoolOptions {
  readonly info: PoolInfo;
  /** Between two rounds of requests, ms. A large pool's member list isn't read in every round. */
  readonly intervalMs: number;
  readonly membersMax?: number | undefined;
  /** Whether health is judged from the first look, which must then tell a passing failure from a lasting one. */
  readonly isJudged?: boolean;
}

/** The minimum time between two rounds, and the maximum while the agent doesn't answer, ms. */
const INTERVAL_MS_MIN = 1_000;
const BACKOFF_MS_MAX = 60_000;
/** How often the first look may ask again. The pauses grow, and add up to more than `SETTLED_MS`. */
const REPEATS_MAX = 6;

export class ApiPool extends FedPool implements PoolSource {
  /** Why the agent is asked without a secret, although the user gave one. */
  withheld: PoolProblem | undefined;
  private timer: NodeJS.Timeout | undefined;
  private failures = 0;
  private answers = 0;
  private size = 0;
  private roundsUntilList = 0;
  private isRaftOnly = false;
  private isStopped = false;
  private isUndecided = false;

  constructor(
    private readonly agent: ApiAgent,
    private readonly options: ApiPoolOptions,
  ) {
    super(new Observer(options.info, options.membersMax));
    this.observer.contact.intervalMs = options.intervalMs;
  }

  /** Asks for the first time. Resolves with the problem, or undefined if the agent answered. */
  async start(): Promise<PoolProblem | undefined> {
    const repeats = this.options.isJudged ? REPEATS_MAX : 0;
    let problem = await this.ask();
    for (let round = 1; this.isUndecided && !this.isStopped && round <= repeats; round += 1) {
      await sleep(round * INTERVAL_MS_MIN);
      problem = await this.ask();
    }
    this.askLater();
    return problem;
  }

  /** An agent's API offers no way to ping a member. */
  probe(): Promise<ProbeAnswer> {
    const reason = t`this pool is seen through an agent's API; observe its gossip port to ping members`;
    return Promise.resolve({ kind: "notAsked", reason });
  }

  async agentMetrics(): Promise<AgentMetricsAnswer> {
    const answer = await this.agent.metrics?.(now());
    if (answer === undefined)
      return { kind: "unknown", reason: t`What an agent counts is read from Consul only.` };
    if (answer.ok) return { kind: "known", metrics: answer.value };
    return { kind: "unknown", reason: t`${answer.error.message}  ${answer.error.advice}` };
  }

  keyring(): Promise<KeyringAnswer> {
    return this.agent.keyring?.() ?? Promise.resolve(NO_KEYRING);
  }

  hasRaftData(): Promise<boolean | undefined> {
    return this.agent.hasRaftData?.() ?? Promise.resolve(undefined);
  }

  /** A client passes most requests on to a server, so only this shows whether the agent itself is one. */
  isServer(): Promise<Result<boolean, PoolProblem>> {
    return this.agent.isServer?.() ?? Promise.resolve(ok(false));
  }

  setRaft(raft: SharedRaft): void {
    this.observer.findings.handleSharedRings(wallMs(), raft.rings);
    this.observer.raft.handleShared(wallMs(), raft);
    this.notify();
  }

  detach(): Promise<void> {
    this.nameWatch?.end();
    this.isStopped = true;
    clearTimeout(this.timer);
    this.agent.end();
    return Promise.resolve();
  }

  private async ask(): Promise<PoolProblem | undefined> {
    const reading = await this.agent.read(now()).catch(brokenAgent);
    if (this.isStopped) return undefined;
    this.isUndecided = reading.ok && reading.value.isUndecided === true;
    // An agent that is down logs nothing, and a long pause would make its restart look like an outage.
    this.failures = reading.ok || reading.error.kind === "noListener" ? 0 : this.failures + 1;

    const problem = reading.ok ? reading.value.whyNoList : reading.error;
    if (problem !== undefined) this.handleFailure(problem, reading.ok ? reading.value : undefined);
    else if (reading.ok) this.handleReading(reading.value);
    this.notify();
    return problem;
  }

  private handleReading(reading: AgentReading): void {
    this.answers += 1;
    this.isRaftOnly = false;
    this.size = reading.members?.length ?? this.size;
    // A pool of servers is never large enough to be worth a delay.
    this.roundsUntilList = PRODUCTS[this.options.info.kind].onlyServersGossip ? 1 : readScale(this.size);
    this.observer.handleReading(wallMs(), reading);
  }

  /** `raft` is what servers have said nonetheless. */
  private handleFailure(problem: PoolProblem, raft: AgentReading | undefined): void {
    const { observer, agent } = this;
    this.roundsUntilList = 0;
    observer.reporterFailed(wallMs(), agent.reporter, problem);
    if (raft !== undefined || this.isRaftOnly)
      observer.setPoolProblems(raft ? [raftOnly(agent.reporter)] : []);
    this.isRaftOnly = raft !== undefined;
    if (raft !== undefined) observer.raft.handleWithoutList(wallMs(), [raft, ...(raft.otherReports ?? [])]);
  }

  /** `spentMs` is how long the last round took. */
  private askLater(spentMs = 0): void {
    if (this.isStopped) return;
    const intervalMs = Math.max(INTERVAL_MS_MIN, this.options.intervalMs);
    const listMs = intervalMs * readScale(this.size);
    const backoffMs = Math.min(listMs * 2 ** Math.min(8, this.failures), Math.max(BACKOFF_MS_MAX, listMs));

    // A slow agent still gets a pause.
    const waitMs = this.failures > 0 ? backoffMs : Math.max(intervalMs / 2, intervalMs - spentMs);
    this.timer = setTimeout(() => void this.nextRound(), waitMs);
  }

  private async nextRound(): Promise<void> {
    const startedAt = now();
    this.roundsUntilList -= 1;
    const reports = this.roundsUntilList > 0 ? await this.readRaft() : undefined;
    if (this.isStopped) return;

    if (reports === undefined) await this.ask();
    else if (reports.length > 0) {
      this.observer.raft.handleWithoutList(wallMs(), reports);
      this.notify();
    }
    this.askLater(now() - startedAt);
  }

  /** If this breaks, the whole round that follows shows why. */
  private readRaft(): Promise<readonly RaftReport[] | undefined> {
    return this.agent.readRaft?.(now()).catch(() => undefined) ?? Promise.resolve([]);
  }

  protected traffic(): OwnTraffic {
    const { requests, bytesOut, bytesIn } = this.agent.traffic;
    return { ...NO_TRAFFIC, packetsOut: requests, bytesOut, packetsIn: this.answers, bytesIn };
  }
}

/** A bug of ours must not end the thread: it is shown like any other problem. */
function brokenAgent(cause: unknown): Result<never, PoolProblem> {
  const message = t`Reading the agent failed: ${cause instanceof Error ? cause.message : String(cause)}.`;
  return fail({ kind: "internal", message, advice: t`Report this; the log has the details.` });
}
