/** Shows on a terminal that a command is working or waiting for typed input, until it prints. */
import { escapeControlChars } from "../base/controlChars.ts";
import type { ProgressLine } from "../workers/progressLine.ts";

let line: ProgressLine | undefined;
let newLine: (() => ProgressLine) | undefined;

/** Called once, before any command. Does nothing unless standard error is a terminal. */
export async function startProgress(command: string): Promise<void> {
  const { stdout, stderr } = process;
  if (!stderr.isTTY || process.env["TERM"] === "dumb") return;
  const { ProgressLine } = await import("../workers/progressLine.ts");
  const program = new URL("progressWorker.mjs", import.meta.url);
  newLine = () => new ProgressLine(program, `lanekeeper ${command} is working`, stderr.columns || 80);
  resumeProgress();
  process.once("exit", endProgress);
  for (const stream of [stdout, stderr]) {
    const write = stream.write.bind(stream) as (...args: unknown[]) => boolean;
    stream.write = (...args: unknown[]) => {
      endProgress();
      return write(...args);
    };
  }
  if (process.stdin.isTTY) process.stdin.on("newListener", noteTypedInput);
}

/** Says how far the work is, in place of the command's name. */
export function showProgress(text: string): void {
  line?.update(escapeControlChars(text));
}

/** Whether there is a terminal for the line, even if a message has just replaced it. */
export function isProgressShown(): boolean {
  return newLine !== undefined;
}

export function hasProgressLine(): boolean {
  return line !== undefined;
}

/** Brings the line back after a message. */
export function resumeProgress(): void {
  line ??= newLine?.();
}

function endProgress(): void {
  line?.end();
  line = undefined;
}

/** Tells the user that standard input is being read, unless the command prints its own prompt right away. */
function noteTypedInput(event: string): void {
  if (event !== "data" && event !== "readable") return;
  setImmediate(() => {
    if (line !== undefined)
      process.stderr.write("Reading standard input. Paste the text, then press Ctrl-D.\n");
  });
}
