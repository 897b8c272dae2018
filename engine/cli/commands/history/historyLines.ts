/** `lanekeeper history` as text. The summary comes last, because a terminal shows the end. */
import { escapeControlChars } from "../../../base/controlChars.ts";
import { t, textOf, type Message } from "../../../base/message.ts";
import { entryText } from "../../../incidents/journal.ts";
import type { JournalLog } from "../../../incidents/past/journalLog.ts";
import { severityAt } from "../../../incidents/past/levels.ts";
import type { PastIncident } from "../../../incidents/past/pastIncidents.ts";
import { alertedText, pastEventText, pastSentence, phaseText } from "../../../incidents/past/pastWords.ts";
import { gapsWithin, type ClusterPast } from "../../../incidents/past/readJournal.ts";
import type { JournalEvent } from "../../../view/cluster/journalEvents.ts";
import { clockText, dateText, zoneText } from "../../../view/text/formatting.ts";

export interface ShownPast {
  readonly cluster: string;
  readonly log: JournalLog;
  readonly past: ClusterPast;
  /** The range in words, unless it ends now. */
  readonly time: Message | undefined;
}

interface TimedLine {
  readonly atMs: number;
  readonly text: string;
}

const SUSPECTED_MAX = 5;
const SENTENCES_MAX = 16;
const MINUTE_MS = 60_000;
const SECONDS = Array.from({ length: 60 }, (_, second) => `${String(second).padStart(2, "0")}  `);

/** Each ends with its line break. */
export function* historyLines({ past, time }: ShownPast, hasEvents: boolean): Generator<string> {
  const { beginsAtMs, toMs, suspected } = past;
  const hasBeginning = beginsAtMs !== undefined && beginsAtMs < toMs;
  if (hasBeginning) yield `${t`The journal begins at ${momentWithDay(beginsAtMs)}.`}\n`;

  let day = "";
  let minute = { fromMs: NaN, text: "" };
  for (const { atMs, text } of timedLines(past, hasEvents)) {
    // Asking for the local time takes longer than all else.
    if (!(atMs >= minute.fromMs && atMs < minute.fromMs + MINUTE_MS)) {
      minute = { fromMs: atMs - (atMs % MINUTE_MS), text: `  ${clockText(atMs).slice(0, -2)}` };
      const heading = `${dateText(atMs)} (${zoneText(atMs)})`;
      if (heading !== day) yield `${day === "" && !hasBeginning ? "" : "\n"}${heading}\n`;
      day = heading;
    }
    yield `${minute.text}${SECONDS[Math.floor((atMs - minute.fromMs) / 1_000)]}${text}\n`;
  }

  yield `${day === "" && !hasBeginning ? "" : "\n"}${textOf(pastSentence(past, time))}\n`;
  if (past.eventsFromMs !== undefined)
    yield `${t`Events before ${momentWithDay(past.eventsFromMs)} are no longer kept.`}\n`;
  const most = suspected.slice(0, SUSPECTED_MAX).map(({ title, suspicions, failures }) => {
    return failures === 0 ? `${title} (${suspicions}×)` : t`${title} (${suspicions}×, failed ${failures}×)`;
  });
  if (most.length > 0) yield `${escapeControlChars(t`Suspected most often: ${most.join(", ")}`)}\n`;
}

export function momentWithDay(atMs: number): string {
  return `${dateText(atMs)} ${clockText(atMs)} ${zoneText(atMs)}`;
}

function* timedLines(past: ClusterPast, hasEvents: boolean): Generator<TimedLine> {
  const lines = [
    ...past.incidents.flatMap(incidentLines),
    ...[...past.notes, ...gapsWithin(past)].map((entry) => ({
      atMs: entry.fromMs,
      text: textOf(entryText(entry)),
    })),
  ]
    .map(({ atMs, text }) => ({ atMs, text: escapeControlChars(text) }))
    .sort((a, b) => a.atMs - b.atMs);

  const lineOf = eventLines();
  let next = 0;
  for (const event of hasEvents ? past.events : []) {
    for (let line = lines[next]; line && line.atMs <= event.atMs; line = lines[(next += 1)]) yield line;
    yield { atMs: event.atMs, text: lineOf(event) };
  }
  yield* lines.slice(next);
}

/** A member's events repeat the same few sentences, so its latest are worded once. */
function eventLines(): (event: JournalEvent) => string {
  const latest = new Map<string, { event: JournalEvent; line: string }[]>();
  return (event) => {
    const own = latest.get(event.member) ?? [];
    const known = own.find((each) => hasSameWords(each.event, event));
    if (known !== undefined) return known.line;

    const line = escapeControlChars(`    ${pastEventText(event)}`);
    latest.set(event.member, [{ event, line }, ...own.slice(0, SENTENCES_MAX - 1)]);
    return line;
  };
}

function hasSameWords(a: JournalEvent, b: JournalEvent): boolean {
  return (
    a.kind === b.kind &&
    a.by === b.by &&
    a.detail === b.detail &&
    a.title === b.title &&
    a.sequel === b.sequel &&
    a.isAccusation === b.isAccusation &&
    a.isSecondhand === b.isSecondhand
  );
}

/** An incident's later phases, such as its outage, are indented. */
function incidentLines(incident: PastIncident): TimedLine[] {
  const [first, ...later] = incident.phases;
  const alerted = textOf(alertedText(incident));
  const facts = alerted === "" ? t`ID ${incident.id}` : t`alert ${alerted}, ID ${incident.id}`;
  return [
    { atMs: first.fromMs, text: `${textOf(phaseText(first))}  [${severityAt(incident.level)}, ${facts}]` },
    ...later.map((phase) => ({ atMs: phase.fromMs, text: `  ${t`then ${phaseText(phase)}`}` })),
  ];
}
