/** A Serf snapshot on disk. Lines are appended; a compacted file is written beside it and then renamed. */
import { appendFileSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { fail, ok, type Result } from "../../engine/base/result.ts";
import { readSnapshot, type SerfSnapshot, type SnapshotFile } from "../../engine/protocol/serf/snapshot.ts";

/** Larger files are no snapshots: Serf compacts its file at twice 128 bytes per member. */
const FILE_BYTES_MAX = 64 * 1_048_576;

export interface OpenedSnapshot {
  readonly snapshot: SerfSnapshot;
  /** Lines that could not be read. */
  readonly problems: readonly string[];
}

/** Reads the file, or starts empty if there is none. `onError` is called when a write fails. */
export function openSnapshot(
  path: string,
  rejoinAfterLeave: boolean,
  onError: (message: string) => void,
): Result<OpenedSnapshot, string> {
  let text = "";
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT")
      return fail(`cannot read ${path}: ${reasonOf(error)}`);
  }
  const sizeBytes = Buffer.byteLength(text);
  if (sizeBytes > FILE_BYTES_MAX) return fail(`${path} has ${sizeBytes} bytes: that is no snapshot`);
  const { state, problems } = readSnapshot(text, rejoinAfterLeave);
  return ok({
    snapshot: { state, file: new DiskFile(path, onError), sizeBytes, rejoinAfterLeave },
    problems,
  });
}

class DiskFile implements SnapshotFile {
  constructor(
    private readonly path: string,
    private readonly onError: (message: string) => void,
  ) {}

  append(lines: string): void {
    this.attempt(() => appendFileSync(this.path, lines));
  }

  replace(text: string): void {
    this.attempt(() => {
      const beside = `${this.path}.compact`;
      writeFileSync(beside, text, { flush: true });
      renameSync(beside, this.path);
    });
  }

  private attempt(write: () => void): void {
    try {
      write();
    } catch (error) {
      this.onError(`cannot write ${this.path}: ${reasonOf(error)}`);
    }
  }
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
