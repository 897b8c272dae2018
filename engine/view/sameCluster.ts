/**
 * Whether an agent's API belongs to the cluster of another view. Names prove nothing, since two clusters may both
 * be dc1, and be built with the same names and addresses.
 */
import { isActive } from "./memberStates.ts";
import { isAnswering } from "./poolVerdict.ts";
import { findMember, memberRow, type MemberRow, type PoolView, type ReportedRaft } from "./view.ts";

/** The view's row of the agent whose API is asked: the one with its name, address and node id. */
function agentIn(view: PoolView, api: PoolView): MemberRow | undefined {
  const self = api.reporters[0]?.member;
  if (api.info.attach !== "api" || api.info.poolType !== view.info.poolType || self === undefined)
    return undefined;
  const agent = memberRow(api, self);
  const id = findMember(view, agent.name);
  const row = id === undefined ? undefined : memberRow(view, id);
  return row?.address === agent.address && row.tags["id"] === agent.tags["id"] ? row : undefined;
}

export function listsAgentOf(view: PoolView, api: PoolView): boolean {
  return agentIn(view, api) !== undefined;
}

/**
 * Whether `api` belongs to the view's cluster. False if its agent still answers after the pool lost it: it may be in a
 * cluster that was separated from this pool. An agent without a node id counts only if both views were read from it.
 */
export function isApiOf(view: PoolView, api: PoolView): boolean {
  const agent = agentIn(view, api);
  if (agent === undefined || (agent.tags["id"] === undefined && agent.id !== view.reporters[0]?.member))
    return false;
  return isActive(agent.state) || (api.reporters[0]?.answeredAtMs ?? 0) <= agent.stateSinceMs;
}

/** The Raft reports from the latest answers of the APIs whose agents are active in this pool. */
export function raftFor(view: PoolView, apis: readonly PoolView[]): ReportedRaft[] {
  return apis.flatMap((api) => {
    const agent = agentIn(view, api);
    if (agent?.tags["id"] === undefined || !isActive(agent.state) || !isAnswering(api)) return [];
    return (api.raft ?? [])
      .filter(({ readAtMs }) => readAtMs >= (api.reporters[0]?.answeredAtMs ?? 0))
      .map((raft) => ({ ...raft, self: agent.name }));
  });
}
