/** What the status bar says about all pools. No VS Code here. */
import {
  compareNames,
  byProminence,
  mergeLabel,
  mergedSides,
  NAMED_MAX,
  outcomeOf,
  series,
  type BriefReason,
  type Outcome,
  type PoolStatus,
  type PoolView,
} from "../engine/index.ts";
import { t } from "../webview/l10n.ts";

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
    .sort((a, b) => byProminence(a.reason, b.reason));

  const [worst] = troubled;
  if (worst === undefined) {
    // A merge whose notices are off is still no all-clear.
    const outcome = pools.every((pool) => pool.outcome === "well") ? "well" : "unknown";
    return { text: aliveText(pools), outcome, poolId: pools.length === 1 ? pools[0]?.id : undefined };
  }

  const { reason } = worst;
  const alike = troubled.filter((each) => byProminence(each.reason, reason) === 0);
  const names = distinctSeries(alike.map(({ pool }) => pool.name));
  const labels = distinctSeries(alike.map((each) => each.reason.label));

  const sides = ({ id, name }: PoolStatus): string => {
    const view = viewOf(id);
    return (view && mergedSides(view).sort().join("+")) || name;
  };
  const downText = (): string => {
    const down = troubled
      .map((each) => each.reason)
      .filter((each) => each === reason || outcomeOf(each) === "trouble");
    return [...new Set(down.map(({ label }) => label))].slice(0, NAMED_MAX).join(" · ");
  };
  const texts: Partial<Record<BriefReason["kind"], () => string>> = {
    merge: () =>
      `${mergeLabel(reason.finding?.certainty)}: ${distinctSeries(alike.map(({ pool }) => sides(pool)))}`,
    silent: () => t`no answer: ${names}`,
    split: () => `${labels}: ${names}`,
    problem: () => labels,
    election: downText,
    offWan: downText,
    serverCrashed: downText,
    serverLeft: downText,
    failed: downText,
    suspect: downText,
    waiting: () => t`asking ${names} …`,
  };

  const text =
    texts[reason.kind]?.() ??
    (pools.length === 1 ? `${aliveText(pools)} · ${labels}` : `${names}: ${labels}`);
  const outcome = worst.pool.outcome === "merged" ? outcomeOf(reason) : worst.pool.outcome;
  const isCalm = pools.every((pool) => pool.isCalm === true || pool.outcome === "well");
  return { text, outcome: isCalm ? "well" : outcome, reason, poolId: worst.pool.id };
}

/** No sum for several pools, because a server is a member of two. */
function aliveText([first, ...others]: readonly PoolStatus[]): string {
  if (first === undefined) return t`No pool is observed`;
  return others.length === 0
    ? t`${first.name}: ${first.alive} alive`
    : t`${others.length + 1} pools: no member down`;
}

/** Removes duplicates, because two observed pools may show the same thing. */
function distinctSeries(all: readonly string[]): string {
  return t`${series([...new Set(all)].sort(compareNames), NAMED_MAX)}`;
}
