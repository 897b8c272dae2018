/** The signals of each pool: those that a source gathered, or else those in lists and logs. */
import { memoize } from "../../base/collections.ts";
import { poolKindOf, PRODUCTS } from "../../base/products.ts";
import type { PoolKind, Plane } from "../../view/pool/poolView.ts";
import { isInLane } from "../census/sides.ts";
import type { LoggedSymptom } from "../evidence/logFact.ts";
import type { PoolSignals, Signal } from "../evidence/signals.ts";
import {
  listingInLog,
  listingOf,
  onePoolHint,
  signalsOf,
  statesInLogs,
  statesOf,
} from "../health/fromEvidence.ts";
import { grouped, isComplete, isMemberList, type Pool, type Pools } from "../model/pools.ts";

export const poolSignals = memoize((all: Pools): readonly PoolSignals[] => {
  const { signals } = all.evidence;
  const kind = poolKindOf(all.program);
  return signals.length > 0 ? signals : [...inPlane(all, kind, "lan"), ...inPlane(all, kind, "wan")];
});

function inPlane(all: Pools, kind: PoolKind, plane: Plane): PoolSignals[] {
  // Where only servers gossip, they have one pool, across regions.
  const isOfPool = (each: { readonly plane: Plane | undefined }): boolean =>
    (PRODUCTS[kind].onlyServersGossip ? "lan" : (each.plane ?? "lan")) === plane;
  const lists = all.pools.filter((pool) => isOfPool(pool) && isMemberList(pool));
  const logs = all.evidence.logs.map((log) => ({
    ...log,
    symptoms: withPlanes(log.symptoms ?? []).filter(isOfPool),
  }));
  const pool = signalsOf({ kind, plane, lists, logs: logs.filter(({ symptoms }) => symptoms.length > 0) });

  const inLogs =
    all.lanes.length > 0 ? [] : logs.filter((log) => log.hasStart && !log.isOutdated).map(listingInLog);
  // Each group of lists is judged apart. The other signals go with the first, so that they count once.
  const [firstGroup, ...otherGroups] = comparisons(lists, all);
  const listings = firstGroup ?? inLogs;

  const states = plane === "wan" && lists.length === 0 ? [] : statesOf(lists, all.evidence);
  if (plane === "lan") states.push(...statesInLogs(all.evidence));
  return [
    { ...pool, signals: [...pool.signals, ...listings, ...states] },
    ...otherGroups.map((signals) => ({ ...pool, signals })),
  ];
}

/**
 * Old versions of Consul don't log the pool. There, `web-3.dc1` beside `web-3` is the same agent in the WAN
 * pool.
 */
function withPlanes(symptoms: readonly LoggedSymptom[]): LoggedSymptom[] {
  const names = new Set(symptoms.map(({ member }) => member));
  const isWanName = (name: string): boolean => name.includes(".") && names.has(name.replace(/\.[^.]*$/, ""));
  return symptoms.map((each) =>
    each.plane === undefined && isWanName(each.member) ? { ...each, plane: "wan" } : each,
  );
}

/** The groups of lists that may be compared: those within each lane, or without lanes, those of one kind. */
function comparisons(lists: readonly Pool[], { lanes }: Pools): Signal[][] {
  const whole = lists.filter((list) => isComplete(list) && list.present.length > 0);
  return [...grouped(whole, ({ kind }) => kind).values()].flatMap((alike): Signal[][] => {
    if (lanes.length === 0) {
      const hint = onePoolHint(alike.flatMap(({ present }) => present));
      return [[...alike.map(listingOf), ...(hint === undefined ? [] : [{ kind: "onePool", hint } as const])]];
    }
    return lanes
      .filter(({ allBut }) => allBut === undefined)
      .map((lane) => alike.filter(({ present }) => present.every((member) => isInLane(lane, member))))
      .filter(({ length }) => length > 1)
      .map((inLane) => [...inLane.map(listingOf), { kind: "onePool" }]);
  });
}
