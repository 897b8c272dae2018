/** Writes the result of `lint --fix` to disk, keeping each file's encoding. */
import { readFile } from "node:fs/promises";
import path from "node:path";
import { reasonOf } from "../../../io/files/fileReason.ts";
import { encodeLike, decodeConfig } from "../../../io/files/workspaceFiles.ts";
import { writeFiles } from "../../../io/files/writeFiles.ts";
import type { FixedWorkspace } from "./fixes.ts";

export interface WrittenFixes {
  /** The new texts of the files that were written. */
  readonly texts: ReadonlyMap<string, string>;
  /** The report for the user. */
  readonly lines: readonly string[];
  /** Whether a file that should have been written could not be. */
  readonly hasFailed: boolean;
}

/** Writes each file separately, so that a read-only file doesn't stop the others from being fixed. */
export async function writeFixes(
  { texts, applied }: FixedWorkspace,
  root: string,
  read: ReadonlyMap<string, string>,
): Promise<WrittenFixes> {
  const written = new Map<string, string>();
  const lines: string[] = [];
  let hasFailed = false;

  for (const [name, text] of texts) {
    const file = path.join(root, name);
    try {
      const was = await readFile(file);
      const problem = writeFixedText(file, was, text, read.get(name));
      if (problem === undefined) written.set(name, text);
      else lines.push(`not fixed ${name}: ${problem}`);
    } catch (cause) {
      hasFailed = true;
      lines.push(`not fixed ${name}: ${reasonOf(cause)}`);
    }
  }

  const done = applied.filter((fix) => written.has(fix.path));
  const count = `${done.length} fixed in ${written.size} ${written.size === 1 ? "file" : "files"}`;
  const titles = done.map((fix) => `fixed ${fix.path}:${fix.line}: ${fix.title}`);
  return { texts: written, lines: [...titles, ...lines, count], hasFailed };
}

/** Returns why the file was left as it is, or undefined. Throws if it can't be written. */
function writeFixedText(
  file: string,
  was: Buffer,
  text: string,
  read: string | undefined,
): string | undefined {
  const content = encodeLike(text, was);
  if (content === undefined) return "it has bytes that aren't UTF-8. Save it as UTF-8, and run this again";
  // The same file was already fixed under another name, through a link.
  if (content.equals(was)) return undefined;
  const changed = "another program changed it at the same time";
  if (decodeConfig(was) !== read) return changed;
  const whyKeep = (existing: Buffer): string | undefined => (existing.equals(was) ? undefined : changed);
  const written = writeFiles([{ path: file, content, whyKeep, inPlace: true }]);
  if (!written.ok) throw new Error(written.error.reason);
  return undefined;
}
