/**
 * Reads the Raft of another region through a Nomad agent. The agent passes each request to a random server there, so
 * one that is dead or has lost its leader must not speak for all.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { isFailure } from "../../../../observe/client/connection/apiProblems.ts";
import { Followers } from "../../../../observe/client/raft/followers.ts";
import type { RaftReport } from "../../../../observe/client/raft/raftAnswers.ts";
import type { ClusterHealth } from "../../../../protocol/products/agentJson.ts";
import type { RaftStatus } from "../../../../protocol/products/statusCalls.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";
import type { ConsulHttp } from "./consulHttp.ts";
import type { FailedRequests } from "./failedRequests.ts";
import { LeaderProbe } from "./leaderProbe.ts";

type Answer<Value> = Result<Value, PoolProblem>;

/** With one of three servers cut off, all tries reach that one in one of 6,561 rounds. */
const TRIES_MAX = 8;
/** A server without a leader holds a request for seconds, so the next try doesn't wait longer than this. */
const NEXT_TRY_MS = 500;

export class NomadRegion {
  readonly followers = new Followers();
  readonly probe = new LeaderProbe(
    (now) => this.askWhoLeads(now),
    (now) => this.askLeader(now),
  );
  private autopilot: Answer<ClusterHealth> | undefined;

  constructor(
    private readonly http: Pick<ConsulHttp, "statusIn" | "askLeaderIn" | "autopilotIn">,
    private readonly failed: FailedRequests,
    private readonly name: string,
    /** False for a region that has joined during the watch, because it may be a stranger's. */
    private readonly mayGetToken: boolean,
  ) {}

  /** Whether further readings will show if a follower is only late. */
  get isUndecided(): boolean {
    return this.autopilot?.ok === true && (this.followers.isAnyLate || this.followers.isUndecided);
  }

  /** What the region's Autopilot says. A follower stays unhealthy until Autopilot is read again. */
  get facts(): Pick<RaftReport, "raft" | "health" | "autopilot"> {
    const { autopilot } = this;
    const { health } = this.followers;
    if (autopilot?.ok) {
      const { servers, mayFail } = autopilot.value;
      return { raft: servers.map(({ peer }) => peer), health, autopilot: { mayFail } };
    }

    return {
      health: health.filter(({ isHealthy }) => !isHealthy),
      ...(autopilot && isFailure(autopilot.error) && { autopilot: { failure: autopilot.error.message } }),
    };
  }

  private async askWhoLeads(now: Instant): Promise<Answer<RaftStatus>> {
    const { http, failed, name } = this;
    const status = await failed.ask(`leader/${name}`, now, () =>
      fromAnyServer(
        () => http.statusIn("nomad", name),
        ({ leader }) => leader !== "",
      ),
    );

    if (!status.ok || status.value.leader === "") this.autopilot = undefined;
    return status;
  }

  private async askLeader(now: Instant): Promise<Answer<unknown>> {
    const { http, failed, name } = this;
    const [proof, autopilot] = await Promise.all([
      failed.ask(`proof/${name}`, now, () => fromAnyServer(() => http.askLeaderIn("nomad", name))),
      failed.ask(`health/${name}`, now, () =>
        fromAnyServer(() => http.autopilotIn("nomad", name, this.mayGetToken)),
      ),
    ]);

    this.autopilot = autopilot;
    if (autopilot.ok) this.followers.update(now, autopilot.value.servers);
    return proof;
  }
}

/** Repeats a request until one try is refused or gets a good answer. Otherwise, any answer says more than a failure. */
async function fromAnyServer<Value>(
  ask: () => Promise<Answer<Value>>,
  isGood: (value: Value) => boolean = () => true,
): Promise<Answer<Value>> {
  const isFinal = (answer: Answer<Value>): boolean =>
    answer.ok ? isGood(answer.value) : !isFailure(answer.error);
  const first = ask();
  const tries = [first];

  while (tries.length < TRIES_MAX) {
    const answer = await Promise.race([
      firstThat(isFinal, tries),
      sleep(NEXT_TRY_MS, undefined, { ref: false }),
    ]);
    if (answer !== undefined) return answer;
    tries.push(ask());
  }
  return (await firstThat(isFinal, tries)) ?? (await firstThat(({ ok }) => ok, tries)) ?? first;
}

/** The first result that fits; undefined once all have ended without one. */
function firstThat<Value>(
  fits: (value: Value) => boolean,
  all: readonly Promise<Value>[],
): Promise<Value | undefined> {
  const ended = Promise.all(all).then((values) => values.find(fits));
  return Promise.race(all.map((each) => each.then((value) => (fits(value) ? value : ended))));
}
