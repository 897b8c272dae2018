/** Keeps each cluster's lists of servers, one for each datacenter, and feeds them with what its pools show. */
import { ipOf } from "../../base/hostPort.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { isKind } from "../../view/kinds/problemKinds.ts";
import { fullName, withoutDatacenter } from "../../view/kinds/subject.ts";
import { shownDatacenter } from "../../view/members/datacenters.ts";
import { looksMerged } from "../../view/members/poolFacts.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import type { FederatedDatacenter } from "../../view/pool/otherDatacenters.ts";
import { idsWith, memberName, type MemberId, type PoolView } from "../../view/pool/poolView.ts";
import type { SeenServer, ServerList, ServerReading } from "../../view/pool/serverList.ts";
import { isAboutArrival, type Report } from "../../view/report/report.ts";
import { givenId } from "../cluster/session.ts";
import { firstList, nextList, type ClusterReading } from "./serverList.ts";
import type { Store, StoredServers } from "./store.ts";

/** A WAN pool needs longer than this to miss a crashed server. Source: memberlist config.go, DefaultWANConfig. */
const WAN_SUSPICION_MS = 30_000;

/** After a gap in the watch, old answers and a move to another agent can make a crash look like a leave for this long. */
const AFTER_GAP_MS = 2 * WAN_SUSPICION_MS;

export class ServerLists {
  private all: readonly StoredServers[];
  /** When each agent last answered us itself, by `name.datacenter`. An entry lasts for `WAN_SUSPICION_MS`. */
  private readonly heardAtMs = new Map<string, number>();

  /** By cluster: when it was last followed, and when the latest gap in that ended. */
  private readonly rounds = new Map<string, { readonly atMs: number; readonly resumedAtMs: number }>();

  constructor(private readonly store: Store) {
    this.all = store.read("servers") ?? [];
  }

  /** The lists of the cluster that has one of these pools. The first id that is known counts. */
  of(poolIds: readonly string[]): readonly ServerList[] {
    return this.find(poolIds)?.lists ?? [];
  }

  /**
   * Advances a watched cluster's lists. `pools` are the ids under which they are found from now on, and `earlier` those
   * of addresses that the cluster may have had before.
   */
  follow(pools: readonly string[], earlier: readonly string[], report: Report, nowMs: number): void {
    const isAfterGap = this.isAfterGap(pools[0] ?? "", nowMs);
    if (report.whole === undefined) return;

    const known = this.find([...pools, ...earlier]);
    const lists = new Map(known?.lists.map((list) => [list.datacenter, list]));
    for (const reading of this.readingsOf(report.whole, mayHaveOtherServers(report), nowMs)) {
      const list = lists.get(reading.datacenter) ?? (reading.mayBeMerged ? undefined : firstList(reading));
      if (list !== undefined) lists.set(list.datacenter, nextList(list, { ...reading, isAfterGap }, nowMs));
    }

    const others = this.all.filter((each) => each !== known && !each.pools.some((id) => pools.includes(id)));
    const own = lists.size === 0 ? [] : [{ pools, lists: [...lists.values()] }];
    this.all = [...others, ...own].toSorted((a, b) => a.pools.join().localeCompare(b.pools.join()));
  }

  /**
   * For a single check: brings a watcher's lists up to date. Whatever has changed is dated to `watchedAtMs`, so that the
   * list of a watcher that stopped long ago doesn't miss servers for ever.
   */
  catchUp(poolIds: readonly string[], whole: WholeCluster, watchedAtMs: number, nowMs: number): void {
    const known = this.find(poolIds);
    const mayBeMerged = whole.pools.some(({ view }) => looksMerged(view));
    const readings = this.readingsOf(whole, mayBeMerged, nowMs);
    const caughtUp = (list: ServerList): ServerList => {
      const reading = readings.find(({ datacenter }) => datacenter === list.datacenter);
      return reading === undefined ? list : nextList(nextList(list, reading, watchedAtMs), reading, nowMs);
    };
    this.all = this.all.map((each) => (each === known ? { ...each, lists: each.lists.map(caughtUp) } : each));
  }

  /** Stores the lists that are `isStored`, and drops those that aren't `observed` either. */
  save(observed: readonly string[], isStored: (poolId: string) => boolean): void {
    this.all = this.all.filter(({ pools }) => pools.some((id) => observed.includes(id) || isStored(id)));
    const kept = this.all.filter(({ pools }) => pools.some(isStored));
    if (JSON.stringify(kept) !== JSON.stringify(this.store.read("servers") ?? []))
      this.store.write("servers", kept);
  }

  forget(poolId: string): void {
    this.all = this.all.filter(({ pools }) => !pools.includes(poolId));
    this.rounds.delete(poolId);
  }

  /** Notes a round. There is a gap if this process was frozen, or its machine slept. */
  private isAfterGap(poolId: string, nowMs: number): boolean {
    const last = this.rounds.get(poolId) ?? { atMs: nowMs, resumedAtMs: -Infinity };
    const resumedAtMs = nowMs - last.atMs >= SETTLED_MS ? nowMs : Math.min(last.resumedAtMs, nowMs);
    this.rounds.set(poolId, { atMs: nowMs, resumedAtMs });
    return nowMs - resumedAtMs < AFTER_GAP_MS;
  }

  private find(poolIds: readonly string[]): StoredServers | undefined {
    return poolIds.flatMap((id) => this.all.find(({ pools }) => pools.includes(givenId(id))) ?? [])[0];
  }

  /** One for each datacenter, from the pool that knows it best. Any pool may be the witness of a leave or a prune. */
  private readingsOf(whole: WholeCluster, mayBeMerged: boolean, nowMs: number): ClusterReading[] {
    // LAN pools come first.
    const views = whole.pools.flatMap(({ view, isStale }) => (isStale ? [] : view));
    for (const view of views) this.noteAnswers(view);
    for (const [key, atMs] of this.heardAtMs)
      if (Math.abs(nowMs - atMs) >= WAN_SUSPICION_MS) this.heardAtMs.delete(key);
    const all = [
      ...views.flatMap(({ serverReadings = [] }) => serverReadings),
      ...(whole.federated?.datacenters ?? []).flatMap(forwardedReading),
    ];

    return [...Map.groupBy(all, ({ datacenter }) => datacenter)].flatMap(([datacenter, readings]) => {
      const wasJustHeard = (name: string): boolean => this.heardAtMs.has(fullName(name, datacenter));
      // The second case is the server that a watch has read until it moved on to another.
      const leftGracefully = readings
        .flatMap(({ servers }) => servers)
        .filter(({ name, leave }) => leave === "graceful" || (leave === "complete" && wasJustHeard(name)))
        .map(({ name }) => name);
      const pruned = views.flatMap((view) => prunedIn(view, datacenter));
      const successors = views.flatMap(({ census: { secondSet } = {} }) =>
        secondSet?.partedAtMs === undefined
          ? []
          : secondSet.came.map((name) => withoutDatacenter(name, [datacenter])),
      );
      return readings
        .slice(0, 1)
        .map((best) => ({ ...best, leftGracefully, pruned, mayBeMerged, successors }));
    });
  }

  private noteAnswers(view: PoolView): void {
    for (const { member, answeredAtMs } of view.reporters) {
      if (member === undefined) continue;
      const datacenter = shownDatacenter(view, member);
      const key = fullName(shortName(view, member, datacenter), datacenter);
      this.heardAtMs.set(key, Math.max(answeredAtMs, this.heardAtMs.get(key) ?? 0));
    }
  }
}

/** A stray agent hides the question about a second set of servers, but doesn't answer it. */
function mayHaveOtherServers({ problems, notes, explained }: Report): boolean {
  return [...problems, ...notes, ...explained].some(
    (problem) => problem.merge !== undefined || isKind(problem, "pools", "raft") || isAboutArrival(problem),
  );
}

function prunedIn(view: PoolView, datacenter: string): string[] {
  return idsWith(view, view.columns.wasRemoved, 1)
    .filter((id) => shownDatacenter(view, id) === datacenter)
    .map((id) => shortName(view, id, datacenter));
}

function shortName(view: PoolView, id: MemberId, datacenter: string): string {
  return withoutDatacenter(memberName(view, id), [datacenter]);
}

/** Another datacenter, as its Autopilot shows it. */
function forwardedReading(datacenter: FederatedDatacenter): ServerReading[] {
  const { name, unread, size, leftGracefully = [] } = datacenter;
  // Those that are there as left come from the list itself.
  const servers = datacenter.servers.filter(({ state }) => state !== "left");
  if (unread !== undefined || servers.length === 0) return [];

  const seen = servers.map(({ node, address, state, voter }): SeenServer => ({
    name: withoutDatacenter(node, [name]),
    ip: ipOf(address),
    state,
    isVoter: voter,
    isDown: state !== "alive",
  }));
  const isHealthy = servers.some(({ leader }) => leader) && servers.every(({ state }) => state !== "failed");
  const left = leftGracefully.map((node): SeenServer => ({
    name: node,
    ip: "",
    state: "left",
    isVoter: false,
    isDown: false,
    leave: "graceful",
  }));
  return [{ datacenter: name, size, expected: 0, isHealthy, servers: [...seen, ...left] }];
}
