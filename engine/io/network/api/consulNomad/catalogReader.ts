/** Reads which nodes of its own datacenter Consul's catalog has as failed. An agent that restarts forgets them. */
import type { Instant } from "../../../../base/time.ts";
import type { CatalogReading } from "../../../../observe/client/members/answer.ts";
import type { RaftReport } from "../../../../observe/client/raft/raftAnswers.ts";
import type { ConsulHttp } from "./consulHttp.ts";
import type { FailedRequests } from "./failedRequests.ts";

/**
 * A leader drops the nodes that its own gossip doesn't know, when it is elected and then once a minute. Source: consul
 * leader.go, reconcileReaped.
 */
const RECONCILED_MS = 75_000;

export class CatalogReader {
  /** The last answer stands while the catalog can't be read. */
  private names: readonly string[] = [];
  private leader: { readonly key: string; readonly since: Instant } | undefined;

  constructor(
    private readonly http: Pick<ConsulHttp, "failedNodes">,
    private readonly failed: FailedRequests,
  ) {}

  /** `raft` is what the same round has read. */
  async read(now: Instant, { status, term }: Pick<RaftReport, "status" | "term">): Promise<CatalogReading> {
    const key = status?.leader ? `${status.leader} ${term}` : undefined;
    if (key !== this.leader?.key) this.leader = key === undefined ? undefined : { key, since: now };

    // Without a leader, a server may have no catalog yet, or take seconds to say so.
    const answer = this.leader && (await this.failed.ask("catalog", now, () => this.http.failedNodes()));
    if (answer?.ok) this.names = answer.value.names;
    return { failed: this.names, hasLeaderRun: now - (this.leader?.since ?? now) >= RECONCILED_MS };
  }
}
