/**
 * A stage in parsing pasted text (`../paste.ts`) that speeds up long logs. It drops frequent routine lines, such as Consul's
 * `Request finished: method=GET …`, before the expensive stages see them, and only counts them. Our catalog of known log
 * lines (`../../catalog`) marks these kinds as `isOnlyCounted`. In each call, the first line of each kind is kept, because
 * it tells all that its repeats could tell about the agent.
 */
import type { CatalogEntry } from "../../catalog/entry.ts";
import { findFrequentEntry } from "../../catalog/lookup.ts";
import { isPlainMessage, stripperLike } from "./envelope.ts";
import type { Line } from "../text/line.ts";
import { datedMessageIn } from "./logLine.ts";
import { isDated } from "../text/tokens.ts";

export interface Skimmed {
  /** The lines that still have to be read. */
  readonly lines: readonly Line[];
  /** How many lines of each kind were left out. */
  readonly repeats: ReadonlyMap<CatalogEntry, number>;
}

export function skim(all: readonly Line[]): Skimmed {
  const repeats = new Map<CatalogEntry, number>();
  // Skim only lines with the same prefix as the first dated one, such as `oak-1 consul[7]:`. Other agents' lines all
  // stay.
  const strip = stripperLike(all.find(({ text }) => isDated(text))?.text ?? "");

  let widest = 0;
  let nextMessage = datedMessageIn(strip(all[0]?.text ?? ""));
  const lines = all.filter((line, at) => {
    const message = nextMessage;
    nextMessage = datedMessageIn(strip(all[at + 1]?.text ?? ""));
    // Keep the widest line so far, from which a later stage infers the screen's width. Also keep a line if the next one
    // has no date, since that may be its continuation.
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
