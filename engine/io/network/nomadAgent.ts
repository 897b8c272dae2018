/**
 * One round of requests to a Nomad server: the servers of all regions, and Raft's peers in its own region.
 */
import { fail, ok, type Result } from "../../base/result.ts";
import type { Instant } from "../../base/time.ts";
import type { NomadMembers } from "../../protocol/products/agentJson.ts";
import type { AgentReading } from "../../observe/client/answer.ts";
import type { PoolProblem } from "../../view/view.ts";
import { FailedRequests, type ApiAgent } from "./apiPool.ts";
import type { ConsulHttp } from "./consulHttp.ts";
import { explainRefusal, readRaft } from "./readRaft.ts";

export class NomadAgent implements ApiAgent {
  private readonly failed = new FailedRequests();
  /** The list that we returned last. `ConsulHttp` returns the same object for the same bytes. */
  private lastList: NomadMembers | undefined;

  constructor(private readonly http: ConsulHttp) {}

  get reporter(): string {
    return this.http.url;
  }

  get traffic(): ConsulHttp["traffic"] {
    return this.http.traffic;
  }

  async read(now: Instant): Promise<Result<AgentReading, PoolProblem>> {
    const list = await this.http.nomadMembers();
    if (!list.ok) return fail(await explainRefusal(this.http, list.error));
    const stats = await this.failed.ask("self", now, () => this.http.nomadStats());
    const raft = await readRaft(this.http, this.failed, now, "nomad");
    const isChanged = list.value !== this.lastList;
    this.lastList = list.value;
    return ok({
      reporter: this.http.url,
      self: list.value.self,
      members: isChanged ? list.value.members : undefined,
      // Nomad's ACLs allow the whole list or nothing.
      partial: undefined,
      clock: stats.ok ? stats.value.clock : undefined,
      isEncrypted: stats.ok ? stats.value.isEncrypted : undefined,
      ...raft,
      coordinates: [],
    });
  }

  async hasRaftData(): Promise<boolean | undefined> {
    const answer = await this.http.hasRaftData();
    return answer.ok ? answer.value : undefined;
  }

  end(): void {
    this.http.end();
  }
}
