/** The first part of an incident report: the cluster's report as it is now, and its timeline. Times are in UTC. */
import { literal, paragraph, section, subtitle } from "../../base/document.ts";
import { toMarkdown } from "../../base/markdown.ts";
import { msg, t, type Message } from "../../base/message.ts";
import { utcText } from "../../base/time.ts";
import { entryText } from "../../incidents/journal.ts";
import { JOURNAL_MS, type JournalLog } from "../../incidents/past/journalLog.ts";
import { pastEventText, phaseText } from "../../incidents/past/pastWords.ts";
import { gapsWithin, readJournal } from "../../incidents/past/readJournal.ts";
import type { Report } from "../../view/report/report.ts";
import { reportDocument } from "../../view/report/reportDocument.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { redactedLog } from "./journalSchema.ts";
import { withReadableNames } from "./readableNames.ts";
import type { Redactor } from "./redact.ts";

export interface ClusterState {
  readonly atMs: number;
  readonly views: readonly PoolView[];
  readonly report: Report;
  readonly log: JournalLog;
}

const EVENTS_MAX = 200;

export function clusterSummary(state: ClusterState, redactor?: Redactor): string {
  if (redactor === undefined) return summaryOf(state);
  const hidden = redacted(state, redactor);
  return withReadableNames(summaryOf(hidden), hidden.views);
}

function summaryOf({ atMs, report, log }: ClusterState): string {
  const past = readJournal(log, { fromMs: atMs - JOURNAL_MS, toMs: atMs });
  const { incidents, notes, events } = past;
  const phases = incidents.flatMap((incident) => incident.phases);
  const timeline = [
    ...events.slice(-EVENTS_MAX).map((event) => ({ atMs: event.atMs, text: pastEventText(event) })),
    ...[...phases, ...notes, ...gapsWithin(past)].map((entry) => ({
      atMs: entry.fromMs,
      text: t`${entryText(entry)}`,
    })),
  ].sort((a, b) => a.atMs - b.atMs);

  return toMarkdown([
    ...reportDocument(report),
    paragraph(t`As of ${utcText(atMs)}.`),
    section(
      subtitle(t`Incidents`),
      phases.map((phase) => msg`${utcText(phase.fromMs)} ${phaseText(phase)}. ${phase.sentence}`),
    ),
    section(
      subtitle(t`Timeline`),
      timeline.map((line) => literal(`${utcText(line.atMs)} ${line.text}`)),
    ),
    paragraph(events.length > EVENTS_MAX ? t`Only the last ${EVENTS_MAX} events of members are listed.` : ""),
  ]);
}

/** The step is left out, because its commands are useless without names. */
function redacted({ atMs, views, report, log }: ClusterState, redactor: Redactor): ClusterState {
  // In an agent's error text, a name that is also an ordinary word is hidden only if it is known as a name.
  const entries = views.map((view) => redactor.entry({ kind: "view", view }));
  const hide = (message: Message): Message => redactor.message(message);

  return {
    atMs,
    views: entries.flatMap((entry) => (entry.kind === "view" ? entry.view : [])),
    log: redactedLog(log, redactor),
    report: {
      ...report,
      headline: hide(report.headline),
      detail: hide(report.detail),
      further: report.further.map(hide),
      rows: report.rows.map((row) => ({
        ...row,
        lines: row.lines.map(({ status, place, facts }) => ({
          status,
          facts: hide(place === undefined ? facts : msg`${place}: ${facts}`),
        })),
        omissions: row.omissions.map(({ what, how }) => ({ what: hide(what), how: how && hide(how) })),
      })),
      // The user may have accepted a name that no list has, and that therefore has no pseudonym.
      backgroundLines: {
        certificates: "",
        retired: "",
        federated: "",
        thisMachine: "",
        leftovers: "",
        accepted:
          report.accepted.length === 0
            ? ""
            : msg`Accepted: ${report.accepted.length}{one condition|# conditions}.`,
      },
      step: [],
    },
  };
}
