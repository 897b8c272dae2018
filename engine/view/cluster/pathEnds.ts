/**
 * Finds the members at both ends of traffic that a firewall may be blocking (a `ClosedPath`). Its `at` gives the `near`
 * end, and its `to` the `far` end. For example, `wan:ams:nyc` runs between the servers of ams and those of nyc, and
 * `udp:web-2.fra` between web-2 and the members that gossip with it.
 *
 * The report, the firewall rules that open a path, and the check whether those rules have worked all use this file, so
 * they agree on who is meant.
 *
 * A "row" is a member's index in `WholeCluster`'s combined list of all pools. `placesOf(row)` gives that member's entry
 * in each pool. The name `HERE` stands for the machine that Lanekeeper runs on.
 */
import { msg, t, textOf } from "../../base/message.ts";
import { hasRaft, hasWanPool, PRODUCTS } from "../../base/products.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { HERE, isOneWay, type ClosedPath, type SavedBlock, type PathTraffic } from "../kinds/closedPath.ts";
import { isServer, shownDatacenter } from "../members/datacenters.ts";
import { isActive } from "../members/memberStates.ts";
import { hasCrashed } from "../members/poolFacts.ts";
import { fullName } from "../kinds/subject.ts";
import { addressOf, allIds, memberName, stateOf, type MemberId } from "../pool/poolView.ts";
import type { WholeCluster } from "./wholeCluster.ts";

/** The members at both ends of a path, as rows of the cluster's combined member list. */
export interface Ends {
  readonly near: readonly MemberId[];
  readonly far: readonly MemberId[];
}

export const LACKS_AN_END = msg`Lanekeeper can't write firewall rules, because it lacks the address of one end. Add the URL of a server that lists the members at both ends.`;
export const BLOCKED_ON_PURPOSE = msg`You have saved rules that block this traffic. To let it pass again, run their undo, and remove them from the list.`;

/** The member's name in a path, such as `srv-1.fra`. It includes the datacenter, because two may each have a srv-1. */
export function endName({ view }: WholeCluster, row: MemberId): string {
  return fullName(memberName(view, row), shownDatacenter(view, row));
}

/** Fails unless the cluster's lists have both ends, with the addresses at which they exchange this traffic. */
export function endsOf(path: ClosedPath, whole: WholeCluster): Result<Ends, string> {
  const { view } = whole;
  const rows = allIds(view).filter((row) => stateOf(view.columns.state[row]) !== "reaped");
  const living = rows.filter((row) => isActive(stateOf(view.columns.state[row])));

  const unknown = [...path.at, ...path.to].find(
    (name) => name !== HERE && rowsAt(name, rows, whole).length === 0,
  );
  if (unknown !== undefined)
    return fail(
      t`No member or datacenter is named ${unknown}. ${path.traffic === "wan" ? LACKS_AN_END : ""}`.trimEnd(),
    );

  const named = (names: readonly string[]): MemberId[] => names.flatMap((name) => rowsAt(name, rows, whole));
  const hasAddress = (row: MemberId): boolean => isAddressKnown(row, path.traffic, whole);
  const near = path.at.length === 0 ? living.filter(hasAddress) : named(path.at);
  const far =
    path.to.length === 0 ? peersOf(near, rows, path.traffic, whole).filter(hasAddress) : named(path.to);

  // A WAN path that needs rules at both ends can't be opened if we know no server at the far end.
  const lacksFarEnd = path.traffic === "wan" && path.at.length > 0 && far.length === 0 && !isOneWay(path);
  return near.length === 0 || lacksFarEnd || ![...near, ...far].every(hasAddress)
    ? fail(textOf(LACKS_AN_END))
    : ok({ near, far });
}

/** The members that a name in a path stands for: the servers of that datacenter, or else the members with that name. */
function rowsAt(name: string, rows: readonly MemberId[], whole: WholeCluster): MemberId[] {
  const { view } = whole;
  const servers = rows.filter(
    (row) => shownDatacenter(view, row) === name && isAnyServer(row, whole) && !hasLeftInOrder(row, whole),
  );
  if (servers.length > 0) return servers;

  return rows.filter((row) => endName(whole, row) === fullName(name, shownDatacenter(view, row)));
}

/**
 * The far end of a path that names none: the running members that exchange this traffic with `near`. If none is listed
 * as running, the failed ones are returned, because an agent that is cut off lists all its peers as failed.
 */
function peersOf(
  near: readonly MemberId[],
  rows: readonly MemberId[],
  traffic: PathTraffic,
  whole: WholeCluster,
): MemberId[] {
  const { view } = whole;
  const { kind } = view.info;
  const homes = new Set(near.map((row) => shownDatacenter(view, row)));
  // WAN traffic, and gossip in Nomad, pass between the servers of all datacenters. Other traffic stays within a
  // datacenter, or within the pool if the product has no Raft.
  const isOfAllServers = traffic === "wan" || (traffic !== "rpc" && PRODUCTS[kind].onlyServersGossip);
  const isPeer = (row: MemberId): boolean =>
    isOfAllServers ? isAnyServer(row, whole) : !hasRaft(kind) || homes.has(shownDatacenter(view, row));

  const isNear = new Set(near);
  const peers = rows.filter((row) => !isNear.has(row) && isPeer(row) && !hasLeftInOrder(row, whole));
  const living = peers.filter((row) => isActive(stateOf(view.columns.state[row])));
  return living.length > 0 ? living : peers;
}

/** Whether the member is a server. Gossip forgets a failed member's tags, but any member of a WAN pool is a server. */
function isAnyServer(row: MemberId, whole: WholeCluster): boolean {
  return isServer(whole.view, row) || whole.placesOf(row).some(({ view }) => view.info.plane === "wan");
}

/** Whether the member has left gracefully. Autopilot also marks a crashed server as left, which doesn't count. */
function hasLeftInOrder(row: MemberId, { view }: WholeCluster): boolean {
  return stateOf(view.columns.state[row]) === "left" && !hasCrashed(view, row);
}

/**
 * Whether the address that the member uses for this traffic is known. A server may have different addresses in its LAN
 * pool and the WAN pool, and a member that is known only through another datacenter's API has no address at all.
 */
function isAddressKnown(row: MemberId, traffic: PathTraffic, whole: WholeCluster): boolean {
  return whole.placesOf(row).some(({ view, id }) => {
    const { kind, plane } = view.info;
    // In Consul, WAN traffic uses the address in the WAN pool, and LAN gossip that in the LAN pool. For RPC, either
    // will do.
    const carries = traffic === "rpc" || !hasWanPool(kind) || (plane === "wan") === (traffic === "wan");
    return carries && addressOf(view, id) !== "";
  });
}

/**
 * Whether opening the path would let traffic pass between two groups that the user has separated with saved firewall
 * rules (`blocks`). Members are compared by IP address, as in the rules.
 */
export function crossesBlock(
  { near, far }: Ends,
  blocks: readonly SavedBlock[],
  whole: WholeCluster,
): boolean {
  if (blocks.length === 0) return false;

  const addressesOf = (rows: readonly MemberId[]): Set<string> =>
    new Set(
      rows
        .flatMap((row) => whole.placesOf(row))
        .map(({ view, id }) => view.strings[view.columns.ip[id] ?? 0] ?? ""),
    );
  const opened = addressesOf(near);
  const admitted = addressesOf([...near, ...far]);
  const has = (side: SavedBlock[number], addresses: ReadonlySet<string>): boolean =>
    side.some(({ ip }) => ip !== "" && addresses.has(ip));

  return blocks.some(
    ([a, b]) => (has(a, opened) && has(b, admitted)) || (has(b, opened) && has(a, admitted)),
  );
}
