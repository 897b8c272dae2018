/** Reads what the API of a Consul or Nomad agent says about Raft. Only leader and peers need no token. */
import type { RaftKind } from "../../base/products.ts";
import type { Instant } from "../../base/time.ts";
import type { AgentReading } from "../../observe/client/answer.ts";
import { raftUnknown, refusedWithoutLeader } from "../../observe/client/apiProblems.ts";
import type { PoolProblem, RaftPeer } from "../../view/view.ts";
import type { FailedRequests } from "./apiPool.ts";
import type { ConsulHttp } from "./consulHttp.ts";

/** `ownPeers` are the Raft peers from the agent's own statistics, a fallback for when there is no leader. */
export async function readRaft(
  http: ConsulHttp,
  failed: FailedRequests,
  now: Instant,
  kind: RaftKind,
  ownPeers: readonly RaftPeer[] = [],
): Promise<Pick<AgentReading, "raft" | "status" | "health" | "problems">> {
  const status = await http.status();
  // Without a leader, the requests below may take seconds to fail.
  if (status?.peers.length === 0) return { status, problems: [] };
  const raft = await failed.ask("raft", now, () => http.raft());
  // Consul refuses even a stale read until it has heard from a leader since its start.
  if (!raft.ok && status?.leader === "" && ownPeers.length > 0)
    return { status, raft: ownPeers, problems: [] };
  // Consul needs the same permission for health as for Raft, and logs each refusal, so don't provoke a second one.
  const mayReadHealth = Boolean(status?.leader) && (raft.ok || kind === "nomad");
  const health = mayReadHealth ? await failed.ask("health", now, () => http.serverHealth()) : undefined;
  return {
    status,
    raft: raft.ok ? raft.value : undefined,
    health: health?.ok === true ? health.value : undefined,
    problems: raft.ok ? [] : [raftUnknown(http.url, raft.error, status?.leader, kind)],
  };
}

/** Checks for a missing leader before blaming the token, because servers without one may refuse a valid token. */
export async function explainRefusal(http: ConsulHttp, refusal: PoolProblem): Promise<PoolProblem> {
  const status = refusal.kind === "forbidden" ? await http.status() : undefined;
  return status?.leader === "" ? refusedWithoutLeader(http.url, refusal, status.peers) : refusal;
}
