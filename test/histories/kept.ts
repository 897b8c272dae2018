/** The histories that have found a fault, cut down to the acts that it needed. Each is a line of the file, and `k7` is line 7. */
import { appendFileSync, readFileSync } from "node:fs";
import type { History } from "./draw.ts";

const FILE = "test/fixtures/histories/kept.jsonl";

export interface Kept extends History {
  /** How it failed when it was kept, such as `earlyEnd wave`. */
  readonly found: readonly string[];
}

export function readKept(): Kept[] {
  const lines = readFileSync(FILE, "utf8").trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line) as Kept);
}

/** Leaves out what comes after the history's end. */
export function keep(history: History, kind: string): void {
  const { lengthS } = history;
  const episodes = history.episodes.map((acts) => acts.filter(({ atS }) => atS < lengthS));
  const checksAtS = history.checksAtS.filter((atS) => atS < lengthS);
  appendFileSync(FILE, `${JSON.stringify({ found: [kind], ...history, episodes, checksAtS })}\n`);
}
