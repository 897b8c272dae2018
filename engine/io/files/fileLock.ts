/**
 * Lets one process at a time run a short piece of work. The lock is a folder, which is created atomically
 * everywhere.
 */
import { mkdirSync, rmdirSync, statSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { fail, ok, type Result } from "../../base/result.ts";
import { reasonOf } from "./fileReason.ts";

const RETRY_MS = 50;
/**
 * The work takes milliseconds. A lock that stays for this many retries was left by a process that was killed.
 */
const ABANDONED_RETRIES = 200;

/**
 * `work` is synchronous, so that no lock is held while something is awaited. The error says why there is no
 * lock.
 */
export async function withLock<Value>(lock: string, work: () => Value): Promise<Result<Value, string>> {
  try {
    await acquire(lock);
  } catch (error) {
    return fail(reasonOf(error));
  }
  try {
    return ok(work());
  } finally {
    unlock(lock);
  }
}

async function acquire(lock: string): Promise<void> {
  let holder = "";
  let retries = 0;
  while (!tryLock(lock)) {
    // Retries are counted, because the clocks of two machines that share a folder may differ.
    const stats = statSync(lock, { throwIfNoEntry: false });
    const current = `${stats?.ino} ${stats?.mtimeMs}`;
    retries = current === holder ? retries + 1 : 0;
    holder = current;
    if (retries >= ABANDONED_RETRIES) unlock(lock);
    else await sleep(RETRY_MS);
  }
}

function tryLock(lock: string): boolean {
  try {
    mkdirSync(lock);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

function unlock(lock: string): void {
  try {
    rmdirSync(lock);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
}
