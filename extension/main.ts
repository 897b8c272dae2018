/** The extension's entry point: creates the services, then registers the views and commands. */
// Must be the first import: other modules have translated constants.
import "./workbench/l10n.ts";
import * as vscode from "vscode";
import { createApi, registerAssistant } from "./api.ts";
import { CLUSTER_COMMANDS } from "./contributions.ts";
import { Dashboards } from "./dashboard/dashboards.ts";
import { registerExplain } from "./help/explain.ts";
import { registerLinting } from "./linting/registerLinting.ts";
import { registerCommands } from "./workbench/log.ts";
import { registerNotices } from "./status/notifications.ts";
import { registerLastSession } from "./pools/lastSession.ts";
import { followEntries } from "./pools/observeNamed.ts";
import { registerRecordingEditor } from "./recording/recordings.ts";
import { registerLinks } from "./registerLinks.ts";
import { createServices } from "./services.ts";
import { registerStatusBar } from "./status/statusBar.ts";
import { agentConfigsView, poolsView } from "./trees/views.ts";
import type { LanekeeperApi } from "./types.d.ts";
import { registerRuleLenses } from "./unmix/ruleSets.ts";
import { registerRunbookNotices } from "./unmix/runbookNotices.ts";

/** Shuts everything down. VS Code waits a few seconds for `deactivate`, so members can leave their pools. */
let leaveAll: () => Promise<void> = () => Promise.resolve();

const commands = () => import("./commands.ts");

export function activate(context: vscode.ExtensionContext): LanekeeperApi {
  const services = createServices(context);
  const { sessions, recordings, clusters, log } = services;
  const dashboards = new Dashboards(services, commands);
  const tree = poolsView(services);
  sessions.onEntriesRead = () => followEntries(services, dashboards);

  context.subscriptions.push(
    ...registerCommands(log, async () => (await commands()).addCommands(services, dashboards, tree)),
    dashboards,
    tree,
    agentConfigsView(services),
    registerLinting(services),
    registerRecordingEditor(recordings.open, (id, panel) => dashboards.fill(id, panel)),
    registerStatusBar(services),
    registerNotices(services, dashboards),
    registerRunbookNotices(services, dashboards),
    registerRuleLenses(services.ruleSets),
    registerLastSession(services),
    registerExplain(services.reports),
    registerLinks(services, dashboards),
    registerAssistant(services),
  );

  if (vscode.workspace.getWorkspaceFolder(services.demoFolder) !== undefined)
    void vscode.commands.executeCommand(CLUSTER_COMMANDS.demo);

  leaveAll = async () => {
    // The journal gets what was read in the last moment.
    services.statuses.renew();
    await Promise.all([recordings.running.stopAll(), sessions.detachAll(), clusters.stopAll()]);
  };
  return createApi(services);
}

export function deactivate(): Promise<void> {
  return leaveAll();
}
