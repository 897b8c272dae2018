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
import { isMerge } from "../../engine/view/kinds/findingKinds.ts";
import {
  forgottenPeers,
  isOffWan,
  memberMarks,
  rulesOffered,
  TROUBLED,
  type MemberMarks,
} from "../../engine/view/report/memberMarks.ts";
import { rowsNamedBy } from "../../engine/view/report/places.ts";
import { mergesIn, type Problem, type Report } from "../../engine/view/report/report.ts";
import { t } from "../../webview/l10n.ts";
import { raftText, STATE_WORDS } from "../../webview/words.ts";
import { openDashboard, plainRow, TONE_ICONS, type RowIcon, type TreeRow } from "./treeRow.ts";

/** At most this many members are below one row; the dashboard has all of them. */
export const MEMBERS_MAX = 200;

/** Those that are down or have a warning. Leftovers don't count. */
export function inTrouble(whole: WholeCluster, report: Report, rows: readonly MemberId[]): MemberId[] {
  const { members, wan } = memberMarks(whole, report);
  return rows.filter((row) => TROUBLED.includes(members.get(row)?.look ?? "alive") || isOffWan(wan.get(row)));
}

/** Members in trouble come first. A suspicion moves no row, because it lasts only seconds. */
export function memberRows(
  whole: WholeCluster,
  report: Report,
  rows: readonly MemberId[],
  parentId: string,
): TreeRow[] {
  const { view, own } = whole;

  const marks = memberMarks(whole, report);
  const [merge] = mergesIn(report);
  const first = new Set(
    inTrouble(whole, report, rows).filter((row) => marks.members.get(row)?.look !== "suspect"),
  );
  const shown = sortedByName(view, [...rows])
    .sort((a, b) => Number(first.has(b)) - Number(first.has(a)))
    .slice(0, MEMBERS_MAX)
    .map((row) => ({ ...memberItem(whole, report, row, parentId), ...lookOf(whole, row, marks, merge) }));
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

export function missingRows(whole: WholeCluster, report: Report): TreeRow[] {
  const poolId = whole.own.info.id;
  return forgottenPeers(whole, report).map(({ name, look, word }) => ({
    ...plainRow(poolId, `missing/${encodeURIComponent(name)}`, look, name, word),
    click: openDashboard(poolId, { page: "overview" }),
  }));
}

function isAboutMerge({ finding }: Problem): boolean {
  return finding !== undefined && isMerge(finding);
}

/** The number in the badge: members that need attention, and findings and errors that name none. */
export function attentionCount(whole: WholeCluster, report: Report, areMergesShown: boolean): number {
  const rows = inTrouble(whole, report, [...Array(whole.view.count).keys()]);
  const isNameless = (problem: Problem): boolean =>
    problem.subject.kind === "link" ||
    ((problem.finding !== undefined || problem.status === "error") &&
      rowsNamedBy(problem, whole).length === 0);
  return (
    rows.length +
    report.problems.filter((each) =>
      isAboutMerge(each) ? areMergesShown : each.tone !== "recovering" && isNameless(each),
    ).length
  );
}

function memberItem(
  whole: WholeCluster,
  report: Report,
  row: MemberId,
  parentId: string,
): Omit<TreeRow, "icon" | "description"> {
  const { view, id: member } = whole.placeOf(row);
  const poolId = view.info.id;
  const menu = ["member", stateOf(view.columns.state[member]), rulesOffered(row, whole, report) ?? []].flat();
  return {
    id: `${parentId}/${member} ${poolId}`,
    label: shownName(view, member),
    contextValue: view.info.isForwarded ? "" : menu.join("."),
    poolId,
    member,
    memberName: memberName(view, member),
    click: openDashboard(whole.own.info.id, { member, of: poolId }),
  };
}

function lookOf(
  whole: WholeCluster,
  row: MemberId,
  { members, wan }: MemberMarks,
  merge: Problem | undefined,
): { icon: RowIcon; description: string } {
  const { view, id } = whole.placeOf(row);
  const mark = members.get(row);

  if (mark !== undefined) {
    // Show a time instead of an age, which would need refreshes: each refresh closes the row's tooltip.
    const { state, stateSinceMs } = memberRow(view, id);
    const hasTime = mark.look === state && stateSinceMs !== 0 && mark.isUndated !== true;
    return {
      icon: mark.look === "warned" ? "problem" : mark.look,
      description: hasTime ? t`${mark.word} at ${momentText(stateSinceMs, view.atMs)}` : mark.word,
    };
  }

  const inWan = wan.get(row) ?? "well";
  if (isOffWan(inWan)) return { icon: TONE_ICONS[inWan], description: t`out of reach over the WAN` };
  if (merge !== undefined && isForeign(view, id))
    return {
      icon: merge.kind === "pastMerge" ? "alive" : TONE_ICONS[merge.tone],
      description: t`other side`,
    };
  return { icon: "alive", description: raftText(view, id) };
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
