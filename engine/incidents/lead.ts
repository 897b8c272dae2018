/**
 * What the screens lead with. It follows from the report and the incidents, and remembers nothing.
 *
 *     the report says                the incident is    the lead is
 *     nyc is cut off                 open               lasting
 *     the WAN pool doesn't answer    open               unread
 *     nyc-1 has just come back       open, or ended     recovering
 *     web-7 has failed               open, or ended     lasting: web-7
 *     all is healthy                 ended              none
 *
 * `shownReport.ts` applies it.
 */
import { hasNature, isKind, isLeftovers, PROBLEMS } from "../view/kinds/problemKinds.ts";
import { problemKindOf } from "../view/kinds/publicNames.ts";
import { linkMark } from "../view/report/linkMarks.ts";
import { placesOf, rowFor } from "../view/report/places.ts";
import { hasProblem, type Problem, type Report } from "../view/report/report.ts";
import { fullName, whereIs } from "../view/kinds/subject.ts";
import { type Incident, type Tracked } from "./incident.ts";
import { fateOf, unlistedDatacenters } from "./missing.ts";
import { recoveryOf, steadySinceMs } from "./recovery.ts";
import { arePlacedAlike, isOutage, symptomOf } from "./symptom.ts";
import { belongsTo, isAccepted, isUnlisted } from "./track.ts";
import { GOOD_MS, isOfWanGossip, WAIT_MS } from "./waits.ts";

export interface Lead {
  /** `lasting`: the report has it. `unread`: what would show it isn't read. `recovering`: it is read as good. */
  readonly state: "lasting" | "unread" | "recovering";
  /** If the report no longer has it, this is what its incident remembers. */
  readonly problem: Problem;
  readonly incident?: Incident | undefined;
  readonly goodSinceMs?: number | undefined;
}

/** Warnings that follow a repair count as its traces for at most this long. */
export const TRACES_MS = 2 * WAIT_MS.aftermath;

/** `incidents` are the open ones, and those that have ended within `TRACES_MS`. */
export function leadOf(report: Report, incidents: readonly Incident[], nowMs: number): Lead | undefined {
  const [first] = troublesOf(report, incidents, nowMs);
  return first === undefined || isLeftovers(first.problem) ? undefined : first;
}

/** The report's problems and what the incidents add to them, in the order of the screens. */
export function troublesOf(report: Report, incidents: readonly Incident[], nowMs: number): Lead[] {
  if (hasProblem(report, "silent", "waiting")) return [];

  const unlisted = incidents.flatMap((incident) => ofIncident(incident, report, nowMs) ?? []);
  const listed = report.problems.map((problem) => ofProblem(problem, incidents, unlisted, nowMs));
  const added = unlisted.filter((each) => isWorthShowing(each, listed, nowMs));

  return [...added, ...listed].sort((a, b) => PLACES.indexOf(placeOf(a)) - PLACES.indexOf(placeOf(b)));
}

/** An incident isn't recovering while it goes on under another name, or once nothing is left of it. */
function isWorthShowing({ incident, goodSinceMs }: Lead, listed: readonly Lead[], nowMs: number): boolean {
  if (goodSinceMs === undefined) return true;

  const own = listed.filter((each) => each.incident?.id === incident?.id);
  if (own.some((each) => placeOf(each) === "urgent")) return false;
  return nowMs - goodSinceMs < GOOD_MS.trouble || own.some(({ state }) => state === "recovering");
}

/** Any open problem comes before one that is recovering. */
const PLACES = ["urgent", "unread", "open", "recovering", "leftovers"] as const;

function placeOf({ state, problem }: Lead): (typeof PLACES)[number] {
  if (state !== "lasting") return state;
  if (problem.status === "error") return "urgent";
  return isLeftovers(problem) ? "leftovers" : "open";
}

function ofProblem(
  problem: Problem,
  incidents: readonly Incident[],
  unlisted: readonly Lead[],
  nowMs: number,
): Lead {
  const [repaired] = unlisted
    .filter((each) => isTrace(problem, each, nowMs))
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

/** Undefined where the report speaks for itself: about what it still shows, merges, our sources, and what is accepted. */
function ofIncident(incident: Incident, report: Report, nowMs: number): Lead | undefined {
  // What else an incident has gathered during its outage may be only a trace of that.
  const { topic } = incident;
  const symptoms = incident.symptoms.some(isOutage) ? incident.symptoms.filter(isOutage) : incident.symptoms;
  const states = symptoms.map((symptom) => recoveryOf(symptom, report));
  if ((topic !== "servers" && topic !== "members") || states.includes("bad") || isAccepted(incident, report))
    return undefined;

  const problem = remembered(incident, report);
  if (problem === undefined) return undefined;

  if (states.includes("unread"))
    return symptoms.every(({ goodSinceMs }) => goodSinceMs !== undefined)
      ? undefined
      : { state: "unread", problem: withAcceptance(problem, symptoms, report), incident };
  if (isUnlisted(incident, report)) return undefined;

  // What an earlier watch has left open may have ended days ago.
  if (symptoms.every(({ isInherited }) => isInherited) || !isCrossed(problem, report)) return undefined;
  const goodSinceMs = Math.max(...symptoms.map((each) => each.goodSinceMs ?? nowMs));
  return { state: "recovering", problem, incident, goodSinceMs };
}

/** No repair can end an incident whose members are gone for good, so the user needs a way to say that. */
function withAcceptance(problem: Problem, symptoms: readonly Tracked[], report: Report): Problem {
  const names = symptoms
    .filter((symptom) => fateOf(symptom, report) === "forgotten")
    .flatMap((symptom) => {
      const datacenters = unlistedDatacenters(symptom, report);
      return datacenters.length > 0
        ? datacenters
        : symptom.names.map((name) => fullName(name, whereIs(symptom.subject)[0]));
    });
  if (names.length === 0) return problem;
  return { ...problem, toAccept: [...new Set(names)].map((name) => ({ kind: "name", name })) };
}

/** The incident at its worst, as a problem. */
function remembered({ symptoms, label }: Incident, { survey }: Report): Problem | undefined {
  const symptom =
    symptoms.find((each) => isOutage(each) && each.subject.kind !== "link") ??
    symptoms.find(isOutage) ??
    symptoms[0];
  if (symptom === undefined) return undefined;

  const { names } = symptom;
  const subject = symptom.subject.kind === "members" ? { ...symptom.subject, names } : symptom.subject;
  const kind = problemKindOf(symptom);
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

/** The signs of a broken link, or of a possible cut, come and go. Only something that crosses it shows a repair. */
function isCrossed(problem: Problem, report: Report): boolean {
  const { subject, status } = problem;
  if (!hasNature(problem, "cut") || (subject.kind !== "link" && status === "error")) return true;

  const [name = "", other] = placesOf(subject);
  const others = other === undefined ? (report.survey.wan?.alive ?? []) : [other];
  return others.every((each) => each === name || linkMark(report, [name, each]).tone === "well");
}

/** Whether the problem is only what a repair leaves behind, while lists and findings catch up. */
function isTrace(problem: Problem, { problem: repaired, goodSinceMs }: Lead, nowMs: number): boolean {
  if (goodSinceMs === undefined) return false;
  if (nowMs - goodSinceMs >= (problem.status === "error" ? WAIT_MS.aftermath : TRACES_MS)) return false;

  const before = symptomOf(repaired);
  const isNear = arePlacedAlike(before, symptomOf(problem));
  const wasCut = hasNature(repaired, "cut");
  if (isKind(problem, "returned", "unsteady")) return isNear || wasCut;
  if (problem.kind === "serverUnready")
    return (
      wasCut ||
      (isNear && (before.topic === "servers" || problem.names.some((name) => repaired.names.includes(name))))
    );

  // The WAN pool is slow to take servers back, and after a cut, each side has accused the other.
  const isOfWan = isOfWanGossip(problem) && isKind(problem, "offWan", "cutOff", "flapping");
  return isOfWan && (wasCut || (isNear && before.topic === "servers"));
}
