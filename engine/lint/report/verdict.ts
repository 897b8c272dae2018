/** The verdict of a lint run. It is computed only here; the output formats just display it. */
import { listed, t, textOf } from "../../base/message.ts";
import type { Outcome } from "../../view/report/verdicts.ts";

const OUTCOME_OF = { problem: "trouble", doubt: "unknown", gap: "unknown" } as const;
type ReasonKind = keyof typeof OUTCOME_OF;

/** The questions besides whether pools could merge. */
export type Question = "start" | "join";

export interface UncheckedFile {
  readonly path: string;
  readonly reason: string;
}

export interface UncheckedLine extends UncheckedFile {
  readonly line: number;
}

export interface UncheckedPlace extends UncheckedLine {
  /** Whether the place is known to contain a join. If false, it might still add or change one. */
  readonly holdsJoin: boolean;
  /** Whether the values that lead to its join are compared with the base commit. */
  readonly isWatched: boolean;
  /** Whether it is a whole inventory or agent that wasn't compared with the others. */
  readonly isSkipped: boolean;
}

export interface LintFacts {
  readonly agents: number;
  /** How many errors and warnings there are, shown or not. */
  readonly problems: number;
  /** How many findings the baseline hides. */
  readonly known: number;
  /** How many findings comments and `lanekeeper.yaml` suppress. */
  readonly suppressed: number;
  readonly notChecked: readonly UncheckedPlace[];
  /** The files that weren't fully checked for the other two questions. */
  readonly unchecked: LintVerdict["unchecked"];
  /** Why the comparison with the base commit didn't run. */
  readonly baseProblem: string | undefined;
}

export interface LintVerdict {
  /** Whether there are findings, and else whether pools could merge. */
  readonly outcome: Outcome;
  readonly unchecked: Readonly<Record<Question, readonly UncheckedFile[]>>;
  readonly reasons: readonly { readonly kind: ReasonKind; readonly sentence: string }[];
}

export function lintVerdict(facts: LintFacts): LintVerdict {
  const reasons = [...reasonsOf(facts)];
  const outcome = reasons[0] === undefined ? "well" : OUTCOME_OF[reasons[0].kind];
  return { outcome, reasons, unchecked: facts.unchecked };
}

/** One sentence for each of the questions of start and join that some file leaves open. */
export function uncheckedSentences({ unchecked: { start, join } }: LintVerdict): string[] {
  const pathsOf = (files: readonly UncheckedFile[]): string => textOf(listed(files.map(({ path }) => path)));
  return [
    ...(start.length === 0 ? [] : [t`Not fully checked whether agents start: ${pathsOf(start)}.`]),
    ...(join.length === 0 ? [] : [t`Not fully checked whether agents join their cluster: ${pathsOf(join)}.`]),
  ];
}

export function sentencesOf({ reasons }: LintVerdict, kind: ReasonKind): string[] {
  return reasons.filter((reason) => reason.kind === kind).map(({ sentence }) => sentence);
}

/** The worst first. */
function* reasonsOf(facts: LintFacts): Iterable<LintVerdict["reasons"][number]> {
  const { problems, known, suppressed } = facts;
  if (problems > 0)
    yield { kind: "problem", sentence: t`Found ${problems}{1 error or warning|# errors or warnings}.` };
  // A finding that is hidden can still merge pools.
  if (known > 0)
    yield { kind: "doubt", sentence: t`${known}{1 known finding|# known findings} in the baseline.` };
  if (suppressed > 0) {
    const sentence = t`${suppressed}{1 finding|# findings} excused by comments or lanekeeper.yaml.`;
    yield { kind: "doubt", sentence };
  }
  for (const sentence of gapSentences(facts)) yield { kind: "gap", sentence };
}

function* gapSentences({ agents, notChecked, baseProblem }: LintFacts): Iterable<string> {
  const skipped = notChecked.filter(({ isSkipped }) => isSkipped);
  const joins = notChecked.filter(({ holdsJoin, isSkipped }) => holdsJoin && !isSkipped);
  const others = notChecked.filter(({ holdsJoin, isSkipped }) => !holdsJoin && !isSkipped);
  if (skipped.length > 0) yield t`Not compared with the rest: ${placesText(skipped)}.`;
  if (joins.length > 0)
    yield t`${joins.length}{1 join wasn't|# joins weren't} checked: ${placesText(joins)}.`;
  if (others.length > 0)
    yield others.length === notChecked.length
      ? t`Joins may be added or changed at ${placesText(others)}.`
      : t`${others.length}{1 other place|# other places} may add joins or change them.`;
  if (agents + notChecked.length === 0) yield t`No agent config was found.`;
  if (baseProblem !== undefined) yield baseProblem;
}

export function placesText(places: readonly UncheckedPlace[]): string {
  return textOf(listed(places.map(({ path, line }) => `${path}:${line}`)));
}
