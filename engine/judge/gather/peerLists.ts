/** The current lists of the peers that the user has named one by one. */
import { ipOf, looksLikeIp } from "../../base/hostPort.ts";
import { namedPeers, rowsOf, runningPeers, unnamedPeers } from "../../view/members/namedPeers.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import { peerName } from "../../view/pool/peerName.ts";
import type { MemberRow, NamedHost, PoolView } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";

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

/** Whether an address that gives no list is named like those of peers, and can't be a running member's. */
export function isPlaceOfPeer(
  { host, port }: Pick<NamedHost, "host" | "port">,
  views: readonly PoolView[],
): boolean {
  const peers = views.flatMap((view) => (view.named && namedPeers(view).length > 0 ? view.named : []));
  const isAlike =
    peers.some((peer) => peer.port === port) ||
    (peers.length > 1 && peers.every((peer) => peer.host === host));

  // We don't know which member a host name stands for.
  return isAlike && !unnamedPeers(views).some((address) => !looksLikeIp(host) || ipOf(address) === host);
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
