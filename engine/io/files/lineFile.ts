/** A new file that grows line by line, as a recording does. Whole files are written by `writeFiles`. */
import { closeSync, fstatSync, openSync, rmSync, statSync, writeSync } from "node:fs";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { reasonOf } from "./fileReason.ts";

/** Characters that are buffered before a write. */
const BUFFERED_MAX = 65_536;

/** Writes the bytes from `at` on and returns how many were written. `writeSync`, except in tests. */
export type WriteBytes = (file: number, bytes: Buffer, at: number) => number;

export class LineFile {
  private buffered: string[] = [];
  private length = 0;
  private hasLines = false;
  private file: number | undefined;

  private constructor(
    readonly path: string,
    file: number,
    private readonly onProblem: (message: string) => void,
    private readonly writeBytes: WriteBytes,
  ) {
    this.file = file;
  }

  /** Creates a new file and never replaces one. `onProblem` is called once, when a write fails. */
  static create(
    path: string,
    onProblem: (message: string) => void,
    writeBytes: WriteBytes = writeSync,
  ): Result<LineFile, string> {
    try {
      return ok(new LineFile(path, openSync(path, "wx", 0o600), onProblem, writeBytes));
    } catch (error) {
      return fail(t`cannot write ${path}: ${reasonOf(error)}`);
    }
  }

  write(line: string): void {
    if (this.file === undefined) return;
    this.buffered.push(line);
    this.length += line.length;
    if (this.length >= BUFFERED_MAX) this.flush();
  }

  /** Writes the buffered lines, and reports a failure to `onProblem`. */
  flush(): void {
    if (this.file === undefined || this.buffered.length === 0) return;
    const text = `${this.buffered.join("\n")}\n`;
    this.buffered = [];
    this.length = 0;
    try {
      this.writeAll(this.file, Buffer.from(text));
    } catch (error) {
      this.close();
      const kept = this.hasLines ? t`What was written before stays readable.` : "";
      this.onProblem(t`Writing ${this.path} failed: ${reasonOf(error)}. ${kept}`.trimEnd());
      return;
    }
    this.hasLines = true;
    if (isStillAt(this.path, this.file)) return;
    this.close();
    this.onProblem(t`${this.path} is gone: it or its folder was moved or removed while it was written.`);
  }

  end(): void {
    this.flush();
    this.close();
  }

  /** Closes and removes the file. */
  discard(): void {
    this.close();
    rmSync(this.path, { force: true });
  }

  private writeAll(file: number, bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) at += this.writeBytes(file, bytes, at);
  }

  private close(): void {
    if (this.file === undefined) return;
    try {
      closeSync(this.file);
    } catch {
      // On a full disk even closing can fail; either way we no longer use the file.
    }
    this.file = undefined;
  }
}

/** Whether `path` still names the open file. A removed file can still be written, but nobody can read it. */
function isStillAt(path: string, file: number): boolean {
  try {
    return statSync(path).ino === fstatSync(file).ino;
  } catch {
    return false;
  }
}
