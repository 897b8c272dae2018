/** The rows of a cluster's members in the *Pools* tree. No VS Code here. */
import {
  isDown,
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
import { hasCrashed } from "../../engine/view/poolVerdict.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { CRASHED, raftText, STATE_WORDS } from "../../webview/words.ts";
import { openDashboard, plainRow, type RowIcon, type TreeRow } from "./treeRow.ts";

/** At most this many members are below one row; the dashboard has all of them. */
export const MEMBERS_MAX = 200;

/** Those that have failed or have a warning. Suspicions don't count, because they last only seconds. */
export function inTrouble(whole: WholeCluster, rows: readonly MemberId[]): MemberId[] {
  const warnings = warningsOf(whole);
  return rows.filter((row) => warnings.has(row) || stateOf(whole.view.columns.state[row]) === "failed");
}

/** Members in trouble come first. */
export function memberRows(whole: WholeCluster, rows: readonly MemberId[], parentId: string): TreeRow[] {
  const { view, own } = whole;

  const warnings = warningsOf(whole);
  const first = new Set(inTrouble(whole, rows));
  const shown = sortedByName(view, [...rows])
    .sort((a, b) => Number(first.has(b)) - Number(first.has(a)))
    .slice(0, MEMBERS_MAX)
    .map((row) => memberItem(whole, row, warnings.get(row) ?? "", parentId));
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

/** The warning text for each member. Merges are excluded, because each has a row of its own. */
function warningsOf({ view, offWan }: WholeCluster): Map<MemberId, string> {
  const named = view.findings
    .filter((finding) => !isMerge(finding))
    .flatMap(({ kind, members }) => members.map((row) => [row, textOf(titleOf(kind))] as const));
  return new Map([...offWan.map((row) => [row, t`out of reach over the WAN`] as const), ...named]);
}

/** The number in the badge: members that need attention, and findings that name none. */
export function attentionCount(whole: WholeCluster, areMergesShown: boolean): number {
  const { count, columns, findings } = whole.view;
  const rows = new Set(warningsOf(whole).keys());
  for (let row = 0; row < count; row += 1) if (isDown(stateOf(columns.state[row]))) rows.add(row);
  return (
    rows.size + findings.filter((each) => (isMerge(each) ? areMergesShown : each.members.length === 0)).length
  );
}

function memberItem(whole: WholeCluster, row: MemberId, warning: string, parentId: string): TreeRow {
  const { view, id: member } = whole.placeOf(row);
  const poolId = view.info.id;
  return {
    ...looksOf(whole, row, warning),
    id: `${parentId}/${member} ${poolId}`,
    label: shownName(view, member),
    contextValue: `member.${stateOf(view.columns.state[member])}`,
    poolId,
    member,
    click: openDashboard(whole.own.info.id, { member, of: poolId }),
  };
}

function looksOf(
  whole: WholeCluster,
  row: MemberId,
  warning: string,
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
  if (isForeign(view, id)) return { icon: "merge", description: t`other side` };
  return warning === ""
    ? { icon: state, description: raftText(view, id) }
    : { icon: "problem", description: warning };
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
