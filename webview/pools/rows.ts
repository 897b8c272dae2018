/** How the page of all pools shows each of them. Pure. */
import type { PoolStatus } from "../../engine/incidents/poolStatus.ts";
import { isListedDown } from "../../engine/view/kinds/problemKinds.ts";
import { hasProblem, type Tone } from "../../engine/view/report/report.ts";
import { t } from "../l10n.ts";
import type { PAGES } from "../protocol.ts";

export const TONE_SIGNS: Readonly<Record<Tone, string>> = {
  merge: "⚠",
  outage: "✕",
  silent: "?",
  trouble: "◐",
  recovering: "↻",
  doubt: "?",
  known: "i",
  well: "✔",
};

/** The page of the pool's dashboard that helps next, and what its button is called. */
export function nextStepOf({ problems: [worst] }: PoolStatus): {
  readonly label: string;
  readonly page: (typeof PAGES)[number];
} {
  if (worst?.tone === "merge") return { label: t`Separate Pools`, page: "separate" };
  if (worst?.kind === "silent") return { label: t`Show Problem`, page: "overview" };
  if (worst !== undefined && isListedDown(worst)) return { label: t`Show Members`, page: "members" };
  return { label: worst?.certainty === undefined ? t`Open` : t`Show Findings`, page: "overview" };
}

/** The heading: the worst state of any pool. Test clusters count only if there is no other pool. */
export function summaryOf(all: readonly PoolStatus[]): string {
  if (all.length === 0) return t`No pool is observed`;
  const pools = all.every(({ isTest }) => isTest) ? all : all.filter(({ isTest }) => !isTest);
  const count = (...wanted: Tone[]): number =>
    pools.filter(({ tone, problems }) => problems.length > 0 && wanted.includes(tone)).length;
  const some = (number: number): string => t`${number}{1 pool|# pools} of ${pools.length}`;
  const troubled = count("outage", "trouble");
  const doubtful = pools.filter(({ tone }) => tone === "doubt").length;
  const silent = pools.filter((pool) => hasProblem(pool, "silent")).length;
  if (count("merge") > 0) return t`${some(count("merge"))} ${count("merge")}{is|are} merged`;
  if (silent > 0) return t`${some(silent)} ${silent}{doesn't|don't} answer`;
  if (troubled > 0) return t`${some(troubled)} ${troubled}{is|are} in trouble`;
  if (count("recovering") > 0)
    return t`${some(count("recovering"))} ${count("recovering")}{is|are} recovering`;
  if (doubtful > 0) return t`Can't tell for ${some(doubtful)}`;
  if (count("known") > 0)
    return t`${some(count("known"))} ${count("known")}{has|have} leftovers or accepted problems`;
  return t`${pools.length}{1 pool|# pools}, no problems seen`;
}
