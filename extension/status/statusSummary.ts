/**
 * Condenses the statuses of all observed pools into the one short text that `statusBar.ts` shows, such as `merged:
 * dc1+dc2` or `web-3 failed`. Each status lists its pool's problems, the worst first. A problem has a label of a few
 * words and a tone: its class of severity, such as `outage`, `trouble` or `well`, which decides the colour. "merged" means
 * that two gossip pools have become one by accident.
 *
 * No VS Code here: this file doesn't import `vscode`, so plain unit tests can load it.
 */
import { compareNames, byTone, series, type BriefProblem, type PoolStatus } from "../../engine/index.ts";
import { mergeLabel, NAMED_MAX } from "../../engine/view/text/formatting.ts";
import { byCertainty } from "../../engine/incidents/poolStatus.ts";
import { hasNature, isKind, PROBLEMS } from "../../engine/view/kinds/problemKinds.ts";
import { isOrWasMerge, toneOf, type Tone } from "../../engine/view/report/report.ts";
import { datacentersIn } from "../../engine/view/kinds/subject.ts";
import { t, textOf } from "../../webview/l10n.ts";

export interface BarSummary {
  readonly text: string;
  readonly tone: Tone;
  /** The id of the pool that a click opens. Undefined if no single pool stands out; a click then shows all pools. */
  readonly poolId?: string | undefined;
}

/**
 * Describes the worst problem of any pool, together with similar problems of other pools: `merged: dc1+dc2`, `no
 * answer: dc1 LAN`, `fra-s1 just left · fra-c1 failed`. Without a problem, the text is like `dc1 LAN: 12 alive`.
 * `areMergesShown` is false if the user has turned merge notices off; merges are then left out.
 */
export function barSummary(pools: readonly PoolStatus[], areMergesShown: boolean): BarSummary {
  const isShown = (problem: BriefProblem): boolean => areMergesShown || !isOrWasMerge(problem);
  const troubled = pools
    .flatMap((pool) =>
      pool.problems
        .filter(isShown)
        .slice(0, 1)
        .map((problem) => ({ pool, problem })),
    )
    .sort((a, b) => byTone(a.problem, b.problem) || byCertainty(a.problem, b.problem));

  const [worst] = troubled;
  if (worst === undefined) {
    // There is no problem to show. The tone is still "doubt" if a pool wasn't fully checked, or has a merge that the
    // user's settings hide.
    const tone = pools.every((pool) => pool.tone === "well") ? "well" : "doubt";
    return { text: aliveText(pools), tone, poolId: pools.length === 1 ? pools[0]?.id : undefined };
  }

  const { kind, tone, certainty, subject } = worst.problem;
  const alike = troubled.filter(({ problem }) => isAlike(problem, worst.problem));
  const names = distinctSeries(alike.map(({ pool }) => pool.name));
  const labels = distinctSeries(alike.map(({ problem }) => textOf(problem.label)));

  if (tone === "recovering") return { text: labels, tone: worst.pool.tone, poolId: worst.pool.id };

  const labelsOf = (wanted: Tone): string[] =>
    troubled
      .flatMap(({ pool }) =>
        pool.problems.filter((each) => isShown(each) && each.tone === wanted).filter(namesOthers),
      )
      .map(({ label }) => textOf(label));
  const downText = (): string => [...new Set(labelsOf(tone))].slice(0, NAMED_MAX).join(" · ");
  const mergeText = (): string => {
    const sides = alike
      .filter(({ problem }) => problem.certainty === certainty)
      .map(({ pool, problem }) => datacentersIn(problem.subject).join("+") || pool.name);
    return [
      `${mergeLabel(certainty ?? "certain")}: ${distinctSeries(sides)}`,
      ...labelsOf("outage").slice(0, 1),
    ].join(" · ");
  };
  const textFor = (problem: BriefProblem): string => {
    if (hasNature(problem, "merge")) return mergeText();
    if (kind === "silent") return t`no answer: ${names}`;
    if (kind === "waiting") return t`asking ${names} …`;
    if (isKind(problem, "disagreement", "peersApart")) return `${labels}: ${names}`;

    // These labels already say where the problem is ("Quorum lost in fra"), so the pool's name is left out. It
    // wouldn't fit into a narrow window.
    if (tone === "outage" || (tone === "trouble" && kind !== "pastMerge")) return downText();
    if (subject.kind === "link") return labels;
    return pools.length === 1 ? `${aliveText(pools)} · ${labels}` : `${names}: ${labels}`;
  };
  const text = textFor(worst.problem);

  const { problems, id: poolId } = worst.pool;
  // If the settings hide one of the pool's problems, the colour must come from the others only.
  const shownTone = problems.every(isShown) ? worst.pool.tone : toneOf(problems.filter(isShown));
  return { text, tone: shownTone, poolId };
}

/** False for `queue-1 failed` after `Network down: queue-1`. */
function namesOthers({ subject }: BriefProblem, at: number, all: readonly BriefProblem[]): boolean {
  const named = new Set(
    all.slice(0, at).flatMap((each) => (each.subject.kind === "members" ? each.subject.names : [])),
  );
  return at === 0 || subject.kind !== "members" || subject.names.some((name) => !named.has(name));
}

function isAlike(a: BriefProblem, b: BriefProblem): boolean {
  return a.tone === b.tone && PROBLEMS[a.kind].nature === PROBLEMS[b.kind].nature;
}

/** `fra: 12 alive`, or `2 pools: no member down`. Counts aren't added up, because a server is in a LAN and a WAN pool. */
function aliveText(pools: readonly PoolStatus[]): string {
  const [first, another] = pools;
  if (first === undefined) return t`No pool is observed`;

  const accepting = pools.find(({ accepted }) => accepted !== undefined);
  if (accepting !== undefined) return t`${accepting.name} · ${accepting.accepted ?? ""}`;
  return another === undefined
    ? t`${first.name}: ${first.alive} alive`
    : t`${pools.length} pools: no member down`;
}

/** Joins the texts into a short, sorted list without duplicates. Two observed pools may report the same problem. */
function distinctSeries(all: readonly string[]): string {
  return t`${series([...new Set(all)].sort(compareNames), NAMED_MAX)}`;
}
