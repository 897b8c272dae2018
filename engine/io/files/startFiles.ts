/** Picks from a command's arguments the files that make an agent rejoin: Serf snapshots and `peers.json`. */
import { existsSync, readFileSync, statSync } from "node:fs";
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
        .filter((name) => existsSync(name));
      if (inside.length === 0)
        return fail(
          `${file} has no Serf snapshot. Name the agent's data folder (data_dir), and run this as a user who may read it`,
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
    const text = decodeText(readFileSync(file));
    return isPeers || isSnapshot(text) || hasSnapshotName(file) ? readStartFile(file, text) : ok(undefined);
  } catch (cause) {
    return fail(`cannot read ${file}: ${reasonOf(cause)}`);
  }
}

/** Recognizes a snapshot by its name, because that of an agent without peers is empty. */
function hasSnapshotName(file: string): boolean {
  return /(?:^|[\\/])(?:(?:local|remote|serf)\.snapshot|serf[\\/]snapshot)$/.test(file);
}
