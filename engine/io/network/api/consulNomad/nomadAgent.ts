/**
 * One round of requests to a Nomad server: the servers of all regions, and what they say about Raft.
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

export class NomadAgent implements ApiAgent {
  private readonly failed = new FailedRequests();
  private readonly raft: RaftReader;
  /** The list that we returned last. `ConsulHttp` returns the same object for the same bytes. */
  private lastList: NomadMembers | undefined;

  constructor(
    private readonly http: ConsulHttp,
    otherServers?: OtherServers,
  ) {
    this.raft = new RaftReader(http, this.failed, "nomad", otherServers);
  }

  get reporter(): string {
    return this.http.url;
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
    const [stats, raft] = await Promise.all([
      this.failed.ask("self", now, () => this.http.nomadStats()),
      this.raft.read({ now, status, members, self, federated }),
    ]);

    // Nomad's gossip takes over 30 s to miss a server, so one that has crashed stopped answering the leader long ago.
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
      // Raft's answers are then those of another server.
      ...(region !== list.value.region && { self: undefined, apiHost: "" }),
      // Without peers, nothing else shows which region they are about.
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
