/** One row for each of several clusters, the worst first. The dashboard's first page and `check-pool --all` show them. */
import type { Mark } from "../base/document.ts";
import { t, textOf, type Message } from "../base/message.ts";
import { lastAnswerMs } from "../view/members/poolFacts.ts";
import { countStates } from "../view/pool/poolView.ts";
import { overallTone, type Report, type Tone } from "../view/report/report.ts";
import { durationText, wholeText } from "../view/text/formatting.ts";
import { compareNames } from "../view/text/nameOrder.ts";
import { byTone } from "./poolStatus.ts";

export interface ClusterRow {
  readonly name: string;
  readonly status: Mark;
  readonly tone: Tone;
  readonly headline: string;
  /** When the trouble in the headline began, if that is known. */
  readonly sinceMs?: number | undefined;
  /** Without those that have left. Like `readAtMs`, undefined if the cluster has never answered. */
  readonly members?: number;
  readonly readAtMs?: number;
}

export function clusterRow(name: string, report: Report, sinceMs?: number): ClusterRow {
  const { status, headline, whole } = report;
  const row = { name, status, tone: overallTone(report), headline: textOf(headline), sinceMs };
  if (whole === undefined) return row;

  return {
    ...row,
    members: whole.view.count - countStates(whole.view).left,
    readAtMs: Math.max(...whole.pools.map(({ view }) => lastAnswerMs(view))),
  };
}

/** The row of a cluster that has no report, as when its entry has a mistake. */
export function unreadRow(name: string, why: Message, sinceMs?: number): ClusterRow {
  return { name, status: "unchecked", tone: "silent", headline: t`Can't tell: ${why}`, sinceMs };
}

export function worstFirst<Row extends ClusterRow>(rows: readonly Row[]): Row[] {
  return [...rows].sort((a, b) => byTone(a, b) || compareNames(a.name, b.name));
}

/** The cells after the headline, such as `for 4 min`, `212 members` and `read 2 s ago`. What isn't known is "". */
export function rowFacts(
  { sinceMs, members, readAtMs }: ClusterRow,
  nowMs: number,
): [string, string, string] {
  return [
    sinceMs === undefined ? "" : t`for ${durationText(nowMs - sinceMs)}`,
    members === undefined ? "" : t`${wholeText(members)} ${members}{member|members}`,
    readAtMs ? t`read ${durationText(nowMs - readAtMs)} ago` : "",
  ];
}
