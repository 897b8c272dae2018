/** How the page of all pools shows each of them. Pure. */
import type { PoolStatus } from "../../engine/view/poolStatus.ts";
import { hasReason, type Outcome } from "../../engine/view/verdict.ts";
import { t } from "../l10n.ts";
import type { PAGES } from "../protocol.ts";

export const OUTCOME_SIGNS: Readonly<Record<Outcome, string>> = {
  merged: "⚠",
  trouble: "◐",
  unknown: "?",
  well: "✔",
};

/** The page of the pool's dashboard that helps next, and what its button is called. */
export function nextStepOf({ reasons: [reason] }: PoolStatus): {
  readonly label: string;
  readonly page: (typeof PAGES)[number];
} {
  if (reason?.kind === "merge") return { label: t`Separate Pools`, page: "separate" };
  if (reason?.kind === "silent") return { label: t`Show Problem`, page: "overview" };
  if (reason?.kind === "failed" || reason?.kind === "suspect")
    return { label: t`Show Members`, page: "members" };
  return { label: reason?.finding === undefined ? t`Open` : t`Show Findings`, page: "overview" };
}

/** The heading: the worst state of any pool. Test clusters count only if there is no other pool. */
export function summaryOf(all: readonly PoolStatus[]): string {
  if (all.length === 0) return t`No pool is observed`;
  const pools = all.every(({ isTest }) => isTest) ? all : all.filter(({ isTest }) => !isTest);
  const count = (wanted: Outcome): number => pools.filter(({ outcome }) => outcome === wanted).length;
  const some = (number: number): string => t`${number}{1 pool|# pools} of ${pools.length}`;
  const silent = pools.filter((pool) => hasReason(pool, "silent")).length;
  if (count("merged") > 0) return t`${some(count("merged"))} ${count("merged")}{is|are} merged`;
  if (silent > 0) return t`${some(silent)} ${silent}{doesn't|don't} answer`;
  if (count("trouble") > 0) return t`${some(count("trouble"))} ${count("trouble")}{is|are} in trouble`;
  if (count("unknown") > 0) return t`Can't tell for ${some(count("unknown"))}`;
  return t`${pools.length}{1 pool|# pools}, no problems seen`;
}
