/**
 * Plays histories, prints a line for each, and counts the failures by kind. It exits with 1 if there are any.
 *
 *   npm run histories -- 1-100 412
 *   npm run histories -- 412 --explain [--kind "earlyEnd wave"]
 *   npm run histories -- 412 --timeline
 */
import { play } from "./play/play.ts";

import { parseArgs } from "node:util";
import { drawHistory } from "./draw.ts";
import { explain, timeline } from "./explain.ts";
import { findFailures, kindOf } from "./rules.ts";

const { values: flags, positionals } = parseArgs({
  options: {
    explain: { type: "boolean" },
    timeline: { type: "boolean" },
    kind: { type: "string", multiple: true },
  },
  allowPositionals: true,
});

const seeds = positionals.flatMap(parseSeeds);
if (seeds.length === 0) refuse();

const seedsByKind = new Map<string, number[]>();
for (const seed of seeds) {
  const history = drawHistory(seed);
  const course = await play(history);
  const failures = findFailures(history.source, course);
  const kinds = [...new Set(failures.map(kindOf))].sort();
  console.log(`${seed}: ${kinds.join(", ") || "ok"}`);
  if (flags.timeline) console.log(timeline(history, course, failures));

  for (const kind of kinds) {
    seedsByKind.set(kind, [...(seedsByKind.get(kind) ?? []), seed]);
    if (flags.kind?.includes(kind) ?? flags.explain) console.log(`\n${await explain(history, kind)}\n`);
  }
}

const failing = new Set([...seedsByKind.values()].flat());
console.log(`\n${failing.size} of ${seeds.length} failed.`);
for (const [kind, some] of [...seedsByKind].sort(([a], [b]) => a.localeCompare(b)))
  console.log(`${String(some.length).padStart(5)}  ${kind.padEnd(40)}${some.slice(0, 8).join(" ")}`);
process.exitCode = failing.size > 0 ? 1 : 0;

function parseSeeds(word: string): number[] {
  const [first = 0, last = first] = word.split("-").map(Number);
  if (!/^\d{1,9}(?:-\d{1,9})?$/.test(word) || last < first) refuse();
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

function refuse(): never {
  console.error("Give seeds, such as 412 or 1-100.");
  process.exit(2);
}
