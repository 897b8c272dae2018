/** Reads `offered.txt`: what the last release's manual, help and schema show, one thing a line, its kind first. */
import { readFileSync } from "node:fs";

export const OFFERED = "test/promises/offered.txt";

/** All things of one kind, such as `exit`, without that word. */
export function offered(kind: string): string[] {
  const lines = readFileSync(OFFERED, "utf8").split("\n");
  return lines.flatMap((line) => (line.startsWith(`${kind} `) ? [line.slice(kind.length + 1)] : []));
}
