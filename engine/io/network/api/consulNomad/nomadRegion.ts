/**
 * Reads the leader and the servers' health of another Nomad region, through the agent that the user named. `RaftReader`
 * keeps one instance per region, runs its `probe` (a test of whether requests reach that region's leader) in each poll, and
 * then takes the results from `facts`.
 *
 * For example, an agent in eu forwards each request with `?region=us` to a random server of us. If that server is dead
 * or has lost its leader, the region may still be fine. So a request is repeated until a server gives a good answer.
 *
 * No request has the token: each region has its own ID, so nothing can prove that it is ours. With ACLs, Autopilot refuses.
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

/** If one of three servers is cut off, the chance that all tries go to that server is 1 in 6,561. */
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
  ) {}

  /** Whether more polls are needed to tell if a Raft follower has failed, or is only late. */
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
      failed.ask(`health/${name}`, now, () => fromAnyServer(() => http.autopilotIn("nomad", name, false))),
    ]);

    this.autopilot = autopilot;
    if (autopilot.ok) this.followers.update(now, autopilot.value.servers);
    return proof;
  }
}

/**
 * Repeats a request, with overlapping tries, until one gets a good answer or a refusal. If none does, returns any
 * answer (such as "no leader") in preference to an error.
 */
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
