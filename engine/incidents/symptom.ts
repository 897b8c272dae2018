/**
 * An incident follows one trouble across a cluster's successive health reports. A symptom is what it remembers of one
 * problem of such a report: its kind, where it is, whom it names, and what harm it does. It is plain data, so it can be
 * stored and compared with the problems of later reports.
 *
 * `track.ts` uses the comparisons here to decide whether a problem is already known (`isSame`), belongs to an open
 * incident (`isOneTrouble`), or makes that incident worse (`isWorse`). For example, "ams has no leader" belongs to the
 * incident of "srv-1 of ams is down", and makes it worse, because it adds the harm `outage/ams`.
 */
import { countedKind, forbidsCut, isAboutHealth } from "../view/kinds/findingKinds.ts";
import {
  hasNature,
  isPeering,
  isProblemKind,
  PROBLEMS,
  type ProblemKind,
} from "../view/kinds/problemKinds.ts";
import { placesOf } from "../view/report/places.ts";
import { isAboutArrival, isAdvanceWarning, isOrWasMerge, type Problem } from "../view/report/report.ts";
import { areOneCut, whereIs, withoutDatacenter, type Subject } from "../view/kinds/subject.ts";

/**
 * What a symptom is about:
 * - `merge`: two pools have become one.
 * - `nearMerge`: two pools may merge at any moment.
 * - `servers`: a datacenter's servers, its leader or its links to other datacenters; also any outage or split.
 * - `members`: any other trouble of members.
 * - `blind`: a pool or an API that Lanekeeper reads has stopped answering.
 * - `expiry`: a certificate will expire.
 */
export const TOPICS = ["merge", "nearMerge", "servers", "members", "blind", "expiry"] as const;
export type Topic = (typeof TOPICS)[number];

export interface Symptom {
  readonly topic: Topic;
  readonly kind: ProblemKind;
  readonly subject: Subject;
  /** The members that the problem names, sorted, and without the `.datacenter` that a WAN pool adds. */
  readonly names: readonly string[];
  /** The full number of members, if the symptom was restored from an alert that kept only the first `names`. */
  readonly sampleOf?: number | undefined;
  /** Tells a remembered merge from others, whichever of its sides the problem names. */
  readonly mergeSinceMs?: number | undefined;
  /**
   * Keys for the harm that the problem does, such as `outage/ams`, `server/ams/srv-1`, or `cut` for a network failure
   * between datacenters or members that stops service. A symptom with a new key makes its incident worse.
   */
  readonly harms: readonly string[];
}

const NAMES_MAX = 20;
const WAVE_NAMES_MAX = 5_000;

export function symptomOf(problem: Problem): Symptom {
  const { subject } = problem;
  const kind = lastingKind(problem);
  const names = problem.names
    .slice(0, isWaveKind(kind) ? WAVE_NAMES_MAX : NAMES_MAX)
    .map((name) => withoutDatacenter(name, placesOf(subject)));
  const symptom = {
    topic: topicOf(problem),
    kind,
    subject: subject.kind === "members" ? { ...subject, names: [] } : subject,
    names: names.sort(),
    ...(problem.merge && { mergeSinceMs: problem.merge.sinceMs }),
    harms: [],
  };
  return { ...symptom, harms: harmsOf(problem, symptom) };
}

/** Kinds that take turns while one trouble lasts. Each counts as the kind on its right, so the symptom stays the same. */
const COUNTS_AS: Partial<Record<ProblemKind, ProblemKind>> = {
  manyLeftovers: "leftovers",
  peeringConnects: "peeringFails",
  disagreement: "split",
  peersApart: "split",
  awaited: "gap",
  unreached: "gap",
  requestFailed: "gap",
};

/** A finding's kind outlasts its problem's: a merge of `pools` goes on as a `pastMerge`. */
function lastingKind({ kind, finding }: Problem): ProblemKind {
  const found = countedKind(finding ?? { kind });
  return COUNTS_AS[kind] ?? (isProblemKind(found) ? found : kind);
}

/** Whether symptoms of this kind are about many members that failed together. */
export function isWaveKind(kind: ProblemKind): boolean {
  return kind === "clientsDown" || kind === "networkDown";
}

/** Whether the problem says that datacenters may not reach each other, without being sure of it. */
export function isPossibleCut({ kind, status }: Problem): boolean {
  return kind === "datacenterCut" && status === "warning";
}

function topicOf(problem: Problem): Topic {
  const { status, check } = problem;
  if (isAdvanceWarning(problem)) return "expiry";
  // An "arrival" is a second full set of servers that appeared in the pool, which suggests a merge.
  if (isOrWasMerge(problem) || isAboutArrival(problem)) return "merge";
  // Something couldn't be read, which is `blind`. But failing requests to a datacenter are often the start of its outage,
  // so they count as `servers`.
  if (status === "unchecked") return problem.subject.kind === "datacenter" ? "servers" : "blind";
  if (check === "merges") return "nearMerge";

  const isService = stopsWrites(problem) || costsServers(problem);
  const isOfWan = PROBLEMS[problem.kind].check === "wan" && !isPeering(problem);
  return isService || hasNature(problem, "split") || isOfWan ? "servers" : "members";
}

function stopsWrites(problem: Problem): boolean {
  return problem.tone === "outage" || hasNature(problem, "outage");
}

function costsServers({ kind }: Problem): boolean {
  return isAboutHealth({ kind }) && PROBLEMS[kind].check === "servers";
}

function harmsOf(problem: Problem, { topic, subject, names }: Symptom): string[] {
  if (topic === "merge") return harmsOfMerge(problem);
  if (topic === "blind") return unreadParts(problem);
  if (topic === "expiry") return names.map((name) => `certificate/${name}`);
  if (hasNature(problem, "cut", "split")) return problem.tone === "outage" ? ["cut"] : [];
  // "The data of ams was replaced" has the tone of an outage while ams has no leader, but is still the same symptom.
  if (topic === "nearMerge") return [];

  const place = placesOf(subject).join();
  const servers = costsServers(problem) ? names.map((name) => serverHarm(place, name)) : [];
  return stopsWrites(problem) ? [outageIn(place), ...servers] : servers;
}

/**
 * A merge of two pools gains a harm, and so alerts again, each time it becomes more certain. It gains `raft` when it
 * turns out that separating the pools with firewall rules would make things worse.
 */
function harmsOfMerge({ kind, finding }: Problem): string[] {
  if (kind === "pastMerge" || finding === undefined) return [];
  return [
    "merged",
    ...(finding.certainty === "possible" ? [] : ["likely"]),
    ...(finding.certainty === "certain" ? ["certain"] : []),
    ...(forbidsCut(finding) ? ["raft"] : []),
  ];
}

function unreadParts({ kind, check }: Problem): string[] {
  if (kind === "silent") return ["unread/members", "unread/raft", "unread/all"];
  return [check === "leader" || check === "servers" ? "unread/raft" : "unread/members"];
}

export function serverHarm(place: string, name: string): string {
  return `server/${place}/${name}`;
}

function outageIn(place: string): string {
  return `outage/${place}`;
}

export function isOutage({ harms, subject }: Symptom): boolean {
  return harms.includes("cut") || harms.includes(outageIn(placesOf(subject).join()));
}

/**
 * Whether the symptom does a harm that none of `others` does. Always false if they include an outage in the same
 * datacenter.
 */
export function isWorse(symptom: Symptom, others: readonly Symptom[]): boolean {
  const known = others.flatMap(({ harms }) => harms);
  if (known.includes(outageIn(whereIs(symptom.subject).join()))) return false;
  return symptom.harms.some((harm) => !known.includes(harm)) || isWiderCut(symptom, others);
}

/**
 * Whether a cut has spread to a whole datacenter that `others` didn't blame: fra didn't reach ams, and now reaches
 * nobody.
 */
function isWiderCut({ harms, subject }: Symptom, others: readonly Symptom[]): boolean {
  const lost = others.filter(isOutage).flatMap((each) => whereIs(each.subject));
  return harms.includes("cut") && subject.kind === "datacenter" && !lost.includes(subject.name);
}

/** Whether two symptoms describe the same problem: the same kind, place, members and harms. */
export function isSameSymptom(a: Symptom, b: Symptom): boolean {
  const keyOf = (each: Symptom): string =>
    JSON.stringify([each.kind, whereIs(each.subject), each.names, each.harms]);
  return (
    a.kind === b.kind &&
    keyOf(a) === keyOf(b) &&
    (a.subject.kind !== "link" || areOneCut(a.subject, b.subject))
  );
}

/**
 * Whether `next` belongs in the same incident as `known`. For example, these three do: srv-1 of ams is down, then ams
 * has no leader, then fra doesn't reach ams. Server trouble in one datacenter belongs together; trouble of other
 * members does only if the symptoms have a member in common.
 */
export function isOneTrouble(known: Symptom, next: Symptom): boolean {
  const isOfMembers = ({ topic }: Symptom): boolean => topic === "servers" || topic === "members";
  if (known.topic !== next.topic && !(isOfMembers(known) && isOfMembers(next))) return false;
  // "Leftovers" (clients that failed long ago and are still listed) never share an incident with fresh trouble.
  if ((known.kind === "leftovers") !== (next.kind === "leftovers")) return false;
  if (isPeering(known) || isPeering(next)) return isSameSymptom(known, next);
  // A watcher that has had no answer since its start doesn't know whose address it asks.
  if (known.kind === "silent" && next.kind === "silent" && whereIs(next.subject).length === 0) return true;
  if (known.topic === "blind") return isSameSymptom(known, next) || isOneSource(known, next);
  if (known.topic === "merge") return isOneMerge(known, next);
  // The servers' certificates are one trouble, and our own is another.
  if (known.topic === "expiry") return known.subject.kind === next.subject.kind;

  const { check } = PROBLEMS[known.kind];
  const isOneRow = check === PROBLEMS[next.kind].check;
  if (isOneRow && check === "rings") return arePlacedAlike(known, next);
  if (isOneRow && check === "wan" && areOneCut(known.subject, next.subject)) return true;
  // Two different links are separate troubles, and so are symptoms in different datacenters.
  if ((known.subject.kind === "link" && next.subject.kind === "link") || !arePlacedAlike(known, next))
    return false;

  if ((known.topic === "servers" && next.topic === "servers") || known.kind === "leftovers") return true;
  return shareNames(known, next) || isSameSymptom(known, next);
}

/** The servers' health is read through one address at a time, and a restart may change which of the fallback addresses that is. */
function isOneSource({ subject: a, harms }: Symptom, { subject: b, harms: next }: Symptom): boolean {
  if (a.kind !== "source" || b.kind !== "source") return false;
  return a.address === b.address || [harms, next].every((each) => each.join() === "unread/raft");
}

/**
 * Whether two symptoms are about the same merge of two pools.
 * - After fra has merged with ams, a merge that involves nyc is another one.
 * - Within one datacenter, a merge that names dev-1 and one of the same kind that names only test-1 are different too. If a
 *   list of names is empty, or that of `next` was truncated, we can't tell, and assume that they are the same.
 */
function isOneMerge(known: Symptom, next: Symptom): boolean {
  const sides = placesOf(known.subject);
  if (sides.length > 0 && !placesOf(next.subject).every((side) => sides.includes(side))) return false;
  if (known.mergeSinceMs !== undefined && known.mergeSinceMs === next.mergeSinceMs) return true;

  const areBothListed = known.kind === next.kind && known.names.length > 0 && next.names.length > 0;
  return sides.length > 1 || !areBothListed || shareNames(known, next) || next.names.length === NAMES_MAX;
}

/** Whether `known` is that some servers are down, without an outage, and `next` names only others. */
export function areOfOtherServers(known: Symptom, next: Symptom): boolean {
  const areNamed = known.names.length > 0 && next.names.length > 0;
  return known.kind === "serversDown" && !isOutage(known) && areNamed && !shareNames(known, next);
}

function shareNames(a: Symptom, b: Symptom): boolean {
  const names = new Set(b.names);
  return a.names.some((name) => names.has(name));
}

/** Whether two symptoms may be in the same datacenter. A symptom without a datacenter matches any. */
export function arePlacedAlike(a: Symptom, b: Symptom): boolean {
  const here = whereIs(a.subject);
  const there = whereIs(b.subject);
  return here.length === 0 || there.length === 0 || here.some((place) => there.includes(place));
}
