/** Replaces a private file in one step: the new text is written beside it, synced to the disk, and renamed. */
import fs from "node:fs";
import path from "node:path";
import { promisify } from "node:util";

/** Throws if it can't. */
export function replaceFile(file: string, text: string): void {
  // An older text that is still on its way must not be renamed after this one.
  fs.rmSync(inBackgroundOf(file), { force: true });
  const descriptor = writeNew(besideOf(file), text);
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
  fs.renameSync(besideOf(file), file);
  syncFolderOf(file);
}

/** The same, but another thread waits for the disk. The file stays as it is unless `isWanted` still holds then. */
export async function replaceFileInBackground(
  file: string,
  text: string,
  isWanted: () => boolean,
): Promise<void> {
  await syncAndClose(writeNew(inBackgroundOf(file), text));
  if (!isWanted()) return;
  await promisify(fs.rename)(inBackgroundOf(file), file);
  const folder = openFolderOf(file);
  if (folder !== undefined) await syncAndClose(folder).catch(() => undefined);
}

/** One name for all tries, so that kills leave no pile of them. */
function besideOf(file: string): string {
  return `${file}.new`;
}

function inBackgroundOf(file: string): string {
  return `${file}.next`;
}

/** The file gets the folder's owner, so that a service can read what root has written for it. */
function writeNew(file: string, text: string): number {
  const folder = path.dirname(file);
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });

  // `wx` follows no link that was put there.
  fs.rmSync(file, { force: true });
  const descriptor = fs.openSync(file, "wx", 0o600);
  try {
    fs.writeFileSync(descriptor, text);
    if (process.getuid?.() === 0) giveToOwner(descriptor, folder);
    return descriptor;
  } catch (error) {
    fs.closeSync(descriptor);
    throw error;
  }
}

function giveToOwner(descriptor: number, folder: string): void {
  const { uid, gid } = fs.statSync(folder);
  try {
    fs.fchownSync(descriptor, uid, gid);
  } catch {
    // NFS with root_squash refuses. The file is then ours, which is better than none.
  }
}

function syncAndClose(descriptor: number): Promise<void> {
  return promisify(fs.fsync)(descriptor).finally(() => fs.closeSync(descriptor));
}

/** Without this, a power cut may undo a rename. */
function syncFolderOf(file: string): void {
  const folder = openFolderOf(file);
  if (folder === undefined) return;
  try {
    fs.fsyncSync(folder);
  } catch {
    // Some shares can't sync a folder. The file is in place all the same.
  } finally {
    fs.closeSync(folder);
  }
}

/** Windows can't open one. */
function openFolderOf(file: string): number | undefined {
  try {
    return fs.openSync(path.dirname(file), "r");
  } catch {
    return undefined;
  }
}
