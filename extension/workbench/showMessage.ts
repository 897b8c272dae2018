/**
 * Shows VS Code notifications with Markdown links disabled. Messages often quote member names, which come from the
 * network, and a member named `[click](command:…)` would otherwise appear as a link that runs a command.
 */
import * as vscode from "vscode";

type Choice = Thenable<string | undefined>;

export function showInformation(text: string, ...buttons: string[]): Choice {
  return vscode.window.showInformationMessage(withoutLinks(text), ...buttons);
}

export function showWarning(text: string, ...buttons: string[]): Choice {
  return vscode.window.showWarningMessage(withoutLinks(text), ...buttons);
}

export function showError(text: string, ...buttons: string[]): Choice {
  return vscode.window.showErrorMessage(withoutLinks(text), ...buttons);
}

/**
 * Breaks up Markdown links by inserting a space: `[text](command:…)` becomes `[text] (command:…)`, which is plain
 * text.
 */
export function withoutLinks(text: string): string {
  return text.replaceAll("](", "] (");
}
