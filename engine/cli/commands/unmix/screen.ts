/** Prints the end of each runbook command: the open step, its files, and the command that continues it. */
import path from "node:path";
import { escapeControlChars } from "../../../base/controlChars.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import type { RunbookContent } from "../../../io/files/runbookFolder.ts";
import { commandsOf } from "../../../remediate/runbook/commands.ts";
import type { Observation } from "../../../remediate/runbook/observation.ts";
import { isOptional, offer, runbookStatus, type RunbookStatus } from "../../../remediate/runbook/runbook.ts";
import { runbookMarkdown } from "../../../remediate/runbook/runbookText.ts";
import { actionKey, type ActionCommands, type Context } from "../../../remediate/runbook/step.ts";
import { stepText } from "../../../remediate/runbook/stepText.ts";
import { terminalOf, warn } from "../../terminal.ts";
import { nextCommandText } from "./nextCommand.ts";

export interface Screen extends Context, RunbookContent {
  readonly status: RunbookStatus;
  readonly commands: readonly ActionCommands[];
}

/** The open step without commands. */
export function screenOf(context: Context, commands: readonly ActionCommands[] = []): Screen {
  const { journal, seen, nowMs } = context;
  const status = runbookStatus(journal, seen, nowMs);
  const document = runbookMarkdown(journal, status, commands, nowMs);
  return { journal, seen, nowMs, status, commands, document, files: commands.flatMap(({ files }) => files) };
}

/**
 * The open step with the commands that are allowed now. Its journal records that they may be run from now on.
 */
export function offerCommands({ journal: before, seen, nowMs }: Context, withOptional = false): Screen {
  let journal = before;
  const commands: ActionCommands[] = [];
  for (const action of runbookStatus(before, seen, nowMs).actions) {
    if (isOptional(action) && !withOptional) continue;
    // Each offer may change what else is allowed.
    const allowed = runbookStatus(journal, seen, nowMs).actions.map(actionKey);
    if (!allowed.includes(actionKey(action))) continue;
    const made = commandsOf({ journal, seen, nowMs }, action);
    if (!made.ok) {
      warn(`note: ${made.error}`);
      continue;
    }
    journal = offer(journal, seen, action, nowMs);
    commands.push(made.value);
  }
  return screenOf({ journal, seen, nowMs }, commands);
}

export interface PrintOptions {
  readonly why?: boolean | undefined;
  /** What live agents answered just now; undefined if none was asked. */
  readonly live?: Observation | undefined;
}

export function printScreen(folder: string, screen: Screen, { why = false, live }: PrintOptions = {}): void {
  const { status, commands } = screen;
  const terminal = terminalOf(process.stdout);
  const pathOf = (name: string): string => quoteIfNeeded(path.join(folder, name));
  const next = nextCommandText(folder, screen, { live, why, terminal });
  process.stdout.write(
    stepText(screen, status, { commands, pathOf, why, terminal }) +
      next.split("\n").map(escapeControlChars).join("\n"),
  );
}
