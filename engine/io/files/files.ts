/** Files: those too large for memory, line by line, and a file's bytes replaced all at once. */
import { closeSync, fstatSync, openSync, readSync, statSync, writeSync } from "node:fs";
import { fail, ok, type Result } from "../../base/result.ts";
import { t } from "../../base/message.ts";
import { reasonOf } from "./fileReason.ts";

/** Characters that are gathered before they are written. */
const GATHERED_MAX = 65_536;

/** Writes the bytes from `at` on and returns how many were written. `writeSync`, except in tests. */
export type WriteBytes = (file: number, bytes: Buffer, at: number) => number;

/** A text file that grows line by line while a recording runs. */
export class LineFile {
  private gathered: string[] = [];
  private length = 0;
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
    this.gathered.push(line);
    this.length += line.length;
    if (this.length >= GATHERED_MAX) this.flush();
  }

  /** Writes the gathered lines, or tells `onProblem` why that failed. */
  flush(): void {
    if (this.file === undefined || this.gathered.length === 0) return;
    const text = `${this.gathered.join("\n")}\n`;
    this.gathered = [];
    this.length = 0;
    try {
      this.writeAll(this.file, Buffer.from(text));
    } catch (error) {
      this.close();
      this.onProblem(
        t`Writing ${this.path} failed: ${reasonOf(error)}. What was written before stays readable.`,
      );
      return;
    }
    if (isThere(this.path, this.file)) return;
    this.close();
    this.onProblem(t`${this.path} is gone: it or its folder was moved or removed while it was written.`);
  }

  end(): void {
    this.flush();
    this.close();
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
function isThere(path: string, file: number): boolean {
  try {
    return statSync(path).ino === fstatSync(file).ino;
  } catch {
    return false;
  }
}

const CHUNK_BYTES = 262_144;
const LINE_END = 10;

/** Reads a file line by line from any position, with only one chunk of it in memory. */
export class LineCursor {
  private readonly chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  private from = 0;
  private to = 0;
  /** Position in the file where `chunk` ends. */
  private readTo = 0;
  private readonly text = new TextDecoder();

  private constructor(
    private readonly file: number,
    readonly sizeBytes: number,
    private readonly lineBytesMax: number,
  ) {}

  /** A line that is longer than `lineBytesMax` is cut off, and nothing after it is read. */
  static open(
    path: string,
    limits: { readonly sizeBytesMax: number; readonly lineBytesMax: number },
  ): Result<LineCursor, string> {
    try {
      const file = openSync(path, "r");
      const stat = fstatSync(file);
      if (stat.isFile() && stat.size <= limits.sizeBytesMax)
        return ok(new LineCursor(file, stat.size, limits.lineBytesMax));
      closeSync(file);
      if (!stat.isFile()) return fail(t`cannot read ${path}: it isn't a file`);
      return fail(t`${path} has ${stat.size} bytes; at most ${limits.sizeBytesMax} are read`);
    } catch (error) {
      return fail(t`cannot read ${path}: ${reasonOf(error)}`);
    }
  }

  /** Where the next line begins, bytes. */
  get offset(): number {
    return this.readTo - (this.to - this.from);
  }

  next(): string | undefined {
    const parts: Buffer[] = [];
    let length = 0;
    while (this.from < this.to || this.fill()) {
      const end = this.chunk.subarray(0, this.to).indexOf(LINE_END, this.from);
      const part = this.chunk.subarray(this.from, end < 0 ? this.to : end);
      this.from = end < 0 ? this.to : end + 1;
      if (end >= 0 && parts.length === 0) return this.text.decode(part);
      length += part.length;
      parts.push(Buffer.from(part));
      if (length > this.lineBytesMax) this.moveTo(this.sizeBytes);
      if (end >= 0 || length > this.lineBytesMax) break;
    }
    return length === 0 && parts.length === 0 ? undefined : this.text.decode(Buffer.concat(parts));
  }

  moveTo(offset: number): void {
    this.from = this.to = 0;
    this.readTo = offset;
  }

  close(): void {
    closeSync(this.file);
  }

  /** False at the end of the file. What was appended after `open` is not read. */
  private fill(): boolean {
    const most = Math.min(CHUNK_BYTES, this.sizeBytes - this.readTo);
    const read = most <= 0 ? 0 : readSync(this.file, this.chunk, 0, most, this.readTo);
    this.from = 0;
    this.to = read;
    this.readTo += read;
    return read > 0;
  }
}
