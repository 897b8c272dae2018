/** Finds the `consul` that a test cluster of real agents runs, or lets the user choose it. */
import * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { CHOOSE_CONSUL, SETTINGS } from "../contributions.ts";
import { NeedsFirst } from "../workbench/log.ts";
import { readSettings } from "../workbench/settings.ts";
import { loadTools } from "../tools.ts";
import type { ClusterStart } from "./testCluster.ts";

export async function hasConsul(): Promise<boolean> {
  const { findConsul } = await loadTools();
  return (await findConsul(readSettings().consulPath)).ok;
}

/** Throws unless `program` is Consul. The message's button lets the user choose another, and then goes on with `start`. */
export async function requireConsul(program: string | undefined, start: ClusterStart): Promise<void> {
  const { findConsul } = await loadTools();
  const found = await findConsul(program);
  if (found.ok) return;

  const text = t`Real Consul can't start: ${found.error.replaceAll("`", "")}.`;
  if (process.platform === "win32") throw new Error(text);
  throw new NeedsFirst(text, t`Choose the Program…`, CHOOSE_CONSUL, [start]);
}

/** Stores the choice in the user's settings. Returns false if they cancelled. */
export async function chooseConsul(start: ClusterStart): Promise<boolean> {
  const [file] = (await vscode.window.showOpenDialog({ title: t`Choose the consul program` })) ?? [];
  if (file === undefined) return false;

  await requireConsul(file.fsPath, start);
  const settings = vscode.workspace.getConfiguration("lanekeeper");
  await settings.update(SETTINGS.consulPath, file.fsPath, vscode.ConfigurationTarget.Global);
  return true;
}
