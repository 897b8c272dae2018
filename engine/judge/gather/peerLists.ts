/**
 * Helpers for comparing the member lists of the peers in a pool without Raft, such as Loki's or Alertmanager's.
 * `missingPeers.ts`, `peersApart.ts` and `refusingPeers.ts` use them.
 *
 * Such pools don't know how many members they should have. So the user gives the address of each peer, such as
 * 10.0.0.1:7946 and 10.0.0.2:7946. Each address is read separately, and yields one `PoolView`: the member list as that peer
 * has it, with the given address in `view.named`. A `MemberRow` is one entry of such a list.
 */
import { ipOf, looksLikeIp } from "../../base/hostPort.ts";
import { namedPeers, rowsOf, runningPeers, unnamedPeers } from "../../view/members/namedPeers.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import { peerName } from "../../view/pool/peerName.ts";
import type { MemberRow, NamedHost, PoolView } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";

export interface Lists {
  /** One view for each given address that currently answers. */
  readonly views: readonly [PoolView, ...PoolView[]];
  readonly nowMs: number;
}

/** Undefined for a product with Raft, and while no peer answers. */
export function currentLists({ pools }: WholeCluster): Lists | undefined {
  const [first, ...others] = pools.filter(({ view, isStale }) => view.named !== undefined && !isStale);
  return first && { views: [first.view, ...others.map(({ view }) => view)], nowMs: first.nowMs };
}

/**
 * Whether `view` lists this peer as running. Peers are compared by address, because a restarted peer gets a new member
 * name.
 */
export function runsIn(view: PoolView, { address }: MemberRow): boolean {
  return runningPeers(view).some((peer) => peer.address === address);
}

/**
 * Whether an address that gives no member list is probably that of a peer, and not of a load balancer or a tunnel.
 *
 * Say the peers at 10.0.0.1:7946 and 10.0.0.2:7946 answer. Then 10.0.0.3:7946 passes, because it has their port. Another
 * port passes only on a host that all answering peers share. But if the lists show a member running at 10.0.0.3, the result
 * is false: that peer isn't missing.
 */
export function isPlaceOfPeer(
  { host, port }: Pick<NamedHost, "host" | "port">,
  views: readonly PoolView[],
): boolean {
  // The given addresses that lead straight to a running peer.
  const peers = views.flatMap((view) => (view.named && namedPeers(view).length > 0 ? view.named : []));
  const isAlike =
    peers.some((peer) => peer.port === port) ||
    (peers.length > 1 && peers.every((peer) => peer.host === host));

  // `unnamedPeers` are the running members whose addresses the user didn't give. If `host` is a DNS name, it could stand
  // for any of them, so the result is false as soon as there is one.
  return isAlike && !unnamedPeers(views).some((address) => !looksLikeIp(host) || ipOf(address) === host);
}

/** The members of all lists, also those that are gone. */
export function allRows({ views }: Lists): MemberRow[] {
  return views.flatMap((view) => rowsOf(view));
}

export function hasJustChanged(rows: readonly MemberRow[], { nowMs }: Lists, withinMs: number): boolean {
  return rows.some(({ stateSinceMs }) => stateSinceMs > 0 && nowMs - stateSinceMs < withinMs);
}

/** What other problems may call these members: `loki-2-5a1c0de2` in a member list is just `loki-2` in a hash ring. */
export function aliasesOf(rows: readonly MemberRow[]): string[] {
  return [...new Set(rows.map(peerName).flatMap((name) => [name, hostOf(name)]))];
}
