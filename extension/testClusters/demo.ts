/** *Open Demo*: a window with the demo's configs, its test cluster, and the wrong config beside the dashboard. */
import * as vscode from "vscode";
import { SERF_CLUSTER, type ClusterSpec } from "../../engine/index.ts";
import { CLUSTER_COMMANDS, VIEWS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { onCommand } from "../workbench/log.ts";
import type { Services } from "../services.ts";
import { deleteCluster } from "./clusterCommands.ts";
import { DemoGuide, EAST } from "./demoGuide.ts";
import { DEMO_NAME } from "./testCluster.ts";

/** Names and addresses are those of the configs in `extension/demo`. Its time is simulated, so waits can be sped up. */
const DEMO: ClusterSpec = {
  name: DEMO_NAME,
  product: "consul",
  datacenters: [...["east", "west"].map((name) => ({ name, servers: 3, clients: 3 })), SERF_CLUSTER],
  runs: "simulated",
  addressRange: "127.71.0.0/16",
  isEncrypted: false,
  label: "",
  seed: 1,
  hidesAccusers: true,
};
const CONFIG = "serf-cache.json";
/** The widths needed for the config's longest line and for the picture, px. */
const CONFIG_PX = 250;
const PICTURE_PX = 670;

const { executeCommand } = vscode.commands;

export function registerDemo(services: Services, dashboards: Dashboards): void {
  const { extension, demoFolder } = services;
  const shipped = vscode.Uri.joinPath(extension.extensionUri, "extension", "demo");
  let guide: DemoGuide | undefined;

  onCommand(CLUSTER_COMMANDS.demo, async () => {
    // The linter reads only the workspace, so the demo needs a window of its own.
    if (vscode.workspace.getWorkspaceFolder(demoFolder) === undefined) {
      await vscode.workspace.fs.copy(shipped, demoFolder, { overwrite: true });
      const forceNewWindow = vscode.workspace.workspaceFolders !== undefined;
      return executeCommand("vscode.openFolder", demoFolder, { forceNewWindow });
    }

    guide?.dispose();
    await deleteCluster(services, DEMO_NAME);
    await services.clusters.start({ spec: DEMO, scenario: undefined });

    const config = await vscode.workspace.openTextDocument(vscode.Uri.joinPath(demoFolder, CONFIG));
    const original = await vscode.workspace.fs.readFile(vscode.Uri.joinPath(shipped, CONFIG));
    guide = new DemoGuide(services, dashboards, config, new TextDecoder().decode(original));
    await guide.restoreConfig();
    await executeCommand(`${VIEWS.pools}.focus`);
    await splitEditors();
    await vscode.window.showTextDocument(config, { viewColumn: vscode.ViewColumn.Two, preview: false });
    await executeCommand("workbench.action.focusFirstEditorGroup");
    return dashboards.open(EAST, { page: "overview" });
  });
}

/** Makes a narrow second group for the config. The side bar gives way if the picture needs its room. */
async function splitEditors(): Promise<void> {
  const split = (sizes: readonly number[]) =>
    executeCommand("vscode.setEditorLayout", { orientation: 0, groups: sizes.map((size) => ({ size })) });
  const widthPx = async (): Promise<number> => {
    const { groups } = await executeCommand<{ groups: { size: number }[] }>("vscode.getEditorLayout");
    return groups.reduce((sum, { size }) => sum + size, 0);
  };
  // VS Code opens its chat there in each new workspace.
  await executeCommand("workbench.action.closeAuxiliaryBar");
  await split([1, 1]);
  if ((await widthPx()) < PICTURE_PX + CONFIG_PX) await executeCommand("workbench.action.closeSidebar");
  await split([Math.max(CONFIG_PX, (await widthPx()) - CONFIG_PX), CONFIG_PX]);
}
