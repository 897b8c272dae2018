/**
 * The result of a lint run, from which every output format is made: the findings, and the rules behind them.
 */
import type { Message } from "../../base/message.ts";
import type { LintFinding, Severity } from "../finding.ts";
import { addTo } from "../../base/collections.ts";
import type { LintVerdict, UncheckedLine, UncheckedPlace } from "./verdict.ts";

/** What a format may print about a rule. */
export interface ReportedRule {
  readonly id: string;
  readonly code: string;
  readonly summary: Message;
  readonly severity: Severity;
  /** The rule's page in Markdown, where there is one. */
  readonly page?: string | undefined;
}

export interface LintReport {
  /** By path and position. Paths are relative to the first folder that was linted. */
  readonly findings: readonly LintFinding[];
  /** All rules that ran, with or without findings. */
  readonly rules: readonly ReportedRule[];
  /** The fingerprint of each finding, if known: see `config/baseline.ts`. */
  readonly fingerprints: ReadonlyMap<LintFinding, string>;
  /** How many files were read. */
  readonly files: number;
  /** How many agents were found in these files. */
  readonly agents: number;
  readonly verdict: LintVerdict;
  /** The places that prevent an all-clear. Those that hold a join come first. */
  readonly notChecked: readonly UncheckedPlace[];
  /** Those of them that fail the run: joins among several clusters, which no comment or baseline accepts. */
  readonly unacceptedJoins?: readonly UncheckedLine[];
  /** Why the comparison with the base commit didn't run. */
  readonly baseProblem?: string | undefined;
  /** Whether the text format lists all of those places. */
  readonly listsPlaces?: boolean;
  /** How many findings are below the severity that is shown. */
  readonly minor?: number;
  /** At most one sentence, which says how to check what is unread or computed. */
  readonly advice?: readonly string[];
  /** Version of Lanekeeper. */
  readonly version: string;
}

/** `2 errors, 1 warning`; kinds that do not occur are left out. */
export function findingCounts(findings: readonly LintFinding[]): string {
  const counts = { error: 0, warning: 0, information: 0, hint: 0 };
  for (const { severity } of findings) counts[severity] += 1;
  const notes = counts.information + counts.hint;
  const parts = [
    countOrNothing(counts.error, "error"),
    countOrNothing(counts.warning, "warning"),
    notes === 0 ? "" : `${notes} information`,
  ];
  return parts.filter((part) => part !== "").join(", ");
}

export function countOrNothing(count: number, noun: string): string {
  if (count === 0) return "";
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** The findings grouped by file, in order of first appearance. */
export function byPath(findings: readonly LintFinding[]): [path: string, here: LintFinding[]][] {
  const groups = new Map<string, LintFinding[]>();
  for (const finding of findings) addTo(groups, finding.path, finding);
  return [...groups];
}
