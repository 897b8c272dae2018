/**
 * Lanekeeper's item in VS Code's status bar. It names the worst problem of all observed pools, such as "Quorum lost
 * in fra", and a click opens that pool's dashboard. The tooltip has a line for each cluster and each pool that is being
 * recorded to a file. `statusSummary.ts` chooses the text; this file adds the icon, the colour and the tooltip.
 */
import * as vscode from "vscode";
import { compareNames, statusText, type PoolStatus } from "../../engine/index.ts";
import { hasProblem, type Tone } from "../../engine/view/report/report.ts";
import { t } from "../../webview/l10n.ts";
import { COMMANDS, STATUS_CLICK } from "../contributions.ts";
import { onCommand } from "../workbench/log.ts";
import type { Services } from "../services.ts";
import { onSettingsChange, readSettings } from "../workbench/settings.ts";
import { barSummary } from "./statusSummary.ts";

/** The icon and background for each tone, which is a class of severity. VS Code allows only these two backgrounds. */
const LOOKS: Readonly<Record<Tone, { icon: string; background?: "error" | "warning" }>> = {
  merge: { icon: "warning", background: "warning" },
  outage: { icon: "error", background: "error" },
  silent: { icon: "warning" },
  trouble: { icon: "warning", background: "warning" },
  recovering: { icon: "sync" },
  doubt: { icon: "question" },
  known: { icon: "info" },
  well: { icon: "broadcast" },
};

export function registerStatusBar({ sessions, statuses, recordings }: Services): vscode.Disposable {
  const item = vscode.window.createStatusBarItem("status", vscode.StatusBarAlignment.Left, 10);
  item.name = t`Lanekeeper Pools`;
  item.command = STATUS_CLICK;

  let poolId: string | undefined;
  onCommand(STATUS_CLICK, () =>
    sessions.list().length === 0
      ? vscode.commands.executeCommand(COMMANDS.observePool)
      : vscode.commands.executeCommand(COMMANDS.openDashboard, { poolId, page: "overview" }),
  );

  const show = (): void => {
    const { statusBarShow, mergeNotices } = readSettings();
    // A cluster can consist of several pools. Keep only its main pool, whose status covers the whole cluster.
    const pools = statuses.list().filter(({ partOf }) => partOf === undefined);
    // Test clusters count only while no real pool is observed.
    const real = pools.filter(({ isTest }) => !isTest);
    const isAllTest = pools.length > 0 && real.length === 0;
    const summary = barSummary(isAllTest ? pools : real, mergeNotices !== "off");
    poolId = summary.poolId;

    if (statusBarShow === "never" || (statusBarShow === "whenActive" && pools.length === 0))
      return item.hide();

    const running = recordings.running.list();
    const text = running.length === 0 ? summary.text : `${summary.text} · ${t`recording`}`;
    const { icon, background } = LOOKS[summary.tone];
    item.text = `$(${isAllTest ? "beaker" : icon}) ${text}`;
    item.backgroundColor = background && new vscode.ThemeColor(`statusBarItem.${background}Background`);
    item.tooltip = [
      ...pools.toSorted((a, b) => compareNames(a.name, b.name)).map(poolText),
      ...running.map(({ session, request }) => t`Recording ${session.pool.name} to ${request.path}`),
    ].join("\n");
    item.accessibilityInformation = { label: `${t`Lanekeeper Pools`}: ${text}` };
    item.show();
  };

  show();
  return vscode.Disposable.from(
    item,
    statuses.onChange(show),
    recordings.running.onChange(show),
    onSettingsChange(show),
  );
}

/**
 * A line of the tooltip. The member counts are left out while the pool doesn't answer, since they would be out of
 * date.
 */
function poolText(pool: PoolStatus): string {
  const isCurrent = pool.answeredAtMs > 0 && !hasProblem(pool, "silent");
  const { alive, suspect, failed } = pool;
  const counts =
    suspect === undefined
      ? t`${alive} alive, ${failed} failed`
      : t`${alive} alive, ${suspect} suspect, ${failed} failed`;
  const members = isCurrent ? counts : "";
  return `${pool.name}: ${[statusText(pool), members].filter((part) => part !== "").join("; ")}`;
}

/**
 * Sets the command only if it changed. VS Code gives a command with arguments a new id each time it is set, and a click
 * on the old id is lost.
 */
export function setCommand(item: vscode.StatusBarItem, command: vscode.Command | string): void {
  if (JSON.stringify(item.command) !== JSON.stringify(command)) item.command = command;
}
