/** The side bar's views. Their rows are made in the files beside this one. */
import * as vscode from "vscode";
import { compareNames, isTest, testClusterOf } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { COLOURS, CONTEXTS, VIEWS } from "../contributions.ts";
import { uriOf } from "../linting/linting.ts";
import { setContext } from "../workbench/log.ts";
import type { EditorCluster } from "../pools/poolStatuses.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { Services } from "../services.ts";
import { onSettingsChange, readSettings } from "../workbench/settings.ts";
import { configRows, conflictCount, type ConfigRow } from "./agentConfigRows.ts";
import { clusterRow } from "./clusterRows.ts";
import { attentionCount, memberFacts } from "./memberRows.ts";
import { badEntryRow, detachedRow, outagesFirst, poolRow, type PoolFacts } from "./poolRows.ts";
import { recordingRow } from "./recordingRows.ts";
import { ruleSetRow, runbookRow, runbookRulesRows } from "./remediationRows.ts";
import { Tree, type Icon } from "./tree.ts";
import type { RowIcon, TreeRow } from "./treeRow.ts";

export type PoolsView = Tree<TreeRow>;

export function poolsView(services: Services): PoolsView {
  const { sessions, statuses, recordings, clusters, runbooks, ruleSets } = services;

  const byName = (rows: TreeRow[]): TreeRow[] => rows.sort((a, b) => compareNames(a.label, b.label));
  const poolRows = (testCluster?: string): TreeRow[] =>
    statuses.clusters
      .filter(({ main }) => testClusterOf(main) === testCluster)
      .map((each) => observedRow(services, each));
  const rows = (): TreeRow[] => [
    ...byName(poolRows()).sort(outagesFirst),
    ...clusters.list().map((each) => clusterRow(each, poolRows(each.name)[0])),
    ...runbooks.list().flatMap((runbook) => [runbookRow(runbook), ...runbookRulesRows(runbook)]),
    ...ruleSets.list().map((set) => ruleSetRow(set, runbooks.list(), Date.now())),
    ...byName(detachedRows(services)),
    ...sessions.namedPools.faults.map((entry) =>
      badEntryRow(entry, vscode.Uri.file(sessions.namedPools.file)),
    ),
    ...recordings.open.list().map(recordingRow),
  ];

  const tooltip = ({ poolId, member, label }: TreeRow): vscode.MarkdownString | undefined => {
    const view = sessions.get(poolId)?.view;
    if (view === undefined || member === undefined) return undefined;
    const markdown = new vscode.MarkdownString().appendText(label);
    for (const [name, value] of memberFacts(view, member, Date.now()))
      markdown.appendMarkdown(`\n\n**${name}** `).appendText(value);
    return markdown;
  };

  const renew = (view: vscode.TreeView<TreeRow>): void => renewBadge(services, view);
  const changes = [
    ...[sessions.onListChange, clusters.onChange, onSettingsChange],
    ...[recordings.running.onChange, recordings.open.onChange, runbooks.onChange, ruleSets.onChange],
  ];
  const source = { rows, renew, tooltip, changes, throttledChange: statuses.onChange, icons: POOL_ICONS };
  const tree = new Tree(VIEWS.pools, source, { showCollapseAll: true, canSelectMany: true });

  tree.view.onDidChangeSelection(({ selection }) => {
    for (const session of sessions.list()) {
      const members = selection.flatMap((row) => (row.poolId === session.pool.id ? (row.member ?? []) : []));
      if (members.length > 0) session.selection = members;
    }
  });

  return tree;
}

/** A cluster with one observed way has its row already, as after a reload, which resumes its ways one by one. */
function detachedRows({ sessions }: Services): TreeRow[] {
  const pools = sessions
    .detachedClusters()
    .filter((pool) => sessions.poolsOfCluster(pool.id).every(({ id }) => sessions.get(id) === undefined))
    .map((pool) => ({ ...pool, name: sessions.stored.nameOf(pool) }));
  const hasNamesake = (name: string): boolean => pools.filter((each) => each.name === name).length > 1;
  return pools.map((pool) => detachedRow(pool, hasNamesake(pool.name)));
}

/** Also sets the context keys that depend on the same things. */
function renewBadge(services: Services, view: vscode.TreeView<TreeRow>): void {
  const { sessions, statuses, runbooks, ruleSets } = services;
  const real = statuses.clusters.flatMap((cluster) => {
    const { whole } = cluster;
    return whole && !isTest(whole.own) ? { whole, report: statuses.shownReportOf(cluster) } : [];
  });
  setContext(CONTEXTS.isAttached, sessions.list().length > 0);
  setContext(CONTEXTS.hasSeenPool, real.length > 0);
  setContext(CONTEXTS.hasRunbook, runbooks.list().length > 0);
  setContext(CONTEXTS.hasRuleSet, ruleSets.list().length > 0);
  const areMergesShown = readSettings().mergeNotices !== "off";
  const waiting = runbooks.list().filter(({ needsPerson }) => needsPerson).length;
  const count = real.reduce(
    (sum, { whole, report }) => sum + attentionCount(whole, report, areMergesShown),
    waiting,
  );
  view.badge = badgeOf(count, t`${count}{1 thing needs|# things need} attention`);
}

function observedRow({ statuses, recordings }: Services, cluster: EditorCluster): TreeRow {
  const { main, parts, whole } = cluster;
  const factsOf = ({ pool, problem }: PoolSession): PoolFacts => ({
    pool,
    problem,
    // Use the view that the report is based on; the session may already have a newer one.
    view: whole?.pools.find(({ view }) => view.info.id === pool.id)?.view,
    recording: recordings.running.get(pool.id),
    status: statuses.get(pool.id),
  });
  return poolRow({ ...factsOf(main), whole, parts: parts.map(factsOf) }, statuses.shownReportOf(cluster));
}

/** The lanes that the workspace's configs describe. */
export function agentConfigsView({ linting }: Services): Tree<ConfigRow> {
  const rows = (): ConfigRow[] =>
    linting.fleet === undefined ? [] : configRows(linting.fleet, linting.allFindings());
  // Gives the row the icon and decorations of the file; the label stays as it is.
  const item = ({ path }: ConfigRow): Partial<vscode.TreeItem> => {
    const resourceUri = path === undefined ? undefined : uriOf(path);
    return resourceUri === undefined ? {} : { resourceUri, iconPath: vscode.ThemeIcon.File };
  };
  const renew = (view: vscode.TreeView<ConfigRow>): void => {
    const { fleet, state } = linting;
    const count = fleet === undefined ? 0 : conflictCount(fleet);
    view.badge = badgeOf(count, t`${count}{1 way|# ways} in which pools could merge`);
    setContext(CONTEXTS.lintState, state);
  };
  const source = { rows, item, renew, icons: CONFIG_ICONS, changes: [linting.onFleet] };
  return new Tree(VIEWS.agentConfigs, source);
}

function badgeOf(value: number, tooltip: string): vscode.ViewBadge | undefined {
  return value === 0 ? undefined : { value, tooltip };
}

const POOL_ICONS: Readonly<Record<RowIcon, Icon>> = {
  well: ["check", COLOURS.alive],
  recovering: ["sync", COLOURS.leaving],
  known: ["close", COLOURS.left],
  detached: ["debug-disconnect"],
  outage: ["error", COLOURS.failed],
  group: ["server-environment"],
  problem: ["warning", COLOURS.suspect],
  silent: ["warning"],
  unsure: ["question"],
  merge: ["git-merge", COLOURS.foreign],
  note: ["info"],
  cluster: ["beaker"],
  runbook: ["checklist"],
  rules: ["shield"],
  file: ["file"],
  record: ["record"],
  recording: ["history"],
  alive: ["check", COLOURS.alive],
  suspect: ["question", COLOURS.suspect],
  failed: ["error", COLOURS.failed],
  leaving: ["sign-out", COLOURS.leaving],
  left: ["circle-slash", COLOURS.left],
  reaped: ["circle-outline", COLOURS.unknown],
  unknown: ["circle-outline", COLOURS.unknown],
};

const CONFIG_ICONS: Readonly<Record<ConfigRow["icon"], Icon>> = {
  clean: ["check", COLOURS.alive],
  known: ["info"],
  error: ["error", "problemsErrorIcon.foreground"],
  warning: ["warning", "problemsWarningIcon.foreground"],
  file: ["file"],
  unchecked: ["question"],
};
