/** What tests must allow for on Windows. */
import path from "node:path";
import { it } from "vitest";

const IS_WINDOWS = process.platform === "win32";

/** For a test of signals, symbolic links, Unix sockets or shell scripts. */
export const itOnUnix: ReturnType<typeof it.skipIf> = it.skipIf(IS_WINDOWS);

/** The mode of a file for its owner alone. On Windows, a mode says only whether the file is writable. */
export const PRIVATE_MODE = IS_WINDOWS ? 0o666 : 0o600;

export function withSlashes(file: string): string {
  return file.replaceAll(path.sep, "/");
}
