/**
 * Translates a report into the values that scripts rely on: JSON fields and exit codes.
 *
 * The headline's mark decides, in `outcomeOf`. Each command then has its own scale. For example, a datacenter without a leader
 * has the outcome `trouble`, and makes `check-pool` exit with 1. A problem with the status `error` is never reported as "can't
 * tell", with one exception: in `diagnose`, a merge that only the members' names or networks suggest.
 */
import { joinMessages, type Message } from "../../base/message.ts";
import { countedKind, isOnlyInformation } from "../kinds/findingKinds.ts";
import { hasNature, isKind, isListedDown } from "../kinds/problemKinds.ts";
import { toPublicKind } from "../kinds/publicNames.ts";
import {
  hasMerge,
  hasProblem,
  isAdvanceWarning,
  isOnlyMissedHere,
  mergesIn,
  type CheckRow,
  type Problem,
  type Report,
} from "./report.ts";
import { uncheckedBy } from "./unchecked.ts";

/** The worst first. `unknown` is "can't tell". */
export const OUTCOMES = ["merged", "trouble", "unknown", "well"] as const;
export type Outcome = (typeof OUTCOMES)[number];

export function outcomeOf(report: Report): Outcome {
  if (hasMerge(report)) return "merged";

  // `serverLeft` isn't trouble yet, because a server that has just left may only be restarting.
  const isTrouble = report.problems.some(
    ({ kind, tone }) => ["trouble", "known"].includes(tone) && kind !== "serverLeft",
  );
  if (isTrouble || report.status === "error") return "trouble";

  return report.status === "ok" && isNothingFound(report) ? "well" : "unknown";
}

/** That alone is no all-clear, since something may not have been read. */
export function isNothingFound(report: Report): boolean {
  return reasonsOf(report).every((each) => isOnlyMissedHere(each) || isAdvanceWarning(each));
}

/** The report as the JSON of every command has it. */
export interface Assessment {
  readonly outcome: Outcome;
  /** The kinds of all problems and notes, each once. A problem that has a finding goes by that finding's kind. */
  readonly reasons: readonly string[];
  /** What wasn't checked, such as `raft` or `logs`. `unchecked.ts` has all values. */
  readonly unchecked: readonly string[];
  readonly uncheckedText: Message;
  readonly status: Report["status"];
  readonly headline: Message;
  readonly checks: readonly (Pick<CheckRow, "check" | "status" | "facts"> & Pick<Assessment, "reasons">)[];
}

export function toAssessment(report: Report): Assessment {
  const { status, headline, rows, survey } = report;
  const unchecked = uncheckedBy(survey);
  return {
    outcome: outcomeOf(report),
    reasons: kindsOf(reasonsOf(report)),
    unchecked: unchecked.parts,
    uncheckedText: unchecked.sentence,
    status,
    headline,
    checks: rows.map((row) => ({
      check: row.check,
      status: row.status,
      facts: joinMessages(
        [row.facts, row.problems.find((each) => !isListedDown(each))?.sentence ?? ""],
        ". ",
      ),
      reasons: kindsOf(row.problems),
    })),
  };
}

/** The fields `verdict` and `assessment` in the JSON of `observe` and `replay`. */
export function verdictJson(report: Report): object {
  const reasons = reasonsOf(report).map((each) => ({
    kind: toPublicKind(each.kind),
    sentence: each.sentence,
  }));
  return { verdict: { outcome: outcomeOf(report), reasons }, assessment: toAssessment(report) };
}

function reasonsOf({ problems, notes }: Report): Problem[] {
  return [...problems, ...notes];
}

function kindsOf(problems: readonly Problem[]): string[] {
  return [...new Set(problems.map((problem) => toPublicKind(countedKind(problem.finding ?? problem))))];
}

/** What was seen, but may be harmless or about to pass. */
const UNSETTLED = [
  "pastMerge",
  "election",
  "serverLeft",
  "forgotten",
  "peerReplaced",
  "oneApart",
  "returned",
  "unsteady",
] as const;

/** The field `gaps` in the JSON of `check-pool`: what wasn't read, or leaves a doubt that no finding explains. */
export function gapsIn(report: Report): Problem[] {
  return reasonsOf(report).filter(
    (each) =>
      each.finding === undefined &&
      (hasNature(each, "gap", "hint", "question") || isKind(each, ...UNSETTLED)),
  );
}

export const CHECK_CODES = { healthy: 0, problem: 1, unknown: 2 } as const;
export type CheckVerdict = keyof typeof CHECK_CODES;

/** The exit code for several clusters. A problem that was seen outranks "can't tell". */
export function worstCheckCode(codes: readonly number[]): number {
  return codes.includes(CHECK_CODES.problem) ? CHECK_CODES.problem : Math.max(...codes);
}

/** The verdict of `check-pool`. Without `--fail-on`, a warning is "can't tell", unless it is about a merge. */
export function toCheckVerdict(report: Report, failOn?: "error" | "warning"): CheckVerdict {
  const { status, unproved, survey } = report;
  if (status === "error" || status === failOn) return "problem";
  if (failOn === undefined && hasMerge(report)) return "problem";
  if (failOn === undefined || status === "unchecked")
    return outcomeOf(report) === "well" ? "healthy" : "unknown";

  // The user lets warnings pass, but they may hide that something wasn't read.
  const hasFailed =
    hasProblem(report, "election") || survey.servers.some(({ failure }) => failure !== undefined);
  const isSourceLost = report.problems.some(
    (each) => each.status === "unchecked" && ["unheard", "unreached", "unproved"].includes(each.kind),
  );
  return unproved.length > 0 || hasFailed || isSourceLost ? "unknown" : "healthy";
}

export const OBSERVE_CODES = { healthy: 0, unread: 1, merged: 3, problem: 4, unknown: 5 } as const;

/** The exit code of `observe --once`. It only lists, so a doubt counts only if the user has typed `--alarm-on trouble`. */
export function toObserveCode(
  report: Report,
  {
    alarmOn,
    federation = false,
  }: { readonly alarmOn?: "merge" | "trouble" | undefined; readonly federation?: boolean } = {},
): number {
  if (mergesIn(report).length > 0) return OBSERVE_CODES.merged;

  const verdict = toCheckVerdict(report);
  if (verdict === "problem" && alarmOn !== "merge") return OBSERVE_CODES.problem;
  if (federation && isWanUnreached(report)) return OBSERVE_CODES.unread;
  if (alarmOn === "trouble") return OBSERVE_CODES[verdict];

  // In an outage, an API may say who leads but give no member list. That counts as unread.
  return report.survey.unlistedAt === undefined ? OBSERVE_CODES.healthy : OBSERVE_CODES.unread;
}

/**
 * Whether the user asked for the whole federation, and it couldn't be read: the WAN pool never answered, or there is no
 * list of the WAN pool and some datacenter wasn't read through the API either.
 */
export function isWanUnreached({ problems, survey: { federated, planes } }: Report): boolean {
  const isAnyUnread = federated?.areClientsCounted && federated.datacenters.some(({ unread }) => unread);
  if (isAnyUnread && !planes.includes("wan")) return true;
  return problems.some(({ kind, check }) => kind === "unreached" && check === "wan");
}

export const DIAGNOSE_CODES = { apart: 0, mix: 1, problem: 1, unknown: 2 } as const;
export type DiagnoseVerdict = keyof typeof DIAGNOSE_CODES;

/**
 * The verdict of `diagnose`: `mix` is a merge, and `apart` means that nothing was found. A few failed members still
 * give `apart`. A merge that only the members' names or networks suggest (`isByLooks`) gives `unknown`.
 */
export function toDiagnoseVerdict(report: Report): DiagnoseVerdict {
  const reasons = reasonsOf(report);
  const found = reasons.filter(({ finding }) => finding && !finding.isByLooks && !isOnlyInformation(finding));
  if (hasMerge({ problems: found })) return "mix";
  const hasError = reasons.some(({ status, finding }) => status === "error" && !finding?.isByLooks);
  if (found.length > 0 || hasError) return "problem";

  const isMemberDown = (problem: Problem): boolean => isListedDown(problem) && problem.names.length > 0;
  return reasons.every(isMemberDown) ? "apart" : "unknown";
}
