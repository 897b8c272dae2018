/**
 * What has become of a client that a watch saw fail. An agent that restarts forgets the dead, and so does the catalog when
 * the leader restarts. So it is no recovery if no list has the client any more.
 */
import { isServer, ownDatacenter, shownDatacenter } from "../members/datacenters.ts";
import { isActive } from "../members/memberStates.ts";
import { mayLackMembers } from "../members/poolFacts.ts";
import { LISTED_MS } from "../members/timings.ts";
import { findMember, stateOf } from "../pool/poolView.ts";
import type { WholeCluster } from "./wholeCluster.ts";

/** A client that a watch saw fail, and that isn't known to be back, replaced or removed. */
export interface DeadClient {
  readonly name: string;
  readonly datacenter: string;
  readonly sinceMs: number;
  /** How many clients its datacenter had, including this one. */
  readonly clients: number;
}

/**
 * - `listed`: it is still listed as down, or no whole list can be read.
 * - `forgotten`: no list has it, and nothing shows that it was removed or replaced.
 * - `over`: it is back, replaced or removed, or Consul would have dropped it by now.
 */
export function fateOfClient(client: DeadClient, whole: WholeCluster): "listed" | "forgotten" | "over" {
  const { name, datacenter, sinceMs, clients } = client;
  if ((whole.pools[0]?.nowMs ?? sinceMs) - sinceMs >= LISTED_MS) return "over";

  const { view } =
    whole.pools.find(
      (pool) =>
        !pool.isStale &&
        pool.view.info.plane !== "wan" &&
        ownDatacenter(pool.view) === datacenter &&
        !mayLackMembers(pool.view),
    ) ?? {};
  if (view === undefined) return "listed";

  const id = findMember(view, name) ?? -1;
  const state = stateOf(view.columns.state[id]);
  if (state === "failed") return view.replaced?.includes(name) === true ? "over" : "listed";

  const isUnlisted = (state === "reaped" || state === "unknown") && view.columns.wasRemoved[id] !== 1;
  return isUnlisted && runningClients(datacenter, whole) < clients ? "forgotten" : "over";
}

export function runningClients(datacenter: string, { view }: WholeCluster): number {
  let count = 0;
  for (let row = 0; row < view.count; row += 1) {
    const isThere = datacenter === "" || shownDatacenter(view, row) === datacenter;
    if (isActive(stateOf(view.columns.state[row])) && isThere && !isServer(view, row)) count += 1;
  }
  return count;
}
