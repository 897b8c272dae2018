/** The demo: the side bar, the dashboard of two small datacenters, and beside it a config with a mistake. */
import * as vscode from "vscode";
import type { ClusterSpec, LintCommand, LintReply } from "../../engine/index.ts";
import { CLUSTER_COMMANDS, VIEWS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { toDiagnostic } from "../linting/inEditor.ts";
import { pathOf } from "../linting/linting.ts";
import { onCommand } from "../log.ts";
import type { Services } from "../services.ts";
import { Thread } from "../thread.ts";

/** Serf, because Consul would refuse the merge. Names and addresses are those of the configs in `extension/demo`. */
const DEMO: ClusterSpec = {
  name: "demo",
  product: "serf",
  datacenters: ["east", "west"].map((name) => ({ name, servers: 0, clients: 4 })),
  runs: "sockets",
  addressRange: "127.71.0.0/16",
  isEncrypted: false,
  label: "",
  seed: 1,
};
const MISTAKE = "serf-west.json";

export function registerDemo(services: Services, dashboards: Dashboards): void {
  const { clusters } = services;
  // `folder`: the workspace that `npm start` made of the demo's configs.
  onCommand(CLUSTER_COMMANDS.demo, async (folder?: unknown) => {
    const { executeCommand } = vscode.commands;
    await executeCommand(`${VIEWS.pools}.focus`);
    await clusters.delete(DEMO.name);
    const start = (runs: ClusterSpec["runs"]) =>
      clusters.start({ spec: { ...DEMO, runs }, scenario: undefined });
    // The demo of another window may have the addresses.
    const { firstPoolId = "" } = await start("sockets").catch(() => start("simulated"));
    const configs = folder instanceof vscode.Uri ? folder : await copyConfigs(services);
    const viewColumn = (await splitEditors()) ? vscode.ViewColumn.Two : vscode.ViewColumn.One;
    const place = { viewColumn, preserveFocus: true, preview: false };
    const { document } = await vscode.window.showTextDocument(vscode.Uri.joinPath(configs, MISTAKE), place);
    await executeCommand("workbench.action.focusFirstEditorGroup");
    await dashboards.open(firstPoolId, { page: "overview" });
    if (pathOf(document.uri) === undefined) lintWhileOpen(services, configs, document);
  });
}

/** The least width in pixels at which a config has room beside the dashboard. */
const WIDE = 760;

/** Makes a small second group, unless the window is too narrow for one. A layout that the user made stays. */
async function splitEditors(): Promise<boolean> {
  const { executeCommand } = vscode.commands;
  if (vscode.window.tabGroups.all.length > 1) return true;
  await executeCommand("vscode.setEditorLayout", {
    orientation: 0,
    groups: [{ size: 0.66 }, { size: 0.34 }],
  });
  const { groups } = await executeCommand<{ groups: { size: number }[] }>("vscode.getEditorLayout");
  const isWide = groups.reduce((sum, { size }) => sum + size, 0) >= WIDE;
  if (!isWide) await executeCommand("workbench.action.editorLayoutSingle");
  return isWide;
}

/** A new copy each time, so that the user can edit it. */
async function copyConfigs({ extension, storageUri }: Services): Promise<vscode.Uri> {
  // In a desktop window, the storage has a scheme of its own, but it is on disk too.
  const copy = vscode.Uri.file(vscode.Uri.joinPath(storageUri, "demo").fsPath);
  await vscode.workspace.fs.copy(vscode.Uri.joinPath(extension.extensionUri, "extension", "demo"), copy, {
    overwrite: true,
  });
  return copy;
}

let endLinting = (): void => undefined;

/** The window's linter reads only the workspace, so the copy gets one of its own. */
function lintWhileOpen({ linterPath }: Services, folder: vscode.Uri, document: vscode.TextDocument): void {
  endLinting();
  const diagnostics = vscode.languages.createDiagnosticCollection("lanekeeper-demo");
  const show = (reply: LintReply): void => {
    const found = reply.kind === "findings" ? reply.files.find(({ path }) => path === MISTAKE) : undefined;
    // Related places would be looked for in the workspace.
    if (found !== undefined)
      diagnostics.set(
        document.uri,
        found.findings.map((each) => toDiagnostic({ ...each, related: [] })),
      );
  };
  const linter = new Thread<LintCommand, LintReply>(linterPath, show, () => diagnostics.dispose());
  const roots = [{ folder: folder.fsPath, prefix: "" }];
  linter.send({ kind: "start", start: { roots, configFile: "", baseline: "", files: [], isTrusted: false } });
  const listening = vscode.Disposable.from(
    vscode.workspace.onDidChangeTextDocument((event) => {
      if (event.document === document)
        linter.send({ kind: "text", path: MISTAKE, text: document.getText(), version: document.version });
    }),
    vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
      if (
        closed.some(
          ({ input }) => input instanceof vscode.TabInputText && input.uri.path === document.uri.path,
        )
      )
        endLinting();
    }),
  );
  endLinting = () => {
    listening.dispose();
    void linter.kill();
  };
}
