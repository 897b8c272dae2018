/** One row for each of several clusters, the worst first. The dashboard's first page and `check-pool --all` show them. */
import type { Mark } from "../base/document.ts";
import { t, textOf, type Message } from "../base/message.ts";
import type { WholeCluster } from "../view/cluster/wholeCluster.ts";
import { lastAnswerMs } from "../view/members/poolFacts.ts";
import { addressOf, allIds, countStates, stateOf } from "../view/pool/poolView.ts";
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
    members: countMembers(whole),
    readAtMs: Math.max(...whole.pools.map(({ view }) => lastAnswerMs(view))),
  };
}

/** A source that is no longer read may list members of before a rebuild, and a restarted peer has a new name. */
function countMembers(whole: WholeCluster): number {
  const { view } = whole;
  const { alive, left } = countStates(view);
  if (alive + left === view.count) return alive;

  const current = allIds(view).filter(
    (id) => stateOf(view.columns.state[id]) !== "left" && !whole.isOutdated(whole.placeOf(id).view),
  );
  return new Set(current.map((id) => addressOf(view, id) || id)).size;
}

/** The row of a cluster that has no report, as when its entry has a mistake. */
export function unreadRow(name: string, why: Message, sinceMs?: number): ClusterRow {
  return { name, status: "unchecked", tone: "silent", headline: t`Can't tell: ${why}`, sinceMs };
}

export function worstFirst<Row extends ClusterRow>(rows: readonly Row[]): Row[] {
  return rows.toSorted((a, b) => byTone(a, b) || compareNames(a.name, b.name));
}

/** `2 of 5 clusters are in trouble`. It is an all-clear only if every row is. */
export function rowsHeadline(rows: readonly ClusterRow[]): string {
  const count = (...tones: Tone[]): number => rows.filter(({ tone }) => tones.includes(tone)).length;
  const some = (number: number): string => t`${number} of ${rows.length}{1 cluster|# clusters}`;
  const troubled = count("outage", "merge", "trouble");
  const unknown = count("silent", "doubt");
  const recovering = count("recovering");

  if (troubled > 0) return t`${some(troubled)} ${troubled}{is|are} in trouble`;
  if (unknown > 0) return t`Can't tell for ${some(unknown)}`;
  if (recovering > 0) return t`${some(recovering)} ${recovering}{is|are} recovering`;
  if (count("known") > 0)
    return t`${some(count("known"))} ${count("known")}{has|have} leftovers or accepted problems`;
  return rows.length === 0 ? "" : t`${rows.length}{The cluster is|All # clusters are} healthy`;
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
