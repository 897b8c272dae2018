/**
 * Follows the trouble that has the headline. It keeps the headline until it has recovered, or something worse comes.
 *
 *     the report says                    the lead is
 *     nyc is cut off                     lasting
 *     nyc-1 is cut off from nyc          recovering: the lists are still catching up
 *     nyc-1 has just come back           recovering
 *     all is healthy, for 30 s           gone
 *
 * Unlike an incident, it begins at once, also for a warning, and never notifies. `shownReport.ts` applies it.
 */
import type { Message } from "../../base/message.ts";
import { hasNature, isLeftovers } from "../problemKinds.ts";
import { linkMark } from "../report/linkMarks.ts";
import { placesOf } from "../report/places.ts";
import { hasProblem, type Problem, type Report } from "../report/report.ts";
import { areOneCut } from "../subject.ts";
import { readingsBehind, recoveryOf, steadySinceMs, type Reading } from "./recovery.ts";
import { arePlacedAlike, isOneTrouble, isPossibleCut, symptomOf } from "./symptom.ts";
import { GOOD_MS, isOfWanGossip, WAIT_MS } from "./waits.ts";

/** It is plain data, so it can be sent to a page. */
export interface Lead {
  /**
   * `lasting`: it is the report's first problem. `held`: the report shows only weaker signs of it.
   * `unread`: what would show it isn't read. `recovering`: it is read as good.
   */
  readonly state: "lasting" | "held" | "unread" | "recovering";
  readonly headline: Message;
  readonly problem: Omit<Problem, "live" | "explainedBy" | "step" | "toAccept">;
  readonly needs: readonly Reading[];
  readonly sinceMs: number;
  /** When the report last had its problem. */
  readonly lastSeenMs: number;
  readonly goodSinceMs?: number | undefined;
}

/** How much a problem says. One that has left the report gives way only to one that says as much. */
const WEIGHTS = { suspicion: 0, unsteady: 1, failure: 2, finding: 3, error: 4, outage: 5 } as const;

/** Weaker signs that last this long are what is left of the trouble, and get the headline. */
const HELD_MS = 60_000;
/** Warnings that follow a repair count as its traces for at most this long. */
const TRACES_MS = 2 * WAIT_MS.aftermath;

export function followLead(lead: Lead | undefined, report: Report, nowMs: number): Lead | undefined {
  if (hasProblem(report, "silent", "waiting"))
    return lead && { ...lead, state: "unread", goodSinceMs: undefined };

  const kept = lead && keptLead(lead, report, nowMs);
  const isHeldTooLong = kept?.state === "held" && nowMs - kept.lastSeenMs >= HELD_MS;
  return kept === undefined || isHeldTooLong ? leadOf(report, lead, nowMs) : kept;
}

/** The report's first problem. It takes over the start of an earlier lead that was the same trouble. */
function leadOf(report: Report, earlier: Lead | undefined, nowMs: number): Lead | undefined {
  const first = firstNews(report) ?? report.problems[0];
  if (first === undefined || !isTrouble(first)) return undefined;

  const {
    live,
    explainedBy: _cause,
    step: _step,
    toAccept: _conditions,
    failedForMs = 0,
    ...problem
  } = first;
  const goesOn = earlier !== undefined && isPartOf(earlier, first);
  const goodSinceMs = steadySinceMs(first);

  return {
    state: goodSinceMs === undefined ? "lasting" : "recovering",
    goodSinceMs,
    headline: first === report.problems[0] ? report.headline : first.sentence,
    problem,
    needs: readingsBehind(first, report),
    lastSeenMs: nowMs,
    sinceMs: goesOn ? earlier.sinceMs : (live?.finding.sinceMs ?? nowMs - failedForMs),
  };
}

/** A member that is steady again gives way to any other trouble. */
function firstNews({ problems }: Report): Problem | undefined {
  const first = problems.find((problem) => steadySinceMs(problem) === undefined);
  return first !== undefined && isTrouble(first) ? first : undefined;
}

/** The lead, if it keeps the headline although the report no longer has its problem. */
function keptLead(before: Lead, report: Report, nowMs: number): Lead | undefined {
  if (!mayBeKept(before, report)) return undefined;

  const weight = weightOf(before.problem);
  const troubles = report.problems.filter(isTrouble);

  // An overloaded member is suspected and refutes it by turns.
  if (weight <= WEIGHTS.unsteady) {
    const isSameAgain = troubles[0]?.kind === "suspect" && isPartOf(before, troubles[0]);
    return weight === WEIGHTS.unsteady && isSameAgain ? { ...before, state: "held" } : undefined;
  }

  const lead = readAgain(before, report, nowMs);
  const others = troubles.filter((problem) => !isTrace(lead, problem, nowMs) && !isRestOfCut(lead, problem));
  const takesOver = lead.state === "held" ? weight : Math.min(weight, WEIGHTS.error);
  if (others.some((problem) => weightOf(problem) >= takesOver)) return undefined;

  // A failed member that hasn't come back was removed, or has become a leftover. That is no recovery.
  const hasTraces = troubles.some(
    (problem) => !others.includes(problem) && steadySinceMs(problem) === undefined,
  );
  if (weight === WEIGHTS.failure && !hasTraces) return undefined;
  if (lead.goodSinceMs === undefined) return lead;
  if (isPossibleCut(lead.problem) && !areLinksGood(lead.problem, report)) return undefined;

  const goneMs = nowMs - Math.max(lead.goodSinceMs, lead.lastSeenMs);
  const isOtherFirst = others.length > 0 && others[0] === firstNews(report);
  return goneMs < GOOD_MS.trouble || (hasTraces && !isOtherFirst) ? lead : undefined;
}

/** The report alone speaks about a problem that it still has, about what is accepted, and about merges. */
function mayBeKept(lead: Lead, { problems, explained, accepted }: Report): boolean {
  const isItself = (problem: Problem): boolean =>
    problem.kind === lead.problem.kind && isOneTrouble(symptomOf(lead.problem), symptomOf(problem));
  const isAsBad = (problem: Problem): boolean => weightOf(problem) >= weightOf(lead.problem);

  return (
    lead.problem.check !== "merges" &&
    problems[0]?.check !== "merges" &&
    ![...problems, ...explained].some((problem) => isItself(problem) && isAsBad(problem)) &&
    !accepted.some((each) => each.problems.some(isItself))
  );
}

function readAgain(lead: Lead, report: Report, nowMs: number): Lead {
  const reading = report.problems.some((problem) => isRestOfCut(lead, problem))
    ? "bad"
    : recoveryOf({ ...symptomOf(lead.problem), needs: lead.needs }, report);
  if (reading === "good") return { ...lead, state: "recovering", goodSinceMs: lead.goodSinceMs ?? nowMs };
  return { ...lead, state: reading === "bad" ? "held" : "unread", goodSinceMs: undefined };
}

/** After a repair, the links of a datacenter come back one by one, and requests pass sooner than pings. */
function isRestOfCut({ problem: cut }: Lead, problem: Problem): boolean {
  if (!hasNature(cut, "cut") || !hasNature(problem, "cut") || !areOneCut(cut.subject, problem.subject))
    return false;

  const isNarrower = cut.subject.kind === "datacenter" && problem.subject.kind === "link";
  return isNarrower ? weightOf(problem) <= weightOf(cut) : weightOf(problem) < weightOf(cut);
}

/** Whether the problem is only what a repair leaves behind, while lists and findings catch up. */
export function isTrace(lead: Lead, problem: Problem, nowMs: number): boolean {
  if (steadySinceMs(problem) !== undefined) return true;
  if (lead.goodSinceMs === undefined || !isTrouble(problem)) return false;
  if (nowMs - lead.goodSinceMs >= (problem.status === "error" ? WAIT_MS.aftermath : TRACES_MS)) return false;

  const isNear = arePlacedAlike(symptomOf(lead.problem), symptomOf(problem));
  const wasCut = hasNature(lead.problem, "cut");
  const { kind } = problem;
  if (["returned", "unsteady", "serverUnready"].includes(kind)) return isNear || wasCut;

  // The WAN pool is slow to take servers back, and after a cut, each side has accused the other.
  const isOfWan = isOfWanGossip(problem) && ["offWan", "cutOff", "flapping"].includes(kind);
  return isOfWan && (wasCut || (isNear && symptomOf(lead.problem).topic === "servers"));
}

/** The signs of a possible cut come and go, so only something that crosses its links shows a repair. */
function areLinksGood({ subject }: Problem, report: Report): boolean {
  const [name = "", other] = placesOf(subject);
  const others = other === undefined ? (report.seen.wan?.alive ?? []) : [other];
  return others.every((each) => each === name || linkMark(report, [name, each]).tone === "well");
}

export function isPartOf(lead: Lead, problem: Problem): boolean {
  return isOneTrouble(symptomOf(lead.problem), symptomOf(problem));
}

function isTrouble({ status, kind }: Problem): boolean {
  return status !== "unchecked" && !isLeftovers({ kind });
}

function weightOf({ tone, status, finding, kind }: Problem): number {
  if (status === "error") return tone === "outage" ? WEIGHTS.outage : WEIGHTS.error;
  if (finding !== undefined) return WEIGHTS.finding;
  if (kind === "failed" || kind === "serverCrashed") return WEIGHTS.failure;
  return kind === "unsteady" ? WEIGHTS.unsteady : WEIGHTS.suspicion;
}
