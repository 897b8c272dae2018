/** What the editor opens for a test cluster of real agents: a terminal, an agent's log, and Consul's UI. */
import { mkdir } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import * as vscode from "vscode";
import { quoteIfNeeded } from "../../engine/index.ts";
import { clusterCommand, entryAgent, type RealAgents } from "../../engine/view/pool/testClusterInfo.ts";
import { t } from "../../webview/l10n.ts";
import { chooseOne } from "../workbench/quickInput.ts";
import { readSettings } from "../workbench/settings.ts";
import { showInformation } from "../workbench/showMessage.ts";
import type { TestCluster } from "./testCluster.ts";
import { runningAgents } from "../../engine/view/testCluster/testCluster.ts";
import { loadTools } from "../tools.ts";

/** The printed commands are for these shells. */
const POSIX_SHELL = /\/(?:ba|da|k|z)?sh$/;

/** Opens a terminal in which `consul` and `lanekeeper` reach this cluster. `program` is the command line's script. */
export async function openTerminal(cluster: TestCluster, program: string): Promise<void> {
  const setup = await writeSetup(cluster, program);
  const terminal = vscode.window.createTerminal({
    name: t`Test cluster ${cluster.name}`,
    iconPath: new vscode.ThemeIcon("beaker"),
    // A restored terminal would keep this name, but have the variables of the user's own cluster.
    isTransient: true,
    ...(!POSIX_SHELL.test(vscode.env.shell) && { shellPath: "/bin/sh" }),
    env: { CONSUL_HTTP_ADDR: entryAgent(agentsOf(cluster)).url },
  });

  // This runs after the shell's startup files, which may set the variables of the user's own cluster.
  // Stays English: it is a command.
  terminal.sendText(`. ${quoteIfNeeded(setup)} && consul members`);
  terminal.show();
}

/** Writes the script that a terminal begins with. It also provides the programs, which may not be in the user's PATH. */
async function writeSetup(cluster: TestCluster, program: string): Promise<string> {
  const { writePrivateFile } = await loadTools();
  const { folder } = agentsOf(cluster);
  const bin = path.join(folder, "bin");
  const addProgram = (name: string, command: readonly string[]) =>
    writePrivateFile(
      path.join(bin, name),
      `#!/bin/sh\nexec ${command.map(quoteIfNeeded).join(" ")} "$@"\n`,
      0o700,
    );

  await mkdir(bin, { recursive: true });
  addProgram("lanekeeper", [
    "env",
    "ELECTRON_RUN_AS_NODE=1",
    `TMPDIR=${tmpdir()}`,
    process.execPath,
    program,
  ]);
  const { consulPath = "" } = readSettings();
  if (path.isAbsolute(consulPath)) addProgram("consul", [consulPath]);

  const setup = path.join(folder, "env.sh");
  writePrivateFile(
    setup,
    `export PATH=${quoteIfNeeded(bin)}:"$PATH"\neval "$(${clusterCommand(cluster, "env")})"\n`,
  );
  return setup;
}

/** Without a member's name, it asks for one. */
export async function openLog(cluster: TestCluster, member?: string): Promise<void> {
  const { agents } = agentsOf(cluster);
  const agent =
    agents.find(({ name }) => name === member) ??
    (await chooseOne(agents, t`Which agent's log?`, ({ name }) => ({ label: name })));
  if (agent === undefined) return;

  const log = await vscode.workspace.openTextDocument(agent.logFile);
  await vscode.window.showTextDocument(log, { selection: log.lineAt(log.lineCount - 1).range });
}

export async function openConsulUi({ status }: TestCluster): Promise<void> {
  const running = status && runningAgents(status);
  if (running === undefined) throw new Error(t`No agent is running. Undo a fault first.`);

  const address = `${entryAgent(running).url}/ui/`;
  const uri = vscode.Uri.parse(address);
  if ((await vscode.env.asExternalUri(uri)).path === uri.path) return void vscode.env.openExternal(uri);

  // code-server would open it below /proxy/PORT, where the UI finds neither its files nor its API.
  const text = t`Consul's UI can't load through this editor's proxy. Open ${address} in a browser on the machine that runs the agents.`;
  if ((await showInformation(text, t`Copy Address`)) !== undefined)
    await vscode.env.clipboard.writeText(address);
}

function agentsOf({ status, name, isRunning }: TestCluster): RealAgents {
  if (!isRunning || status?.real === undefined)
    throw new Error(t`The test cluster ${name} runs no real agents.`);
  return status.real;
}
