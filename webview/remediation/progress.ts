/**
 * How far a runbook has come: the time of a step that waits, and the isolation matrix, one table per
 * direction. Pure.
 */
import type {
  IsolationView,
  NowView,
  PairView,
  ReadingCount,
  ReadingsView,
} from "../../engine/view/separation/runbookPage.ts";
import { durationText } from "../../engine/view/text/formatting.ts";
import { t } from "../l10n.ts";

/** Larger tables are not drawn; then only the pairs that are not blocked are listed. */
export const CELLS_MAX = 1_600;

export interface IsolationMember {
  readonly id: number;
  readonly name: string;
}

export interface MatrixRow {
  readonly helper: IsolationMember;
  /** In the order of the columns; undefined if this pair is not verified. */
  readonly cells: readonly (PairView | undefined)[];
}

export interface Matrix {
  /** Names of the helpers' side, and of the targets' side. */
  readonly from: string;
  readonly to: string;
  readonly targets: readonly IsolationMember[];
  readonly rows: readonly MatrixRow[];
}

/** One table for each direction that is verified; none if they would be too large. */
export function matricesOf({ sides, members, pairs }: IsolationView): Matrix[] {
  const sideOf = new Map(members.map(({ id, side }) => [id, side]));
  const cells = new Map(pairs.map((pair) => [`${pair.helper} ${pair.target}`, pair]));

  const matrices = (["a", "b"] as const).flatMap((from): Matrix[] => {
    const to = from === "a" ? "b" : "a";
    const asked = pairs.filter(({ helper }) => sideOf.get(helper) === from);
    const helpers = new Set(asked.map(({ helper }) => helper));
    const wanted = new Set(asked.map(({ target }) => target));
    const targets = members.filter(({ id }) => wanted.has(id));
    const rows = members
      .filter(({ id }) => helpers.has(id))
      .map((helper) => ({
        helper,
        cells: targets.map(({ id }) => cells.get(`${helper.id} ${id}`)),
      }));
    return rows.length === 0 ? [] : [{ from: sides[from], to: sides[to], targets, rows }];
  });

  const size = matrices.reduce((sum, { rows, targets }) => sum + rows.length * targets.length, 0);
  return size > CELLS_MAX ? [] : matrices;
}

/** Shape and word of each verdict. */
export const VERDICTS: Readonly<
  Record<PairView["verdict"], { readonly shape: string; readonly word: string }>
> = {
  blocked: { shape: "■", word: t`blocked` },
  open: { shape: "□", word: t`reachable` },
  unknown: { shape: "?", word: t`unknown` },
  notAsked: { shape: "…", word: t`not asked yet` },
};

/** Whether this pool has one of the rules that look right but don't isolate. */
export const STANDING_LABELS: Readonly<Record<IsolationView["faults"][number]["standing"], string>> = {
  shown: t`seen here`,
  possible: t`possible`,
  excluded: t`ruled out`,
  unknown: t`unknown`,
};

/** Pairs that need attention: open ones first, then unknown ones. */
export function troubles({ pairs }: IsolationView): PairView[] {
  const of = (wanted: PairView["verdict"]): PairView[] => pairs.filter(({ verdict }) => verdict === wanted);
  return [...of("open"), ...of("unknown")];
}

/** `a1 → b2: unknown, a1 gave no answer`. */
export function pairSentence(
  { members }: IsolationView,
  { helper, target, verdict, reason }: PairView,
): string {
  const name = (wanted: number): string => members.find(({ id }) => id === wanted)?.name ?? "?";
  return `${name(helper)} → ${name(target)}: ${VERDICTS[verdict].word}${reason === "" ? "" : `, ${reason}`}`;
}

export interface WaitProgress {
  /** From 0 to 1; stays at 1 after the longest time. */
  readonly done: number;
  /** `31 s; usually up to 63 s`. */
  readonly text: string;
}

/** undefined if the step's duration can't be computed. */
export function waitOf(
  { sinceMs, untilMs, shortestMs, longestMs }: NowView,
  nowMs: number,
): WaitProgress | undefined {
  const passedMs = Math.max(0, nowMs - sinceMs);
  if (untilMs > 0) {
    const leftMs = Math.max(0, untilMs - nowMs);
    return {
      done: leftMs === 0 ? 1 : passedMs / (passedMs + leftMs),
      text: leftMs === 0 ? t`the wait is over` : t`${durationText(leftMs)} left`,
    };
  }
  if (longestMs === 0) return undefined;
  const passed = durationText(passedMs);
  const longest = durationText(longestMs);
  const text = shortestMs === longestMs ? t`${passed} of ${longest}` : t`${passed}; usually up to ${longest}`;
  return { done: Math.min(1, passedMs / longestMs), text };
}

/** `12 s ago`, or `not read` for the time 0. */
export function ageText(atMs: number, nowMs: number): string {
  return atMs === 0 ? t`not read` : t`${durationText(Math.max(0, nowMs - atMs))} ago`;
}

/** `8 of 8 member lists (oldest 12 s ago), Raft of 0 of 6 servers`. */
export function readingsSummary({ lists, raft }: ReadingsView, nowMs: number): string {
  const withAge = (text: string, { oldestAtMs }: ReadingCount): string =>
    oldestAtMs === 0 ? text : t`${text} (oldest ${ageText(oldestAtMs, nowMs)})`;
  return [
    withAge(t`${lists.read} of ${lists.of} member lists`, lists),
    ...(raft.of === 0 ? [] : [withAge(t`Raft of ${raft.read} of ${raft.of} servers`, raft)]),
  ].join(", ");
}
