/** The rows of a cluster's members in the *Pools* tree. No VS Code here. */
import {
  isForeign,
  memberName,
  memberRow,
  momentText,
  shownName,
  sortedByName,
  stateOf,
  type MemberId,
  type PoolView,
  type WholeCluster,
} from "../../engine/index.ts";
import { isMerge, titleOf } from "../../engine/view/findingKinds.ts";
import { hasCrashed } from "../../engine/view/poolFacts.ts";
import { marksOf, rowsNamedBy } from "../../engine/view/report/places.ts";
import { mergesIn, type Problem, type Report } from "../../engine/view/report/report.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { CRASHED, raftText, STATE_WORDS } from "../../webview/words.ts";
import { openDashboard, plainRow, TONE_ICONS, type RowIcon, type TreeRow } from "./treeRow.ts";

/** At most this many members are below one row; the dashboard has all of them. */
export const MEMBERS_MAX = 200;

/** Those that have failed or have a warning. Suspicions don't count, because they last only seconds. */
export function inTrouble(whole: WholeCluster, report: Report, rows: readonly MemberId[]): MemberId[] {
  const warnings = warningsOf(whole, report);
  return rows.filter((row) => warnings.has(row) || stateOf(whole.view.columns.state[row]) === "failed");
}

/** Members in trouble come first. */
export function memberRows(
  whole: WholeCluster,
  report: Report,
  rows: readonly MemberId[],
  parentId: string,
): TreeRow[] {
  const { view, own } = whole;

  const warnings = warningsOf(whole, report);
  const [merge] = mergesIn(report);
  const warningAt = (row: MemberId): Problem | undefined => {
    const place = whole.placeOf(row);
    return merge !== undefined && isForeign(place.view, place.id) ? merge : warnings.get(row);
  };
  const first = new Set(inTrouble(whole, report, rows));
  const shown = sortedByName(view, [...rows])
    .sort((a, b) => Number(first.has(b)) - Number(first.has(a)))
    .slice(0, MEMBERS_MAX)
    .map((row) => memberItem(whole, row, warningAt(row), parentId));
  if (rows.length === shown.length) return shown;

  const more = plainRow(
    own.info.id,
    "more",
    "note",
    t`${rows.length - shown.length} more`,
    t`in the dashboard`,
  );
  return [
    ...shown,
    { ...more, id: `${parentId}/more`, click: openDashboard(own.info.id, { page: "members" }) },
  ];
}

/** Merges are excluded, because each has a row of its own. */
function warningsOf(whole: WholeCluster, { problems }: Report): Map<MemberId, Problem> {
  return marksOf(
    problems.filter(
      (each) => !isAboutMerge(each) && each.kind !== "returned" && each.subject.kind !== "link",
    ),
    whole,
  );
}

export function isAboutMerge({ kind, finding }: Problem): boolean {
  return kind === "merge" || kind === "pastMerge" || (finding !== undefined && isMerge(finding));
}

/** The number in the badge: members that need attention, and findings and errors that name none. */
export function attentionCount(whole: WholeCluster, report: Report, areMergesShown: boolean): number {
  const down = report.problems.filter(({ kind }) => kind === "failed" || kind === "suspect");
  const rows = new Set([
    ...warningsOf(whole, report).keys(),
    ...down.flatMap((each) => rowsNamedBy(each, whole)),
  ]);
  const isNameless = (problem: Problem): boolean =>
    problem.subject.kind === "link" ||
    ((problem.finding !== undefined || problem.status === "error") &&
      rowsNamedBy(problem, whole).length === 0);
  return (
    rows.size +
    report.problems.filter((each) => (isAboutMerge(each) ? areMergesShown : isNameless(each))).length
  );
}

function memberItem(
  whole: WholeCluster,
  row: MemberId,
  warning: Problem | undefined,
  parentId: string,
): TreeRow {
  const { view, id: member } = whole.placeOf(row);
  const poolId = view.info.id;
  return {
    ...stateOrWarning(whole, row, warning),
    id: `${parentId}/${member} ${poolId}`,
    label: shownName(view, member),
    contextValue: `member.${stateOf(view.columns.state[member])}`,
    poolId,
    member,
    click: openDashboard(whole.own.info.id, { member, of: poolId }),
  };
}

function stateOrWarning(
  whole: WholeCluster,
  row: MemberId,
  warning: Problem | undefined,
): { icon: RowIcon; description: string } {
  const { view, id } = whole.placeOf(row);
  const { state, stateSinceMs } = memberRow(view, id);
  const word = STATE_WORDS[state];

  if (whole.pools.some((pool) => pool.view === view && pool.isStale))
    return { icon: "unknown", description: t`was ${word}` };
  if (hasCrashed(view, id)) return { icon: "failed", description: CRASHED };
  // Show a time instead of an age, which would need refreshes: each refresh closes the row's tooltip.
  if (state !== "alive")
    return {
      icon: state,
      description: stateSinceMs === 0 ? word : t`${word} at ${momentText(stateSinceMs, view.atMs)}`,
    };
  return warning === undefined
    ? { icon: state, description: raftText(view, id) }
    : { icon: TONE_ICONS[warning.tone], description: warningText(warning) };
}

function warningText(problem: Problem): string {
  const { kind, finding, label } = problem;
  if (isAboutMerge(problem)) return t`other side`;
  if (kind === "offWan") return t`out of reach over the WAN`;
  return textOf(finding === undefined ? label : titleOf(finding.kind));
}

/**
 * The lines of a member's tooltip: plain text, since names are untrusted, and without ages, since it never
 * updates.
 */
export function memberFacts(
  view: PoolView,
  id: MemberId,
  nowMs: number,
): readonly (readonly [string, string])[] {
  const member = memberRow(view, id);
  const state = STATE_WORDS[member.state];
  const since = momentText(member.stateSinceMs, nowMs);
  const accusers = view.accusations
    .filter((accusation) => accusation.accused === id)
    .map((accusation) => memberName(view, accusation.accuser));

  return [
    [t`State`, member.stateSinceMs === 0 ? state : t`${state} since ${since}`],
    [t`Role`, raftText(view, id)],
    [t`Address`, member.address],
    [t`Datacenter`, member.datacenter === "" ? t`unknown` : member.datacenter],
    [t`Incarnation`, String(member.incarnation)],
    [t`Round-trip time`, member.rttMs === undefined ? t`unknown` : t`${member.rttMs.toFixed(1)} ms`],
    [t`Suspected by`, accusers.join(", ")],
    [
      t`Tags`,
      Object.entries(member.tags)
        .map(([key, value]) => `${key}=${value}`)
        .join(" "),
    ],
    [t`Last seen`, momentText(member.lastSeenMs, nowMs)],
    [t`As seen by`, view.reporters.map((reporter) => reporter.address).join(", ")],
  ].filter((fact): fact is [string, string] => fact[1] !== "");
}
