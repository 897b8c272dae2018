/** What happens when standard output or standard error can't be written: a reader has gone, or a disk is full. */
import { fstatSync, writeFileSync } from "node:fs";
import { reasonOf } from "../io/files/fileReason.ts";
import { warn } from "../io/log.ts";
import { exitWith } from "./terminal.ts";

/** The most output that waits in memory for a reader that has stalled. The first table of any pool fits. */
const WAITING_BYTES_MAX = 16 * 1_048_576;

export function watchOutputStreams(): void {
  process.stdout.on("error", exitUnlessClosed);
  process.stderr.on("error", () => undefined);
  if (process.platform !== "win32" && fstatSync(process.stdout.fd).isFile())
    process.stdout._write = writeWholeChunk;
}

/** For a command that pages or serves. Output that can't be written is said once and dropped, and the command goes on. */
export function outlastOutput(): void {
  const { stdout } = process;
  let isSaid = false;
  const sayOnce = (reason: string): void => {
    if (!isSaid) warn(`cannot print: ${reason}. The watch goes on.`);
    isSaid = true;
  };

  stdout.off("error", exitUnlessClosed);
  stdout.on("error", (error: NodeJS.ErrnoException) =>
    sayOnce(error.code === "EPIPE" ? "the pipe is closed" : reasonOf(error)),
  );

  const write = stdout.write.bind(stdout);
  stdout.write = (...args: unknown[]): boolean => {
    if (stdout.writableLength < WAITING_BYTES_MAX) return Reflect.apply(write, stdout, args) as boolean;
    sayOnce("nothing reads the output");
    return false;
  };
}

/**
 * If the reader stops early, as `head` does, the command still runs to its verdict and exits with its own code.
 * Commands without an end of their own stop then: see `untilStopped`.
 */
function exitUnlessClosed(error: NodeJS.ErrnoException): void {
  if (error.code !== "EPIPE") process.exit(exitWith(2, `cannot print: ${reasonOf(error)}`));
}

/** Node's own stream ignores a short write, so `> rules.sh` on a full disk would leave half a script and exit with 0. */
function writeWholeChunk(chunk: Buffer, _encoding: string, done: (error?: Error) => void): void {
  try {
    writeFileSync(process.stdout.fd, chunk);
  } catch (error) {
    done(error as Error);
    return;
  }
  done();
}
