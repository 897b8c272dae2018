/**
 * Dates an incident's entry by its members' events. Lanekeeper concludes that a member flaps at its third failure, but the
 * incident began with the first suspicion. The result is stored, so it outlasts the events.
 */
import { isKind } from "../../view/kinds/problemKinds.ts";
import { withoutDatacenter } from "../../view/kinds/subject.ts";
import { firstFailureOf, hasEnded, type IncidentEntry, type JournalEntry } from "../journal.ts";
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
  const absences = lanes
    .filter((lane) => isAbout(entry, lane))
    .flatMap(absencesIn)
    .filter(({ fromMs }) => fromMs >= notBeforeMs)
    .sort((a, b) => a.fromMs - b.fromMs);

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

export function isAbout(
  { members = [], datacenters = [] }: Pick<IncidentEntry, "members" | "datacenters">,
  { title, datacenter }: Pick<Swimlane, "title" | "datacenter">,
): boolean {
  const isThere = datacenter === "" || datacenters.length === 0 || datacenters.includes(datacenter);
  return isThere && (members.includes(title) || members.includes(withoutDatacenter(title, [datacenter])));
}

function firstSign({ fromMs, problem }: IncidentEntry, absences: readonly MemberAbsence[]): number {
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
