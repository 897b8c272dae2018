/** The commands of recordings, and the message when a recording has ended. */
import { homedir } from "node:os";
import path from "node:path";
import * as vscode from "vscode";
import { isTest, sizeText } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { RECORDING_COMMANDS, RECORDING_EDITOR } from "../contributions.ts";
import { onCommand, type Log } from "../workbench/log.ts";
import { choosePool } from "../pools/poolPick.ts";
import { askInNotification } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../workbench/settings.ts";
import { showError, showInformation } from "../workbench/showMessage.ts";
import type { TreeRow } from "../trees/treeRow.ts";
import type { RecordingEnd, SessionRecording, StartThread } from "./recording.ts";
import type { OpenRecordings, RunningRecordings } from "./recordings.ts";

const EXTENSION = "lkrec";

export function registerRecordingCommands(services: Services): void {
  const { recordings, log } = services;
  const { running, open, startThread } = recordings;
  onCommand(RECORDING_COMMANDS.start, (row?: TreeRow) => start(services, row));
  onCommand(RECORDING_COMMANDS.stop, (row?: TreeRow) => stop(running, row));
  onCommand(RECORDING_COMMANDS.open, async (what?: TreeRow | vscode.Uri) => {
    const uri = uriOf(open, what) ?? (await pickFile());
    if (uri !== undefined) await show(uri);
  });
  onCommand(RECORDING_COMMANDS.redact, async (what?: TreeRow | vscode.Uri) => {
    const uri = uriOf(open, what) ?? activeRecording() ?? (await pickFile());
    if (uri !== undefined) await saveRedacted(startThread, uri);
  });
  // Only a command starts a recording, and the listener ends with `running`.
  running.onEnd(({ recording, end }) => void reportEnd(log, recording, end));
}

async function start(
  { sessions, statuses, recordings, log }: Services,
  row: TreeRow | undefined,
): Promise<void> {
  const { running } = recordings;
  // A recording holds all pools of a cluster, and goes by the main one.
  const mainOf = (poolId = ""): string => statuses.clusterOf(poolId)?.main.pool.id ?? poolId;
  const pools = sessions
    .list()
    .map(({ pool }) => pool)
    .filter(({ id }) => mainOf(id) === id);
  const free = pools.filter(({ id }) => running.get(id) === undefined);
  if (pools.length > 0 && free.length === 0)
    throw new Error(t`All observed pools are already being recorded.`);

  const pool = await choosePool(
    free,
    row?.poolId === undefined ? row : { ...row, poolId: mainOf(row.poolId) },
    mainOf(sessions.inFront),
  );
  const session = pool === undefined ? undefined : sessions.get(pool.id);
  if (row !== undefined && pool === undefined)
    throw new Error(t`This pool is already being recorded, or isn't being observed.`);
  if (pool === undefined || session === undefined) return;
  if (session.view === undefined) throw new Error(t`This pool has not answered yet.`);

  const { recording } = readSettings();
  const { directory, lengthMax, durationMsMax } = recording;
  // A test cluster's names are made up, so there is nothing to redact.
  const isRedacted = recording.isRedacted && !isTest(session.view);
  const uri = await vscode.window.showSaveDialog({
    title: isRedacted
      ? t`Record ${pool.name}, names and addresses redacted`
      : t`Record ${pool.name}, names and addresses as they are`,
    defaultUri: vscode.Uri.file(path.join(recordingFolder(directory), fileName(pool.name, new Date()))),
    filters: { [t`Recordings of Lanekeeper`]: [EXTENSION] },
  });
  if (uri === undefined) return;
  if (uri.scheme !== "file")
    throw new Error(t`Recordings can be saved only on a disk of this machine, not to ${`${uri.scheme}:`}.`);

  const request = { path: uri.fsPath, isRedacted, startedAtMs: Date.now(), lengthMax, durationMsMax };
  running.start(session, request);
  log.info(`Recording ${pool.name} to ${uri.fsPath} (${isRedacted ? "redacted" : "not redacted"})`);
}

async function stop(running: RunningRecordings, row: TreeRow | undefined): Promise<void> {
  const all = running.list();
  if (all.length === 0) throw new Error(t`Nothing is being recorded.`);
  const pool = await choosePool(
    all.map(({ session }) => session.pool),
    row,
  );
  if (pool !== undefined) await running.get(pool.id)?.stop("stopped");
}

/** Tells the user where the recording is, or why it stopped and what to do. */
async function reportEnd(log: Log, { request, session }: SessionRecording, end: RecordingEnd): Promise<void> {
  const look = t`Open Recording`;
  const buttons = end.length > 0 ? [look] : [];
  const { name } = session.pool;
  if (end.problem === undefined) {
    const redacted = request.isRedacted ? t`redacted` : t`not redacted`;
    const text = t`${name} was recorded to ${request.path} (${sizeText(end.length)}, ${redacted}).`;
    log.info(text);
    if ((await showInformation(text, ...buttons)) === look) await show(vscode.Uri.file(request.path));
    return;
  }
  log.error(`Recording ${name}: ${end.problem}`);
  const advice = t`To continue, start a new recording in another folder or with another name.`;
  const text = t`The recording of ${name} has stopped. ${end.problem} ${advice}`;
  if ((await showError(text, ...buttons)) === look) await show(vscode.Uri.file(request.path));
}

async function saveRedacted(startThread: StartThread, from: vscode.Uri): Promise<void> {
  if (from.scheme !== "file") throw new Error(t`Only a recording on this machine's disk can be copied.`);
  const to = await vscode.window.showSaveDialog({
    title: t`Save a copy without names`,
    defaultUri: vscode.Uri.file(`${from.fsPath.replace(/\.lkrec$/, "")}.redacted.${EXTENSION}`),
    filters: { [t`Recordings of Lanekeeper`]: [EXTENSION] },
  });
  if (to === undefined) return;
  const title = t`Copying ${path.basename(from.fsPath)} without names`;
  const location = vscode.ProgressLocation.Window;
  const report = await vscode.window.withProgress({ location, title }, () =>
    copyRedacted(startThread, from.fsPath, to.fsPath),
  );
  const text = t`Saved ${to.fsPath}, with pseudonyms for names, addresses, and tags. ${report}`;
  if (await askInNotification(text.trim(), t`Open Recording`)) await show(to);
}

/** Returns what was wrong with the original, or "". */
function copyRedacted(startThread: StartThread, from: string, to: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const thread = startThread((reply) => {
      thread.end();
      if (reply.kind === "copied") resolve(reply.report ?? "");
      else reject(new Error(reply.kind === "failed" ? reply.message : reply.kind));
    });
    thread.send({ kind: "redact", from, to });
  });
}

/** The file of a tree's row, or the one that was clicked in the explorer. */
function uriOf(open: OpenRecordings, what: TreeRow | vscode.Uri | undefined): vscode.Uri | undefined {
  if (what instanceof vscode.Uri || what === undefined) return what;
  const recording = open.get(what.poolId);
  return recording === undefined ? undefined : vscode.Uri.file(recording.path);
}

function activeRecording(): vscode.Uri | undefined {
  const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
  return input instanceof vscode.TabInputCustom && input.viewType === RECORDING_EDITOR
    ? input.uri
    : undefined;
}

async function pickFile(): Promise<vscode.Uri | undefined> {
  const filters = { [t`Recordings of Lanekeeper`]: [EXTENSION] };
  return (await vscode.window.showOpenDialog({ filters, openLabel: t`Open Recording` }))?.[0];
}

async function show(uri: vscode.Uri): Promise<void> {
  await vscode.commands.executeCommand("vscode.openWith", uri, RECORDING_EDITOR);
}

/** The setting may be absolute, below the home folder, or below the first folder of the workspace. */
export function recordingFolder(directory: string): string {
  const base = vscode.workspace.workspaceFolders?.[0]?.uri.fsPath ?? homedir();
  return directory.startsWith("~") ? path.join(homedir(), directory.slice(1)) : path.resolve(base, directory);
}

function fileName(pool: string, now: Date): string {
  const stamp = now.toISOString().slice(0, 16).replace(/[-:]/g, "").replace("T", "-");
  return `${pool.replace(/[^\p{L}\p{N}.-]+/gu, "-")}-${stamp}.${EXTENSION}`;
}
