/** Looks up the ends of a `ClosedPath` in a cluster's lists. The report, the rules and their sheet all ask here. */
import { msg, t, textOf } from "../../base/message.ts";
import { hasRaft, hasWanPool, PRODUCTS } from "../../base/products.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { HERE, isOneWay, type ClosedPath, type SavedBlock, type PathTraffic } from "../kinds/closedPath.ts";
import { isServer, shownDatacenter } from "../members/datacenters.ts";
import { isActive } from "../members/memberStates.ts";
import { hasCrashed } from "../members/poolFacts.ts";
import { fullName } from "../kinds/subject.ts";
import { addressOf, memberName, stateOf, type MemberId } from "../pool/poolView.ts";
import type { WholeCluster } from "./wholeCluster.ts";

/** Rows of the cluster's list. */
export interface Ends {
  readonly near: readonly MemberId[];
  readonly far: readonly MemberId[];
}

export const LACKS_AN_END = msg`For firewall rules that cover both ends, add the URL of a server that lists both.`;
export const BLOCKED_ON_PURPOSE = msg`You have saved rules that block this traffic. To let it pass again, run their undo, and remove them from the list.`;

/** What a path calls the member in this row. Two datacenters may each have a srv-1. */
export function endName({ view }: WholeCluster, row: MemberId): string {
  return fullName(memberName(view, row), shownDatacenter(view, row));
}

/** Fails unless the cluster's lists have both ends, with the addresses at which they exchange this traffic. */
export function endsOf(path: ClosedPath, whole: WholeCluster): Result<Ends, string> {
  const { view } = whole;
  const rows = [...Array(view.count).keys()].filter((row) => stateOf(view.columns.state[row]) !== "reaped");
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

  const lacksFarEnd = path.traffic === "wan" && path.at.length > 0 && far.length === 0 && !isOneWay(path);
  return near.length === 0 || lacksFarEnd || ![...near, ...far].every(hasAddress)
    ? fail(textOf(LACKS_AN_END))
    : ok({ near, far });
}

function rowsAt(name: string, rows: readonly MemberId[], whole: WholeCluster): MemberId[] {
  const { view } = whole;
  const servers = rows.filter(
    (row) => shownDatacenter(view, row) === name && isAnyServer(row, whole) && !hasLeftInOrder(row, whole),
  );
  if (servers.length > 0) return servers;

  return rows.filter((row) => endName(whole, row) === fullName(name, shownDatacenter(view, row)));
}

/** The living members that exchange the traffic with `near`. An agent that is cut off lists all of those as failed. */
function peersOf(
  near: readonly MemberId[],
  rows: readonly MemberId[],
  traffic: PathTraffic,
  whole: WholeCluster,
): MemberId[] {
  const { view } = whole;
  const { kind } = view.info;
  const homes = new Set(near.map((row) => shownDatacenter(view, row)));
  const isOfAllServers = traffic === "wan" || (traffic !== "rpc" && PRODUCTS[kind].onlyServersGossip);
  const isPeer = (row: MemberId): boolean =>
    isOfAllServers ? isAnyServer(row, whole) : !hasRaft(kind) || homes.has(shownDatacenter(view, row));

  const isNear = new Set(near);
  const peers = rows.filter((row) => !isNear.has(row) && isPeer(row) && !hasLeftInOrder(row, whole));
  const living = peers.filter((row) => isActive(stateOf(view.columns.state[row])));
  return living.length > 0 ? living : peers;
}

/** Gossip forgets the tags of a failed member, but a WAN pool has only servers. */
function isAnyServer(row: MemberId, whole: WholeCluster): boolean {
  return isServer(whole.view, row) || whole.placesOf(row).some(({ view }) => view.info.poolType === "wan");
}

function hasLeftInOrder(row: MemberId, { view }: WholeCluster): boolean {
  return stateOf(view.columns.state[row]) === "left" && !hasCrashed(view, row);
}

/** A server may have another address in the WAN pool. What an agent tells of other datacenters has none. */
function isAddressKnown(row: MemberId, traffic: PathTraffic, whole: WholeCluster): boolean {
  return whole.placesOf(row).some(({ view, id }) => {
    const { kind, poolType } = view.info;
    const carries = traffic === "rpc" || !hasWanPool(kind) || (poolType === "wan") === (traffic === "wan");
    return carries && addressOf(view, id) !== "";
  });
}

/** Whether opening the path would admit one side of a block to the other. Rules know a host by its addresses. */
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
