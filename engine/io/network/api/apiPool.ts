/**
 * Observes a live gossip pool by polling one agent's API, without any gossip. `attach.ts` creates it with an
 * `ApiAgent`, which knows the product's requests. This file decides when to poll, and passes each result (an
 * `AgentReading`) to an `Observer`, which keeps the pool's state.
 *
 * For example, with a round of requests every 5 s, a pool of 50 members has its member list read in every round. With
 * 500 members only every fourth round reads the list, and the others ask only about Raft. If the agent gives no
 * answer, it is asked again within seconds. The pauses grow only once that has lasted long enough to page.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { t } from "../../../base/message.ts";
import { PRODUCTS } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { Instant } from "../../../base/time.ts";
import { raftOnly } from "../../../observe/client/connection/apiProblems.ts";
import { readScale, retryPauseMs } from "../../../observe/client/guest/budget.ts";
import type { AgentReading } from "../../../observe/client/members/answer.ts";
import { Observer } from "../../../observe/client/observer.ts";
import type { PoolSource } from "../../../observe/client/poolSource.ts";
import type { RaftReport } from "../../../observe/client/raft/raftAnswers.ts";
import { agentFacts } from "../../../protocol/products/agentFacts.ts";
import { NO_KEYRING, type KeyringAnswer } from "../../../view/requests/keyring.ts";
import type { PoolMemory, ProbeAnswer } from "../../../view/requests/poolProtocol.ts";
import type { SharedRaft } from "../../../view/cluster/sameCluster.ts";
import { NO_TRAFFIC, type OwnTraffic, type PoolInfo, type PoolProblem } from "../../../view/pool/poolView.ts";
import { now, wallMs } from "../../clock.ts";
import type { ListsToJudge } from "../fallbackAddresses.ts";
import { FedPool } from "../poolFeed.ts";
import type { ProvingClient } from "../http/agentClient.ts";

/** What `ApiPool` polls: a Consul, Nomad or Serf agent, the web page of a member of Loki or its like, or Kubernetes. */
export interface ApiAgent {
  /** The agent's address, as users see it. */
  readonly reporter: string;
  readonly traffic: { readonly requests: number; readonly bytesOut: number; readonly bytesIn: number };
  /** Set for the URL of a named Consul or Nomad cluster. */
  readonly proof?: Pick<ProvingClient, "doubt" | "learnId"> | undefined;
  /** One round of requests. Never rejects. */
  read(now: Instant): Promise<Result<AgentReading, PoolProblem>>;
  /**
   * Sends only the small requests about Raft, in a round that skips the member list. Resolves with undefined if a full
   * `read` is needed instead, for example because the leader has changed, and with [] if there is nothing to ask.
   */
  readRaft?(now: Instant): Promise<readonly RaftReport[] | undefined>;
  readonly keyring?: ((now: Instant) => Promise<KeyringAnswer>) | undefined;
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
  readonly memory?: PoolMemory | undefined;
  /**
   * Set if the caller evaluates the cluster's health as soon as `start` resolves. If the first poll can't tell a brief
   * failure from a lasting one (`isUndecided`), `start` then polls again until it can.
   */
  readonly isJudged?: boolean;
  /** Says why a member list is that of another cluster than the named one. */
  readonly strangerWith?: (lists: () => ListsToJudge) => PoolProblem | undefined;
}

/** The minimum time between two rounds, ms. */
const INTERVAL_MS_MIN = 1_000;
/**
 * The most extra rounds in `start`. The pauses of 1 to 6 s add up to more than `SETTLED_MS`, the time for an election.
 */
const REPEATS_MAX = 6;

export class ApiPool extends FedPool implements PoolSource {
  /** Why the agent is asked without a secret, although the user gave one. */
  withheld: PoolProblem | undefined;
  private timer: NodeJS.Timeout | undefined;
  private failures = 0;
  private answers = 0;
  /** The number of members in the last list. */
  private size = 0;
  private roundsUntilList = 0;
  /** Whether the last reading had facts about Raft, but no member list. */
  private isRaftOnly = false;
  private isStopped = false;
  /** Whether the last reading needs another round to show if a failure lasts. */
  private isUndecided = false;

  constructor(
    private readonly agent: ApiAgent,
    private readonly options: ApiPoolOptions,
  ) {
    super(new Observer(options.info, options.membersMax, options.memory));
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

  keyring(): Promise<KeyringAnswer> {
    return this.agent.keyring?.(now()) ?? Promise.resolve(NO_KEYRING);
  }

  hasRaftData(): Promise<boolean | undefined> {
    return this.agent.hasRaftData?.() ?? Promise.resolve(undefined);
  }

  /**
   * Whether the asked agent is itself a server. Its other answers don't show that, since a client forwards most
   * requests.
   */
  isServer(): Promise<Result<boolean, PoolProblem>> {
    return this.agent.isServer?.() ?? Promise.resolve(ok(false));
  }

  setRaft(raft: SharedRaft): void {
    this.observer.findings.handleSharedRings(wallMs(), raft.rings);
    this.observer.raft.handleShared(wallMs(), raft);
    if (raft.acceptedId !== undefined) this.agent.proof?.learnId(raft.acceptedId);
    this.notify();
  }

  detach(): Promise<void> {
    this.endWatches();
    this.isStopped = true;
    clearTimeout(this.timer);
    this.agent.end();
    return Promise.resolve();
  }

  private async ask(): Promise<PoolProblem | undefined> {
    const reading = this.unlessStranger(await this.agent.read(now()).catch(brokenAgent));
    if (this.isStopped) return undefined;
    const { doubt } = this.agent.proof ?? {};
    this.showAddresses({ unproved: doubt?.kind === "unproved" ? doubt : undefined });
    this.isUndecided = reading.ok && reading.value.isUndecided === true;
    // Attempts at a port where nobody listens fill no log, so their pauses never grow.
    if (reading.ok) this.failures = 0;
    else this.failures = reading.error.kind === "noListener" ? 1 : this.failures + 1;

    const problem = reading.ok ? reading.value.whyNoList : reading.error;
    if (problem !== undefined) this.handleFailure(problem, reading.ok ? reading.value : undefined);
    else if (reading.ok) this.handleReading(reading.value);
    this.notify();
    return problem;
  }

  /** A URL of Consul or Nomad has proved its cluster before it was read. Any other address does so by its list. */
  private unlessStranger(reading: Result<AgentReading, PoolProblem>): Result<AgentReading, PoolProblem> {
    const members = reading.ok && this.agent.proof === undefined ? reading.value.members : undefined;
    const stranger =
      members &&
      this.options.strangerWith?.(() => ({
        members: members.map(({ tags, ...member }) => ({
          ...member,
          agent: agentFacts(Object.fromEntries(tags)),
        })),
        listed: this.observer.findings.members(),
      }));
    return stranger ? fail(stranger) : reading;
  }

  private handleReading(reading: AgentReading): void {
    this.answers += 1;
    this.isRaftOnly = false;
    this.size = reading.members?.length ?? this.size;
    // If only servers gossip, as in Nomad, the list is always small, so read it in every round.
    this.roundsUntilList = PRODUCTS[this.options.info.kind].onlyServersGossip ? 1 : readScale(this.size);
    this.observer.handleReading(wallMs(), reading);
  }

  /** Records that the member list couldn't be read. `raft` has what was learned about Raft anyway, if anything. */
  private handleFailure(problem: PoolProblem, raft: AgentReading | undefined): void {
    const { observer, agent } = this;
    this.roundsUntilList = 0;
    observer.reporterFailed(wallMs(), agent.reporter, problem);
    if (raft !== undefined || this.isRaftOnly)
      observer.setPoolProblems(raft ? [raftOnly(agent.reporter)] : []);
    this.isRaftOnly = raft !== undefined;
    if (raft !== undefined) observer.raft.handleWithoutList(wallMs(), [raft, ...(raft.otherReports ?? [])]);
  }

  /** Schedules the next round. `spentMs` is how long the last round took. */
  private askLater(spentMs = 0): void {
    if (this.isStopped) return;
    const intervalMs = Math.max(INTERVAL_MS_MIN, this.options.intervalMs);
    const pauseMs = this.failures > 0 ? retryPauseMs(intervalMs, this.failures) : intervalMs;

    // The last round's time counts towards the pause, but even a slow agent gets half of it.
    this.timer = setTimeout(() => void this.nextRound(), Math.max(pauseMs / 2, pauseMs - spentMs));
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

  /** An exception becomes undefined, which makes the caller do a full read. That read reports the error if it recurs. */
  private readRaft(): Promise<readonly RaftReport[] | undefined> {
    return this.agent.readRaft?.(now()).catch(() => undefined) ?? Promise.resolve([]);
  }

  protected traffic(): OwnTraffic {
    const { requests, bytesOut, bytesIn } = this.agent.traffic;
    return { ...NO_TRAFFIC, packetsOut: requests, bytesOut, packetsIn: this.answers, bytesIn };
  }
}

/** Turns an exception from an `ApiAgent` into a problem for the user, so that a bug of ours doesn't end the thread. */
function brokenAgent(cause: unknown): Result<never, PoolProblem> {
  const message = t`Reading the agent failed: ${cause instanceof Error ? cause.message : String(cause)}.`;
  return fail({ kind: "internal", message, advice: t`Report this; the log has the details.` });
}
