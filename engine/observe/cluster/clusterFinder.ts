/** Groups the observed pools by cluster: LAN pools, their WAN pool, and the APIs of their agents. */
import { PRODUCTS } from "../../base/products.ts";
import { ownDatacenter } from "../../view/members/datacenters.ts";
import { areLinked, serversOf } from "../../view/cluster/linkedPools.ts";
import { looksMerged } from "../../view/members/poolFacts.ts";
import { isObserver } from "../../view/members/role.ts";
import { isApiOf, isStrangerTo, showSamePool } from "../../view/cluster/sameCluster.ts";
import { isReadFromMemory, type PoolView } from "../../view/pool/poolView.ts";
import { missingRanges } from "../client/connection/ranges.ts";
import { areFederated } from "./nameComparison.ts";
import { PeerGroups } from "./peerGroups.ts";
import { PoolComparison } from "./poolComparison.ts";
import {
  isGiven,
  mayBeOne,
  givenId,
  testClusterOf,
  type PoolAddress,
  type Session,
  type SessionGroup,
  type SessionHost,
} from "./session.ts";

export class ClusterFinder {
  /**
   * For each API, the pools that have been seen without its agent. If such a pool lists the agent later, two clusters
   * have merged, and showing them in one row would hide that.
   */
  private readonly strangers = new WeakMap<Session["observation"], Set<string>>();
  /** For each API that was typed in a command, the pools that it has been seen to belong to. */
  private readonly homes = new WeakMap<Session["observation"], Set<string>>();
  /** For each URL, whether another one's pool looked merged when both had first answered. */
  private readonly sides = new WeakMap<Session["observation"], Map<string, boolean>>();
  private readonly comparison: PoolComparison;
  private readonly peers: PeerGroups;

  constructor(
    private readonly host: Pick<
      SessionHost<Session>,
      "areStoredAsOne" | "givenAs" | "wereApart" | "describe" | "compareFurther"
    > = {},
  ) {
    this.comparison = new PoolComparison(host.compareFurther);
    this.peers = new PeerGroups(host);
  }

  /** Each session is the main pool or a part of exactly one cluster. */
  find<Own extends Session>(all: readonly Own[], nowMs: number): SessionGroup<Own>[] {
    const { peers } = this;
    peers.update(all);
    const sorted = all.toSorted(
      (a, b) => precedence(a) - precedence(b) || Number(peers.isFirst(b)) - Number(peers.isFirst(a)),
    );

    const clusters: Own[][] = [];
    for (const session of sorted) {
      const cluster =
        clusters.find((pools) => pools.some(({ pool }) => givenId(pool.id) === givenId(session.pool.id))) ??
        clusters.find((pools) => this.belongsTo(session, pools, all));
      if (cluster === undefined) clusters.push([session]);
      else cluster.push(session);
    }
    const mains = clusters.flatMap((pools) => pools.slice(0, 1));

    // The pools of a test cluster are known.
    const real = mains.flatMap((main) => {
      const { pool, view } = main;
      if (view === undefined || isReadFromMemory(view)) return [];
      return { name: pool.name, ...this.host.describe?.(main, view), view };
    });
    const sessionOf = new Map(mains.map((main) => [main.view, main]));
    const found = this.comparison.update(real, nowMs, (a, b) =>
      mustStayApart(sessionOf.get(a.view), sessionOf.get(b.view)),
    );

    return mains.map((main, at) => {
      const parts = clusters[at]?.slice(1) ?? [];
      const compared = found[real.findIndex(({ view }) => view === main.view)] ?? [];
      return { main, parts, compared };
    });
  }

  private belongsTo(session: Session, pools: readonly Session[], all: readonly Session[]): boolean {
    const [main] = pools;
    if (main === undefined || testClusterOf(main) !== testClusterOf(session)) return false;
    if (testClusterOf(session) !== undefined) return true;
    if (isInKubernetes(main) && isInKubernetes(session)) return false;
    if (pools.some((other) => areTwoNames(session, other)) || this.mayBeOtherSide(session, main))
      return false;
    if (pools.some((other) => this.isStoredWith(session, other) || this.peers.areOne(session, other)))
      return true;
    if (session.view === undefined || !mayBeOne(main.pool, session.pool)) return false;
    if (pools.some((other) => this.addsTo(session, other) || isWanOf(session, other))) return true;
    // A second pool of one datacenter may be another cluster that has merged with it.
    const isSecond = pools.some((other) => datacenterOf(other) === datacenterOf(session));
    return !isSecond && all.some((wan) => isWanOf(wan, session) && (wan === main || isWanOf(wan, main)));
  }

  /**
   * Two URLs whose pool looks merged from the start may be those of the two sides, which only comparing them makes certain.
   * URLs that the editor has stored as one cluster are known to be of one side.
   */
  private mayBeOtherSide(api: Session, main: Session): boolean {
    if (![api, main].every(({ pool }) => pool.api && isGiven(pool)) || !api.view || !main.view) return false;
    if (this.host.givenAs === undefined && this.host.areStoredAsOne?.(api.pool.id, main.pool.id))
      return false;

    const sides = this.sides.get(api.observation) ?? new Map<string, boolean>();
    this.sides.set(api.observation, sides);
    if (!sides.has(main.pool.id))
      sides.set(main.pool.id, main.view.named === undefined && looksMerged(main.view));
    return sides.get(main.pool.id) === true;
  }

  /** Stored addresses stay together while one has no answer, and part if their answers are of different pools. */
  private isStoredWith(a: Session, b: Session): boolean {
    if (this.host.areStoredAsOne?.(a.pool.id, b.pool.id) !== true) return false;
    return a.view === undefined || b.view === undefined || showSamePool(a.view, b.view);
  }

  /** Whether `api` reads an agent of the other's pool. Also notes that in `homes`, or the opposite in `strangers`. */
  private addsTo(api: Session, other: Session): boolean {
    const { pool, view } = other;
    if (!isApi(api) || api.view === undefined || view === undefined) return false;
    const homes = idsFor(api, this.homes);
    if (homes.has(pool.id)) return true;

    const strangers = idsFor(api, this.strangers);
    if (isStrangerTo(view, api.view)) strangers.add(pool.id);
    if (strangers.has(pool.id) || !(isApiOf(view, api.view) || isOfLostRegion(view, api.view))) return false;

    // The addresses of one command stay together while an agent restarts, or is cut off.
    if (this.host.givenAs !== undefined) homes.add(pool.id);
    return true;
  }
}

/** Whether two entries of `clusters.yaml` are for one datacenter. If their pools are one, they have merged. */
function areTwoNames(a: Session, b: Session): boolean {
  if (![a, b].every(({ pool }) => pool.entry !== undefined && isGiven(pool)) || a.pool.entry === b.pool.entry)
    return false;
  return (
    a.view === undefined ||
    b.view === undefined ||
    (showSamePool(a.view, b.view) && !areFederated(a.view, b.view))
  );
}

/** Whether it is a merge if these pools list each other. In Kubernetes, the pods show that. */
function mustStayApart(a: Session | undefined, b: Session | undefined): boolean {
  if (a?.view === undefined || b?.view === undefined || [a, b].every(isInKubernetes)) return false;
  return a.pool.entry === undefined || b.pool.entry === undefined || !areFederated(a.view, b.view);
}

function idsFor({ observation }: Session, all: WeakMap<object, Set<string>>): Set<string> {
  const ids = all.get(observation) ?? new Set();
  all.set(observation, ids);
  return ids;
}

function isInKubernetes({ pool }: Session): boolean {
  return pool.api?.kind === "kubernetes";
}

/** Whether the API is in another region of Nomad, whose servers the view lists as failed. A cut ends no federation. */
function isOfLostRegion(view: PoolView, api: PoolView): boolean {
  const region = ownDatacenter(api);
  if (!PRODUCTS[api.info.kind].onlyServersGossip || region === ownDatacenter(view)) return false;
  return serversOf(view).some(({ datacenter, state }) => datacenter === region && state === "failed");
}

/**
 * Sort key for choosing a cluster's main pool: user-named pools first, then LAN before WAN, then guests before APIs.
 * An address without an answer comes last, so that it hides nothing that another has read.
 */
function precedence({ pool, view, role }: Session): number {
  if (view === undefined && role !== "followed") return pool.api === undefined ? 6 : 7;
  if (!isGiven(pool)) return pool.plane === "wan" ? 4 : 5;
  return (pool.plane === "wan" ? 2 : 0) + (pool.api === undefined ? 0 : 1);
}

function datacenterOf({ view }: Session): string | undefined {
  return view?.info.plane === "lan" ? ownDatacenter(view) : undefined;
}

function isApi({ pool }: Session): boolean {
  return pool.api !== undefined;
}

function isWanOf(wan: Session, lan: Session): boolean {
  return wan.view !== undefined && lan.view !== undefined && areLinked(wan.view, lan.view);
}

/** The groups declared to be one pool. APIs and the WAN pool inherit them from `main`, whose members they share. */
export function meantIn(session: Session, main: Session): Session["meant"] {
  return session !== main && (isApi(session) || session.pool.plane === "wan")
    ? [...session.meant, ...main.meant]
    : session.meant;
}

/** Caches `rangesLeftOut` until the member count changes: parsing every address on each delta is too slow. */
const leftOut = new WeakMap<PoolAddress, { readonly count: number; readonly ranges: readonly string[] }>();

/** The IP ranges that a guest may not contact, in its own pool and in the pools observed along with it. */
export function rangesLeftOut({ pool, view }: Session, parts: readonly Session[]): readonly string[] {
  if (view?.info.attach !== "shadow" || !isGiven(pool)) return [];
  const observedAlong = parts.filter((part) => !isGiven(part.pool) && givenId(part.pool.id) === pool.id);
  const views = [view, ...observedAlong.flatMap((part) => part.view ?? [])];
  const count = views.reduce((sum, each) => sum + each.count, 0);
  const before = leftOut.get(pool);
  if (before?.count === count) return before.ranges;
  const ips = views.flatMap((each) =>
    [...Array(each.count).keys()]
      .filter((id) => !isObserver(each, id))
      .map((id) => each.strings[each.columns.ip[id] ?? 0] ?? ""),
  );
  const ranges = missingRanges(ips, pool.confirmedCidrs);
  leftOut.set(pool, { count, ranges });
  return ranges;
}
