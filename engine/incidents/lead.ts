/**
 * Decides which troubles the editor and the dashboard show, and in which order. The first is the "lead", which gives
 * the headline. The troubles come from two places:
 * - The problems in the cluster's current health report.
 * - The incidents (troubles followed across earlier reports) that the report no longer shows, but that are still
 *   recovering, or are "unread": the data that would show them can't be read.
 *
 * For an incident "nyc is cut off":
 *
 *     the report says                the incident is    the lead is
 *     nyc is cut off                 open               nyc: lasting
 *     the WAN pool doesn't answer    open               nyc: unread
 *     nyc-1 has just come back       open, or ended     nyc: recovering
 *     web-7 has failed               open, or ended     web-7: lasting
 *     all is healthy                 ended              none
 *
 * A problem that is only the aftermath of a repair, such as "nyc-1 has just come back", is called a "trace". This file
 * keeps no state. `shownReport.ts` applies its result to a report.
 */
import { hasNature, isKind, isLeftovers, PROBLEMS } from "../view/kinds/problemKinds.ts";
import { linkMark } from "../view/report/linkMarks.ts";
import { placesOf, rowFor } from "../view/report/places.ts";
import { hasProblem, type Problem, type Report } from "../view/report/report.ts";
import { type Incident, type Tracked } from "./incident.ts";
import { areClients, forgottenIn } from "./missing.ts";
import { recoveryOf, steadySinceMs } from "./recovery.ts";
import { areOfOtherServers, arePlacedAlike, isOutage, symptomOf } from "./symptom.ts";
import { belongsTo, isAccepted, isUnlisted } from "./track.ts";
import { GOOD_MS, isOfWanGossip, WAIT_MS } from "./waits.ts";

/** One trouble to show. Any of them may become the lead. */
export interface Lead {
  /**
   * - `lasting`: the trouble is going on.
   * - `unread`: it may be going on, but the data that would show it isn't being read.
   * - `recovering`: it was seen to be gone, but not for long.
   */
  readonly state: "lasting" | "unread" | "recovering";
  /** The report's problem or, if the report no longer has it, one rebuilt from the incident. */
  readonly problem: Problem;
  readonly incident?: Incident | undefined;
  /** For `recovering`: since when the trouble has been gone. */
  readonly goodSinceMs?: number | undefined;
}

/** Warnings that follow a repair count as its traces for at most this long. */
export const TRACES_MS = 2 * WAIT_MS.aftermath;

/**
 * The first trouble, unless it is only about clients that failed long ago (`isLeftovers`). `incidents` are the open ones,
 * and those that ended within `TRACES_MS`.
 */
export function leadOf(report: Report, incidents: readonly Incident[], nowMs: number): Lead | undefined {
  const [first] = troublesOf(report, incidents, nowMs);
  return first === undefined || isLeftovers(first.problem) ? undefined : first;
}

/** The report's problems and what the incidents add to them, in the order of the screens. */
export function troublesOf(report: Report, incidents: readonly Incident[], nowMs: number): Lead[] {
  // No member answers, or none has answered yet. The report says so, and there is nothing to add.
  if (hasProblem(report, "silent", "waiting")) return [];

  // `pastTroubles` are the troubles that only the incidents know, and `listed` are those in the report.
  const pastTroubles = incidents.flatMap((incident) => leadFromIncident(incident, report, nowMs) ?? []);
  const listed = report.problems.map((problem) =>
    leadFromProblem(problem, incidents, pastTroubles, report, nowMs),
  );
  const added = pastTroubles.filter((each) => isWorthShowing(each, listed, nowMs));

  return [...added, ...listed].sort((a, b) => RANKS.indexOf(rankOf(a)) - RANKS.indexOf(rankOf(b)));
}

/**
 * Whether to add an incident that the report no longer shows. An unread one is added, unless the report has an outage of
 * the same incident. A recovering one is added unless one of these holds:
 * - The report has another error that belongs to the same incident.
 * - It has been gone for `GOOD_MS.trouble`, and none of its traces is left.
 */
function isWorthShowing({ incident, goodSinceMs }: Lead, listed: readonly Lead[], nowMs: number): boolean {
  const own = listed.filter((each) => each.incident?.id === incident?.id);
  if (goodSinceMs === undefined)
    return !own.some((each) => rankOf(each) === "urgent" && each.problem.tone === "outage");

  if (own.some((each) => rankOf(each) === "urgent")) return false;
  return nowMs - goodSinceMs < GOOD_MS.trouble || own.some(({ state }) => state === "recovering");
}

/** The order of the troubles. `urgent` are lasting errors, and `open` the other lasting problems. */
const RANKS = ["urgent", "unread", "open", "recovering", "leftovers"] as const;

function rankOf({ state, problem }: Lead): (typeof RANKS)[number] {
  if (state !== "lasting") return state;
  if (problem.status === "error") return "urgent";
  return isLeftovers(problem) ? "leftovers" : "open";
}

/**
 * The trouble for one of the report's problems. It is `recovering` if the problem is a trace of a repaired incident in
 * `pastTroubles`, or is about a slow or flapping member that has become steady.
 */
function leadFromProblem(
  problem: Problem,
  incidents: readonly Incident[],
  pastTroubles: readonly Lead[],
  report: Report,
  nowMs: number,
): Lead {
  const [repaired] = pastTroubles
    .filter((each) => isLeftByRepair(problem, each, report, nowMs))
    .sort((a, b) => (b.goodSinceMs ?? 0) - (a.goodSinceMs ?? 0));
  if (repaired !== undefined) return { ...repaired, problem };

  const symptom = symptomOf(problem);
  const incident = incidents.find(
    (each) =>
      belongsTo(each, symptom) &&
      each.symptoms.some(({ goodSinceMs = nowMs }) => nowMs - goodSinceMs < GOOD_MS.trouble),
  );
  const goodSinceMs = steadySinceMs(problem);
  return { state: goodSinceMs === undefined ? "lasting" : "recovering", problem, incident, goodSinceMs };
}

/**
 * The trouble for an incident that the report no longer shows. Undefined if there is nothing to add to the report: it
 * still shows the incident, the user has accepted it, or it isn't about servers or members.
 */
function leadFromIncident(incident: Incident, report: Report, nowMs: number): Lead | undefined {
  // `symptoms` are the problems that the incident remembers. If one is an outage, ignore the rest: they may be its effects.
  const { topic } = incident;
  const symptoms = incident.symptoms.some(isOutage) ? incident.symptoms.filter(isOutage) : incident.symptoms;
  const states = symptoms.map((symptom) => recoveryOf(symptom, report));
  if ((topic !== "servers" && topic !== "members") || states.includes("bad") || isAccepted(incident, report))
    return undefined;

  const problem = worstPastProblem(incident, report);
  if (problem === undefined) return undefined;

  // Some data can't be read. Show the incident as unread, unless all its symptoms were already seen to be gone.
  if (states.includes("unread"))
    return symptoms.every(({ goodSinceMs }) => goodSinceMs !== undefined)
      ? undefined
      : { state: "unread", problem: withAcceptance(problem, symptoms, report), incident };
  if (isUnlisted(incident, report)) return undefined;

  // Don't say "recovering" of an incident that only an earlier process has seen: it may have ended days ago.
  if (symptoms.every(({ isInherited }) => isInherited) || !mayShowAsRecovering(problem, report))
    return undefined;
  const goodSinceMs = Math.max(...symptoms.map((each) => each.goodSinceMs ?? nowMs));
  return { state: "recovering", problem, incident, goodSinceMs };
}

/**
 * Lets the user accept the absence of the members or datacenters that have vanished from the lists. If they are gone
 * for good, no repair can end the incident.
 */
function withAcceptance(problem: Problem, symptoms: readonly Tracked[], report: Report): Problem {
  const names = forgottenIn(symptoms, report);
  if (names.length === 0) return problem;
  return { ...problem, toAccept: names.map((name) => ({ kind: "name", name })) };
}

/** The incident at its worst, as a problem. */
function worstPastProblem({ symptoms, label }: Incident, { survey }: Report): Problem | undefined {
  const symptom =
    symptoms.find((each) => isOutage(each) && each.subject.kind !== "link") ??
    symptoms.find(isOutage) ??
    symptoms[0];
  if (symptom === undefined) return undefined;

  const { names } = symptom;
  const subject = symptom.subject.kind === "members" ? { ...symptom.subject, names } : symptom.subject;
  const kind =
    symptom.kind === "wanUnreachable" && subject.kind !== "members" ? "datacenterCut" : symptom.kind;
  const isPossible = hasNature({ kind }, "cut") && !isOutage(symptom);
  return {
    kind,
    subject,
    names,
    check: rowFor(PROBLEMS[kind].check, subject, survey),
    status: isPossible ? "warning" : "error",
    tone: isOutage(symptom) ? "outage" : "trouble",
    label,
    sentence: label,
  };
}

/**
 * Whether the problem may be shown as recovering. If the link between fra and ams was broken, or ams was possibly cut off,
 * that takes traffic that was seen to cross again, because the signs of such a failure come and go. True for any other
 * problem.
 */
function mayShowAsRecovering(problem: Problem, report: Report): boolean {
  const { subject, status } = problem;
  if (!hasNature(problem, "cut") || (subject.kind !== "link" && status === "error")) return true;

  const [name = "", other] = placesOf(subject);
  const others = other === undefined ? (report.survey.wan?.alive ?? []) : [other];
  return others.every((each) => each === name || linkMark(report, [name, each]).tone === "well");
}

/** Whether the problem is only what a repair leaves behind, while the member lists and the diagnosis catch up. */
function isLeftByRepair(
  problem: Problem,
  { problem: repaired, goodSinceMs }: Lead,
  report: Report,
  nowMs: number,
): boolean {
  if (goodSinceMs === undefined) return false;
  if (nowMs - goodSinceMs >= (problem.status === "error" ? WAIT_MS.aftermath : TRACES_MS)) return false;

  const before = symptomOf(repaired);
  // The planned restart of srv-2 isn't left by the crash of srv-1.
  if (areOfOtherServers(before, symptomOf(problem))) return false;

  const isNear = arePlacedAlike(before, symptomOf(problem));
  const wasCut = hasNature(repaired, "cut");
  const isOfRepaired = problem.names.some((name) => repaired.names.includes(name));
  // These two kinds say that members have just come back, or were just suspected. That counts only for the members that
  // the repair concerns: the return of the client web-2 isn't left by a blocked port on web-1, or by a lost quorum.
  if (isKind(problem, "returned", "unsteady")) {
    const mustNameRepaired =
      before.topic === "servers"
        ? !hasNature(repaired, "split") && areClients(symptomOf(problem), report)
        : repaired.names.length > 0;
    return wasCut || (isNear && (isOfRepaired || !mustNameRepaired));
  }
  // A server that is still catching up is a trace after a network failure between datacenters (`wasCut`), or after trouble
  // of that server or its datacenter's servers.
  if (problem.kind === "serverUnready")
    return wasCut || (isNear && (before.topic === "servers" || isOfRepaired));

  // The WAN pool is slow to list servers as alive again, and during a cut, each side has declared the other's failed.
  const isOfWan = isOfWanGossip(problem) && isKind(problem, "offWan", "cutOff", "flapping");
  return isOfWan && (wasCut || (isNear && before.topic === "servers"));
}
