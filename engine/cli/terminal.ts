/** What commands share for the terminal: exit codes, colors, and stopping on Ctrl-C. */
import type { Writable } from "node:stream";
import type { Message } from "../base/message.ts";
import type { Terminal } from "../base/terminal.ts";
import { warn } from "../io/log.ts";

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
  const { NO_COLOR, TERM, LC_ALL, LC_CTYPE, LANG, WT_SESSION } = process.env;
  const hasUnicode = /utf-?8/i.test(LC_ALL || LC_CTYPE || LANG || "") || WT_SESSION !== undefined;
  return { colours: isTTY && !NO_COLOR && TERM !== "dumb", hasUnicode, width: isTTY ? columns : undefined };
}

/** The exit codes that a shell reports for SIGINT and SIGPIPE. */
const INTERRUPTED = 130;
const OUTPUT_CLOSED = 141;

/**
 * Runs a command that may go on for long, and returns its exit code. `stopped` resolves on Ctrl-C, and when nobody
 * reads the output any more, unless `ignoresClosedOutput` lets a short check reach its verdict, or the command
 * `isService`: it pages or serves, and prints only on the side.
 */
export async function untilStopped(
  run: (stopped: Promise<void>) => Promise<number>,
  { ignoresClosedOutput: isShortCheck = false, isService = false } = {},
): Promise<number> {
  let stoppedWith: number | undefined;
  let stop = (): void => undefined;
  const stopped = new Promise<void>((resolve) => (stop = resolve));

  const onSignal = (): void => {
    stoppedWith ??= INTERRUPTED;
    void import("../io/privateSocket.ts").then((io) => io.endPrivateSockets());
    stop();
  };
  const onClosedOutput = (): void => {
    stoppedWith ??= OUTPUT_CLOSED;
    stop();
  };

  process.once("SIGINT", onSignal).once("SIGTERM", onSignal);
  if (!isShortCheck && !isService) process.stdout.once("error", onClosedOutput);
  const code = await run(stopped);
  process.off("SIGINT", onSignal).off("SIGTERM", onSignal);
  process.stdout.off("error", onClosedOutput);

  if (stoppedWith === OUTPUT_CLOSED) return code === 0 ? OUTPUT_CLOSED : code;
  // Ctrl-C is how a recording ends, so it must not cover up that the file couldn't be written.
  // From an interrupted short check, 2 only means "can't tell".
  const hasFailed = code === 2 && !isShortCheck;
  return hasFailed ? code : (stoppedWith ?? code);
}
