/**
 * Reads two facts about Consul's service mesh, which `ConsulAgent` adds to each poll (a "round"):
 * - The mesh's ID. Federated datacenters share it, so `ConsulDatacenter` uses it to recognize the user's own.
 * - The peerings, which are connections to other Consul clusters without gossip: for example, "billing" is "failing".
 *
 * Requests that would leave a line in a server's log are skipped, or sent rarely.
 */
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
/** With more peerings than this, the whole list is requested instead of each by name. */
const BY_NAME_MAX = 20;

export class MeshReader implements Home {
  /** The features that the cluster may have turned on. "connect" is Consul's name for the service mesh. */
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

  /** The mesh's ID, or undefined if there is none or it can't be read. Once known, it isn't requested again. */
  async meshId(now: Instant): Promise<string | undefined> {
    if (this.has.connect && this.clusterId === undefined && now >= this.dueAt.id) {
      this.dueAt.id = now + RARELY_MS;
      this.readingId = this.readId(now);
    }
    await this.readingId;
    return this.clusterId;
  }

  /** Adds the mesh to what a round has read about Raft. `round.proof` says whether a request has reached the leader. */
  async addTo<Round extends Facts>(round: Round, now: Instant): Promise<Round> {
    const isLeaderReached = round.proof?.outcome === "reached";
    if (isLeaderReached) await this.meshId(now);
    const withId = { ...round, clusterId: this.clusterId };
    if (!this.has.peering) return { ...withId, peerings: [] };

    // Don't ask if the leader wasn't reached, since only it lists peerings. Nor if Raft's configuration wasn't read,
    // since peerings need the same permission.
    if (!isLeaderReached || round.raft === undefined) return withId;
    await this.readPeerings(now);

    const { peerings, failure } = this;
    if (failure === undefined)
      return { ...withId, peerings, isUndecided: round.isUndecided || this.dials.isUndecided };
    if (failure.cause === "disabled") return { ...withId, peerings: [] };

    // Say we asked srv-1, which is the leader. It passed the test of reaching the leader (`proof`) without using the
    // network (`isOwn`). But it sends the request for peerings through its own RPC port, so a timeout here shows that
    // the port is unreachable. Report that test as failed.
    if (round.proof?.isOwn && failure.kind === "timeout")
      return { ...withId, proof: { outcome: "failed", reason: failure.message, isOwn: true } };

    // Always report a request that failed. Report a refusal only if peerings were seen before: otherwise the token or a
    // proxy simply doesn't allow them.
    const isLoss = isFailure(failure) || peerings.length > 0;
    return isLoss ? { ...withId, problems: [...round.problems, peeringsUnknown(failure)] } : withId;
  }

  private async readId(now: Instant): Promise<void> {
    const id = await this.failed.ask("clusterId", now, () => this.http.clusterId("consul"));
    if (id.ok) [this.clusterId] = id.value.id;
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
   * The leader logs a warning whenever it lists an unused (pending or ended) peering. So if there is one, this requests
   * the other peerings one by one, by name. Undefined if the whole list should be read instead. Source: consul
   * rpc/peering/service.go, reconcilePeering.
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
