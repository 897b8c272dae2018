/**
 * Groups the members of a cluster by datacenter, for the side bar and the terminal, and names a federation after its
 * datacenters, such as "ams and fra". The input is a `WholeCluster`, which joins all gossip pools that Lanekeeper reads
 * into one member list. A "row" is a member's index in that list, and a "view" is the data of one pool. `whole.own` is
 * the main pool, from which the others were found.
 */
import { memoize } from "../../base/collections.ts";
import { listed, series, textOf } from "../../base/message.ts";
import { ownDatacenter, shownDatacenter, type MemberGroup } from "../members/datacenters.ts";
import { compareNames } from "../text/nameOrder.ts";
import { allIds, stateOf, type MemberId, type PoolView } from "../pool/poolView.ts";
import type { WholeCluster } from "./wholeCluster.ts";

/** `view` and `ids` refer to the datacenter's own LAN pool if that is observed, or else to the pool that lists it. */
export interface Datacenter extends MemberGroup {
  readonly name: string;
  /** The datacenter's members, as rows of the cluster's combined member list. */
  readonly rows: readonly MemberId[];
}

const idsByDatacenter = memoize((view: PoolView) => {
  const ids = allIds(view).filter((id) => stateOf(view.columns.state[id]) !== "reaped");
  return Map.groupBy(ids, (id) => shownDatacenter(view, id));
});

/** The cluster's datacenters: first the one that it is observed from, then the others by name. */
export function datacentersOf(whole: WholeCluster): Datacenter[] {
  const lans = whole.pools.map(({ view }) => view).filter(({ info }) => info.plane === "lan");
  // The datacenter's LAN pool if we read it, or else a view made from what another datacenter's API says about it.
  const ownViewOf = (name: string): PoolView | undefined =>
    lans.find((lan) => ownDatacenter(lan) === name) ?? whole.forwarded.find(({ info }) => info.name === name);
  return ownFirst(whole, idsByDatacenter(whole.view)).map(([name, rows]) => {
    const view = ownViewOf(name) ?? whole.placeOf(rows[0] ?? 0).view;
    return { name, rows, view, ids: idsByDatacenter(view).get(name) ?? [], states: whole.statesIn(view) };
  });
}

function ownFirst(whole: WholeCluster, rows: ReadonlyMap<string, MemberId[]>): [string, MemberId[]][] {
  const own = ownDatacenter(whole.own);
  return [...rows].sort(([a], [b]) => Number(b === own) - Number(a === own) || compareNames(a, b));
}

/** How many characters fit beside the cluster's health status in the side bar. */
const NAME_LENGTH_MAX = 20;

/**
 * A name such as `ams and fra`, or `ams and 4 more` if that would be too long. It is the same whichever datacenter the
 * cluster is observed from. Undefined unless there are several datacenters.
 */
export function federationName({ own, pools, federated }: WholeCluster): string | undefined {
  const wan = pools.find(({ view }) => view.info.plane === "wan")?.view;
  const others = wan
    ? [...idsByDatacenter(wan).keys()]
    : (federated?.datacenters ?? []).map(({ name }) => name);
  const names = [...new Set([ownDatacenter(own), ...others])]
    .filter((name) => name !== "")
    .sort(compareNames);
  if (names.length < 2) return undefined;
  const all = textOf(listed(names, Infinity));
  return all.length > NAME_LENGTH_MAX ? textOf(series(names, 1)) : all;
}
