/** What has happened, in words: for the Timeline, `lanekeeper history`, and a post-mortem. */
import { list, literal, paragraph, table, title, type Document } from "../../base/document.ts";
import { toMarkdown } from "../../base/markdown.ts";
import { joinMessages, listed, msg, t, type Message } from "../../base/message.ts";
import type { JournalEvent } from "../../view/cluster/journalEvents.ts";
import { stateAfter } from "../../view/pool/event.ts";
import { conditionText } from "../../view/report/background.ts";
import { eventSentence } from "../../view/text/eventWords.ts";
import { clockText, dateText, durationText, zoneText } from "../../view/text/formatting.ts";
import { endOf, entryText, hasEndedByAcceptance, type IncidentEntry } from "../journal.ts";
import { isWithin, overlapOf, type TimeWindow } from "./journalLog.ts";
import { severityAt } from "./levels.ts";
import type { PastIncident } from "./pastIncidents.ts";
import type { ClusterPast } from "./readJournal.ts";
import type { Swimlane } from "./swimlanes.ts";
import { isAbout } from "./trueTimes.ts";

/** The phase's line, with what only the past has room for: how often it failed, who has accepted it, or why nothing was read. */
export function phaseText(phase: IncidentEntry): Message {
  const { label, cause, failures = 0, members = [] } = phase;
  if (cause !== undefined) return msg`${entryText(phase)}: ${cause}`;
  if (hasEndedByAcceptance(phase) && phase.acceptance?.by !== undefined)
    return msg`${label} (${acceptanceText(phase)})`;
  return entryText(
    failures > members.length ? { ...phase, label: msg`${label}, ${failures} failures` } : phase,
  );
}

function acceptanceText({ acceptance, label }: IncidentEntry): Message {
  if (acceptance?.by === undefined) return msg`Accepted: ${label}`;
  const deed = msg`${acceptance.by} accepted ${conditionText(acceptance.condition)}`;
  return acceptance.why === undefined ? deed : msg`${deed}: ${acceptance.why}`;
}

/** Such as "2 incidents in the last 12 h, 1 of them an outage. Not watched for 20 min." `time` replaces "the last 12 h". */
export function pastSentence(past: ClusterPast, time?: Message): Message {
  const { fromMs, toMs, beginsAtMs, incidents, unwatched } = past;
  const range = time ?? msg`the last ${durationText(toMs - fromMs)}`;
  const unseenMs = unwatched.reduce((sum, gap) => sum + gap.toMs - gap.fromMs, 0);
  if (unseenMs >= toMs - fromMs && incidents.length === 0) return msg`Not watched in ${range}.`;

  const startMs = Math.min(beginsAtMs ?? fromMs, toMs);
  const span =
    startMs === fromMs || startMs === toMs
      ? range
      : msg`the ${durationText(toMs - startMs)} since the journal began`;
  const { length } = incidents;
  const outages = incidents.filter(({ level }) => level === "outage").length;
  const count =
    length === 0 ? msg`No incident in ${span}` : msg`${length} ${length}{incident|incidents} in ${span}`;
  const gapMs = unseenMs - (startMs - fromMs);
  return joinMessages([
    outages === 0 ? msg`${count}.` : msg`${count}, with ${outages} ${outages}{outage|outages}.`,
    gapMs < 1_000 ? "" : gapSentence(gapMs, toMs - startMs),
  ]);
}

function gapSentence(gapMs: number, wholeMs: number): Message {
  return 2 * gapMs > wholeMs
    ? msg`Only ${durationText(wholeMs - gapMs)} of that time were watched.`
    : msg`Not watched for ${durationText(gapMs)} of that time.`;
}

/** Such as "after 16 s"; "" if no alert was sent. */
export function alertedText({ alerts, fromMs }: PastIncident): Message {
  const own = alerts.filter(({ isEnd }) => isEnd !== true);
  const first = own.find(({ kind }) => kind === "delivered");
  if (first !== undefined) return msg`after ${durationText(first.fromMs - fromMs)}`;
  return own.length === 0 ? "" : msg`not delivered`;
}

/** A concluded event, such as `srv-1: failed (reported by srv-2), in the WAN pool`. */
export function pastEventText(event: JournalEvent): string {
  const sentence = eventSentence(event.title === undefined ? event : { ...event, member: event.title });
  return event.isSecondhand === true ? t`${sentence}, in the WAN pool` : sentence;
}

export interface IncidentStep {
  readonly atMs: number;
  readonly kind: "suspected" | "failed" | "back" | "concluded" | "over" | "alert" | "note";
  readonly text: Message;
}

/** An election or an alert's end belongs to an incident that ended this long before. */
const AFTER_MS = 60_000;
/** Of a mass failure, or of days of flapping, the first and the last events tell enough. */
const EVENTS_MAX = 100;

/** The time that an incident's own view shows. */
export function windowAround({ fromMs, toMs }: PastIncident, nowMs: number): TimeWindow {
  const marginMs = Math.max(AFTER_MS, ((toMs ?? nowMs) - fromMs) / 10);
  return { fromMs: fromMs - marginMs, toMs: Math.min(nowMs, (toMs ?? nowMs) + marginMs) };
}

/** The lanes of the members that the incident names. One that names none, such as a cut link, has those of its datacenters. */
export function lanesOf(incident: PastIncident, { lanes }: ClusterPast): Swimlane[] {
  const { members } = incident;
  return lanes.filter((lane) =>
    isAbout(members.length > 0 ? incident : { ...incident, members: [lane.title] }, lane),
  );
}

/** What happened, in order. `past` must cover the incident's time. */
export function stepsOf(incident: PastIncident, past: ClusterPast): IncidentStep[] {
  const { fromMs, toMs = past.toMs, phases, accepted, reopenedAtMs, alerts } = incident;
  const time = { fromMs, toMs: toMs + AFTER_MS };
  const step = (kind: IncidentStep["kind"], atMs: number, text: Message): IncidentStep => ({
    atMs,
    kind,
    text,
  });
  const steps = [
    ...eventSteps(lanesOf(incident, past), { fromMs, toMs }),
    ...(incident.level === "minor" ? [] : phases).flatMap((phase) => {
      const endMs = hasEndedByAcceptance(phase) ? undefined : endOf(phase);
      const found = step("concluded", phase.concludedAtMs ?? phase.fromMs, phase.sentence);
      return endMs === undefined ? found : [found, step("over", endMs, phaseText(phase))];
    }),
    ...accepted.map((entry) => step("note", entry.toMs ?? entry.fromMs, acceptanceText(entry))),
    ...reopenedAtMs.map((atMs) => step("note", atMs, msg`It is no longer accepted, and counts again`)),
    ...alerts.map(({ fromMs: atMs, label }) => step("alert", atMs, label)),
    ...past.notes
      .filter((note) => note.kind === "leader" && isWithin(note.fromMs, time))
      .map((note) => step("note", note.fromMs, note.label)),
    ...past.unwatched
      .flatMap((gap) => overlapOf(gap, { fromMs, toMs }) ?? [])
      .map((gap) => step("note", gap.fromMs, entryText({ kind: "unwatched", ...gap }))),
    ...((past.eventsFromMs ?? 0) > fromMs
      ? [step("note", fromMs, msg`Its first events are no longer kept`)]
      : []),
  ];
  return steps.sort((a, b) => a.atMs - b.atMs);
}

function eventSteps(lanes: readonly Swimlane[], time: TimeWindow): IncidentStep[] {
  const kinds = { suspect: "suspected", failed: "failed", alive: "back" } as const;
  const steps = lanes
    .flatMap(({ events }) => events)
    .filter((event) => isWithin(event.atMs, time) && event.sequel === undefined)
    .sort((a, b) => a.atMs - b.atMs)
    .flatMap((event): IncidentStep | [] => {
      const state = stateAfter(event);
      if (state === undefined) return [];
      const kind = state === "suspect" || state === "failed" || state === "alive" ? kinds[state] : "note";
      return { atMs: event.atMs, kind, text: pastEventText(event) };
    });

  const skipped = steps.slice(EVENTS_MAX / 2, -EVENTS_MAX / 2);
  if (skipped[0] === undefined) return steps;
  const more = { atMs: skipped[0].atMs, kind: "note", text: msg`${skipped.length} further events` } as const;
  return steps.toSpliced(EVENTS_MAX / 2, skipped.length, more);
}

/** Such as "2027-01-09 08:11:58 to 08:19:40 (UTC+01:00), 8 min." */
export function incidentTimeText({ fromMs, toMs, phases }: PastIncident): Message {
  const start = `${dateText(fromMs)} ${clockText(fromMs)}`;
  const zone = zoneText(fromMs);
  if (toMs === undefined)
    return phases.some(({ state }) => state === "unread")
      ? msg`Since ${start} (${zone}). Can't tell whether it is over.`
      : msg`Since ${start} (${zone}), and not over.`;

  const end = dateText(toMs) === dateText(fromMs) ? clockText(toMs) : `${dateText(toMs)} ${clockText(toMs)}`;
  return msg`${start} to ${end} (${zone}), ${durationText(toMs - fromMs)}.`;
}

/** A step's time, with its day if that differs from the step's before. */
export function stepTime({ atMs }: IncidentStep, before: IncidentStep | undefined): string {
  return before && dateText(before.atMs) !== dateText(atMs)
    ? `${dateText(atMs)} ${clockText(atMs)}`
    : clockText(atMs);
}

export function incidentDocument(incident: PastIncident, past: ClusterPast): Document {
  const { failures, alerts } = incident;
  const receivers = new Set(
    alerts.flatMap((each) => (each.kind === "delivered" ? (each.receiver ?? []) : [])),
  );
  const steps = stepsOf(incident, past);
  return [
    title(literal(incident.title)),
    paragraph(incidentTimeText(incident)),
    list(
      [
        msg`Severity: ${severityAt(incident.level)}`,
        failures === 0 ? "" : msg`Failures of members: ${failures}`,
        receivers.size === 0
          ? ""
          : msg`Alerted ${alertedText(incident)}: ${listed([...receivers], Infinity)}`,
        msg`ID: ${incident.id}`,
      ].flatMap((text) => (text === "" ? [] : literal(text))),
    ),
    table(
      [t`Time`, t`What happened`],
      steps.map((step, at) => [stepTime(step, steps[at - 1]), literal(step.text)]),
    ),
  ];
}

export function incidentMarkdown(incident: PastIncident, past: ClusterPast): string {
  return toMarkdown(incidentDocument(incident, past));
}
