/** The datacenters of a cluster, and how each is doing in the WAN pool. */
import { groupBy, memoize } from "../base/collections.ts";
import { listed, series, textOf } from "../base/message.ts";
import type { ClusterReason } from "./clusterVerdict.ts";
import { ownDatacenter, shownDatacenter, type MemberGroup } from "./datacenters.ts";
import { isAboutHealth, isMerge } from "./findingKinds.ts";
import { isActive, isDown } from "./memberStates.ts";
import { compareNames } from "./nameOrder.ts";
import { memberName, stateOf, type MemberId, type PoolView } from "./view.ts";
import type { WholeCluster } from "./wholeCluster.ts";

/** `view` and `ids` refer to the datacenter's own LAN pool if that is observed, or else to the pool that lists it. */
export interface Datacenter extends MemberGroup {
  readonly name: string;
  /** Its members in the cluster's list. */
  readonly rows: readonly MemberId[];
}

const idsByDatacenter = memoize((view: PoolView) => {
  const ids = [...Array(view.count).keys()].filter((id) => stateOf(view.columns.state[id]) !== "reaped");
  return groupBy(ids, (id) => shownDatacenter(view, id));
});

/** The cluster's datacenters: first the one that it is observed from, then the others by name. */
export function datacentersOf(whole: WholeCluster): Datacenter[] {
  const lans = whole.pools.map(({ view }) => view).filter(({ info }) => info.poolType === "lan");
  return ownFirst(whole, idsByDatacenter(whole.view)).map(([name, rows]) => {
    const view = lans.find((lan) => ownDatacenter(lan) === name) ?? whole.placeOf(rows[0] ?? 0).view;
    return { name, rows, view, ids: idsByDatacenter(view).get(name) ?? [], states: whole.statesIn(view) };
  });
}

function ownFirst(whole: WholeCluster, rows: ReadonlyMap<string, MemberId[]>): [string, MemberId[]][] {
  const own = ownDatacenter(whole.own);
  return [...rows].sort(([a], [b]) => Number(b === own) - Number(a === own) || compareNames(a, b));
}

/** The part of the cluster's verdict that is about this datacenter. */
export function reasonsAbout(whole: WholeCluster, datacenter: Datacenter): ClusterReason[] {
  return whole.verdict.reasons.filter(({ view, finding, names }) => {
    if (view === undefined) {
      const named = new Set(names);
      return datacenter.rows.some((row) => named.has(memberName(whole.view, row)));
    }
    const isOwn =
      view === datacenter.view || (view.info.poolType === "lan" && ownDatacenter(view) === datacenter.name);
    if (finding === undefined || finding.members.length === 0) return isOwn;
    return (
      (isOwn && isMerge(finding)) ||
      finding.members.some((id) => shownDatacenter(view, id) === datacenter.name)
    );
  });
}

/** How many characters fit beside the verdict in the sidebar. */
const NAME_LENGTH_MAX = 20;

/** `fra and ams`; undefined unless a WAN pool has several datacenters. */
export function federationName({ own, pools }: WholeCluster): string | undefined {
  const wan = pools.find(({ view }) => view.info.poolType === "wan")?.view;
  if (wan === undefined) return undefined;
  const others = [...idsByDatacenter(wan).keys()].sort(compareNames);
  const names = [...new Set([ownDatacenter(own), ...others])].filter((name) => name !== "");
  if (names.length < 2) return undefined;
  const all = textOf(listed(names, Infinity));
  return all.length > NAME_LENGTH_MAX ? textOf(series(names, 1)) : all;
}

/** What is wrong with a datacenter's servers in the WAN pool, if anything. */
export function wanTrouble(
  whole: WholeCluster,
  wan: PoolView,
  name: string,
): "degraded" | "unreachable" | undefined {
  const ids = idsByDatacenter(wan).get(name) ?? [];
  const states = ids.map((id) => stateOf(wan.columns.state[id]));
  if (states.includes("failed") && !states.some(isActive)) return "unreachable";
  const named = whole.verdict.reasons.flatMap(({ view, finding }) =>
    view === wan && finding !== undefined && isAboutHealth(finding) ? finding.members : [],
  );
  const isTroubled = (id: MemberId): boolean => {
    const row = whole.rowOf({ view: wan, id }) ?? -1;
    return named.includes(id) || whole.offWan.includes(row) || isDown(stateOf(whole.view.columns.state[row]));
  };
  const isShort = whole.verdict.seen.servers.some(
    ({ cluster, size = 0, running = 0 }) => cluster === name && running < size,
  );
  return isShort || ids.some(isTroubled) ? "degraded" : undefined;
}
