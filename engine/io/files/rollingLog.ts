/**
 * A log of JSON lines that keeps only its newest part. It is a row of files, each named by the time at which it began, such
 * as `events-1799424000000.jsonl`, so the oldest file tells from when on the log is complete. A line has one
 * value, or with a `Packing`, all values of a file that is no longer added to.
 */
// eslint-disable-next-line no-restricted-imports -- Appending destroys nothing.
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import path from "node:path";
import { asRecord, field, parseJson } from "../../base/foreignJson.ts";
import { replaceFile } from "./replaceFile.ts";

const VERSION = 1;
const PACKED_VERSION = 2;
const DAY_MS = 86_400_000;
/** A full log has this many files, so that dropping one loses little. Packing them makes no room for more. */
const FILES = 32;

export interface LogLimits {
  readonly keptMs: number;
  readonly bytesMax: number;
}

export interface Packing<Value> {
  pack(values: readonly Value[]): unknown;
  unpack(packed: unknown): Value[];
}

export interface LogPart<Value> {
  /** Oldest first. */
  readonly values: readonly Value[];
  /** All that was added from this time on is among them. Undefined if the log has not begun. */
  readonly fromMs: number | undefined;
  /** How many lines were damaged, or of a newer release. */
  readonly unreadable: number;
}

interface LogFile {
  readonly file: string;
  readonly fromMs: number;
  readonly size: number;
}

/** Both methods throw what the file system throws. */
export class RollingLog<Value> {
  /** A killed process or a full disk may have left half a line. */
  private endsWithLine = false;

  constructor(
    private readonly folder: string,
    private readonly name: string,
    private readonly limits: LogLimits,
    private readonly packing?: Packing<Value>,
  ) {}

  /** Without values, this only begins the log. */
  add(values: readonly Value[], nowMs: number): void {
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    const files = this.files();
    const last = files.at(-1);
    const goesOn = last && nowMs - last.fromMs < DAY_MS && last.size < this.limits.bytesMax / FILES;
    const fromMs = goesOn ? last.fromMs : Math.max(Math.round(nowMs), (last?.fromMs ?? 0) + 1);

    const lines = values.map((value) => `${JSON.stringify({ version: VERSION, value })}\n`);
    const text = (goesOn && !this.endsWithLine && lines.length > 0 ? "\n" : "") + lines.join("");
    this.endsWithLine &&= lines.length === 0;
    appendFileSync(path.join(this.folder, `${this.name}-${fromMs}.jsonl`), text, { mode: 0o600 });
    this.endsWithLine ||= lines.length > 0;

    let bytes = files.reduce((sum, { size }) => sum + size, Buffer.byteLength(text));
    for (const [at, { file, size }] of files.entries()) {
      const untilMs = files[at + 1]?.fromMs ?? (goesOn ? Infinity : fromMs);
      const fits = bytes <= this.limits.bytesMax && files.length - at + (goesOn ? 0 : 1) <= FILES;
      if (untilMs === Infinity || (nowMs - untilMs <= this.limits.keptMs && fits)) break;
      rmSync(file);
      bytes -= size;
    }
    if (last && !goesOn && existsSync(last.file)) this.pack(last.file);
  }

  /** Reads whole files, the newest first, until they have `enough` values. */
  read(enough = Infinity): LogPart<Value> {
    const parts: Value[][] = [];
    let count = 0;
    let unreadable = 0;
    let fromMs: number | undefined;
    for (const each of this.files().reverse()) {
      const { values, others } = this.readFile(each.file);
      parts.unshift(values);
      count += values.length;
      unreadable += others.length;
      fromMs = each.fromMs;
      if (count >= enough) break;
    }
    return { values: ([] as Value[]).concat(...parts), fromMs, unreadable };
  }

  private pack(file: string): void {
    if (this.packing === undefined) return;
    const { values, others } = this.readFile(file);
    const packed = JSON.stringify({ version: PACKED_VERSION, value: this.packing.pack(values) });
    replaceFile(file, `${[packed, ...others].join("\n")}\n`);
  }

  /** `others` are the lines that can't be read. */
  private readFile(file: string): { values: Value[]; others: string[] } {
    let values: Value[] = [];
    const others: string[] = [];
    for (const line of readFileSync(file, "utf8").split("\n").filter(Boolean)) {
      const parsed = parseJson(line);
      const stored = parsed.ok ? asRecord(parsed.value) : undefined;
      const value = field(stored, "value");
      const version = value === undefined || value === null ? undefined : field(stored, "version");
      if (version === VERSION) values.push(value as Value);
      else if (version === PACKED_VERSION && this.packing) values = values.concat(this.packing.unpack(value));
      else others.push(line);
    }
    return { values, others };
  }

  /** Oldest first. */
  private files(): LogFile[] {
    const names = existsSync(this.folder) ? readdirSync(this.folder) : [];
    return names
      .flatMap((each) => {
        const [, name, fromMs] = /^(\w+)-(\d+)\.jsonl$/.exec(each) ?? [];
        const file = path.join(this.folder, each);
        return name === this.name ? { file, fromMs: Number(fromMs), size: statSync(file).size } : [];
      })
      .sort((a, b) => a.fromMs - b.fromMs);
  }
}
