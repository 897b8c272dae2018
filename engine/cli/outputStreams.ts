/** What happens when standard output or standard error can't be written: a reader has gone, or a disk is full. */
import { fstatSync, writeFileSync } from "node:fs";
import { reasonOf } from "../io/files/fileReason.ts";
import { exitWith } from "./terminal.ts";

export function watchOutputStreams(): void {
  // If the reader stops early, as `head` does, the command still runs to its verdict and exits with its own code.
  // Commands without an end of their own stop then: see `untilStopped`.
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") process.exit(exitWith(2, `cannot print: ${reasonOf(error)}`));
  });
  process.stderr.on("error", () => undefined);
  if (process.platform !== "win32" && fstatSync(process.stdout.fd).isFile())
    process.stdout._write = writeWholeChunk;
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
