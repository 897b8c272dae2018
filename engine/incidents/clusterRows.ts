/** One row for each of several clusters, the worst first. The dashboard's first page and `check-pool --all` show them. */
import type { Mark } from "../base/document.ts";
import { t, textOf, type Message } from "../base/message.ts";
import type { WholeCluster } from "../view/cluster/wholeCluster.ts";
import { lastAnswerMs } from "../view/members/poolFacts.ts";
import { addressOf, allIds, countStates, stateOf } from "../view/pool/poolView.ts";
import { overallTone, type Report, type Tone } from "../view/report/report.ts";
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
