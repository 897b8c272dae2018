/**
 * Is this cluster all right? The most urgent reason decides. `judge` collects the reasons of an examination or a view,
 * and `clusterVerdict.ts` joins those of several pools. `report/` puts a verdict into words.
 *
 * Invariant: `well` needs proof. A source names all that it couldn't see or explain, and any of that rules it out.
 */
import { joinMessages, listed, msg, type Message } from "../base/message.ts";
import { CERTAINTIES, isMerge, isOutage, severityOf } from "./findingKinds.ts";
import { leaderSentences, type Leadership } from "./servers.ts";
import { uncheckedBy, type Unchecked } from "./unchecked.ts";
import type { FindingRow } from "./view.ts";
import type { CensusQuestion } from "./census.ts";
import type { Effect, Step } from "./report/parts.ts";
import { namesIn, NOTHING_SEEN, type Seen } from "./seen.ts";

/** `unknown` is "can't tell". */
export const OUTCOMES = ["merged", "trouble", "unknown", "well"] as const;
export type Outcome = (typeof OUTCOMES)[number];

/** What keeps a cluster from being well, the most urgent first. The first that applies gives the outcome. */
const OUTCOME_OF = {
  merge: "merged",
  /** No member answers any more, so all reasons below are out of date. */
  silent: "unknown",
  /** Members that run report each other as failed. */
  split: "trouble",
  /** A finding that is at least likely, or a data folder that would join strangers at the next start. */
  problem: "trouble",
  /** The two sides no longer gossip, but still list each other's members. */
  pastMerge: "trouble",
  /** Servers that run, but that the WAN pool has lost. */
  offWan: "trouble",
  /** A server was seen to fail, and has just been marked as left. */
  serverCrashed: "trouble",
  failed: "trouble",
  suspect: "trouble",
  /** One pool of the cluster is silent, while others answer. */
  unheard: "unknown",
  /** A finding that is merely possible, or may be intended, or isn't about the cluster. */
  doubt: "unknown",
  /** Only the user knows whether some groups of members are meant to be one pool. */
  question: "unknown",
  /** Members may be missing from the list. */
  incomplete: "unknown",
  /** Anything else that wasn't read, asked or explained. */
  gap: "unknown",
  /** The servers have no leader, and no finding says so: an election may be under way, or a merge hides it. */
  election: "unknown",
  /** A server has just left and may be restarting. Autopilot also marks a crashed server as left. */
  serverLeft: "unknown",
  /** Members that failed and came back. It takes several rounds to call that flapping. */
  returned: "unknown",
  /** There has been no answer yet. */
  waiting: "unknown",
} as const satisfies Record<string, Outcome>;

export type ReasonKind = keyof typeof OUTCOME_OF;

type Finding = Pick<FindingRow, "kind" | "certainty" | "sentence" | "brief"> & {
  readonly firstStep?: Message;
  readonly isByLooks?: boolean | undefined;
};

export interface Reason<Found = Finding> {
  readonly kind: ReasonKind;
  readonly sentence: Message;
  readonly finding?: Found;
  /** The members that it is about, unless it has a finding. */
  readonly names?: readonly string[];
  /** Its row in the report, if its kind doesn't say. */
  readonly effect?: Effect;
  /** What to do about it. For a question, what protects data while it is open. */
  readonly step?: Step | undefined;
}

export interface VerdictFacts<Found> {
  readonly findings: readonly Found[];
  /** Whether the other side of a merge is gone. */
  readonly isOver?: (merge: Found) => boolean;
  /** Open questions on whether some groups are meant to be one pool. Ignored if a merge was found. */
  readonly questions?: readonly Pick<CensusQuestion, "sentence" | "step">[];
  readonly seen?: Seen;
  /** What only this source knows, above all what it couldn't see. */
  readonly reasons: readonly Reason<never>[];
  /** The all-clear message. It becomes `established` if there are no findings and no other reasons. */
  readonly shown: Message;
}

export interface Verdict<Found = Finding> {
  readonly outcome: Outcome;
  /** The most urgent first. None if the cluster is well. */
  readonly reasons: readonly Reason<Found>[];
  /** What was proved about the members that run. It may hold although others are down. */
  readonly established: Message | undefined;
  readonly seen: Seen;
  readonly unchecked: Unchecked;
}

export function judge<Found extends Finding>(facts: VerdictFacts<Found>): Verdict<Found> {
  const { findings, seen = NOTHING_SEEN, isOver = () => false } = facts;
  const failed = namesIn(seen.down, "failed");
  const suspect = namesIn(seen.down, "suspect");

  const questions = findings.some(isMerge) ? [] : (facts.questions ?? []);
  const open = [
    ...questions.map(({ sentence, step }) => ({ kind: "question", sentence, step }) as const),
    ...facts.reasons,
    ...elections(facts),
  ];

  const reasons = [
    ...findings.map((finding) => ({ kind: weigh(finding, isOver), sentence: finding.sentence, finding })),
    ...aboutMembers("failed", failed, msg`${listed(failed)} ${failed.length}{has|have} failed.`),
    ...aboutMembers("suspect", suspect, msg`${listed(suspect)} ${suspect.length}{is|are} suspected.`),
    ...open,
  ].sort(compareReasons);

  const [first] = reasons;
  return {
    outcome: first === undefined ? "well" : outcomeOf(first),
    reasons,
    established: findings.length + open.length === 0 ? facts.shown : undefined,
    seen,
    unchecked: uncheckedBy(facts.seen),
  };
}

/** The verdict, with what another source of the same cluster has found or missed. */
export function withReasons(verdict: Verdict, more: readonly Reason[]): Verdict {
  const reasons = [...verdict.reasons, ...more].sort(compareReasons);
  return {
    ...verdict,
    outcome: reasons[0] === undefined ? "well" : outcomeOf(reasons[0]),
    reasons,
    established: more.length === 0 ? verdict.established : undefined,
  };
}

function elections({ findings, seen }: Pick<VerdictFacts<Finding>, "findings" | "seen">): Reason<never>[] {
  const leaderless = findings.some(isOutage)
    ? []
    : (seen?.servers ?? []).filter(({ leader }) => leader === "");
  const sentence = joinMessages([...leaderSentences(leaderless), whyLeaderless(leaderless, findings)]);
  return leaderless.length === 0 ? [] : [{ kind: "election", sentence }];
}

function whyLeaderless(leaderless: readonly Leadership[], findings: readonly Finding[]): Message {
  const lasting = leaderless.find(({ isPastElection }) => isPastElection);
  if (lasting === undefined) return msg`An election may be under way.`;

  const { suspectPort } = lasting;
  if (suspectPort === undefined) return "";
  return findings.some(({ kind }) => kind === "raft")
    ? msg`Is TCP port ${String(suspectPort)} blocked between the sides? Then waiting won't help. Copy Raft's folder and start the runbook before you open it.`
    : msg`Is TCP port ${String(suspectPort)} blocked between the servers?`;
}

function weigh<Found extends Finding>(finding: Found, isOver: (merge: Found) => boolean): ReasonKind {
  const severity = severityOf(finding);
  if (severity === "merge") return isOver(finding) ? "pastMerge" : "merge";
  return severity === "trouble" && finding.certainty !== "possible" ? "problem" : "doubt";
}

/** A list with one reason about these members; empty if `names` is empty. */
export function aboutMembers(kind: ReasonKind, names: readonly string[], sentence: Message): Reason<never>[] {
  return names.length === 0 ? [] : [{ kind, names, sentence }];
}

export function outcomeOf({ kind }: Pick<Reason, "kind">): Outcome {
  return OUTCOME_OF[kind];
}

export interface Ranked {
  readonly kind: ReasonKind;
  readonly finding?: Pick<Finding, "certainty">;
}

const URGENCY = Object.keys(OUTCOME_OF);

/** Negative if `a` is more urgent. Having no reason is the least urgent. */
export function compareReasons(a: Ranked | undefined, b: Ranked | undefined): number {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
  const doubt = ({ finding }: Ranked): number => CERTAINTIES.indexOf(finding?.certainty ?? "certain");
  return URGENCY.indexOf(a.kind) - URGENCY.indexOf(b.kind) || doubt(a) - doubt(b);
}

/** The findings behind the reasons of these kinds, the most urgent first. */
export function findingsOf<Found>({ reasons }: Verdict<Found>, ...kinds: readonly ReasonKind[]): Found[] {
  return reasons.flatMap(({ kind, finding }) =>
    finding !== undefined && kinds.includes(kind) ? [finding] : [],
  );
}

/** The accidental merges, also those that are over but have left members behind. */
export function mergesOf<Found>(verdict: Verdict<Found>): Found[] {
  return findingsOf(verdict, "merge", "pastMerge");
}

export function hasReason(
  { reasons }: { readonly reasons: readonly Ranked[] },
  ...kinds: readonly ReasonKind[]
): boolean {
  return reasons.some(({ kind }) => kinds.includes(kind));
}
