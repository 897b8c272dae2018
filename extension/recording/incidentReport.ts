/** The command *Save Incident Report…*: a folder with the cluster's report and timeline, a recording, and after a merge its picture. */
import path from "node:path";
import * as vscode from "vscode";
import { joinHistories, type RecordingEntry } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { RECORDING_COMMANDS } from "../contributions.ts";
import { writeInFolder } from "../workbench/documents.ts";
import { onCommand } from "../workbench/log.ts";
import { chooseCluster, noPool, type PoolArgument } from "../pools/poolPick.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import { pickOne, withProgress } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../workbench/settings.ts";
import { loadTools } from "../tools.ts";
import { nameAtMoment } from "./recording.ts";
import { recordingFolder } from "./recordingCommands.ts";

const SUMMARY = "incident.md";

export function registerIncidentReport(services: Services): void {
  const { sessions } = services;
  onCommand(RECORDING_COMMANDS.report, async (about?: PoolArgument) => {
    const pools = sessions.list().map(({ pool }) => pool);
    const poolId = about?.poolId ?? (await chooseCluster(services, pools, undefined))?.id;
    if (poolId === undefined) return;
    const session = sessions.get(poolId);
    if (session === undefined) throw noPool();

    const stamp = new Date().toISOString().slice(0, 19).replace(/[-:]/g, "").replace("T", "-");
    const folder = vscode.Uri.file(
      path.join(recordingFolder(readSettings().recording.directory), `incident-${stamp}`),
    );
    const isRedacted = await askRedaction(folder);
    if (isRedacted === undefined) return;

    await withProgress(t`Writing the incident report`, () => save(services, session, folder, isRedacted));
  });
}

async function save(
  services: Services,
  session: PoolSession,
  folder: vscode.Uri,
  isRedacted: boolean,
): Promise<void> {
  const { remediations } = services;
  const poolId = session.pool.id;
  const fromMs = session.observation.sinceMs ?? 0;
  const { report, recording, redactor } = await replay(historyOf(services, session), fromMs, isRedacted);

  const { runbooks, joinLines } = await remediations.of(poolId);
  const name = nameAtMoment(report.incident?.view.atMs ?? session.view?.atMs ?? 0);
  const [merge, ...others] = report.files(
    { runbook: runbooks[0], lines: joinLines?.lines ?? [], isRedacted },
    name,
  );
  const { clusterSummary } = await loadTools();
  const text = [clusterSummary(stateOf(services, poolId), redactor), merge?.text ?? ""].join("\n");

  await writeInFolder(folder, [{ name: SUMMARY, text }, ...others, { name, text: recording }]);
  await vscode.commands.executeCommand("markdown.showPreview", vscode.Uri.joinPath(folder, SUMMARY));
}

/** The histories of the cluster's pools, in the order of time. What couldn't be read is known only for the present. */
function historyOf({ histories, statuses }: Services, session: PoolSession): RecordingEntry[] {
  const cluster = statuses.clusterOf(session.pool.id);
  if (cluster === undefined) throw noPool();

  const others = [cluster.main, ...cluster.parts].filter((each) => each !== session);
  return joinHistories(
    [session, ...others].map((each) => histories.entries(each)),
    { ...cluster, log: statuses.logOf(session.pool.id) },
  );
}

function stateOf({ statuses }: Services, poolId: string) {
  const cluster = statuses.clusterOf(poolId);
  if (cluster === undefined) throw noPool();

  const { whole, report } = cluster;
  return {
    atMs: Date.now(),
    views: whole?.pools.map(({ view }) => view) ?? [],
    report,
    log: statuses.logOf(poolId),
  };
}

async function askRedaction(folder: vscode.Uri): Promise<boolean | undefined> {
  const items = [
    {
      label: t`With real names`,
      detail: t`Contains the names, addresses, and tags of all members.`,
      isRedacted: false,
    },
    {
      label: t`Redacted`,
      detail: t`Contains pseudonyms instead, and no file names.`,
      isRedacted: true,
    },
  ];
  const title = t`Save Incident Report`;
  return (await pickOne(items, { title, placeHolder: t`Creates ${folder.fsPath}` }))?.isRedacted;
}

async function replay(entries: readonly RecordingEntry[], fromMs: number, isRedacted: boolean) {
  const { IncidentReport, RECORDING_LENGTH_MAX, RecordingWriter, Redactor } = await loadTools();
  // One salt, so that summary and recording have the same pseudonyms.
  const salt = crypto.getRandomValues(new Uint8Array(32));
  const [redactor, forReport] = isRedacted ? [new Redactor(salt), new Redactor(salt)] : [];
  const lines: string[] = [];
  const options = { tool: "lanekeeper", startedAtMs: fromMs, redactor, lengthMax: RECORDING_LENGTH_MAX / 2 };
  const writer = new RecordingWriter((line) => lines.push(line), options);
  const report = new IncidentReport(fromMs);
  for (const entry of entries) {
    writer.handle(entry);
    if (entry.kind !== "cluster" && entry.kind !== "journal" && entry.pool === undefined)
      report.handle(forReport?.entry(entry) ?? entry);
    // Hours of a large pool take seconds, and other extensions share this thread.
    await new Promise((resolve) => setImmediate(resolve));
  }
  // Stays English, because it is written to the file.
  writer.end("incident report");
  return { report, redactor: forReport, recording: `${lines.join("\n")}\n` };
}
