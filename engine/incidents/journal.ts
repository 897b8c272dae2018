/**
 * Writes the entries of a cluster's journal: its incidents, its changes of leader, and the times when Lanekeeper wasn't
 * watching. `past/readJournal.ts` reads them, along with the members' events:
 *
 *     10:36:02  Quorum lost in ams (recovered after 3 min)
 *     10:39:05  ams-server-2 became the leader of ams
 *     10:51:40  Not watched for 20 min
 *
 * Call `continueJournal` with each new health report. It runs the incident tracking of `track.ts`, and updates the entries
 * from the result. An "incident" is one trouble followed across reports, and its "symptoms" are the problems that it
 * remembers.
 */
import { listed, msg, type Message } from "../base/message.ts";
import { durationText } from "../view/text/formatting.ts";
import { isKind, isProblemKind, type ProblemKind } from "../view/kinds/problemKinds.ts";
import { hasProblem, type Problem, type Report } from "../view/report/report.ts";
import { leadershipOf } from "../view/cluster/survey.ts";
import { distinctDatacenters, whereIs, withoutDatacenter } from "../view/kinds/subject.ts";
import { isLeaderNamed } from "../view/pool/raft.ts";
import { stateOf } from "../view/pool/poolView.ts";
import { acceptedTroubles, acceptanceOf, type Acceptance, type AcceptedTrouble } from "./acceptances.ts";
import type { Incident, IncidentEvent } from "./incident.ts";
import { TRACES_MS } from "./lead.ts";
import { areReplaced } from "./missing.ts";
import { steadySinceMs } from "./recovery.ts";
import { alertingProblem, MEMBER_TROUBLES, severityOf, type AlertSeverity } from "./severity.ts";
import { isOutage, isPossibleCut, isSameSymptom, symptomOf, type Symptom, type Topic } from "./symptom.ts";
import {
  areAccepted,
  belongsTo,
  takeOverIncidents,
  isAccepted,
  isUnlisted,
  opensIncident,
  problemOf,
  startTracking,
  track,
  type Tracking,
} from "./track.ts";
import { distinctMerges } from "./merges.ts";
import { GOOD_MS } from "./waits.ts";

export interface ClusterJournal {
  readonly tracking: Tracking;
  /**
   * Follows the cuts that are only possible. If only pings show one, it stays a warning however long it lasts. It gets an
   * entry, but must neither alert nor prolong an incident, so it is tracked apart.
   */
  readonly doubts?: Tracking | undefined;
  /** The symptoms that an earlier process had only just seen. They must last anew, but their entries begin with them. */
  readonly earlierSigns?: Tracking["pending"];
  readonly accepted?: readonly AcceptedTrouble[];
  /** The latest ones, oldest first. */
  readonly entries: readonly JournalEntry[];
  /** The last known leader of each datacenter, to notice a change. */
  readonly leaders: readonly (readonly [datacenter: string, leader: string])[];
  /** Those that were last read. Absent in what 0.6.0 has stored. */
  readonly datacenters?: readonly string[];
  /** The incidents that have just ended, so that screens can recognize their aftermath in the lists. They aren't stored. */
  readonly ended?: readonly Incident[];
  /** When the cluster was last read; undefined before its first answer. */
  readonly readAtMs?: number | undefined;
}

export type JournalEntry =
  | IncidentEntry
  | NoteEntry
  | PartedEntry
  | AcceptedEntry
  | { readonly kind: "unwatched"; readonly fromMs: number; readonly toMs: number };

/** Something that happened at one moment. */
export type NoteEntry =
  | AlertEntry
  | { readonly kind: "leader"; readonly fromMs: number; readonly label: Message };

/** A receiver has accepted an alert, or hasn't. */
export interface AlertEntry {
  readonly kind: "delivered" | "undelivered";
  readonly fromMs: number;
  readonly label: Message;
  /** 0.6.0 stored none of these. */
  readonly incident?: string | undefined;
  readonly receiver?: string | undefined;
  readonly isEnd?: boolean | undefined;
}

/** These members ran, whatever the other side of a merge said of them (see `past/partings.ts`). */
export interface PartedEntry {
  readonly kind: "parted";
  readonly members: readonly string[];
  readonly fromMs: number;
  readonly toMs?: number | undefined;
}

/** The user had accepted that these members are down (see `past/acceptedMembers.ts`). */
export interface AcceptedEntry extends Omit<PartedEntry, "kind"> {
  readonly kind: "accepted";
  readonly acceptance: Acceptance;
}

/**
 * An incident, or a phase of one. An outage gets an entry of its own, because the rest of the incident may last much
 * longer: a server is down for an hour, but the quorum is lost for only three minutes of it.
 */
export interface IncidentEntry {
  readonly kind: "incident";
  /** The incident's id. */
  readonly incident: string;
  readonly isOutage: boolean;
  /**
   * The entry says that a datacenter may be cut off, or that requests to it fail, which may turn out to be the start of a
   * datacenter's outage.
   */
  readonly isFirstSign?: boolean;
  readonly label: Message;
  readonly sentence: Message;
  /** `unread`: we can't tell whether it goes on. `recovering`: it was seen to be gone, but not for long. */
  readonly state: "lasting" | "unread" | "recovering" | "over";
  /** The first sign of the trouble. */
  readonly fromMs: number;
  /** When Lanekeeper concluded that there is one. 0.6.0 stored neither this nor the next six fields. */
  readonly concludedAtMs?: number | undefined;
  /** That of its most urgent alert, whether or not there is a receiver. `minor`: members failed, and that raised no alert. */
  readonly severity?: AlertSeverity | "minor" | undefined;
  readonly topic?: Topic | undefined;
  /** The kind of problem that `label` is about. */
  readonly problem?: ProblemKind | undefined;
  /** The first `MEMBERS_MAX` of the members in trouble, without their datacenters. */
  readonly members?: readonly string[] | undefined;
  readonly datacenters?: readonly string[] | undefined;
  /** How often those members have failed. */
  readonly failures?: number | undefined;
  /** When the recovery was first seen. */
  readonly toMs?: number;
  /** The trouble may have ended before `toMs`, while Lanekeeper wasn't watching or couldn't read it. */
  readonly isEndUnseen?: boolean;
  /** The entry ends because the user has accepted the trouble, and not because it has recovered. */
  readonly isAccepted?: boolean;
  readonly acceptance?: Acceptance | undefined;
  /** The accepted trouble goes on, or went on until then. */
  readonly isStillAccepted?: boolean;
  readonly acceptedToMs?: number | undefined;
  /** Why Lanekeeper couldn't read the cluster at all. */
  readonly cause?: Message | undefined;
  /** The entry ends because its members are no longer listed, and not because they have recovered. */
  readonly isUnlisted?: boolean;
  /** The entry ends because new servers have taken the place of the dead ones. */
  readonly isReplaced?: boolean;
}

/** A longer time without an answer from the cluster counts as not watched. */
const UNWATCHED_MS = 15_000;
/** A datacenter that has died seems to be merely cut off for up to this long. */
const FIRST_SIGN_MS = 180_000;
/** Gossip may notice servers that crash together this far apart. */
const CRASHED_TOGETHER_MS = 30_000;
/**
 * The most entries that are kept of each kind. Separate limits keep elections and reloads from pushing out the
 * incidents.
 */
const ENTRIES_MAX = 30;
export const MEMBERS_MAX = 20;

/**
 * Starts the journal of the cluster with the id `watch`. It continues the `earlier` ones: the stored journal of this
 * cluster, and those of other observed addresses that have turned out to belong to it.
 */
export function startJournal(watch: string, earlier: readonly ClusterJournal[] = []): ClusterJournal {
  const readAt = earlier.flatMap(({ readAtMs }) => readAtMs ?? []);
  return {
    tracking: takeOverIncidents(
      {
        ...startTracking(watch),
        accepted: earlier.flatMap(({ tracking }) =>
          (tracking.accepted ?? []).map(({ readAtMs: _at, ...each }) => each),
        ),
        merges: distinctMerges(earlier.flatMap(({ tracking }) => tracking.merges ?? [])),
        deadClients: earlier.flatMap(({ tracking }) => tracking.deadClients ?? []),
      },
      earlier.flatMap(({ tracking }) => tracking.open),
    ),
    doubts: takeOverIncidents(
      startTracking(`${watch}/doubt`),
      earlier.flatMap(({ doubts }) => doubts?.open ?? []),
    ),
    // Another release may have stored other kinds.
    earlierSigns: earlier
      .flatMap(({ tracking, earlierSigns = [] }) => [...earlierSigns, ...tracking.pending])
      .filter(({ kind }) => isProblemKind(kind)),
    accepted: earlier.flatMap(({ accepted = [] }) => accepted),
    entries: earlier.flatMap(({ entries }) => entries),
    leaders: [],
    datacenters: distinctDatacenters(earlier.flatMap(datacentersOf)),
    readAtMs: readAt.length === 0 ? undefined : Math.max(...readAt),
  };
}

export function continueJournal(
  journal: ClusterJournal,
  report: Report,
  nowMs: number,
): { journal: ClusterJournal; events: IncidentEvent[] } {
  const { tracking, events } = track(journal.tracking, report, nowMs);
  const { doubts, open, entries: earlier } = withDoubts(journal, tracking, report, nowMs);
  // False if no member answers, or none has answered yet.
  const isRead = !hasProblem(report, "silent", "waiting");
  const { readAtMs = nowMs } = journal;
  const { survey } = report;
  const wasAway = isRead && nowMs - readAtMs > UNWATCHED_MS;

  const entries = earlier
    .filter((entry) => !wasFirstSign(entry, open, report, nowMs))
    .map((entry) =>
      entry.kind === "incident" && entry.state !== "over"
        ? withAcceptance(
            updatedEntry(notAhead(entry, nowMs), open, report, events, wasAway, nowMs),
            tracking,
            report,
          )
        : entry,
    );
  if (wasAway) entries.push({ kind: "unwatched", fromMs: readAtMs, toMs: nowMs });
  const signs = (journal.earlierSigns ?? []).filter(({ sinceMs }) => nowMs - sinceMs <= FIRST_SIGN_MS);
  const accepted = acceptedTroubles(journal.accepted ?? [], report, nowMs, (symptom) => {
    const incident = open.find((each) => hasSymptom(each, symptom));
    return entries.find((each) => each.kind === "incident" && each.incident === incident?.id)?.fromMs;
  });
  // Losing a cluster, as a laptop does, is only time that wasn't watched. A start that fails also has a cause to tell.
  const hasFailedToStart = report.whole === undefined && report.problems.some(({ cause }) => cause);
  for (const incident of open.filter(({ topic }) => isRead || (hasFailedToStart && topic === "blind"))) {
    const starts = [
      ...signs.filter((sign) => belongsTo(incident, sign)),
      // An outage didn't begin with the dead server that was accepted before it.
      ...(incident.symptoms.some(isOutage) ? [] : accepted.filter((each) => hasSymptom(incident, each))),
    ].map(({ sinceMs }) => sinceMs);
    entries.push(...newEntryFor(backdated(incident, starts), entries, report, nowMs));
  }

  const leaders = new Map(wasAway ? [] : journal.leaders);
  for (const [place, leader] of isRead ? leadersIn(report) : []) {
    const label = msg`${leader} became the leader of ${place || msg`the cluster`}`;
    if (isNewLeader(leaders.get(place), leader)) entries.push({ kind: "leader", fromMs: nowMs, label });
    leaders.set(place, leader);
  }

  return {
    journal: {
      ended: justEnded(journal, tracking, report, nowMs),
      tracking,
      doubts,
      earlierSigns: signs.filter((sign) => !open.some((incident) => belongsTo(incident, sign))),
      accepted,
      entries: trimEntries(entries.map((entry) => withAcceptedTime(entry, accepted, nowMs))),
      leaders: [...leaders],
      datacenters: isRead
        ? distinctDatacenters([...survey.clusters, ...survey.remote])
        : datacentersOf(journal),
      readAtMs: isRead ? nowMs : journal.readAtMs,
    },
    events,
  };
}

/**
 * Advances `ClusterJournal.doubts`. An incident about the same trouble takes over a doubt, with its entry and its start. `open` is all
 * that the entries follow.
 */
function withDoubts(
  journal: ClusterJournal,
  { watch, open: incidents }: Tracking,
  report: Report,
  nowMs: number,
): { doubts: Tracking; open: Incident[]; entries: JournalEntry[] } {
  const heirOf = (symptoms: readonly Symptom[]): Incident | undefined =>
    incidents.find((incident) => symptoms.some((symptom) => belongsTo(incident, symptom)));
  const isDoubt = (problem: Problem): boolean => isPossibleCut(problem) && !heirOf([symptomOf(problem)]);

  const before = journal.doubts ?? startTracking(`${watch}/doubt`);
  const heirs = new Map(before.open.map((doubt) => [doubt.id, heirOf(doubt.symptoms)?.id]));
  const lasting = before.open.filter(({ id }) => heirs.get(id) === undefined);
  const doubts = {
    ...track({ ...before, open: lasting }, report, nowMs, isDoubt).tracking,
    merges: [],
    deadClients: [],
  };

  const withEarliestStart = (incident: Incident): Incident => {
    const starts = before.open.flatMap(({ id, startedAtMs }) =>
      heirs.get(id) === incident.id ? startedAtMs : [],
    );
    return backdated(incident, starts);
  };
  return {
    doubts,
    open: [...incidents.map(withEarliestStart), ...doubts.open],
    entries: journal.entries.map((entry) =>
      entry.kind === "incident" ? { ...entry, incident: heirs.get(entry.incident) ?? entry.incident } : entry,
    ),
  };
}

/** An earlier process may have had a clock that was ahead. No range that ends now would have its open entries. */
function notAhead(entry: IncidentEntry, nowMs: number): IncidentEntry {
  return entry.fromMs > nowMs ? { ...entry, fromMs: nowMs, concludedAtMs: nowMs } : entry;
}

function hasSymptom({ symptoms }: Incident, symptom: Symptom): boolean {
  return symptoms.some((known) => isSameSymptom(known, symptom));
}

function withAcceptance(
  entry: IncidentEntry,
  { open, accepted = [] }: Tracking,
  report: Report,
): IncidentEntry {
  const incident = open.find(({ id }) => id === entry.incident);
  if (entry.isAccepted !== true || incident === undefined) return entry;
  return { ...entry, acceptance: acceptanceOf(incident.symptoms, accepted, report) };
}

/** An accepted trouble has the start of its entry. */
function withAcceptedTime(
  entry: JournalEntry,
  troubles: readonly AcceptedTrouble[],
  nowMs: number,
): JournalEntry {
  if (entry.kind !== "incident") return entry;
  // An acceptance that is undone within seconds lets the same entry go on.
  if (!hasEndedByAcceptance(entry))
    return entry.isStillAccepted === true ? { ...entry, isStillAccepted: false } : entry;
  if (entry.acceptedToMs !== undefined) return entry;

  const own = troubles.filter(({ sinceMs }) => sinceMs === entry.fromMs);
  if (own.some(({ goneAtMs }) => goneAtMs === undefined))
    return entry.isStillAccepted === true ? entry : { ...entry, isStillAccepted: true };
  // It may be missing from the reports for only a moment.
  if (entry.isStillAccepted !== true || own.length > 0) return entry;
  return { ...entry, isStillAccepted: false, acceptedToMs: nowMs - GOOD_MS.trouble };
}

function backdated(incident: Incident, startsMs: readonly number[]): Incident {
  return { ...incident, startedAtMs: Math.min(incident.startedAtMs, ...startsMs) };
}

/** The next value of `ClusterJournal.ended`. An incident whose outage is repaired is included, even if its other symptoms go on. */
function justEnded(before: ClusterJournal, { open }: Tracking, report: Report, nowMs: number): Incident[] {
  const fresh = before.tracking.open.filter((incident) => {
    const now = open.find(({ id }) => id === incident.id);
    const isOver = now === undefined || (incident.symptoms.some(isOutage) && !now.symptoms.some(isOutage));
    return isOver && !isAccepted(incident, report);
  });
  return [...(before.ended ?? []), ...fresh].filter(({ symptoms }) =>
    symptoms.some(({ goodSinceMs = 0 }) => Math.abs(nowMs - goodSinceMs) < TRACES_MS),
  );
}

export function datacentersOf({ datacenters, leaders }: ClusterJournal): readonly string[] {
  return datacenters ?? distinctDatacenters(leaders.map(([place]) => place));
}

/** The open incidents and those that have just ended, as `shownReport` and `leadOf` need them. */
export function incidentsIn({ tracking, ended = [] }: ClusterJournal): Incident[] {
  return [...tracking.open, ...ended];
}

/**
 * The start time of an incident, as the timeline shows it. During an outage within a longer incident, it is the
 * outage's start.
 */
export function startIn(entries: readonly JournalEntry[], { id, startedAtMs }: Incident): number {
  const own = entries.filter((each) => each.kind === "incident" && each.incident === id);
  const lasting = own.filter((each) => each.kind === "incident" && each.state === "lasting");
  return (lasting.at(-1) ?? own.at(-1))?.fromMs ?? startedAtMs;
}

/**
 * Moves a start time back to when the first of the problem's members went down, by at most `FIRST_SIGN_MS`. The diagnosis
 * (`finding`) comes later than that, because it waits to rule out a restart.
 */
export function withFirstFailure(sinceMs: number, { kind, live }: Problem): number {
  if (live === undefined) return sinceMs;

  const { state, stateSinceMs } = live.view.columns;
  const downAtMs = live.finding.members
    .filter((id) => stateOf(state[id]) !== "alive")
    .map((id) => stateSinceMs[id] ?? 0)
    .filter((atMs) => sinceMs - atMs <= FIRST_SIGN_MS);
  return Math.min(sinceMs, firstFailureOf(kind, downAtMs));
}

/** Which of these failures began the problem. A quorum is lost with the last one, or with those that came just before it. */
export function firstFailureOf(kind: ProblemKind | undefined, failuresMs: readonly number[]): number {
  const lastMs = failuresMs.reduce((a, b) => Math.max(a, b), -Infinity);
  const fromMs = kind === "quorumLost" ? lastMs - CRASHED_TOGETHER_MS : -Infinity;
  return failuresMs.reduce((first, atMs) => (atMs >= fromMs ? Math.min(first, atMs) : first), Infinity);
}

function isWorthLogging(problem: Problem): boolean {
  return opensIncident(problem) || isPossibleCut(problem);
}

/**
 * Whether the entry has turned out to be the first sign of an outage. It is then removed, and the outage's entry takes
 * over its start time.
 */
function wasFirstSign(
  entry: JournalEntry,
  open: readonly Incident[],
  report: Report,
  nowMs: number,
): boolean {
  if (entry.kind !== "incident" || !entry.isFirstSign || nowMs - entry.fromMs > FIRST_SIGN_MS) return false;
  return open.some(
    (each) => each.id === entry.incident && each.symptoms.some(isOutage) && problemOf(each, report),
  );
}

/** A new entry for the incident, if it needs one: it has no open entry yet, or an outage has begun or ended within it. */
function newEntryFor(
  incident: Incident,
  entries: readonly JournalEntry[],
  report: Report,
  nowMs: number,
): IncidentEntry[] {
  const own = entries.flatMap((each) =>
    each.kind === "incident" && each.incident === incident.id ? each : [],
  );
  const isDown = incident.symptoms.some(isOutage);
  const problem =
    own.length === 0
      ? (problemOf(incident, report, isWorthLogging) ?? alertingProblem(incident, report))
      : problemOf(incident, report);
  if (problem === undefined || own.some((each) => each.state !== "over" && each.isOutage === isDown))
    return [];

  const { kind, label, sentence, live, cause } = problem;
  const fromMs =
    own.length === 0 ? withFirstFailure(incident.startedAtMs, problem) : (live?.finding.sinceMs ?? nowMs);
  return [
    {
      kind: "incident",
      incident: incident.id,
      isOutage: isDown,
      isFirstSign:
        !isDown && (isPossibleCut(problem) || incident.symptoms.every(({ kind }) => kind === "gap")),
      label,
      sentence,
      ...(kind === "silent" && { cause: cause?.message }),
      state: "lasting",
      fromMs,
      concludedAtMs: nowMs,
      problem: kind,
      ...urgencyOf(incident, report, "warning"),
      ...subjectOf(isDown ? incident.symptoms.filter(isOutage) : incident.symptoms),
    },
  ];
}

/** An entry's severity never falls. A possible cut raises no alert, and stays the warning that the report calls it. */
function urgencyOf(
  incident: Incident,
  report: Report,
  before: IncidentEntry["severity"],
): Pick<IncidentEntry, "severity" | "topic"> {
  const problem = before === "critical" ? undefined : alertingProblem(incident, report);
  return { severity: problem === undefined ? before : severityOf(problem), topic: incident.topic };
}

/** Whom and where the symptoms are about, added to what is `known`. A merge or a certificate is no trouble of members. */
function subjectOf(
  symptoms: readonly Symptom[],
  known?: IncidentEntry,
): Pick<IncidentEntry, "members" | "datacenters"> {
  const { members = [], datacenters = [] } = known ?? {};
  const names = symptoms.flatMap(({ topic, names }) =>
    topic === "servers" || topic === "members" ? names.slice(0, MEMBERS_MAX) : [],
  );
  return {
    members: [...new Set([...members, ...names])].slice(0, MEMBERS_MAX),
    datacenters: distinctDatacenters([
      ...datacenters,
      ...symptoms.flatMap(({ subject }) => whereIs(subject)),
    ]),
  };
}

/** Updates an entry that isn't over from the current state of its incident. */
function updatedEntry(
  entry: IncidentEntry,
  open: readonly Incident[],
  report: Report,
  events: readonly IncidentEvent[],
  wasAway: boolean,
  nowMs: number,
): IncidentEntry {
  const incident = open.find(({ id }) => id === entry.incident);
  const symptoms = incident?.symptoms.filter((symptom) => !entry.isOutage || isOutage(symptom)) ?? [];
  if (incident === undefined || symptoms.length === 0) {
    const end = events.find((each) => each.incident.id === entry.incident);
    return {
      ...entry,
      state: "over",
      // An outage ends without a time of recovery if the leader is back, and a server has vanished.
      ...(entry.state !== "recovering" && { toMs: nowMs, ...(wasAway && { isEndUnseen: true }) }),
      ...(end?.kind === "ended" && end.isUnlisted && { isUnlisted: true }),
    };
  }

  const worst = problemOf(incident, report);
  // The servers are back, but have no leader yet. That outage may be too new to be among the symptoms, so ask the report
  // too, and don't mark the entry as recovering yet.
  const isStillDown = entry.isOutage && worst?.tone === "outage";
  const steadyMs = entry.isOutage ? undefined : steadySinceMs(worst);
  const toMs = steadyMs ?? Math.max(...symptoms.map(({ goodSinceMs = Infinity }) => goodSinceMs));
  if (toMs < Infinity && !isStillDown)
    return {
      ...entry,
      state: "recovering",
      toMs: Math.max(entry.fromMs, entry.state === "recovering" ? (entry.toMs ?? toMs) : toMs),
      isAccepted: areAccepted(symptoms, report),
      isReplaced: !entry.isOutage && areReplaced(symptoms, report),
      ...(isUnlisted(incident, report) && { isUnlisted: true }),
      ...(wasAway && { isEndUnseen: true }),
    };
  if (incident.unreadSinceMs !== undefined && !isStillDown)
    return { ...entry, state: "unread", isEndUnseen: true };

  const isReworded = entry.isOutage || incident.topic === "merge";
  const better = isReworded ? bestLabel(incident, report, events) : causeOf(entry, incident, report);
  return {
    ...entry,
    ...(better && { label: better.label, sentence: better.sentence, problem: better.kind }),
    ...urgencyOf(incident, report, entry.severity),
    ...subjectOf(symptoms, entry),
    state: "lasting",
    isEndUnseen: false,
  };
}

/** That a member flaps is only a symptom. Its cause, such as pauses or blocked UDP, may be found later. */
function causeOf({ problem }: IncidentEntry, incident: Incident, report: Report): Problem | undefined {
  if (problem !== "flapping") return undefined;
  return problemOf(incident, report, (each) => each.kind !== "flapping" && isKind(each, ...MEMBER_TROUBLES));
}

/**
 * The problem whose label and sentence should replace those of the incident's entry, if any:
 * - A problem that has just renamed the incident.
 * - Or else the current outage, if it says at least as much as every earlier outage of the incident: it is the same,
 *   names more members, or blames a datacenter where a link was blamed.
 */
function bestLabel(
  incident: Incident,
  report: Report,
  events: readonly IncidentEvent[],
): Problem | undefined {
  const [renaming] = events.flatMap((each) =>
    "problem" in each && each.problem.label === incident.label ? each.problem : [],
  );
  const worst = problemOf(incident, report);
  if (renaming !== undefined || worst === undefined) return renaming;

  const now = symptomOf(worst);
  const isFullest = incident.symptoms
    .filter(isOutage)
    .every((each) => isSameSymptom(each, now) || each.names.length < now.names.length || isOneEnd(each, now));
  return isOutage(now) && isFullest ? worst : undefined;
}

/** Whether what looked like a broken link has turned out to be trouble of a datacenter. */
function isOneEnd(before: Symptom, now: Symptom): boolean {
  return before.subject.kind === "link" && now.subject.kind === "datacenter";
}

function leadersIn({ survey }: Report): ClusterJournal["leaders"] {
  return [...new Set(survey.servers.map(({ cluster }) => cluster))].flatMap((place) => {
    const { leader } = leadershipOf(place, survey);
    return leader ? [[place, withoutDatacenter(leader, [place])] as const] : [];
  });
}

/**
 * Whether the leader has changed. A leader is known by its address until its datacenter's members are read, so a change
 * from `10.2.0.4:8300` to `ams-server-2` doesn't count.
 */
function isNewLeader(known: string | undefined, leader: string): boolean {
  return known !== undefined && known !== leader && isLeaderNamed(known) === isLeaderNamed(leader);
}

function trimEntries(entries: readonly JournalEntry[]): JournalEntry[] {
  return [...Map.groupBy(entries, ({ kind }) => kind).values()]
    .flatMap((all) => all.filter((entry, at) => at >= all.length - ENTRIES_MAX || !isFinal(entry)))
    .sort((a, b) => a.fromMs - b.fromMs);
}

export function isOpen(entry: JournalEntry): boolean {
  return entry.kind === "incident" && entry.state !== "over";
}

/** Whether the entry will never change again. */
export function isFinal(entry: JournalEntry): boolean {
  if (entry.kind === "parted" || entry.kind === "accepted") return entry.toMs !== undefined;
  return entry.kind !== "incident" || (entry.state === "over" && entry.isStillAccepted !== true);
}

export function hasEnded({ state }: IncidentEntry): boolean {
  return state === "recovering" || state === "over";
}

/** Undefined while it lasts. */
export function endOf(entry: IncidentEntry): number | undefined {
  return hasEnded(entry) ? entry.toMs : undefined;
}

export function hasEndedByAcceptance(entry: IncidentEntry): boolean {
  return entry.isAccepted === true && hasEnded(entry);
}

/** The entry as one line. An incident's state follows in parentheses, because its label may end with a question mark. */
export function entryText(entry: JournalEntry): Message {
  if (entry.kind === "parted") return msg`Parted from the other side: ${listed(entry.members)}`;
  if (entry.kind === "accepted") return msg`Accepted: ${listed(entry.members)}`;
  if (entry.kind !== "incident" && entry.kind !== "unwatched") return entry.label;

  const duration = durationText((entry.toMs ?? entry.fromMs) - entry.fromMs);
  if (entry.kind === "unwatched") return msg`Not watched for ${duration}`;

  const { label, state, isEndUnseen } = entry;
  if (hasEndedByAcceptance(entry)) return msg`${label} (accepted)`;
  if (entry.isUnlisted === true && hasEnded(entry)) return msg`${label} (no longer listed)`;
  if (entry.isReplaced === true && state === "over") return msg`${label} (replaced after ${duration})`;
  return {
    lasting: msg`${label} (ongoing)`,
    unread: msg`${label} (can't tell whether it is over)`,
    recovering: msg`${label} (recovering)`,
    over: isEndUnseen
      ? msg`${label} (recovered within ${duration})`
      : msg`${label} (recovered after ${duration})`,
  }[state];
}
