/** `lanekeeper history --format json`. Its events are as they were reported, and all else is what screens show. */
import { jsonText } from "../../../base/json.ts";
import { textOf } from "../../../base/message.ts";
import { endOf, entryText, type IncidentEntry } from "../../../incidents/journal.ts";
import { isWithin } from "../../../incidents/past/journalLog.ts";
import { severityAt } from "../../../incidents/past/levels.ts";
import type { PastIncident } from "../../../incidents/past/pastIncidents.ts";
import { pastSentence, phaseText, stepsOf } from "../../../incidents/past/pastWords.ts";
import type { ClusterPast } from "../../../incidents/past/readJournal.ts";
import { eventJson } from "../../poolOutput.ts";
import type { ShownPast } from "./historyLines.ts";

/** One object, in parts. */
export function* historyJson({ cluster, log, past, time }: ShownPast, hasEvents: boolean): Generator<string> {
  const { fromMs, toMs, eventsFromMs = fromMs } = past;
  const text = jsonText({
    version: 1,
    cluster,
    from: isoText(fromMs),
    to: isoText(toMs),
    summary: textOf(pastSentence(past, time)),
    entries: entriesJson(past),
    incidents: past.incidents.map((incident) => incidentJson(incident)),
    suspected: past.suspected.map(({ title, datacenter, suspicions, failures }) => ({
      member: title,
      datacenter,
      suspicions,
      failures,
    })),
    ...(hasEvents && { eventsFrom: isoText(eventsFromMs), events: [] }),
  });
  const end = hasEvents ? text.lastIndexOf("]") : text.length;
  yield text.slice(0, end);
  const events = log.events
    .filter(({ atMs }) => hasEvents && isWithin(atMs, past))
    .sort((a, b) => a.atMs - b.atMs);
  for (const [at, event] of events.entries())
    yield `${at === 0 ? "" : ","}${JSON.stringify({ ...eventJson({ ...event, by: event.reportedBy ?? event.by }), pool: event.pool })}`;
  yield `${text.slice(end)}\n`;
}

/** With `past`, it has its steps too. */
export function incidentJson(incident: PastIncident, past?: ClusterPast): object {
  const { id, title, level, fromMs, toMs, members, datacenters, failures, alerts } = incident;
  return {
    id,
    title: textOf(title),
    severity: severityAt(level),
    isOutage: level === "outage",
    from: isoText(fromMs),
    ...(toMs !== undefined && { to: isoText(toMs) }),
    members,
    datacenters,
    failures,
    alerts: alerts.map(({ kind, fromMs: atMs, receiver, isEnd = false }) => ({
      time: isoText(atMs),
      receiver,
      isEnd,
      isDelivered: kind === "delivered",
    })),
    ...(past && {
      steps: stepsOf(incident, past).map(({ atMs, text }) => ({ time: isoText(atMs), text: textOf(text) })),
    }),
  };
}

function entriesJson({ incidents, notes, unwatched }: ClusterPast): object[] {
  const gaps = unwatched.map((gap) => ({ kind: "unwatched" as const, ...gap }));
  return [...gaps, ...incidents.flatMap(({ phases }) => phases), ...notes]
    .sort((a, b) => a.fromMs - b.fromMs)
    .map((entry) => {
      const common = { kind: entry.kind, from: isoText(entry.fromMs) };
      if (entry.kind === "incident") return { ...common, ...phaseJson(entry) };
      return {
        ...common,
        text: textOf(entryText(entry)),
        ...("toMs" in entry && { to: isoText(entry.toMs) }),
      };
    });
}

function phaseJson(phase: IncidentEntry): object {
  const { incident, state, isOutage, sentence } = phase;
  const toMs = endOf(phase);
  return {
    text: textOf(phaseText(phase)),
    ...(toMs !== undefined && { to: isoText(toMs) }),
    incident,
    state,
    isOutage,
    sentence: textOf(sentence),
  };
}

function isoText(atMs: number): string {
  return new Date(atMs).toISOString();
}
