/**
 * Reads which nodes of the agent's own datacenter are failed according to Consul's catalog. `ConsulAgent` adds this to
 * each poll, because an agent forgets failed members when it restarts. For example, web-7 crashes and then srv-1
 * restarts: srv-1's member list no longer has web-7, but the catalog may still have it as failed.
 */
import type { Instant } from "../../../../base/time.ts";
import type { CatalogReading } from "../../../../observe/client/members/answer.ts";
import type { RaftReport } from "../../../../observe/client/raft/raftAnswers.ts";
import type { ConsulHttp } from "./consulHttp.ts";
import type { FailedRequests } from "./failedRequests.ts";

/**
 * After this long in office, a leader has removed from the catalog all nodes that its own gossip doesn't know. It does
 * so when it is elected, and then once a minute. Source: consul leader.go, reconcileReaped.
 */
const RECONCILED_MS = 75_000;

export class CatalogReader {
  /** The failed nodes in the last answer. They are kept while the catalog can't be read. */
  private names: readonly string[] = [];
  /** The current leader's address and term as `key`, and when we first saw that pair. */
  private leader: { readonly key: string; readonly since: Instant } | undefined;

  constructor(
    private readonly http: Pick<ConsulHttp, "failedNodes">,
    private readonly failed: FailedRequests,
  ) {}

  /** For a poll that failed. The leader may restart meanwhile, and without Autopilot's term that wouldn't show. */
  forgetLeader(): void {
    this.leader = undefined;
  }

  /** `status` and `term` are what the same poll has read about Raft. */
  async read(now: Instant, { status, term }: Pick<RaftReport, "status" | "term">): Promise<CatalogReading> {
    const key = status?.leader ? `${status.leader} ${term}` : undefined;
    if (key !== this.leader?.key) this.leader = key === undefined ? undefined : { key, since: now };

    // Don't ask while there is no leader: a server may have no catalog yet, or take seconds to say so.
    const answer = this.leader && (await this.failed.ask("catalog", now, () => this.http.failedNodes()));
    if (answer?.ok) this.names = answer.value.names;
    // `hasLeaderRun`: this leader has been in office long enough to have cleaned up the catalog.
    return { failed: this.names, hasLeaderRun: now - (this.leader?.since ?? now) >= RECONCILED_MS };
  }
}
