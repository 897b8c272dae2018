/**
 * Counts the frequent routine lines of a long log without reading them. Of each kind, the first line of a part
 * stays: it says all that the others could say about the agent.
 */
import type { CatalogEntry } from "../../catalog/entry.ts";
import { findFrequentEntry } from "../../catalog/lookup.ts";
import { isPlainMessage, stripperLike } from "./envelope.ts";
import type { Line } from "../text/line.ts";
import { datedMessageIn } from "./logLine.ts";
import { isDated } from "../text/tokens.ts";

export interface Skimmed {
  readonly lines: readonly Line[];
  /** How many lines of each kind were left out. */
  readonly repeats: ReadonlyMap<CatalogEntry, number>;
}

export function skim(all: readonly Line[]): Skimmed {
  const repeats = new Map<CatalogEntry, number>();
  // Only one agent's lines are skimmed, such as those behind `oak-1 consul[7]:`.
  const strip = stripperLike(all.find(({ text }) => isDated(text))?.text ?? "");

  let widest = 0;
  let nextMessage = datedMessageIn(strip(all[0]?.text ?? ""));
  const lines = all.filter((line, at) => {
    const message = nextMessage;
    nextMessage = datedMessageIn(strip(all[at + 1]?.text ?? ""));
    // The widest line shows where a screen wraps, and a line without a date may continue this one.
    const isNeeded = line.width > widest || nextMessage === undefined;
    widest = Math.max(widest, line.width);
    if (isNeeded || message === undefined) return true;

    const entry = findFrequentEntry(message);
    if (entry === undefined || !isPlainMessage(message)) return true;

    const count = repeats.get(entry);
    repeats.set(entry, count === undefined ? 0 : count + 1);
    return count === undefined;
  });

  return { lines, repeats };
}
