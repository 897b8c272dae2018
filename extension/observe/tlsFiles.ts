/** The dialogs in which the user chooses certificates. Each returns undefined if it was canceled. */
import * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import type { KnownTls } from "../pools/pool.ts";

export async function chooseCa(): Promise<KnownTls | undefined> {
  const caFile = await chooseFile(t`CA of the agent's certificate`);
  return caFile === undefined ? undefined : { caFile };
}

export async function chooseClientCertificate(): Promise<KnownTls | undefined> {
  const clientCertFile = await chooseFile(t`Client certificate`);
  if (clientCertFile === undefined) return undefined;

  const clientKeyFile = await chooseFile(t`Key of the client certificate`);
  return clientKeyFile === undefined ? undefined : { clientCertFile, clientKeyFile };
}

export function serverNameProblem(name: string): string | undefined {
  return /\s/.test(name.trim()) ? t`Invalid name. Remove the spaces.` : undefined;
}

async function chooseFile(title: string): Promise<string | undefined> {
  const chosen = await vscode.window.showOpenDialog({ title, openLabel: t`Use This File` });
  return chosen?.[0]?.fsPath;
}
