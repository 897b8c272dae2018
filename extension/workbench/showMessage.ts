/** VS Code's notifications, made safe for texts that name members: a link in a name could run a command. */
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

/** Notifications render `[text](command:…)` as a link. */
export function withoutLinks(text: string): string {
  return text.replaceAll("](", "] (");
}
