/** `npm run histories`: prints a line for each seed, and counts the failures by kind. It exits with 1 if there are any. */
import { play } from "./play/play.ts";

import { Command } from "commander";
import { drawHistory } from "./draw.ts";
import { explain, timeline } from "./explain.ts";
import { findFailures, kindOf } from "./rules.ts";

const command = new Command("histories")
  .argument("<seeds...>", "such as 412 or 1-100")
  .option("--explain", "cut each failure down to the acts that it needs")
  .option("--kind <words...>", "explain only the failures that have these words, such as earlyEnd")
  .option("--timeline", "print each whole history")
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse();
const flags = command.opts<{ explain?: true; kind?: string[]; timeline?: true }>();
const seeds = command.args.flatMap(parseSeeds);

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
    if (flags.kind?.some((words) => kind.includes(words)) ?? flags.explain)
      console.log(`\n${await explain(history, kind)}\n`);
  }
}

const failing = new Set([...seedsByKind.values()].flat());
console.log(`\n${failing.size} of ${seeds.length} failed.`);
for (const [kind, some] of [...seedsByKind].sort(([a], [b]) => a.localeCompare(b)))
  console.log(`${String(some.length).padStart(5)}  ${kind.padEnd(40)}${some.slice(0, 8).join(" ")}`);
process.exitCode = failing.size > 0 ? 1 : 0;

function parseSeeds(word: string): number[] {
  const [first = 0, last = first] = word.split("-").map(Number);
  if (!/^\d{1,9}(?:-\d{1,9})?$/.test(word) || last < first)
    command.error(`${word} isn't a seed or a range of seeds.`);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}
