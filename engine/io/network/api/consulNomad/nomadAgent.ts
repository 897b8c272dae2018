/**
 * Reads one Nomad server for `ApiPool`, which calls `read` for each poll. Only Nomad's servers gossip, and those of all
 * regions share one pool, so the member list has names such as srv-1.eu and srv-4.us. `RaftReader` adds the leaders and
 * peers. The requests go through `ConsulHttp`, which serves both products.
 */
import { ok, type Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import type { NomadMembers } from "../../../../protocol/products/agentJson.ts";
import { tagValue } from "../../../../protocol/serf/tags.ts";
import type { AgentReading } from "../../../../observe/client/members/answer.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";
import type { ApiAgent } from "../apiPool.ts";
import type { ConsulHttp } from "./consulHttp.ts";
import { FailedRequests } from "./failedRequests.ts";
import type { OtherServers } from "./otherServers.ts";
import { RaftReader } from "./raftReader.ts";
import type { ServerPermit } from "./serverPermit.ts";

export class NomadAgent implements ApiAgent {
  private readonly failed = new FailedRequests();
  private readonly raft: RaftReader;
  /** The list that we returned last. `ConsulHttp` returns the same object for the same bytes. */
  private lastList: NomadMembers | undefined;

  constructor(
    private readonly http: ConsulHttp,
    otherServers?: OtherServers,
    permit?: ServerPermit,
  ) {
    this.raft = new RaftReader(http, this.failed, "nomad", otherServers, undefined, permit);
  }

  get reporter(): string {
    return this.http.url;
  }

  get proof(): ConsulHttp["proof"] {
    return this.http.proof;
  }

  get traffic(): ConsulHttp["traffic"] {
    return this.http.traffic;
  }

  async read(now: Instant): Promise<Result<AgentReading, PoolProblem>> {
    const { status, list } = await this.raft.begin(now, () => this.http.nomadMembers());
    if (!list.ok) return this.raft.readWithoutList(now, status, list.error);

    const { members, self } = list.value;
    const region = this.http.region ?? list.value.region;
    const federated = () => Promise.resolve(ok(runningRegions(members).filter((name) => name !== region)));
    const stats = await this.failed.ask("self", now, () => this.http.nomadStats());
    const hasRpcTls = stats.ok ? stats.value.hasRpcTls : undefined;
    const raft = await this.raft.read({
      now,
      status,
      members,
      self,
      federated,
      areOthersListed: true,
      hasRpcTls,
    });

    // Take a server that is listed as left to have shut down gracefully if it answered its leader just before. Gossip
    // takes over 30 s to notice a crash, so a crashed server would have been silent for longer.
    const leftGracefully = members
      .filter(({ status }) => status === "left")
      .filter(({ tags }) => this.raft.wasJustHeard(now, tagValue(tags, "id") ?? ""))
      .map(({ name }) => name);

    const isChanged = list.value !== this.lastList;
    this.lastList = list.value;
    return ok({
      reporter: this.http.url,
      self,
      members: isChanged ? members : undefined,
      leftGracefully,
      // Nomad's ACLs allow the whole list or nothing.
      partial: undefined,
      clock: stats.ok ? stats.value.clock : undefined,
      isEncrypted: stats.ok ? stats.value.isEncrypted : undefined,
      ...raft,
      // If NOMAD_REGION names another region, the Raft answers were forwarded, and aren't this server's own.
      ...(region !== list.value.region && { self: undefined, apiHost: "" }),
      // If those answers have no peers to identify the region by, name it explicitly.
      ...(region !== list.value.region && !raft.status?.peers.length && { forwardedTo: region }),
      coordinates: [],
    });
  }

  async hasRaftData(): Promise<boolean | undefined> {
    const answer = await this.http.hasRaftData();
    return answer.ok ? answer.value : undefined;
  }

  isServer(): Promise<Result<boolean, PoolProblem>> {
    return this.http.isServer();
  }

  end(): void {
    this.http.end();
    this.raft.end();
  }
}

function runningRegions(members: NomadMembers["members"]): string[] {
  const running = members.filter(({ status }) => status === "alive");
  return [...new Set(running.flatMap(({ tags }) => tagValue(tags, "region") ?? []))].sort();
}
