/** Reads the ID and the peerings of Consul's service mesh. It avoids the requests that a server would log. */
import { ok, type Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { isFailure, peeringsUnknown } from "../../../../observe/client/connection/apiProblems.ts";
import type { AgentReading } from "../../../../observe/client/members/answer.ts";
import type { ListedPeering } from "../../../../observe/client/raft/meshJson.ts";
import { PeeringDials } from "../../../../observe/client/raft/peeringDials.ts";
import type { ConsulSelf } from "../../../../protocol/products/agentJson.ts";
import { buildOf, isAtLeast } from "../../../../protocol/products/mergeGuards.ts";
import { tagValue, type ListedMember } from "../../../../protocol/serf/tags.ts";
import type { Peering } from "../../../../view/pool/raft.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";
import type { Home } from "./consulDatacenter.ts";
import type { ConsulHttp } from "./consulHttp.ts";
import type { FailedRequests } from "./failedRequests.ts";

type Answer = Result<readonly ListedPeering[], PoolProblem>;
type Facts = Pick<AgentReading, "raft" | "proof" | "problems" | "peerings" | "clusterId" | "isUndecided">;

const PEERING_SINCE = [1, 13, 0] as const;
const PEERINGS_EVERY_MS = 10_000;
/** For the requests that may leave a line in a server's log. */
const RARELY_MS = 300_000;
const BY_NAME_MAX = 20;

export class MeshReader implements Home {
  private has = { connect: false, peering: false, acls: true };
  private readonly dueAt = { id: -Infinity, peerings: -Infinity, list: -Infinity };
  private clusterId: string | undefined;
  private readonly dials = new PeeringDials();
  private readingId: Promise<void> | undefined;
  private peerings: readonly Peering[] = [];
  /** Why the last request for the peerings failed. */
  private failure: PoolProblem | undefined;

  constructor(
    private readonly http: ConsulHttp,
    private readonly failed: FailedRequests,
  ) {}

  /** Notes what the cluster may have. `self` is undefined if the agent didn't describe itself. */
  learn(self: ConsulSelf | undefined, members: readonly ListedMember[]): void {
    const servers = members.filter(({ tags }) => tagValue(tags, "role") === "consul");
    const isTooOld =
      servers.length > 0 && !servers.some(({ tags }) => isAtLeast(buildOf(tags), PEERING_SINCE));
    this.has = {
      connect: !self?.disabled.connect,
      peering: !self?.disabled.peering && !isTooOld,
      acls: servers.length === 0 || servers.some(({ tags }) => tagValue(tags, "acls") !== "0"),
    };
  }

  hasAcls(): boolean {
    return this.has.acls;
  }

  async meshId(now: Instant): Promise<string | undefined> {
    if (this.has.connect && this.clusterId === undefined && now >= this.dueAt.id) {
      this.dueAt.id = now + RARELY_MS;
      this.readingId = this.readId(now);
    }
    await this.readingId;
    return this.clusterId;
  }

  /** Adds the mesh to what a round has read about Raft. */
  async addTo<Round extends Facts>(round: Round, now: Instant): Promise<Round> {
    const isLeaderReached = round.proof?.outcome === "reached";
    if (isLeaderReached) await this.meshId(now);
    const withId = { ...round, clusterId: this.clusterId };
    if (!this.has.peering) return { ...withId, peerings: [] };

    // Peerings need the same permission as Raft's configuration.
    if (!isLeaderReached || round.raft === undefined) return withId;
    await this.readPeerings(now);

    const { peerings, failure } = this;
    if (failure === undefined)
      return { ...withId, peerings, isUndecided: round.isUndecided || this.dials.isUndecided };
    if (failure.cause === "disabled") return { ...withId, peerings: [] };

    // This request takes the leader's RPC port even from the leader itself, which no other does.
    if (round.proof?.isOwn && failure.kind === "timeout")
      return { ...withId, proof: { outcome: "failed", reason: failure.message, isOwn: true } };

    // A proxy or a token that has never shown any peering is only a limit of this source.
    const isLoss = isFailure(failure) || peerings.length > 0;
    return isLoss ? { ...withId, problems: [...round.problems, peeringsUnknown(failure)] } : withId;
  }

  private async readId(now: Instant): Promise<void> {
    const id = await this.failed.ask("clusterId", now, () => this.http.clusterId());
    if (id.ok) this.clusterId = id.value;
  }

  private async readPeerings(now: Instant): Promise<void> {
    if (now < this.dueAt.peerings) return;
    this.dueAt.peerings = now + PEERINGS_EVERY_MS;

    const answer = await this.failed.ask(
      "peerings",
      now,
      async () => (await this.askByName(now)) ?? this.askForList(now),
    );
    this.failure = answer.ok ? undefined : answer.error;
    if (answer.ok) this.peerings = this.dials.update(now, answer.value);
  }

  private askForList(now: Instant): Promise<Answer> {
    this.dueAt.list = now + RARELY_MS;
    return this.http.peerings();
  }

  /**
   * The leader logs a warning whenever it lists an unused peering, so beside one we ask for the others by name. Undefined
   * if it takes the whole list. Source: consul rpc/peering/service.go, reconcilePeering.
   */
  private async askByName(now: Instant): Promise<Answer | undefined> {
    const unused = this.peerings.filter(({ state }) => state === "pending" || state === "ended");
    if (unused.length === 0 || this.peerings.length > BY_NAME_MAX || now >= this.dueAt.list) return undefined;

    const current: ListedPeering[] = [];
    for (const peering of this.peerings) {
      const answer = unused.includes(peering) ? ok([peering]) : await this.http.peerings(peering.name);
      if (!answer.ok) return undefined;
      current.push(...answer.value);
    }
    return ok(current);
  }
}
