/** Groups the observed pools by cluster: a pool, its WAN pool, and the APIs of its agents. No VS Code here. */
import { areLinked, isApiOf, listsAgentOf, missingRanges, WholeCluster } from "../../engine/index.ts";
import { isNamed, isReachedAlike, namedId, type KnownPool } from "./pool.ts";
import type { PoolSession } from "./poolSession.ts";

export interface ObservedCluster {
  /** The pool that stands for it, in lists and as its dashboard. */
  readonly main: PoolSession;
  /** The pools that are listed below it. */
  readonly parts: readonly PoolSession[];
  /** Those, and a WAN pool that is listed below another datacenter. */
  readonly others: readonly PoolSession[];
  /** Undefined while only `main` has answered, or it hasn't. */
  readonly whole: WholeCluster | undefined;
}

export class ClusterFinder {
  /**
   * By API, the pools that once didn't list its agent. If one of them does later, two clusters have merged, and
   * one row for both would hide that.
   */
  private readonly strangers = new WeakMap<PoolSession["observation"], Set<string>>();

  /** Each session is the main pool or a part of exactly one cluster. */
  find(all: readonly PoolSession[], nowMs: number): ObservedCluster[] {
    const real = all.filter(({ role }) => role !== "followed");
    const owners = new Map<PoolSession, PoolSession>();
    const mainOf = (session: PoolSession): PoolSession => {
      const owner = owners.get(session);
      return owner === undefined ? session : mainOf(owner);
    };
    // An API adds to a pool that comes before it in this order, so there are no circles.
    const ordered = [...real].sort((a, b) => Number(isApi(a)) - Number(isApi(b)));
    ordered.forEach((session, at) => {
      const owner =
        ordered.slice(0, at).filter((other) => this.addsTo(session, other))[0] ??
        ordered.find((lan) => lan !== session && lan.pool.id === namedId(session.pool.id)) ??
        ordered.find((lan) => isWanOf(session, lan));
      if (owner !== undefined) owners.set(session, owner);
    });
    return all
      .filter((session) => !owners.has(session))
      .map((main) => {
        const parts = real.filter((each) => each !== main && mainOf(each) === main);
        const others = real.filter(
          (each) => parts.includes(each) || (real.includes(main) && isWanOf(each, main)),
        );
        return { main, parts, others, whole: wholeOf(main, others, nowMs) };
      });
  }

  private addsTo(api: PoolSession, { pool, view }: PoolSession): boolean {
    if (!isApi(api) || api.view === undefined || view === undefined) return false;
    const strangers = this.strangers.get(api.observation) ?? new Set();
    this.strangers.set(api.observation, strangers);
    if (api.view.reporters[0]?.member !== undefined && !listsAgentOf(view, api.view)) strangers.add(pool.id);
    const environments = new Set([pool, api.pool].flatMap(({ environment }) => environment ?? []));
    const isMeantApart = strangers.has(pool.id) || environments.size > 1;
    return !isMeantApart && isReachedAlike(pool, api.pool) && isApiOf(view, api.view);
  }
}

function isApi({ pool }: PoolSession): boolean {
  return pool.api !== undefined;
}

function isWanOf(wan: PoolSession, lan: PoolSession): boolean {
  return wan.view !== undefined && lan.view !== undefined && areLinked(wan.view, lan.view);
}

function wholeOf(main: PoolSession, others: readonly PoolSession[], nowMs: number): WholeCluster | undefined {
  const pools = others.flatMap(({ view, meant, aheadMs, hasEnded, problem }) =>
    view === undefined
      ? []
      : {
          view,
          meant: [...meant, ...main.meant],
          nowMs: nowMs + aheadMs,
          isFailing: hasEnded || problem !== undefined,
        },
  );
  return main.view === undefined || pools.length === 0 ? undefined : new WholeCluster(main.view, pools);
}

/** By pool, for as long as its number of members stays: parsing every address takes too long for each delta. */
const leftOut = new WeakMap<KnownPool, { readonly count: number; readonly ranges: readonly string[] }>();

/** The IP ranges that a guest may not contact, in its own pool and in the WAN pool that came with it. */
export function rangesLeftOut({ pool, view }: PoolSession, parts: readonly PoolSession[]): readonly string[] {
  if (view?.info.attach !== "shadow" || !isNamed(pool)) return [];
  const views = [
    view,
    ...parts.flatMap((wan) =>
      !isNamed(wan.pool) && namedId(wan.pool.id) === pool.id ? (wan.view ?? []) : [],
    ),
  ];
  const count = views.reduce((sum, each) => sum + each.count, 0);
  const before = leftOut.get(pool);
  if (before?.count === count) return before.ranges;
  const ips = views.flatMap(({ count, columns, strings }) =>
    Array.from({ length: count }, (_, id) => strings[columns.ip[id] ?? 0] ?? ""),
  );
  const ranges = missingRanges(ips, pool.confirmedCidrs);
  leftOut.set(pool, { count, ranges });
  return ranges;
}
