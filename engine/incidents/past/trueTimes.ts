/**
 * Dates an incident's entry by its members' events. Lanekeeper concludes that a member flaps at its third failure, but the
 * incident began with the first suspicion. The result is stored, so it outlasts the events.
 */
import { isKind } from "../../view/kinds/problemKinds.ts";
import { whereIs, withoutDatacenter } from "../../view/kinds/subject.ts";
import {
  firstFailureOf,
  hasEnded,
  MEMBERS_MAX,
  startIn,
  withFirstFailure,
  type IncidentEntry,
  type JournalEntry,
} from "../journal.ts";
import type { Lead } from "../lead.ts";
import { MEMBER_TROUBLES } from "../severity.ts";
import { absencesIn, type MemberAbsence, type Swimlane } from "./swimlanes.ts";

/** The absences of an unsteady member are one trouble if each begins within this time of the one before. */
const UNSTEADY_MS = 120_000;
/** A member that failed longer before an outage was concluded isn't its beginning. */
const OUTAGE_SIGN_MS = 180_000;
/** A trouble may be seen to be over this long after its last member is back. */
const END_LAG_MS = 60_000;

/** `all` are the cluster's latest entries. */
export function withTrueTimes(
  entry: IncidentEntry,
  all: readonly JournalEntry[],
  lanes: readonly Swimlane[],
): IncidentEntry {
  const incidents = all.filter((each) => each.kind === "incident");
  const earlierEnds = incidents
    .filter((each) => each.incident !== entry.incident && each.state === "over" && each.isAccepted !== true)
    .filter(({ members = [] }) => members.some((name) => entry.members?.includes(name)))
    .flatMap(({ toMs = Infinity }) => (toMs <= entry.fromMs ? toMs : []));
  const notBeforeMs = Math.max(...earlierEnds);
  const absences = absencesOf(entry, lanes).filter(({ fromMs }) => fromMs >= notBeforeMs);

  const isFirstPhase = incidents.find(({ incident }) => incident === entry.incident) === entry;
  const fromMs = entry.isOutage ? outageStart(entry, absences, isFirstPhase) : firstSign(entry, absences);
  const failures = absences.filter(
    (each) =>
      each.hasFailed &&
      (each.toMs ?? Infinity) >= fromMs &&
      each.fromMs <= ((hasEnded(entry) && entry.toMs) || Infinity),
  );
  const backMs = Math.max(...failures.map(({ toMs = Infinity }) => toMs));
  const { toMs = -Infinity } = entry;
  const isBack = hasEnded(entry) && !entry.isOutage && backMs < toMs && toMs - backMs <= END_LAG_MS;
  const count = Math.max(entry.failures ?? 0, failures.length);
  return { ...entry, fromMs, ...(isBack && { toMs: backMs }), ...(count > 0 && { failures: count }) };
}

/** When the trouble in the headline (see `lead.ts`) began. Undefined if that isn't known, as with a suspected member. */
export function startOf(
  { problem, incident }: Lead,
  entries: readonly JournalEntry[],
  lanes: readonly Swimlane[],
  nowMs: number,
): number | undefined {
  if (incident !== undefined) return startIn(entries, incident);

  const { kind, names, subject, live, failedForMs } = problem;
  const failedMs = failedForMs === undefined ? undefined : nowMs - failedForMs;
  const fromMs = live === undefined ? failedMs : withFirstFailure(live.finding.sinceMs, problem);
  if (fromMs === undefined || problem.tone === "outage") return fromMs;

  const about = { members: names.slice(0, MEMBERS_MAX), datacenters: whereIs(subject) };
  return firstSign({ fromMs, problem: kind }, absencesOf(about, lanes));
}

type About = Pick<IncidentEntry, "members" | "datacenters">;

export function isAbout(
  { members = [], datacenters = [] }: About,
  { title, datacenter }: Pick<Swimlane, "title" | "datacenter">,
): boolean {
  const isThere = datacenter === "" || datacenters.length === 0 || datacenters.includes(datacenter);
  return isThere && (members.includes(title) || members.includes(withoutDatacenter(title, [datacenter])));
}

/** Oldest first. */
function absencesOf(about: About, lanes: readonly Swimlane[]): MemberAbsence[] {
  return lanes
    .filter((lane) => isAbout(about, lane))
    .flatMap(absencesIn)
    .sort((a, b) => a.fromMs - b.fromMs);
}

function firstSign(
  { fromMs, problem }: Pick<IncidentEntry, "fromMs" | "problem">,
  absences: readonly MemberAbsence[],
): number {
  const pauseMs = problem !== undefined && isKind({ kind: problem }, ...MEMBER_TROUBLES) ? UNSTEADY_MS : 0;
  return absences.reduceRight(
    (startMs, each) =>
      (each.toMs ?? Infinity) >= startMs - pauseMs ? Math.min(startMs, each.fromMs) : startMs,
    fromMs,
  );
}

/** An outage within a longer incident began when the last of its servers went. */
function outageStart(
  entry: IncidentEntry,
  absences: readonly MemberAbsence[],
  isFirstPhase: boolean,
): number {
  const { fromMs, concludedAtMs = fromMs } = entry;
  const starts = absences
    .filter((each) => each.fromMs <= concludedAtMs && concludedAtMs - each.fromMs <= OUTAGE_SIGN_MS)
    .filter(({ toMs = Infinity }) => toMs >= fromMs)
    .map((each) => each.fromMs);
  return Math.min(fromMs, isFirstPhase ? firstFailureOf(entry.problem, starts) : (starts.at(-1) ?? fromMs));
}
