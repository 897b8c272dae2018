/** The first part of an incident report: the cluster's report as it is now, and its timeline. Times are in UTC. */
import { literal, paragraph, section, subtitle } from "../../base/document.ts";
import { toMarkdown } from "../../base/markdown.ts";
import { msg, t, type Message } from "../../base/message.ts";
import { utcText } from "../../base/time.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import { eventSentence } from "../../view/text/eventWords.ts";
import { entryText, withJournal, type JournalEntry } from "../../incidents/journal.ts";
import type { Report } from "../../view/report/report.ts";
import { reportDocument } from "../../view/report/reportDocument.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { withReadableNames } from "./readableNames.ts";
import type { Redactor } from "./redact.ts";

export interface ClusterState {
  readonly atMs: number;
  readonly views: readonly PoolView[];
  readonly report: Report;
  readonly story: readonly JournalEntry[];
  readonly events: readonly PoolEvent[];
}

const EVENTS_MAX = 200;

export function clusterSummary(state: ClusterState, redactor?: Redactor): string {
  if (redactor === undefined) return summaryOf(state);
  const hidden = redacted(state, redactor);
  return withReadableNames(summaryOf(hidden), hidden.views);
}

function summaryOf({ atMs, report, story, events }: ClusterState): string {
  const incidents = story.flatMap((entry) =>
    entry.kind === "incident" ? msg`${utcText(entry.fromMs)} ${entryText(entry)}. ${entry.sentence}` : [],
  );
  const timeline = withJournal(events.slice(-EVENTS_MAX), story);

  return toMarkdown([
    ...reportDocument(report),
    paragraph(t`As of ${utcText(atMs)}.`),
    section(subtitle(t`Incidents`), incidents),
    section(
      subtitle(t`Timeline`),
      timeline.map((event) => literal(`${utcText(event.atMs)} ${eventSentence(event)}`)),
    ),
    paragraph(events.length > EVENTS_MAX ? t`Only the last ${EVENTS_MAX} events of members are listed.` : ""),
  ]);
}

/** The step is left out, because its commands are useless without names. */
function redacted({ atMs, views, report, story, events }: ClusterState, redactor: Redactor): ClusterState {
  // In an agent's error text, a name that is also an ordinary word is hidden only if it is known as a name.
  const entries = views.map((view) => redactor.entry({ kind: "view", view }));
  const hidden = redactor.entry({ kind: "events", events });
  const hide = (message: Message): Message => redactor.message(message);

  return {
    atMs,
    views: entries.flatMap((entry) => (entry.kind === "view" ? entry.view : [])),
    events: hidden.kind === "events" ? hidden.events : [],
    story: story.map((entry) => ({
      ...entry,
      ...("label" in entry && { label: hide(entry.label) }),
      ...("sentence" in entry && { sentence: hide(entry.sentence) }),
    })),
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
