/** How commands address people, and how they end. */
import type { Writable } from "node:stream";
import { hideSecrets } from "../base/hideSecrets.ts";
import { msg, t, textOf, type Message } from "../base/message.ts";
import type { Terminal } from "../base/terminal.ts";
import { escapeControlChars } from "../base/controlChars.ts";
import type { PoolProblem } from "../view/view.ts";

/** Prints to stderr, with secrets hidden and control characters escaped. */
export function warn(message: Message): void {
  process.stderr.write(`lanekeeper: ${escapeControlChars(hideSecrets(textOf(message)))}\n`);
}

/** Prints the message and returns the exit code, for a command to return. */
export function exitWith(code: number, message: Message): number {
  warn(message);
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

// For commands that run until Ctrl-C.

/** Exit code after Ctrl-C and a clean end. */
const INTERRUPTED = 130;

/** Runs a command until it ends by itself or is interrupted, and returns the exit code. */
export async function untilStopped(run: (stopped: Promise<void>) => Promise<number>): Promise<number> {
  let interrupted = false;
  const stopped = new Promise<void>((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM"] as const) {
      process.once(signal, () => {
        interrupted = true;
        resolve();
      });
    }
  });
  const code = await run(stopped);
  // A leftover signal listener must not keep the process alive.
  process.removeAllListeners("SIGINT").removeAllListeners("SIGTERM");
  return interrupted ? INTERRUPTED : code;
}

// Says why a pool cannot be seen, with the command line option that would help.

const OPTIONS: Readonly<Partial<Record<PoolProblem["kind"], string>>> = {
  keyNeeded: "--key-file",
  labelMismatch: "--label",
};

export function problemText(problem: PoolProblem): string {
  const { message, advice } = problemWords(problem);
  return t`${message} ${advice}`;
}

/** What happened, and what to do about it, each as a sentence. */
export function problemWords({
  kind,
  message,
  advice,
}: PoolProblem): Pick<PoolProblem, "message" | "advice"> {
  const option = OPTIONS[kind];
  return { message, advice: option === undefined ? advice : msg`${advice} The option is ${option}.` };
}
