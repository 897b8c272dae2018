/**
 * Maps names in the code to the public names in JSON output, metrics, settings and stored files. Public names are
 * released and never change. All code that reads or writes such data must translate with these functions.
 */
import type { Message } from "../base/message.ts";
import { hasReason, type Outcome, type Reason, type Verdict } from "./verdict.ts";
import { isOnlyInformation, MERGE_KINDS, type MergeKind } from "./findingKinds.ts";
import type { CensusView } from "./census.ts";
import type { CheckRow } from "./report/checks.ts";
import { reportOf, type Report } from "./report/report.ts";

/** Public field names, by the code's. */
const PUBLIC_FIELDS = {
  poolType: "plane",
  firewallFormat: "dialect",
  reporter: "vantage",
  reporters: "vantages",
} as const;

type PublicFields = typeof PUBLIC_FIELDS;
type CodeFields = { [Field in keyof PublicFields as PublicFields[Field]]: Field };
type Renamed<Value, Names extends Record<string, string>> = {
  [Key in keyof Value as Key extends keyof Names ? Names[Key] : Key]: Value[Key];
};

export type WithPublicFields<Value> = Renamed<Value, PublicFields>;

const TO_PUBLIC = new Map<string, string>(Object.entries(PUBLIC_FIELDS));
const FROM_PUBLIC = new Map([...TO_PUBLIC].map(([field, publicField]) => [publicField, field]));

/** A copy with the public names of its own fields, in the same order. Nested objects are not changed. */
export function toPublicFields<Value extends object>(value: Value): WithPublicFields<Value> {
  return renameFields(value, TO_PUBLIC) as WithPublicFields<Value>;
}

export function fromPublicFields<Value extends object>(value: Value): Renamed<Value, CodeFields> {
  return renameFields(value, FROM_PUBLIC) as Renamed<Value, CodeFields>;
}

function renameFields(value: object, names: ReadonlyMap<string, string>): object {
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [names.get(key) ?? key, field]));
}

/** The kinds of merge as finding ids, JSON, metrics and stored files have them. */
export const KIND_LETTERS = {
  pools: "P",
  raft: "R",
  federation: "W",
  "lan-wan": "M",
  "one-sided": "H",
  bridge: "B",
} as const satisfies Record<MergeKind, string>;

export type KindLetter = (typeof KIND_LETTERS)[MergeKind];

/** The letter of a kind of merge. Other kinds of finding have only one name. */
export function toPublicKind(kind: string): string {
  return Object.hasOwn(KIND_LETTERS, kind) ? KIND_LETTERS[kind as MergeKind] : kind;
}

export function fromPublicKind(kind: KindLetter): MergeKind;
export function fromPublicKind(kind: string): string;
export function fromPublicKind(kind: string): string {
  // Two pools that the user named, and that turn out to be one.
  if (kind === "onePool") return "pools";
  return MERGE_KINDS.find((name) => KIND_LETTERS[name] === kind) ?? kind;
}

/** The verdict as the JSON of every command has it. */
export interface Assessment {
  readonly outcome: Outcome;
  /** Kinds of findings and of other reasons, the most urgent first. */
  readonly reasons: readonly string[];
  readonly unchecked: readonly string[];
  readonly uncheckedText: Message;
  readonly status: Report["status"];
  readonly headline: Message;
  readonly checks: readonly (Omit<CheckRow, "reasons" | "ownFacts"> & Pick<Assessment, "reasons">)[];
}

export function toAssessment(verdict: Verdict): Assessment {
  const { outcome, reasons, unchecked } = verdict;
  const { status, headline, rows } = reportOf(verdict);
  return {
    outcome,
    reasons: kindsOf(reasons),
    unchecked: unchecked.parts,
    uncheckedText: unchecked.sentence,
    status,
    headline,
    checks: rows.map((row) => ({
      check: row.check,
      status: row.status,
      facts: row.facts,
      reasons: kindsOf(row.reasons),
    })),
  };
}

function kindsOf(reasons: readonly Reason[]): string[] {
  return [...new Set(reasons.map(({ kind, finding }) => toPublicKind(finding?.kind ?? kind)))];
}

export type DiagnoseVerdict = "mix" | "problem" | "apart" | "unknown";

/**
 * The verdict as `diagnose` has it in JSON and its exit code. Failed members are no problem there, and a finding that
 * rests on names or networks alone is a question.
 */
export function toDiagnoseVerdict({ reasons, established }: Verdict): DiagnoseVerdict {
  const shown = reasons.filter(({ finding }) => finding?.isByLooks !== true);
  if (shown.some(({ kind }) => kind === "merge")) return "mix";
  if (shown.some(isDiagnosedProblem)) return "problem";
  return established === undefined ? "unknown" : "apart";
}

function isDiagnosedProblem({ kind, finding }: Reason): boolean {
  return kind === "problem" || (finding !== undefined && !isOnlyInformation(finding));
}

/** The verdict as `check-pool` has it in JSON and its exit code. Only merges and likely findings count as a problem there. */
export function toCheckVerdict(verdict: Verdict): "healthy" | "problem" | "unknown" {
  if (verdict.outcome === "well") return "healthy";
  return hasReason(verdict, "merge", "pastMerge", "problem") ? "problem" : "unknown";
}

export function censusJson({ by, groups, question }: CensusView): object {
  return {
    by,
    groups: groups.map(({ selector, members, description }) => ({ selector, members, description })),
    question: question === undefined ? null : { sentence: question.sentence, sides: question.sides },
  };
}
