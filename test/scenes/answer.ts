/** What a command answered, read from its JSON fields and never from its wording. */
import type { Source } from "./rules.ts";
import type { ActKind } from "./scene.ts";

export type Unchecked =
  | "raft"
  | "followers"
  | "requests"
  | "clients"
  | "probes"
  | "members"
  | "forgotten"
  | "strangers"
  | "logs"
  | "otherDatacenters";

export interface Assessment {
  readonly outcome: "merged" | "trouble" | "unknown" | "well";
  readonly reasons: readonly string[];
  readonly unchecked: readonly Unchecked[];
  readonly status?: string;
  readonly headline?: string;
  readonly checks?: readonly { readonly check: string; readonly status: string }[];
}

export interface Answer {
  readonly sources: readonly Source[];
  /** Absent in the replay of a live source. */
  readonly code?: number;
  /** Empty if the command gave no answer. */
  readonly json: string;
  /** The ordinary operation that was under way. Absent if it was asked after the last act. */
  readonly during?: ActKind;
}

/** The verdicts of `check-pool` and `diagnose`. */
const OUTCOMES = {
  mix: "merged",
  problem: "trouble",
  unknown: "unknown",
  healthy: "well",
  apart: "well",
} as const;

type Kinds = readonly { readonly kind: string }[];

interface Fields {
  readonly assessment?: Assessment;
  readonly verdict:
    | keyof typeof OUTCOMES
    | { readonly outcome: Assessment["outcome"]; readonly reasons: Kinds };
  readonly findings: Kinds;
}

/** Release 0.1.0 has no `assessment`, and no field for what it didn't check. */
export function assess({ json }: Answer): Assessment {
  if (json === "") return { outcome: "unknown", reasons: [], unchecked: [] };
  const { assessment, verdict, findings } = JSON.parse(json) as Fields;
  if (assessment !== undefined) return assessment;
  const { outcome, reasons } =
    typeof verdict === "string" ? { outcome: OUTCOMES[verdict], reasons: [] } : verdict;
  return { outcome, reasons: [...findings, ...reasons].map(({ kind }) => kind), unchecked: [] };
}

export function describeAnswer(answer: Answer): string {
  const { outcome, reasons, unchecked, headline } = assess(answer);
  const parts = [`${answer.sources.join("+")}: ${outcome}`];
  if (reasons.length > 0) parts.push(`(${reasons.join(", ")})`);
  if (unchecked.length > 0) parts.push(`without ${unchecked.join(", ")}`);
  if (answer.during !== undefined) parts.push(`during ${answer.during}`);
  if (headline !== undefined) parts.push(`“${headline}”`);
  return parts.join(" ");
}
