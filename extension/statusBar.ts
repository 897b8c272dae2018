/**
 * The status bar item: the worst problem of the attached pools, or else how many members are alive, suspect
 * and failed.
 */
import * as vscode from "vscode";
import type { PoolStatus } from "../engine/index.ts";
import { t } from "../webview/l10n.ts";
import { PAGES } from "../webview/protocol.ts";
import { PAGE_TITLES, statusText } from "../webview/words.ts";
import { COMMANDS, RECORDING_COMMANDS, STATUS_MENU } from "./contributions.ts";
import type { Dashboards } from "./dashboard/dashboards.ts";
import { onCommand } from "./log.ts";
import { barAlarm, type BarAlarm } from "./mergeAlarm.ts";
import type { PoolStatuses } from "./pools/poolStatuses.ts";
import { detachPool, type Sessions } from "./pools/sessions.ts";
import { pickOne } from "./quickInput.ts";
import type { RunningRecordings } from "./recording/recordings.ts";
import { onSettingsChange, readSettings } from "./settings.ts";
import { stateCountsText } from "./trees/poolRows.ts";

export function registerStatusBar(statuses: PoolStatuses, recordings: RunningRecordings): vscode.Disposable {
  const item = vscode.window.createStatusBarItem("status", vscode.StatusBarAlignment.Left, 10);
  item.name = t`Lanekeeper Pools`;
  const show = (): void => showPools(item, statuses.list(), recordings);
  show();
  return vscode.Disposable.from(
    item,
    statuses.onChange(show),
    recordings.onChange(show),
    onSettingsChange(show),
  );
}

function showPools(
  item: vscode.StatusBarItem,
  pools: readonly PoolStatus[],
  recordings: RunningRecordings,
): void {
  const { statusBarShow, mergeNotices } = readSettings();
  if (statusBarShow === "never" || (statusBarShow === "whenActive" && pools.length === 0)) return item.hide();
  const real = pools.filter(({ isTest }) => !isTest);
  const alarm = barAlarm(real, mergeNotices !== "off");
  const isAllTest = pools.length > 0 && real.length === 0;
  // Leave out silent pools, whose counts may be stale.
  const counted = (isAllTest ? pools : real).filter(({ isSilent }) => !isSilent);
  if (alarm === undefined) item.text = `$(${isAllTest ? "beaker" : "broadcast"}) ${membersText(counted)}`;
  else item.text = `$(warning) ${alarm.text}`;
  item.backgroundColor =
    alarm?.isMerge === true ? new vscode.ThemeColor("statusBarItem.warningBackground") : undefined;
  setCommand(item, commandOf(alarm));
  const running = recordings.list();
  if (running.length > 0) item.text += ` · ${t`rec`}`;
  item.tooltip = pools.length === 0 ? t`No pool is observed` : tooltip(pools, running);
  item.accessibilityInformation = { label: ariaLabel(pools, alarm, running.length > 0) };
  item.show();
}

/**
 * VS Code gives a command with arguments a new id each time it is set, and a click on the old one is lost.
 */
export function setCommand(item: vscode.StatusBarItem, command: vscode.Command | string): void {
  if (JSON.stringify(item.command) !== JSON.stringify(command)) item.command = command;
}

/** An alarm leads to its pool, everything else to the menu. */
function commandOf(alarm: BarAlarm | undefined): vscode.Command | string {
  const [worst] = alarm?.pools ?? [];
  if (worst === undefined) return STATUS_MENU;
  const title = t`Open Dashboard`;
  return { command: COMMANDS.openDashboard, title, arguments: [{ poolId: worst.id, page: "overview" }] };
}

/** `412 · 3? · 1✕`: alive members, then suspected and failed ones if there are any. */
function membersText(pools: readonly PoolStatus[]): string {
  const count = (state: "alive" | "suspect" | "failed"): number =>
    pools.reduce((sum, pool) => sum + pool[state], 0);
  const [suspect, failed] = [count("suspect"), count("failed")];
  return [
    count("alive"),
    ...(suspect === 0 ? [] : [`${suspect}?`]),
    ...(failed === 0 ? [] : [`${failed}✕`]),
  ].join(" · ");
}

/** What a screen reader says, because the tooltip's table is hard to follow by ear. */
function ariaLabel(pools: readonly PoolStatus[], alarm: BarAlarm | undefined, isRecording: boolean): string {
  return [
    t`Lanekeeper Pools`,
    ...(alarm === undefined ? [] : [alarm.text]),
    ...(pools.length === 0
      ? [t`No pool is observed`]
      : pools.map((pool) => `${pool.name}, ${poolText(pool)}`)),
    ...(isRecording ? [t`recording`] : []),
  ].join(": ");
}

function poolText(pool: PoolStatus): string {
  const how = statusText(pool, Date.now());
  if (pool.answeredAtMs === 0) return how === "" ? t`no answer yet` : how;
  const members = t`${pool.alive} alive, ${pool.suspect} suspect, ${pool.failed} failed`;
  return how === "" ? members : `${how}; ${members}`;
}

/** A table of the pools. Their names are untrusted, so they are added as text, not as Markdown. */
function tooltip(
  pools: readonly PoolStatus[],
  running: ReturnType<RunningRecordings["list"]>,
): vscode.MarkdownString {
  const table = new vscode.MarkdownString(`| ${t`Pool`} | ${t`Members`} |\n|---|---|\n`);
  // Only this one command: a click on an alarm leads to its pool, so the menu needs another way in.
  table.isTrusted = { enabledCommands: [STATUS_MENU] };
  for (const pool of pools)
    table
      .appendMarkdown("| ")
      .appendText(pool.name)
      .appendMarkdown(" | ")
      .appendText(poolText(pool))
      .appendMarkdown(" |\n");
  for (const { session, request } of running)
    table.appendMarkdown("\n\n").appendText(t`Recording ${session.pool.name} to ${request.path}`);
  return table.appendMarkdown(`\n\n[${t`All actions`}](command:${STATUS_MENU})`);
}

interface Choice extends vscode.QuickPickItem {
  readonly take?: () => unknown;
}

/** The menu of the status bar: each pool's pages, recording it, and detaching from it. */
export function registerStatusMenu(
  sessions: Sessions,
  recordings: RunningRecordings,
  dashboards: Dashboards,
): void {
  onCommand(STATUS_MENU, async () => {
    const chosen = await pickOne(choices(sessions, recordings, dashboards), {
      placeHolder: t`What do you want to do?`,
    });
    await chosen?.take?.();
  });
}

function choices(sessions: Sessions, recordings: RunningRecordings, dashboards: Dashboards): Choice[] {
  const pools = sessions.list().flatMap(({ pool, view }): Choice[] => [
    { label: pool.name, kind: vscode.QuickPickItemKind.Separator },
    ...PAGES.map((page) => ({
      label: `$(dashboard) ${PAGE_TITLES[page]}`,
      description: page === "overview" && view !== undefined ? stateCountsText(view) : "",
      take: () => dashboards.open(pool.id, { page }),
    })),
    recordings.get(pool.id) === undefined
      ? {
          label: t`$(record) Record ${pool.name}…`,
          take: () => vscode.commands.executeCommand(RECORDING_COMMANDS.start, { poolId: pool.id }),
        }
      : {
          label: t`$(stop-circle) Stop Recording ${pool.name}`,
          take: () => vscode.commands.executeCommand(RECORDING_COMMANDS.stop, { poolId: pool.id }),
        },
    {
      label: t`$(debug-disconnect) Detach from ${pool.name}`,
      take: () => detachPool(sessions, pool.id),
    },
  ]);
  return [
    ...pools,
    { label: "", kind: vscode.QuickPickItemKind.Separator },
    {
      label: t`$(search) Find Member…`,
      take: () => vscode.commands.executeCommand(COMMANDS.findMember),
    },
    {
      label: t`$(eye) Observe Pool…`,
      take: () => vscode.commands.executeCommand(COMMANDS.observePool),
    },
  ];
}
