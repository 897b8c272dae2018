/**
 * A verdict as it is read at a glance: a headline, the same rows every time, and one next step. It is plain data.
 *
 *     ! Client web-7 of fra has failed; all else is healthy
 *       ! Members   41 alive; web-7 failed
 *       ✔ Leader    fra-server-2
 */
import { command, marked, MARKS, paragraph, worstMark, type Document } from "../../base/document.ts";
import { listed, msg, textOf, type Message } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { CLI } from "../commandWords.ts";
import { isLeaderRead } from "../servers.ts";
import { hasReason, type Reason, type Verdict } from "../verdict.ts";
import {
  appliesTo,
  CHECK_TITLES,
  effectOf,
  isMergeInDoubt,
  type CheckRow,
  type RowReason,
} from "./checks.ts";
import { FACTS, notChecked, ownServers, type Facts, type HowToCheck } from "./facts.ts";
import { headlineOf, type Headline } from "./headline.ts";
import { nextStep, type Commands } from "./nextStep.ts";
import { CHECKS, type Check, type Effect, type Step } from "./parts.ts";

export interface Report extends Headline {
  readonly rows: readonly CheckRow[];
  /** Those of all rows. The headline and the step are about the first. */
  readonly reasons: readonly RowReason[];
  readonly step: Step;
  /** Whether the whole member list was read and, where there is Raft, the leader. */
  readonly isRead: boolean;
}

/** What depends on how the user reached the cluster. */
export interface Hints extends HowToCheck, Commands {
  /** Checks of what the cluster lacks, such as Raft in a test cluster. */
  readonly without?: readonly Check[];
}

export function reportOf(verdict: Verdict, hints: Hints = {}): Report {
  const { seen } = verdict;
  const reasons = currentReasons(verdict)
    .map((reason) => ({ ...reason, ...effectOf(reason, seen) }))
    .filter(({ status }) => status !== "ok")
    .sort(byUrgency);

  const isListed = seen.alive > 0 && !hasReason(verdict, "silent");
  const rows = CHECKS.flatMap((check) => {
    const own = reasons.filter((reason) => reason.check === check);
    if (own.length === 0 && (!appliesTo(check, seen) || hints.without?.includes(check))) return [];
    const needsNoList = check === "leader" && !hasReason(verdict, "silent");
    const facts =
      !isListed && !needsNoList ? notChecked(msg`this needs a member list`) : FACTS[check](seen, hints);
    return rowOf(check, facts.status === "ok" ? (doubtAbout(check, facts, reasons) ?? facts) : facts, own);
  });

  const isListRead = isListed && !reasons.some(hidesMembers);
  const isRead = isListRead && (!hasRaft(seen.kind) || ownServers(seen).every(isLeaderRead));
  const step = nextStep(reasons, seen, isListRead, hints);
  return { ...headlineOf(reasons, rows, seen, hints.sides), rows, reasons, step, isRead };
}

/** The report for a terminal, a pipe, an assistant or a page. */
export function reportDocument({ status, headline, rows, step }: Report): Document {
  return [
    marked(status, headline),
    rows.map((row) => marked(row.status, row.facts, CHECK_TITLES[row.check])),
    step.flatMap(({ text, commands = [] }) => [
      paragraph(text),
      ...commands.map((line) => command(textOf(line))),
    ]),
  ];
}

/** Once no member answers, only a merge is known to last. */
function currentReasons(verdict: Verdict): readonly Reason[] {
  if (!hasReason(verdict, "silent")) return verdict.reasons;
  return verdict.reasons.filter(({ kind }) => kind === "silent" || kind === "merge");
}

/** Within a status, a merge comes first, because it makes the usual repairs harmful. Other datacenters come last. */
function byUrgency(a: RowReason, b: RowReason): number {
  const isAboutMerge = (reason: Reason): number => Number(reason.kind === "merge" || isMergeInDoubt(reason));
  return (
    MARKS.indexOf(a.status) - MARKS.indexOf(b.status) ||
    isAboutMerge(b) - isAboutMerge(a) ||
    Number(a.check === "wan") - Number(b.check === "wan")
  );
}

function hidesMembers({ check, status }: Effect): boolean {
  return check === "members" && status === "unchecked";
}

/** What another row's trouble leaves of facts that look fine. */
function doubtAbout(check: Check, { facts }: Facts, reasons: readonly RowReason[]): Facts | undefined {
  const isOfRaft = check === "servers" || check === "leader";
  const isMerged = reasons.some(({ kind }) => kind === "merge");

  if (isOfRaft && (isMerged || reasons.some(({ finding }) => finding?.kind === "splitRaft")))
    return { status: "warning", facts: msg`${facts}; each side may see this differently` };
  if ((check === "merges" || check === "servers") && reasons.some(hidesMembers))
    return notChecked(msg`this needs the whole member list`);
  if (check === "rings" && isMerged) return notChecked(msg`open the ring pages of both sides`);
  return undefined;
}

function rowOf(check: Check, own: Facts, reasons: readonly RowReason[]): CheckRow {
  const status = worstMark([own, ...reasons].map((each) => each.status));
  // The members' own facts name those that are down.
  const isCounted = ({ kind, names }: Reason): boolean =>
    check === "members" && names !== undefined && (kind === "failed" || kind === "suspect");
  const [first, ...others] = reasons.filter((reason) => !isCounted(reason));
  if (first === undefined) return { check, status, facts: own.facts, ownFacts: own.facts, reasons };

  const text =
    others.length === 0 ? sentenceOf(first) : msg`${sentenceOf(first)} (${others.length} more${CLI.verbose})`;
  const keepsOwn = own.status !== "unchecked" && (check === "members" || first.status !== status);
  return {
    check,
    status,
    facts: keepsOwn ? msg`${own.facts}. ${text}` : text,
    ownFacts: keepsOwn ? own.facts : "",
    reasons,
  };
}

function sentenceOf({ kind, sentence, finding }: Reason): Message {
  // The sentence of a merge only counts the newcomers.
  const names = kind === "merge" ? (finding?.brief?.names ?? []) : [];
  const text = names.length === 0 ? sentence : msg`${sentence} See ${listed(names)}.`;

  if (finding === undefined || finding.certainty === "certain") return text;
  return finding.certainty === "likely" ? msg`Likely: ${text}` : msg`Possible: ${text}`;
}
