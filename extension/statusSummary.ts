/** What the status bar says about all pools. No VS Code here. */
import {
  compareNames,
  compareReasons,
  mergeLabel,
  memberDatacenter,
  memberName,
  mergedSides,
  NAMED_MAX,
  outcomeOf,
  series,
  stateOf,
  type BriefReason,
  type Outcome,
  type PoolStatus,
  type PoolView,
} from "../engine/index.ts";
import { t } from "../webview/l10n.ts";
import { STATE_WORDS } from "../webview/words.ts";

export interface BarSummary {
  readonly text: string;
  readonly outcome: Outcome;
  /** The most urgent reason of any pool. */
  readonly reason?: BriefReason;
  /** The pool that a click opens; undefined for all of them. */
  readonly poolId?: string | undefined;
}

/** Such as `merged: dc1+dc2`, `no answer: dc1 LAN`, `web-3 failed`, or `dc1 LAN: 12 alive`. */
export function barSummary(
  pools: readonly PoolStatus[],
  viewOf: (poolId: string) => PoolView | undefined,
  areMergesShown: boolean,
): BarSummary {
  const isShown = ({ kind }: BriefReason): boolean =>
    areMergesShown || (kind !== "merge" && kind !== "pastMerge");
  const troubled = pools
    .flatMap((pool) => pool.reasons.filter(isShown).map((reason) => ({ pool, reason })))
    .sort((a, b) => compareReasons(a.reason, b.reason));
  const [worst] = troubled;
  if (worst === undefined) {
    // A merge whose notices are off is still no all-clear.
    const outcome = pools.every((pool) => pool.outcome === "well") ? "well" : "unknown";
    return { text: aliveText(pools), outcome, poolId: pools.length === 1 ? pools[0]?.id : undefined };
  }
  const { reason } = worst;
  const alike = troubled.filter((each) => compareReasons(each.reason, reason) === 0);
  const names = named(alike.map(({ pool }) => pool.name));
  const labels = named(alike.map((each) => each.reason.label));
  const sides = ({ id, name }: PoolStatus): string => {
    const view = viewOf(id);
    return (view && mergedSides(view).sort().join("+")) || name;
  };
  const texts: Partial<Record<BriefReason["kind"], () => string>> = {
    merge: () => `${mergeLabel(reason.finding?.certainty)}: ${named(alike.map(({ pool }) => sides(pool)))}`,
    silent: () => t`no answer: ${names}`,
    split: () => `${labels}: ${names}`,
    problem: () => labels,
    failed: () => downText(pools.flatMap(({ id }) => viewOf(id) ?? [])),
    suspect: () => downText(pools.flatMap(({ id }) => viewOf(id) ?? [])),
    waiting: () => t`asking ${names} …`,
  };
  const text =
    texts[reason.kind]?.() ??
    (pools.length === 1 ? `${aliveText(pools)} · ${labels}` : `${names}: ${labels}`);
  return { text, outcome: outcomeOf(reason), reason, poolId: worst.pool.id };
}

/** No sum for several pools, because a server is a member of two. */
function aliveText([first, ...others]: readonly PoolStatus[]): string {
  if (first === undefined) return t`No pool is observed`;
  return others.length === 0
    ? t`${first.name}: ${first.alive} alive`
    : t`${others.length + 1} pools: no member down`;
}

/** Removes duplicates, because two observed pools may show the same thing. */
function named(all: readonly string[]): string {
  return t`${series([...new Set(all)].sort(compareNames), NAMED_MAX)}`;
}

/** `web-1, web-2 and 3 more failed · db-1 suspect`. */
function downText(views: readonly PoolView[]): string {
  return (["failed", "suspect"] as const)
    .flatMap((state) => {
      const names = namesIn(views, state);
      return names.length === 0 ? [] : [t`${series(names, NAMED_MAX)} ${STATE_WORDS[state]}`];
    })
    .join(" · ");
}

/** A server that is in a LAN pool and in the WAN pool, there as `name.datacenter`, is named once. */
function namesIn(views: readonly PoolView[], state: "failed" | "suspect"): string[] {
  const names = new Map<string, string>();
  for (const view of views) {
    for (let id = 0; id < view.count; id += 1) {
      if (stateOf(view.columns.state[id]) !== state) continue;
      const name = memberName(view, id);
      if (view.info.poolType === "lan") names.set(`${name}.${memberDatacenter(view, id)}`, name);
      else if (!names.has(name)) names.set(name, name);
    }
  }
  return [...names.values()].sort(compareNames);
}
