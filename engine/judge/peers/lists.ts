/** The current lists of the peers that the user has named one by one. */
import { rowsOf, runningPeers } from "../../view/namedPeers.ts";
import { hostOf } from "../../view/ring.ts";
import { peerName } from "../../view/peerName.ts";
import type { MemberRow, PoolView } from "../../view/view.ts";
import type { WholeCluster } from "../../view/wholeCluster.ts";

export interface Lists {
  readonly views: readonly [PoolView, ...PoolView[]];
  readonly nowMs: number;
}

/** Undefined for a product with Raft, and while no peer answers. */
export function currentLists({ pools }: WholeCluster): Lists | undefined {
  const [first, ...others] = pools.filter(({ view, isStale }) => view.named !== undefined && !isStale);
  return first && { views: [first.view, ...others.map(({ view }) => view)], nowMs: first.nowMs };
}

/** Peers are compared by address, because a restart changes their names. */
export function runsIn(view: PoolView, { address }: MemberRow): boolean {
  return runningPeers(view).some((peer) => peer.address === address);
}

/** The members of all lists, also those that are gone. */
export function allRows({ views }: Lists): MemberRow[] {
  return views.flatMap((view) => rowsOf(view));
}

export function hasJustChanged(rows: readonly MemberRow[], { nowMs }: Lists, withinMs: number): boolean {
  return rows.some(({ stateSinceMs }) => stateSinceMs > 0 && nowMs - stateSinceMs < withinMs);
}

/** What other reasons may call these members: `loki-2-5a1c0de2` is `loki-2` in a ring. */
export function aliasesOf(rows: readonly MemberRow[]): string[] {
  return [...new Set(rows.map(peerName).flatMap((name) => [name, hostOf(name)]))];
}
