/**
 * The one function that reads a journal. The Timeline, Recent, the tiles, `lanekeeper history` and replays all show its
 * result. It needs no member list and no clock, so the past doesn't depend on the present.
 */
import { firstWhere } from "../../base/collections.ts";
import type { JournalEvent } from "../../view/cluster/journalEvents.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import { endOf, type IncidentEntry, type JournalEntry, type NoteEntry } from "../journal.ts";
import { concludedEvents, isSuspicion } from "./concludedEvents.ts";
import {
  asUnread,
  entriesIn,
  gapsIn,
  hasStopped,
  isWithin,
  overlapOf,
  reachesInto,
  type JournalLog,
  type TimeWindow,
} from "./journalLog.ts";
import { levelOf } from "./levels.ts";
import { pastIncidents, type PastIncident } from "./pastIncidents.ts";
import { swimlanesOf, type Swimlane } from "./swimlanes.ts";

/** What has happened in a range of time. All lists are in the order of time, unless they say otherwise. */
export interface ClusterPast extends TimeWindow {
  /** When the journal begins, if that is within the range or after it. */
  readonly beginsAtMs: number | undefined;
  /** The time before `beginsAtMs` is among them. */
  readonly unwatched: readonly TimeWindow[];
  /** Those that reach into the range, with all of their time. */
  readonly incidents: readonly PastIncident[];
  /** Elections, and alerts that weren't delivered. */
  readonly notes: readonly NoteEntry[];
  /** See `concludedEvents.ts`. */
  readonly events: readonly JournalEvent[];
  /** Set if there may have been events in the range before this time, which are no longer kept. */
  readonly eventsFromMs: number | undefined;
  /** Of the members that had events or were down. Their spans reach back before the range, and pass over `unwatched`. */
  readonly lanes: readonly Swimlane[];
  /** The most often first. */
  readonly suspected: readonly SuspectedMember[];
  /** Empty for a product that has none. */
  readonly datacenters: readonly string[];
}

export interface SuspectedMember extends Pick<Swimlane, "member" | "title" | "datacenter"> {
  readonly suspicions: number;
  readonly failures: number;
}

/** Two watchers note one election this far apart. */
const SAME_NOTE_MS = 15_000;

export function readJournal(log: JournalLog, range: TimeWindow): ClusterPast {
  const isStopped = hasStopped(log, range.toMs);
  const entries = entriesIn(log);
  const all = concludedEvents(log);
  const events = eventsWithin(all, range);
  const lanesOf = (own: readonly JournalEvent[]): Swimlane[] =>
    swimlanesOf({ fromMs: log.eventsFromMs ?? log.fromMs ?? range.fromMs, events: own }, range.toMs);
  const incidents = pastIncidents(entries, lanesOf(ofFailedMembers(all)), log.readAtMs ?? range.toMs).filter(
    (each) => reachesInto(each, range),
  );
  let lanes: Swimlane[] | undefined;
  const { fromMs: beginsAtMs = range.toMs, eventsFromMs = 0 } = log;

  return {
    ...range,
    beginsAtMs: beginsAtMs > range.fromMs ? beginsAtMs : undefined,
    unwatched: gapsIn(log, range.toMs).flatMap((gap) => overlapOf(gap, range) ?? []),
    incidents: isStopped ? incidents.map(withUnreadPhases) : incidents,
    notes: notesIn(entries).filter(({ fromMs }) => isWithin(fromMs, range)),
    events,
    eventsFromMs: eventsFromMs > Math.max(range.fromMs, beginsAtMs) ? eventsFromMs : undefined,
    // Only pictures need them, and they take as much memory as the events.
    get lanes() {
      return (lanes ??= lanesOf(all).flatMap((lane) => laneWithin(lane, range)));
    },
    suspected: suspectedIn(events),
    datacenters: distinctDatacenters([...log.datacenters, ...incidents.flatMap((each) => each.datacenters)]),
  };
}

/** The times that weren't watched since the journal began. */
export function gapsWithin({
  unwatched,
  beginsAtMs,
}: ClusterPast): (TimeWindow & { readonly kind: "unwatched" })[] {
  return unwatched.slice(beginsAtMs === undefined ? 0 : 1).map((gap) => ({ kind: "unwatched", ...gap }));
}

function withUnreadPhases(incident: PastIncident): PastIncident {
  const [first, ...later] = incident.phases;
  return { ...incident, phases: [asUnread(first), ...later.map(asUnread)] };
}

function notesIn(entries: readonly JournalEntry[]): NoteEntry[] {
  const lastMs = new Map<string, number>();
  return entries
    .filter((entry): entry is NoteEntry => entry.kind === "leader" || entry.kind === "undelivered")
    .filter(({ label, fromMs }) => {
      const key = JSON.stringify(label);
      const isRepeat = fromMs - (lastMs.get(key) ?? -Infinity) < SAME_NOTE_MS;
      lastMs.set(key, fromMs);
      return !isRepeat;
    });
}

/** `sorted` is in the order of time. */
function eventsWithin(sorted: readonly JournalEvent[], { fromMs, toMs }: TimeWindow): JournalEvent[] {
  return sorted.slice(
    firstWhere(sorted, ({ atMs }) => atMs >= fromMs),
    firstWhere(sorted, ({ atMs }) => atMs > toMs),
  );
}

function ofFailedMembers(events: readonly JournalEvent[]): JournalEvent[] {
  const failed = new Set<string>();
  for (const { kind, member } of events) if (kind === "memberFailed") failed.add(member);
  return failed.size === 0 ? [] : events.filter(({ member }) => failed.has(member));
}

function laneWithin(lane: Swimlane, range: TimeWindow): Swimlane[] {
  const events = eventsWithin(lane.events, range);
  const spans = lane.spans
    .filter(({ fromMs }) => fromMs <= range.toMs)
    .map((span) => (span.toMs > range.toMs ? { ...span, toMs: range.toMs } : span));
  // A finding may name an address that no list has.
  const isKnown = spans.some(({ state }) => state !== "unknown");
  return isKnown && (events.length > 0 || spans.at(-1)?.state === "failed")
    ? [{ ...lane, events, spans }]
    : [];
}

function suspectedIn(events: readonly JournalEvent[]): SuspectedMember[] {
  const counts = new Map<string, { first: JournalEvent; suspicions: number; failures: number }>();
  for (const event of events) {
    const isFailure = event.kind === "memberFailed" && event.was !== "unknown";
    const isSuspected = isSuspicion(event);
    if (!isFailure && !isSuspected) continue;

    const count = counts.get(event.member) ?? { first: event, suspicions: 0, failures: 0 };
    if (count.first === event) counts.set(event.member, count);
    count.suspicions += Number(isSuspected);
    count.failures += Number(isFailure);
  }
  return [...counts.values()]
    .filter(({ suspicions }) => suspicions > 0)
    .map(({ first: { member, title = member, datacenter = "" }, ...count }) => ({
      member,
      title,
      datacenter,
      ...count,
    }))
    .sort((a, b) => b.suspicions - a.suspicions || compareNames(a.title, b.title));
}

/** A time in which a datacenter wasn't known to be well. */
export interface BandSpan extends TimeWindow {
  readonly kind: (typeof BAND_KINDS)[number];
}

/** In the order in which they are painted. What wasn't watched may still lie within an outage. */
const BAND_KINDS = [
  "minor",
  "accepted",
  "warning",
  "unknown",
  "critical",
  "merge",
  "outage",
  "unwatched",
] as const;

/** For the band of one datacenter, or of the whole cluster. Spans overlap, and a later one covers an earlier one. */
export function bandOf(past: ClusterPast, datacenter?: string): BandSpan[] {
  const spans = past.incidents.flatMap(({ phases, accepted, toMs: endMs = past.toMs }) => {
    const isThere = ({ datacenters = [] }: IncidentEntry): boolean =>
      datacenter === undefined || datacenters.length === 0 || datacenters.includes(datacenter);
    return [
      ...phases.filter(isThere).map((phase): BandSpan => ({
        kind: levelOf(phase),
        fromMs: phase.fromMs,
        toMs: endOf(phase) ?? past.toMs,
      })),
      ...accepted
        .filter(isThere)
        .map(({ toMs = endMs }): BandSpan => ({ kind: "accepted", fromMs: toMs, toMs: endMs })),
    ];
  });
  return [...spans, ...past.unwatched.map((gap): BandSpan => ({ kind: "unwatched", ...gap }))]
    .filter((span) => reachesInto(span, past))
    .map((span) => ({
      ...span,
      fromMs: Math.max(span.fromMs, past.fromMs),
      toMs: Math.min(span.toMs, past.toMs),
    }))
    .sort((a, b) => BAND_KINDS.indexOf(a.kind) - BAND_KINDS.indexOf(b.kind));
}
