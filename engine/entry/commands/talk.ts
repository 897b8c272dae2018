/** How commands address people. */
import type { Writable } from "node:stream";
import { hideSecrets } from "../../base/hideSecrets.ts";
import type { Terminal } from "../../base/terminal.ts";
import { visible } from "../../base/visible.ts";

/** Prints to stderr, without secrets and with control characters made visible, and returns the exit code. */
export function talk(code: number, message: string): number {
  process.stderr.write(`lanekeeper: ${visible(hideSecrets(message))}\n`);
  return code;
}

/** Why a command ends early, and its exit code: 1 refused, 2 wrong use. */
export interface CommandProblem {
  readonly code: 1 | 2;
  readonly text: string;
}

export function terminalOf({
  isTTY = false,
  columns,
}: Writable & { readonly isTTY?: boolean; readonly columns?: number }): Terminal {
  return { colours: isTTY && !process.env["NO_COLOR"], width: isTTY ? columns : undefined };
}
