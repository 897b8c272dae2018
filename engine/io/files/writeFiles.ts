/**
 * The one way to write whole files. Either all files of a call get their content or none changes, and an existing
 * file is replaced only if the caller recognizes it. Links, modes and owners stay as they were.
 */
import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import path from "node:path";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { reasonOf } from "./fileReason.ts";

export interface OutputFile {
  readonly path: string;
  readonly content: string | Buffer;
  /** Permissions of a new file, before the umask. An existing file keeps its own. */
  readonly mode?: number;
  /**
   * Says why an existing file must be kept, or returns undefined to replace it. Without this function, every file
   * that has other content is kept.
   */
  readonly whyKeep?: (existing: Buffer) => string | undefined;
  /** Rewrites the file instead of renaming a new one over it, which would lose its ACL and extended attributes. */
  readonly inPlace?: boolean;
}

export interface WriteFailure {
  readonly reason: string;
  /** The reason with the file's name, for the user. */
  readonly message: string;
}

/** Lanekeeper writes nothing as large as this, so a larger file is kept without being read. */
const EXISTING_BYTES_MAX = 256 * 1_048_576;

/** Writes the files in the given order. `createFolders` also creates the folders that they are in. */
export function writeFiles(
  files: readonly OutputFile[],
  { createFolders = false } = {},
): Result<undefined, WriteFailure> {
  const scratch = new Set<string>();
  const committed: PendingWrite[] = [];
  let current = "";

  try {
    // Whatever needs permission or disk space happens before the first file changes.
    const pending = files.flatMap((file) => {
      current = file.path;
      if (createFolders) fs.mkdirSync(path.dirname(file.path), { recursive: true });
      const write = prepareWrite(file, scratch);
      return write === undefined ? [] : [{ file, write }];
    });

    for (const { file, write } of pending) {
      current = file.path;
      write.commit();
      committed.unshift(write);
    }
    return ok(undefined);
  } catch (cause) {
    for (const write of committed) succeeds(write.undo);
    const reason = reasonOf(cause);
    return fail({ reason, message: t`cannot write ${current}: ${reason}` });
  } finally {
    for (const name of scratch) succeeds(() => fs.unlinkSync(name));
  }
}

/** Writes or replaces a file in a temporary folder that Lanekeeper made, for this user alone. Throws if it can't. */
export function writePrivateFile(file: string, content: string, mode = 0o600): void {
  const written = writeFiles([{ path: file, content, mode, whyKeep: () => undefined }]);
  if (!written.ok) throw new Error(written.error.message);
}

interface PendingWrite {
  readonly commit: () => void;
  readonly undo: () => void;
}

/** Throws if the file can't be written, and returns undefined if it has the content already. */
function prepareWrite(file: OutputFile, scratch: Set<string>): PendingWrite | undefined {
  const content = Buffer.from(file.content);
  const stats = fs.statSync(file.path, { throwIfNoEntry: false });
  if (stats === undefined) return prepareNewFile(file, content, scratch);
  // A pipe or terminal, such as /dev/stdout, has no content to lose.
  if (stats.isFIFO() || stats.isCharacterDevice())
    return { commit: () => fs.writeFileSync(file.path, content), undo: () => undefined };
  if (stats.isDirectory()) throw systemError("EISDIR");
  if (!stats.isFile() || stats.size > EXISTING_BYTES_MAX) throw systemError("EEXIST");

  const target = fs.realpathSync(file.path);
  const existing = fs.readFileSync(target);
  if (existing.equals(content)) return undefined;
  // An empty file is what `mktemp` or a shell's `>` leaves for us to fill.
  if (existing.length > 0) {
    if (file.whyKeep === undefined) throw systemError("EEXIST");
    const reason = file.whyKeep(existing);
    if (reason !== undefined) throw new Error(reason);
  }
  // Root may write any file, but one without any write permission was meant to stay.
  if ((stats.mode & 0o222) === 0) throw systemError("EACCES");
  fs.accessSync(target, fs.constants.W_OK);

  // A rename would separate the file from its other hard links.
  const mayRename = file.inPlace !== true && stats.nlink === 1;
  const commit =
    (mayRename ? prepareRename(target, content, stats, scratch) : undefined) ??
    prepareOverwrite(target, content, existing, scratch);
  return {
    commit: () => {
      if (!fs.readFileSync(target).equals(existing))
        throw new Error(t`another program changed it at the same time`);
      commit();
    },
    undo: () => overwrite(target, existing),
  };
}

function prepareNewFile(file: OutputFile, content: Buffer, scratch: Set<string>): PendingWrite {
  if (fs.lstatSync(file.path, { throwIfNoEntry: false }) !== undefined)
    throw new Error(t`it is a link to a file that doesn't exist`);
  const temporary = temporaryName(file.path);
  writeScratch(temporary, content, file.mode ?? 0o666, scratch);
  return {
    commit: () => {
      // Unlike a rename, a link fails if the file has appeared meanwhile. Not every file system has links.
      if (succeeds(() => fs.linkSync(temporary, file.path))) return;
      if (fs.existsSync(file.path)) throw systemError("EEXIST");
      fs.renameSync(temporary, file.path);
    },
    undo: () => fs.unlinkSync(file.path),
  };
}

/** Returns undefined if no file with the same owner and mode can be created beside the target. */
function prepareRename(
  target: string,
  content: Buffer,
  { uid, gid, mode }: fs.Stats,
  scratch: Set<string>,
): (() => void) | undefined {
  const temporary = temporaryName(target);
  try {
    writeScratch(temporary, content, 0o600, scratch);
    fs.chownSync(temporary, uid, gid);
    fs.chmodSync(temporary, mode);
  } catch (cause) {
    if (isForbidden(cause)) return undefined;
    throw cause;
  }
  return () => fs.renameSync(temporary, target);
}

/** Keeps a backup beside the target while it is rewritten, if the folder allows that. */
function prepareOverwrite(
  target: string,
  content: Buffer,
  existing: Buffer,
  scratch: Set<string>,
): () => void {
  const backup = `${target}.${randomBytes(4).toString("hex")}.bak`;
  try {
    writeScratch(backup, existing, 0o600, scratch);
  } catch (cause) {
    if (!isForbidden(cause)) throw cause;
  }

  return () => {
    try {
      overwrite(target, content);
    } catch (cause) {
      if (succeeds(() => overwrite(target, existing)) || !fs.existsSync(backup)) throw cause;
      scratch.delete(backup);
      throw new Error(t`${reasonOf(cause)}. Its earlier content is in ${backup}`, { cause });
    }
  };
}

/** Truncates last, so that the file is never empty and its earlier content still has room on a full disk. */
function overwrite(target: string, content: Buffer): void {
  const descriptor = fs.openSync(target, "r+");
  try {
    fs.writeFileSync(descriptor, content);
    fs.ftruncateSync(descriptor, content.length);
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

/** Writes a file that `writeFiles` removes at its end. */
function writeScratch(name: string, content: Buffer, mode: number, scratch: Set<string>): void {
  scratch.add(name);
  fs.writeFileSync(name, content, { flag: "wx", mode, flush: true });
}

function temporaryName(beside: string): string {
  return path.join(path.dirname(beside), `.lanekeeper-${randomBytes(6).toString("hex")}.tmp`);
}

function succeeds(action: () => void): boolean {
  try {
    action();
    return true;
  } catch {
    return false;
  }
}

function isForbidden(cause: unknown): boolean {
  return ["EACCES", "EPERM", "ENOTSUP"].includes((cause as NodeJS.ErrnoException).code ?? "");
}

function systemError(code: string): Error {
  return Object.assign(new Error(code), { code });
}
