/** Joins a journal's entries into incidents, and adds the failures that no incident tells of, such as a dead client's. */
import { addTo } from "../../base/collections.ts";
import { ENGLISH, listed, mentions, msg, textOf, type Message } from "../../base/message.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import { sortedNames } from "../../view/text/nameOrder.ts";
import {
  endOf,
  hasEndedByAcceptance,
  MEMBERS_MAX,
  type AcceptedEntry,
  type AlertEntry,
  type IncidentEntry,
  type JournalEntry,
} from "../journal.ts";
import { reachesInto } from "./journalLog.ts";
import { worstLevel, type Level } from "./levels.ts";
import { absencesIn, type MemberAbsence, type Swimlane } from "./swimlanes.ts";
import { isAbout } from "./trueTimes.ts";

export interface PastIncident {
  /** For `history --incident` and for links. */
  readonly id: string;
  /** The ids that alerts carry. An acceptance that ends, or a second watcher, gives one trouble a further id. */
  readonly ids: readonly string[];
  /** The incident at its worst. */
  readonly title: Message;
  readonly level: Level;
  /** Its first sign. */
  readonly fromMs: number;
  /** Undefined while it lasts, accepted or not. */
  readonly toMs: number | undefined;
  readonly members: readonly string[];
  readonly datacenters: readonly string[];
  readonly failures: number;
  /** Oldest first. An outage is a phase of its own. */
  readonly phases: readonly [IncidentEntry, ...IncidentEntry[]];
  /** The entries that an acceptance has ended, whether or not the trouble was taken up again. */
  readonly accepted: readonly IncidentEntry[];
  /** When it was taken up again, because an acceptance had run out or was undone. */
  readonly reopenedAtMs: readonly number[];
  readonly alerts: readonly AlertEntry[];
}

/** Failures that begin within this time of each other are listed together, and so is a member's next failure. */
const TOGETHER_MS = 60_000;

/** Autopilot marks a crashed server as left before its alert is due. So for this long, only a return ends a failure. */
const FRESH_MS = 120_000;

/** Oldest first. `entries` are in that order too. */
export function pastIncidents(
  entries: readonly JournalEntry[],
  lanes: readonly Swimlane[],
  readAtMs: number,
): PastIncident[] {
  const alerts = Map.groupBy(
    entries.filter(
      (entry): entry is AlertEntry => entry.kind === "delivered" || entry.kind === "undelivered",
    ),
    ({ incident }) => incident,
  );
  const told = groupsOf(entries.filter((entry) => entry.kind === "incident")).flatMap((group) =>
    incidentOf(group, (id) => alerts.get(id) ?? []),
  );
  const accepted = entries.filter((entry) => entry.kind === "accepted");
  const minor = [...untoldFailures(lanes, told)].flatMap(([fromMs, run]) =>
    incidentOf([withAcceptance(minorEntry(fromMs, run, readAtMs), run, accepted)], () => []),
  );
  return [...told, ...minor].sort((a, b) => a.fromMs - b.fromMs);
}

/** Alerts carry the watch's id in front, which may be a URL. */
function shortId(incident: string): string {
  return incident.slice(incident.lastIndexOf(" ") + 1);
}

export function hasId({ ids }: PastIncident, id: string): boolean {
  return ids.some((each) => shortId(each) === shortId(id));
}

/** The entries of each trouble. */
function groupsOf(entries: readonly IncidentEntry[]): IncidentEntry[][] {
  const groups = new Map<string, IncidentEntry[]>();
  let lasting: IncidentEntry[] = [];
  for (const entry of entries) {
    lasting = lasting.filter((each) => (troubleEnd(each) ?? Infinity) > entry.fromMs);
    const twin = lasting.find((each) => isSamePhase(each, entry));
    const group = groups.get(entry.incident) ?? groups.get(twin?.incident ?? "") ?? [];
    group.push(entry);
    groups.set(entry.incident, group);
    lasting.push(entry);
  }
  return [...new Set(groups.values())];
}

/** For two entries that overlap: whether they tell the same, as those of two watchers do. */
function isSamePhase(earlier: IncidentEntry, later: IncidentEntry): boolean {
  if (earlier.incident === later.incident || earlier.isOutage !== later.isOutage) return false;
  return textOf(earlier.label, ENGLISH) === textOf(later.label, ENGLISH);
}

/** An acceptance ends the entry, and not the trouble. */
function troubleEnd(entry: IncidentEntry): number | undefined {
  return entry.isStillAccepted === true ? undefined : (entry.acceptedToMs ?? endOf(entry));
}

function incidentOf(entries: readonly IncidentEntry[], alertsOf: (id: string) => readonly AlertEntry[]) {
  const phases: IncidentEntry[] = [];
  const reopenedAtMs: number[] = [];
  for (const entry of entries) {
    const at = phases.findIndex(
      (each) => isSamePhase(each, entry) && (troubleEnd(each) ?? Infinity) > entry.fromMs,
    );
    const known = phases[at];
    if (known === undefined) phases.push(entry);
    else phases[at] = joined(known, entry);

    const { concludedAtMs = -Infinity } = entry;
    if (known && hasEndedByAcceptance(known) && concludedAtMs > (known.toMs ?? Infinity))
      reopenedAtMs.push(concludedAtMs);
  }
  const [first, ...later] = phases;
  if (first === undefined) return [];

  const ids = [...new Set(entries.map(({ incident }) => incident))];
  const outage = phases.findLast(({ isOutage }) => isOutage);
  const toMs = Math.max(...phases.map((phase) => troubleEnd(phase) ?? Infinity));
  const incident: PastIncident = {
    id: shortId(entries[0]?.incident ?? ""),
    ids,
    title: (outage ?? first).label,
    level: worstLevel(entries),
    fromMs: first.fromMs,
    toMs: toMs === Infinity ? undefined : toMs,
    members: [...new Set(entries.flatMap(({ members = [] }) => members))],
    datacenters: distinctDatacenters(entries.flatMap(({ datacenters = [] }) => datacenters)),
    failures: Math.max(...entries.map(({ failures = 0 }) => failures)),
    phases: [first, ...later],
    accepted: entries.filter(hasEndedByAcceptance),
    reopenedAtMs,
    alerts: ids.flatMap(alertsOf).sort((a, b) => a.fromMs - b.fromMs),
  };
  return [incident];
}

/** The one that has seen more tells the end: it went on after an acceptance, or its watcher was there when it ended. */
function joined(earlier: IncidentEntry, later: IncidentEntry): IncidentEntry {
  const knowsEnd = (entry: IncidentEntry): boolean =>
    entry.state === "over" && entry.isEndUnseen !== true && !hasEndedByAcceptance(entry);
  const byConclusion = [earlier, later].sort((a, b) => (a.concludedAtMs ?? 0) - (b.concludedAtMs ?? 0));
  const [first = earlier, last = later] = byConclusion;
  const { concludedAtMs } = first;
  return {
    ...(byConclusion.find(knowsEnd) ?? (last.state === "unread" && first.state === "lasting" ? first : last)),
    ...(earlier.severity !== later.severity && { severity: "critical" }),
    fromMs: earlier.fromMs,
    concludedAtMs,
  };
}

type Failure = MemberAbsence & { readonly lane: Swimlane };

/** The failures that are listed together, by the time of the first. */
function untoldFailures(lanes: readonly Swimlane[], told: readonly PastIncident[]): Map<number, Failure[]> {
  const failures = lanes
    .filter(({ spans }) => spans.some(({ state }) => state === "failed"))
    .flatMap((lane) => absencesIn(lane).flatMap((each) => (each.hasFailed ? { ...each, lane } : [])))
    .sort((a, b) => a.fromMs - b.fromMs);

  const runs = new Map<number, Failure[]>();
  const lastOf = new Map<Swimlane, { run: number; toMs: number }>();
  let lastRun = -Infinity;
  let next = 0;
  let near: PastIncident[] = [];
  for (const failure of failures) {
    const { fromMs, toMs = Infinity, lane } = failure;
    for (let each = told[next]; each && each.fromMs <= fromMs + TOGETHER_MS; each = told[(next += 1)])
      near.push(each);
    near = near.filter((each) => (each.toMs ?? Infinity) >= fromMs);
    if (near.some((each) => tellsOf(each, failure))) continue;

    const last = lastOf.get(lane);
    const isAgain = last !== undefined && fromMs - last.toMs <= TOGETHER_MS;
    if (!isAgain && fromMs - lastRun > TOGETHER_MS) lastRun = fromMs;
    const run = isAgain ? last.run : lastRun;
    addTo(runs, run, failure);
    lastOf.set(lane, { run, toMs });
  }
  return runs;
}

/** An entry names only so many members, and those of 0.6.0 none. */
function tellsOf(incident: PastIncident, failure: Failure): boolean {
  if (!reachesInto(failure, { fromMs: incident.fromMs, toMs: incident.toMs ?? Infinity })) return false;
  const { lane } = failure;
  const { members, level, datacenters } = incident;
  // Behind a cut, the WAN pool gives up every server.
  if (members.length === 0 && level === "outage" && datacenters.includes(lane.datacenter)) return true;
  if (members.length >= MEMBERS_MAX) return isAbout({ ...incident, members: [lane.title] }, lane);
  return isAbout(incident, lane) || incident.phases.some(({ label }) => mentions(label, lane.title));
}

function minorEntry(fromMs: number, run: readonly Failure[], readAtMs: number): IncidentEntry {
  const members = sortedNames(new Set(run.map(({ lane }) => lane.title)));
  const endOfFailure = (failure: Failure): number | undefined =>
    failure.toMs ?? (readAtMs - failure.fromMs < FRESH_MS ? undefined : failure.unlistedAtMs);
  const toMs = run.reduce((last, each) => Math.max(last, endOfFailure(each) ?? Infinity), 0);
  const label = msg`${listed(members)} failed`;
  return {
    kind: "incident",
    incident: `${Math.round(fromMs)}`,
    isOutage: false,
    severity: "minor",
    label,
    sentence: msg`${label}. That raised no alert.`,
    members,
    datacenters: distinctDatacenters(run.map(({ lane }) => lane.datacenter)),
    failures: run.length,
    fromMs,
    ...(toMs === Infinity
      ? { state: "lasting" }
      : {
          state: "over",
          toMs,
          isEndUnseen: run.some(({ isEndUnseen }) => isEndUnseen),
          isUnlisted: run.some((each) => each.toMs === undefined),
        }),
  };
}

/** Ends the entry as an incident's would, once each member is accepted. An acceptance that ran out before the return doesn't count. */
function withAcceptance(
  entry: IncidentEntry,
  run: readonly Failure[],
  all: readonly AcceptedEntry[],
): IncidentEntry {
  const { fromMs, toMs: endMs } = entry;
  const lastFailures = new Map(run.map((failure) => [failure.lane, failure]));
  const found = [...lastFailures].flatMap(([lane, { toMs = endMs ?? Infinity }]) => {
    const covers = (each: AcceptedEntry): boolean =>
      reachesInto(each, { fromMs: toMs - TOGETHER_MS, toMs: toMs + TOGETHER_MS }) && isAbout(each, lane);
    return all.find((each) => (each.toMs ?? Infinity) >= fromMs && covers(each)) ?? [];
  });
  const last = found.toSorted((a, b) => a.fromMs - b.fromMs).at(-1);
  if (last === undefined || found.length < lastFailures.size) return entry;

  // A crashed server is missed for longer than it is listed as failed.
  const acceptedToMs = entry.isUnlisted === true ? last.toMs : endMs;
  return {
    ...entry,
    state: "over",
    toMs: Math.max(fromMs, last.fromMs),
    isAccepted: true,
    acceptance: last.acceptance,
    isStillAccepted: acceptedToMs === undefined,
    acceptedToMs,
  };
}
