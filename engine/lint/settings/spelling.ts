/** Guesses by spelling which setting or flag was meant. */
import { closestName } from "../config/ruleNames.ts";

const OPPOSITES = [
  ["enable", "disable"],
  ["enabled", "disabled"],
  ["allow", "deny"],
  ["min", "max"],
  ["in", "out"],
  ["incoming", "outgoing"],
  ["", "no"],
  ["", "non"],
  ["", "skip"],
  ["", "disable"],
].map((pair) => pair.sort().join());

/** One change in three letters at most: `mdns` is two changes from `xds`, and no slip for it. */
export function meantName(
  name: string,
  candidates: readonly string[],
  changesMax: number,
): string | undefined {
  const alike = candidates.filter((candidate) => !areOpposites(name, candidate));
  return closestName(name, alike, Math.min(changesMax, Math.floor(name.length / 3)));
}

/** Whether the names differ by one word, which turns the meaning around: `enable_x` and `disable_x`. */
export function areOpposites(one: string, other: string): boolean {
  const [own = [], theirs = []] = [one, other].map((name) => name.toLowerCase().split(/[-_]/));
  const only = (words: string[], others: string[]): string =>
    words.filter((word) => !others.includes(word)).join(" ");
  return OPPOSITES.includes([only(own, theirs), only(theirs, own)].sort().join());
}
