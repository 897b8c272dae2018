/** What an incident remembers of a problem, and how two of those relate. It is plain data, so it can be stored. */
import { forbidsCut, isAboutHealth } from "../view/kinds/findingKinds.ts";
import { hasNature, PROBLEMS } from "../view/kinds/problemKinds.ts";
import { problemKindOf, storedKind, type StoredKind } from "../view/kinds/publicNames.ts";
import type { Check } from "../view/kinds/reportParts.ts";
import { placesOf } from "../view/report/places.ts";
import { isOrWasMerge, type Problem } from "../view/report/report.ts";
import { areOneCut, whereIs, withoutDatacenter, type Subject } from "../view/kinds/subject.ts";

/**
 * `nearMerge`: pools may merge at any moment. `servers`: a datacenter's servers, its leader or its links.
 * `blind`: a source of ours has stopped answering.
 */
export const TOPICS = ["merge", "nearMerge", "servers", "members", "blind"] as const;
export type Topic = (typeof TOPICS)[number];

export interface Symptom {
  readonly topic: Topic;
  readonly kind: StoredKind;
  readonly subject: Subject;
  /** The members that it names, without the `.datacenter` of a WAN pool. */
  readonly names: readonly string[];
  /** Set if `names` are only the first of so many. */
  readonly sampleOf?: number | undefined;
  /** What it costs, such as `outage/ams` or `server/ams/srv-1`. A new harm makes an incident worse. */
  readonly harms: readonly string[];
}

const NAMES_MAX = 20;
const WAVE_NAMES_MAX = 5_000;

export function symptomOf(problem: Problem): Symptom {
  const { subject } = problem;
  const kind = storedKind(problem);
  const names = problem.names
    .slice(0, isWaveKind(kind) ? WAVE_NAMES_MAX : NAMES_MAX)
    .map((name) => withoutDatacenter(name, placesOf(subject)));
  const symptom = {
    topic: topicOf(problem),
    kind,
    subject: subject.kind === "members" ? { ...subject, names: [] } : subject,
    names: names.sort(),
    harms: [],
  };
  return { ...symptom, harms: harmsOf(problem, symptom) };
}

/** Whether symptoms of this kind are about many members that failed together. */
export function isWaveKind(kind: StoredKind): boolean {
  return kind === "clientsDown" || kind === "networkDown";
}

export function isPossibleCut({ kind, status }: Problem): boolean {
  return kind === "datacenterCut" && status === "warning";
}

function topicOf(problem: Problem): Topic {
  const { status, check } = problem;
  if (isOrWasMerge(problem)) return "merge";
  // Requests that a datacenter's servers keep failing are often the start of its outage.
  if (status === "unchecked") return problem.subject.kind === "datacenter" ? "servers" : "blind";
  if (check === "merges") return "nearMerge";

  const isService = stopsWrites(problem) || costsServers(problem);
  const isOfWan = checkOf({ kind: storedKind(problem), subject: problem.subject }) === "wan";
  return isService || hasNature(problem, "split") || isOfWan ? "servers" : "members";
}

function stopsWrites(problem: Problem): boolean {
  return problem.tone === "outage" || hasNature(problem, "outage");
}

function checkOf(symptom: Pick<Symptom, "kind" | "subject">): Check {
  return PROBLEMS[problemKindOf(symptom)].check;
}

function costsServers({ kind }: Problem): boolean {
  return isAboutHealth({ kind }) && PROBLEMS[kind].check === "servers";
}

function harmsOf(problem: Problem, { topic, subject, names }: Symptom): string[] {
  if (topic === "merge") return harmsOfMerge(problem);
  if (topic === "blind") return unreadParts(problem);
  if (hasNature(problem, "cut", "split")) return problem.tone === "outage" ? ["cut"] : [];

  const place = placesOf(subject).join();
  const servers = costsServers(problem) ? names.map((name) => `server/${place}/${name}`) : [];
  return stopsWrites(problem) ? [outageIn(place), ...servers] : servers;
}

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

function outageIn(place: string): string {
  return `outage/${place}`;
}

export function isOutage({ harms, subject }: Symptom): boolean {
  return harms.includes("cut") || harms.includes(outageIn(placesOf(subject).join()));
}

/** Whether it costs something that none of the others does. Nothing is worse than an outage in the same place. */
export function isWorse(symptom: Symptom, others: readonly Symptom[]): boolean {
  const known = others.flatMap(({ harms }) => harms);
  if (known.includes(outageIn(whereIs(symptom.subject).join()))) return false;
  return symptom.harms.some((harm) => !known.includes(harm));
}

export function isSame(a: Symptom, b: Symptom): boolean {
  const keyOf = (each: Symptom): string =>
    JSON.stringify([each.kind, whereIs(each.subject), each.names, each.harms]);
  return (
    a.kind === b.kind &&
    keyOf(a) === keyOf(b) &&
    (a.subject.kind !== "link" || areOneCut(a.subject, b.subject))
  );
}

/** srv-1 of ams is down, then ams has no leader, then fra doesn't reach ams: all are one trouble. */
export function isOneTrouble(known: Symptom, next: Symptom): boolean {
  const isOfMembers = ({ topic }: Symptom): boolean => topic === "servers" || topic === "members";
  if (known.topic !== next.topic && !(isOfMembers(known) && isOfMembers(next))) return false;
  if ((known.kind === "leftovers") !== (next.kind === "leftovers")) return false;
  if (known.kind === "peering" || next.kind === "peering") return isSame(known, next);
  if (known.topic === "blind") return isSame(known, next) || isOneSource(known.subject, next.subject);
  if (known.topic === "merge") return isOneMerge(known, next);

  const check = checkOf(known) === checkOf(next) ? checkOf(known) : undefined;
  if (check === "rings") return arePlacedAlike(known, next);
  if (check === "wan" && areOneCut(known.subject, next.subject)) return true;
  if ((known.subject.kind === "link" && next.subject.kind === "link") || !arePlacedAlike(known, next))
    return false;

  if ((known.topic === "servers" && next.topic === "servers") || known.kind === "leftovers") return true;
  return shareNames(known, next) || isSame(known, next);
}

function isOneSource(a: Subject, b: Subject): boolean {
  return a.kind === "source" && b.kind === "source" && a.address === b.address;
}

/** A further datacenter is another merge. Where the sides have no names, so are other members. */
function isOneMerge(known: Symptom, next: Symptom): boolean {
  const sides = placesOf(known.subject);
  if (sides.length > 0 && !placesOf(next.subject).every((side) => sides.includes(side))) return false;

  const areBothListed = known.kind === next.kind && known.names.length > 0 && next.names.length > 0;
  return sides.length > 1 || !areBothListed || shareNames(known, next) || next.names.length === NAMES_MAX;
}

function shareNames(a: Symptom, b: Symptom): boolean {
  const names = new Set(b.names);
  return a.names.some((name) => names.has(name));
}

/** What has no place may be anywhere. */
export function arePlacedAlike(a: Symptom, b: Symptom): boolean {
  const here = whereIs(a.subject);
  const there = whereIs(b.subject);
  return here.length === 0 || there.length === 0 || here.some((place) => there.includes(place));
}
