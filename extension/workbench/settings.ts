/**
 * Reads the user's `lanekeeper.*` settings into typed objects, with defaults filled in and units converted (for
 * example, minutes to ms). A number that is out of bounds is clamped. Reading is cheap, so call `readSettings` or
 * `readLintSettings` at each use instead of keeping the result. The keys are in `../contributions.ts`.
 */
import * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { SETTINGS } from "../contributions.ts";
import { NeedsFirst } from "./log.ts";

export function readSettings() {
  const section = vscode.workspace.getConfiguration("lanekeeper");
  const bindIp = section.get(SETTINGS.bindAddress, "").trim();
  return {
    intervalMs: Math.max(1_000, section.get(SETTINGS.observeInterval, 5_000)),
    ...(bindIp === "" ? {} : { bindIp }),
    membersMax: wholeNumber(section.get(SETTINGS.maxMembers, 20_000), 100, 200_000),
    historyBytesMax: 1_048_576 * wholeNumber(section.get(SETTINGS.observeHistory, 64), 4, 1_024),
    onStartup: section.get<"never" | "ask" | "lastSession">(SETTINGS.onStartup, "lastSession"),
    asksServers: section.get<boolean>(SETTINGS.askServers, true),
    allowsMember: section.get<boolean>(SETTINGS.allowMember, true),
    mergeNotices: section.get<"notify" | "badge" | "off">(SETTINGS.mergeNotices, "notify"),
    statusBarShow: section.get<"whenActive" | "always" | "never">(SETTINGS.statusBarShow, "whenActive"),
    defaultFirewallFormat: section.get(SETTINGS.firewallDefaultFormat, "nftables"),
    confirmWithinSeconds: wholeNumber(section.get(SETTINGS.firewallConfirmWithin, 60), 0, 86_400),
    includeServerRpc: section.get<boolean>(SETTINGS.firewallIncludeServerRpc, false),
    leaveBatchSize: wholeNumber(section.get(SETTINGS.forceLeaveBatchSize, 5), 1, 100),
    leavePauseSeconds: wholeNumber(section.get(SETTINGS.forceLeavePause, 10), 0, 3_600),
    isTraced: section.get<string>(SETTINGS.trace, "off") === "messages",
    consulPath: section.get<string>(SETTINGS.consulPath) || undefined,
    testClusterRange: section.get(SETTINGS.testClusterRange, "127.77.0.0/16"),
    recording: {
      directory: section.get(SETTINGS.recordingDirectory, "").trim(),
      isRedacted: section.get<boolean>(SETTINGS.recordingRedact, true),
      lengthMax: 1_048_576 * wholeNumber(section.get(SETTINGS.recordingSize, 512), 1, 512),
      durationMsMax: 60_000 * wholeNumber(section.get(SETTINGS.recordingTime, 1_440), 1, 10_080),
    },
  };
}

function wholeNumber(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, Math.round(value) || min));
}

/** Calls the listener after a setting changed. */
export function onSettingsChange(listener: () => void): vscode.Disposable {
  return vscode.workspace.onDidChangeConfiguration((event) => {
    if (event.affectsConfiguration("lanekeeper")) listener();
  });
}

export function readLintSettings() {
  const section = vscode.workspace.getConfiguration("lanekeeper");
  return {
    enable: section.get<boolean>(SETTINGS.lintEnable, true),
    run: section.get<"onType" | "onSave">(SETTINGS.lintRun, "onType"),
    files: section.get<readonly string[]>(SETTINGS.lintFiles, []),
    configFile: section.get(SETTINGS.lintConfigFile, "lanekeeper.yaml"),
    baseline: section.get(SETTINGS.lintBaseline, ""),
    livePool: section.get<"off" | "attached">(SETTINGS.lintLivePool, "off"),
    codeLens: section.get<boolean>(SETTINGS.lintCodeLens, true),
    hovers: section.get<boolean>(SETTINGS.lintHovers, true),
  };
}

/** The error for a lint command to throw while linting is disabled. The user gets a button that opens the setting. */
export function lintingIsOff(): NeedsFirst {
  return new NeedsFirst(t`Linting is off.`, t`Open Setting`, "workbench.action.openSettings", [
    `lanekeeper.${SETTINGS.lintEnable}`,
  ]);
}
