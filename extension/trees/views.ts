/** The side bar's four views. Their rows are made in the files beside this one. */
import * as vscode from "vscode";
import { areOnePool, isTest } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import {
  COLOURS,
  COMMANDS,
  CONTEXTS,
  LINT_ACTIONS,
  RECORDING_COMMANDS,
  REMEDY_COMMANDS,
  UNMIX_COMMANDS,
  VIEWS,
} from "../contributions.ts";
import { uriOf } from "../linting/linting.ts";
import { onCommand, setContext } from "../log.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { Services } from "../services.ts";
import { onSettingsChange, readSettings } from "../settings.ts";
import { configRows, conflictCount, summaryText, type ConfigRow } from "./agentConfigRows.ts";
import { clusterRow, type ClusterRow } from "./clusterRows.ts";
import { attentionCount, childRows, memberFacts, poolRow, type PoolFacts } from "./poolRows.ts";
import { recordingRow, RECORDINGS_ROW, recordingsGroup } from "./recordingRows.ts";
import { ruleSetRow, runbookRow, type RemediationRow } from "./remediationRows.ts";
import { Tree, type Icon } from "./tree.ts";
import type { RowIcon, TreeRow } from "./treeRow.ts";

export type PoolsView = Tree<TreeRow>;

export function poolsView(services: Services): PoolsView {
  const { sessions, statuses, recordings } = services;
  const factsOf = (poolId: string): PoolFacts[] => {
    const session = sessions.get(poolId);
    return session === undefined ? [] : [poolFacts(services, session)];
  };
  const rows = (): TreeRow[] => [
    ...statuses.list().flatMap(({ id }) => factsOf(id).map(poolRow)),
    ...sessions
      .detachedPools()
      .map((pool) => poolRow({ pool, view: undefined, problem: undefined, isAttached: false })),
    ...recordingsGroup(recordings.open.list().length),
  ];
  const below = (parent: TreeRow): TreeRow[] =>
    parent.id === RECORDINGS_ROW
      ? recordings.open.list().map(recordingRow)
      : factsOf(parent.poolId).flatMap((facts) => childRows(facts, parent));
  const tooltip = ({ poolId, member, label }: TreeRow): vscode.MarkdownString | undefined => {
    const view = sessions.get(poolId)?.view;
    if (view === undefined || member === undefined) return undefined;
    const markdown = new vscode.MarkdownString().appendText(label);
    for (const [name, value] of memberFacts(view, member, Date.now()))
      markdown.appendMarkdown(`\n\n**${name}** `).appendText(value);
    return markdown;
  };
  const renew = (view: vscode.TreeView<TreeRow>): void => {
    const real = sessions.list().flatMap(({ view }) => (view === undefined || isTest(view) ? [] : [view]));
    setContext(CONTEXTS.isAttached, sessions.list().length > 0);
    setContext(CONTEXTS.hasSeenPool, real.length > 0);
    const count = real.reduce((sum, each) => sum + attentionCount(each, readSettings().mergeNotices), 0);
    view.badge = badgeOf(
      count,
      t`One member or finding needs attention`,
      t`${count} members or findings need attention`,
    );
  };
  const { running, open } = recordings;
  const changes = [
    sessions.onUpdate,
    sessions.onListChange,
    statuses.onChange,
    running.onChange,
    open.onChange,
    onSettingsChange,
  ];
  const source = { rows, below, tooltip, renew, changes, icons: POOL_ICONS, item: poolCommand };
  const tree = new Tree(VIEWS.pools, source, { showCollapseAll: true, canSelectMany: true });
  tree.view.onDidChangeSelection(({ selection }) => {
    for (const session of sessions.list()) {
      const members = selection.flatMap((row) => (row.poolId === session.pool.id ? (row.member ?? []) : []));
      if (members.length > 0) session.selection = members;
    }
  });
  return tree;
}

function poolFacts({ sessions, statuses, recordings }: Services, session: PoolSession): PoolFacts {
  const { pool, view, problem } = session;
  const sameAs = sessions
    .list()
    .flatMap((other) => (other !== session && isSamePool(session, other) ? [other.pool] : []));
  const recording = recordings.running.get(pool.id);
  return { pool, view, problem, isAttached: true, sameAs, recording, status: statuses.get(pool.id) };
}

/**
 * Whether two sessions turn out to watch the same pool. Test clusters are skipped, because their pools are
 * known.
 */
function isSamePool(
  { pool: { name }, view }: PoolSession,
  { pool: other, view: otherView }: PoolSession,
): boolean {
  if (view === undefined || otherView === undefined || isTest(view) || isTest(otherView)) return false;
  return areOnePool({ name, view }, { name: other.name, view: otherView });
}

/** A click opens the dashboard for pools and members, and for rows with a page of their own. */
function poolCommand(row: TreeRow): Partial<vscode.TreeItem> {
  if (row.isRecording === true) return onRowClick(RECORDING_COMMANDS.open, row);
  const hasPage = row.page !== undefined || row.member !== undefined || row.id === row.poolId;
  return hasPage ? onRowClick(COMMANDS.openDashboard, { ...row, keepsFocus: true }) : {};
}

/** The lanes that the workspace's configs describe. */
export function agentConfigsView({ linting }: Services): Tree<ConfigRow> {
  const rows = (): ConfigRow[] => (linting.fleet === undefined ? [] : configRows(linting.fleet));
  const item = ({ open, icon }: ConfigRow): Partial<vscode.TreeItem> => {
    if (open === undefined) return {};
    if ("conflict" in open) return onRowClick(LINT_ACTIONS.showConflict, open.conflict);
    // Gives the row the icon and decorations of the file; the label stays as it is.
    const resourceUri = icon === "file" ? uriOf(open.location.path) : undefined;
    const file = resourceUri && { resourceUri, iconPath: vscode.ThemeIcon.File };
    return { ...onRowClick(LINT_ACTIONS.showPlace, open.location), ...file };
  };
  const renew = (view: vscode.TreeView<ConfigRow>): void => {
    const { fleet, state } = linting;
    const count = fleet === undefined ? 0 : conflictCount(fleet);
    view.badge = badgeOf(
      count,
      t`1 way in which lanes could merge`,
      t`${count} ways in which lanes could merge`,
    );
    view.message = fleet === undefined ? "" : summaryText(fleet);
    setContext(CONTEXTS.lintState, state);
  };
  const source = { rows, item, renew, icons: CONFIG_ICONS, changes: [linting.onFleet] };
  const tree = new Tree(VIEWS.agentConfigs, source, { showCollapseAll: true });
  onCommand(LINT_ACTIONS.revealLane, (id: string) => tree.reveal(id, { focus: true, expand: true }));
  return tree;
}

export function testClustersView({ clusters }: Services): Tree<ClusterRow> {
  const rows = (): ClusterRow[] => clusters.list().map(clusterRow);
  return new Tree(
    VIEWS.testClusters,
    { rows, icons: CLUSTER_ICONS, changes: [clusters.onChange] },
    { showCollapseAll: true },
  );
}

/** Runbooks and rule sets; the badge counts runbooks that wait for a person. */
export function remediationView({ runbooks, ruleSets }: Services): Tree<RemediationRow> {
  return new Tree<RemediationRow>(VIEWS.remediation, {
    rows: () => [...runbooks.list().map(runbookRow), ...ruleSets.list().map(ruleSetRow)],
    icons: REMEDY_ICONS,
    changes: [runbooks.onChange, ruleSets.onChange],
    item: (row) => ({
      accessibilityInformation: { label: `${row.label}, ${row.description}, ${SPOKEN[row.icon]}` },
      ...(row.icon !== "file" ? {} : onRowClick(REMEDY_COMMANDS.openSetFile, row)),
      ...(row.contextValue === "runbookStep.current" ? onRowClick(UNMIX_COMMANDS.next, row) : {}),
    }),
    renew: (view) => {
      setContext(CONTEXTS.hasRunbook, runbooks.list().length > 0);
      setContext(CONTEXTS.hasRuleSet, ruleSets.list().length > 0);
      const count = runbooks.list().filter(({ needsPerson }) => needsPerson).length;
      view.badge = badgeOf(count, t`1 runbook needs your input`, t`${count} runbooks need your input`);
    },
  });
}

function onRowClick(command: string, argument: object): Partial<vscode.TreeItem> {
  return { command: { command, title: t`Open`, arguments: [argument] } };
}

function badgeOf(value: number, one: string, many: string): vscode.ViewBadge | undefined {
  return value === 0 ? undefined : { value, tooltip: value === 1 ? one : many };
}

const POOL_ICONS: Readonly<Record<RowIcon, Icon>> = {
  pool: ["broadcast"],
  detached: ["debug-disconnect"],
  attention: ["bell"],
  group: ["server-environment"],
  problem: ["warning", "problemsWarningIcon.foreground"],
  merge: ["warning", COLOURS.foreign],
  finding: ["info", COLOURS.suspect],
  edge: ["arrow-swap", COLOURS.edge],
  record: ["record", COLOURS.failed],
  recordings: ["history"],
  recording: ["file-media"],
  alive: ["pass-filled", COLOURS.alive],
  suspect: ["question", COLOURS.suspect],
  failed: ["error", COLOURS.failed],
  leaving: ["sign-out", COLOURS.leaving],
  left: ["circle-slash", COLOURS.left],
  reaped: ["circle-outline", COLOURS.unknown],
  unknown: ["circle-outline", COLOURS.unknown],
};

const CONFIG_ICONS: Readonly<Record<ConfigRow["icon"], Icon>> = {
  lane: ["server-environment"],
  live: ["broadcast"],
  error: ["error", "problemsErrorIcon.foreground"],
  warning: ["warning", "problemsWarningIcon.foreground"],
  files: ["files"],
  file: ["file"],
  seeds: ["radio-tower"],
  seed: ["plug"],
  key: ["key"],
  unnamed: ["question"],
};

const CLUSTER_ICONS: Readonly<Record<ClusterRow["icon"], Icon>> = {
  cluster: ["beaker"],
  datacenter: ["server-environment"],
  faults: ["flame"],
  fault: ["flame", COLOURS.suspect],
  scenario: ["book"],
  problem: ["error", COLOURS.failed],
  note: ["info"],
  running: ["pass-filled", COLOURS.alive],
  paused: ["debug-pause", COLOURS.suspect],
  killed: ["error", COLOURS.failed],
  left: ["circle-slash", COLOURS.left],
};

const REMEDY_ICONS: Readonly<Record<RemediationRow["icon"], Icon>> = {
  runbook: ["shield"],
  finished: ["pass-filled", COLOURS.alive],
  alarm: ["error", COLOURS.failed],
  done: ["pass-filled", COLOURS.alive],
  current: ["arrow-right"],
  ahead: ["circle-outline"],
  rules: ["shield"],
  file: ["file"],
  side: ["organization"],
  member: ["circle-small"],
};

const SPOKEN: Readonly<Record<RemediationRow["icon"], string>> = {
  runbook: t`open`,
  finished: t`finished`,
  alarm: t`stop`,
  done: t`done`,
  current: t`current step`,
  ahead: t`not started`,
  rules: t`rule set`,
  file: t`document`,
  side: t`side`,
  member: t`member`,
};
