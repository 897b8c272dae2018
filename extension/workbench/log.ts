/**
 * Registers the extension's commands and reports their failures. A feature sets its handler with `onCommand`, and
 * simply throws if something goes wrong: the user sees the message in a notification, and the stack goes to the log,
 * which is the *Lanekeeper* output channel. Gossip keys are never logged.
 */
import * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { ALL_COMMANDS } from "../contributions.ts";
import { showError, showInformation } from "./showMessage.ts";

export type Log = vscode.LogOutputChannel;

/**
 * Thrown by a command that needs another step first. The user sees a button for that step, not an error: for example,
 * the message "Linting is off." with the button "Open Setting".
 */
export class NeedsFirst extends Error {
  /** `title` is the button's label. A click runs the VS Code command `command` with `args`. */
  constructor(
    message: string,
    readonly title: string,
    readonly command: string,
    readonly args: readonly unknown[] = [],
  ) {
    super(message);
  }
}

const handlers = new Map<string, (...args: never[]) => unknown>();

/**
 * Sets the handler of a command in `../contributions.ts`. If it fails, the user sees the error's message, and
 * the log gets the stack.
 */
export function onCommand(id: string, run: (...args: never[]) => unknown): void {
  handlers.set(id, run);
}

/**
 * Registers every command with VS Code. To keep activation fast, most handlers aren't loaded yet: `load` is called
 * once, when the user first runs a command that has no handler, and must set the remaining ones.
 */
export function registerCommands(log: Log, load: () => Promise<void>): vscode.Disposable[] {
  let loading: Promise<void> | undefined;
  return ALL_COMMANDS.map((id) =>
    vscode.commands.registerCommand(id, async (...args: never[]) => {
      try {
        if (!handlers.has(id)) await (loading ??= load());
        return await handlers.get(id)?.(...args);
      } catch (cause) {
        await reportFailure(log, id, cause);
        return undefined;
      }
    }),
  );
}

/** The message of anything that can be thrown. */
export function messageOf(cause: unknown): string {
  return cause instanceof Error ? cause.message : String(cause);
}

async function reportFailure(log: Log, id: string, cause: unknown): Promise<void> {
  if (cause instanceof NeedsFirst) {
    const { title, command, args } = cause;
    if ((await showInformation(cause.message, title)) === title)
      await vscode.commands.executeCommand(command, ...args);
    return;
  }
  log.error(id, cause instanceof Error ? (cause.stack ?? cause.message) : String(cause));
  const show = t`Show Log`;
  const chosen = await showError(messageOf(cause), show);
  if (chosen === show) log.show();
}

/** Sets a context key (see `CONTEXTS` in `../contributions.ts`), which the `when` clauses in `package.json` can test. */
export function setContext(key: string, value: unknown): void {
  void vscode.commands.executeCommand("setContext", key, value);
}
