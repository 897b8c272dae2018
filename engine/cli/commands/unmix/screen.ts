/** Prints the end of each runbook command: the open step, its files, and the command that continues it. */
import path from "node:path";
import { quoteIfNeeded } from "../../../base/shell.ts";
import type { RunbookContent } from "../../../io/files/runbookFolder.ts";
import type { RunbookDriver, RunbookState } from "../../../remediate/runbook/driver.ts";
import type { Observation } from "../../../remediate/runbook/state/observation.ts";
import { isOptional } from "../../../remediate/runbook/runbook.ts";
import { runbookMarkdown } from "../../../remediate/runbook/screens/runbookText.ts";
import type { ActionCommands } from "../../../remediate/runbook/state/step.ts";
import { stepText } from "../../../remediate/runbook/screens/stepText.ts";
import { warn, streams } from "../../../io/log.ts";
import { terminalOf } from "../../terminal.ts";
import { nextCommandText } from "./nextCommand.ts";
import { toTellWatchers } from "./watchers.ts";
import { verbatim } from "../../secretGuard.ts";

export interface Screen extends RunbookState, RunbookContent {
  readonly commands: readonly ActionCommands[];
}

/** The open step without commands. */
export function screenOf(driver: RunbookDriver, commands: readonly ActionCommands[] = []): Screen {
  const state = driver.state();
  const document = runbookMarkdown(state.journal, state.status, commands, state.nowMs);
  return { ...state, commands, document, files: commands.flatMap(({ files }) => files) };
}

/** The open step with the commands that are allowed now. */
export function offerCommands(driver: RunbookDriver, withOptional = false): Screen {
  const shown = driver.show((action) => withOptional || !isOptional(action));
  for (const commands of shown) if (!commands.ok) warn(`note: ${commands.error}`);
  return screenOf(
    driver,
    shown.flatMap((commands) => (commands.ok ? [commands.value] : [])),
  );
}

export function exitCodeOf({ status }: Screen): number {
  return status.alarm === "" && status.check.isStopped !== true ? 0 : 1;
}

export interface StepPrintOptions {
  readonly why?: boolean | undefined;
  /** What live agents answered just now; undefined if none was asked. */
  readonly live?: Observation | undefined;
}

export function printScreen(
  folder: string,
  screen: Screen,
  { why = false, live }: StepPrintOptions = {},
): void {
  const { status, commands } = screen;
  const terminal = terminalOf(streams().stdout);
  const pathOf = (name: string): string => quoteIfNeeded(path.join(folder, name));
  const next = nextCommandText(folder, screen, { live, why, terminal }) + toTellWatchers(screen, terminal);
  streams().stdout.write(verbatim(stepText(screen, status, { commands, pathOf, why, terminal }) + next));
}
