/** Picks from a command's arguments the files that make an agent rejoin: Serf snapshots and `peers.json`. */
import { closeSync, existsSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import path from "node:path";
import { fail, ok, type Result } from "../../base/result.ts";
import {
  isSnapshot,
  PEERS_INFO,
  readStartFile,
  START_FILES,
  type StartFile,
} from "../../protocol/products/dataFolder.ts";
import { reasonOf } from "./fileReason.ts";
import { decodeText } from "./decodeText.ts";
import { isPipe } from "./readText.ts";

/** Serf compacts a snapshot at 256 bytes per member, so a larger file is something else. */
const FILE_BYTES_MAX = 64 * 1_048_576;

export interface StartFiles {
  readonly files: readonly StartFile[];
  /** The remaining arguments. */
  readonly others: readonly string[];
}

export function readStartFiles(paths: readonly string[]): Result<StartFiles, string> {
  const files: StartFile[] = [];
  const others: string[] = [];

  for (const file of paths) {
    const found = file !== "-" && existsSync(file) ? statSync(file) : undefined;
    if (found?.isDirectory() === true) {
      const inside = Object.keys(START_FILES)
        .map((name) => path.join(file, name))
        .filter((name) => existsSync(name) && !isPipe(name));
      if (inside.length === 0)
        return fail(
          `${file} has no Serf snapshot and no *.log files. Name the agent's data folder (data_dir) or its logs, and run this as a user who may read it`,
        );

      for (const name of inside) {
        const read = readOne(name);
        if (!read.ok) return read;
        if (read.value !== undefined) files.push(read.value);
      }
    } else {
      const read = found?.isFile() === true && found.size <= FILE_BYTES_MAX ? readOne(file) : ok(undefined);
      if (!read.ok) return read;
      if (read.value === undefined) others.push(file);
      else files.push(read.value);
    }
  }

  return ok({ files, others });
}

/** Returns undefined for a file that agents don't read when they start. */
function readOne(file: string): Result<StartFile | undefined, string> {
  try {
    const isPeers = path.basename(file) === "peers.json";
    if (isPeers && !existsSync(path.join(path.dirname(file), PEERS_INFO))) return ok(undefined);
    if (!isPeers && !hasSnapshotName(file) && !isSnapshot(readBeginning(file))) return ok(undefined);
    return readStartFile(file, decodeText(readFileSync(file)));
  } catch (cause) {
    return fail(`cannot read ${file}: ${reasonOf(cause)}`);
  }
}

/** Enough for the first line of a snapshot. The file may be a long log. */
function readBeginning(file: string): string {
  const handle = openSync(file, "r");
  const bytes = Buffer.alloc(4_096);
  try {
    return decodeText(bytes.subarray(0, readSync(handle, bytes)));
  } finally {
    closeSync(handle);
  }
}

/** Recognizes a snapshot by its name, because that of an agent without peers is empty. */
function hasSnapshotName(file: string): boolean {
  return /(?:^|[\\/])(?:(?:local|remote|serf)\.snapshot|serf[\\/]snapshot)$/.test(file);
}
