/**
 * Prints the differences of two texts like `diff -U0`. There are no context lines, because those may hold
 * secrets that no pattern recognizes.
 */
import { formatPatch, OMIT_HEADERS, structuredPatch } from "diff";

/** `show` prints a line, and hides the secrets in it. */
export function unifiedDiff(
  path: string,
  before: string,
  after: string,
  show: (line: string) => string = (line) => line,
): string {
  const patch = structuredPatch(path, path, before, after, undefined, undefined, { context: 0 });
  if (patch.hunks.length === 0) return "";
  // Each line begins with `+` or `-`. A backslash begins the note about a missing final newline.
  const showLine = (line: string): string =>
    line.startsWith("\\") ? line : line.charAt(0) + show(line.slice(1));
  const hunks = patch.hunks.map((hunk) => ({ ...hunk, lines: hunk.lines.map(showLine) }));
  return `--- a/${path}\n+++ b/${path}\n${formatPatch({ ...patch, hunks }, OMIT_HEADERS)}`;
}
