/** `npm run histories`: prints a line for each history, and counts the failures by kind. It exits with 1 if there are any. */
import { play } from "./play/play.ts";

import { Command, Option } from "commander";
import { drawHistory, type History } from "./draw.ts";
import { explain, shrink, timeline } from "./explain.ts";
import { keep, readKept } from "./kept.ts";
import { findFailures, kindOf } from "./rules.ts";

const command = new Command("histories")
  .argument("<seeds...>", "such as 412 or 1-100; k7 or k1-9 for those that are kept")
  .option("--explain", "cut each failure down to the acts that it needs")
  .option("--kind <words...>", "explain only the failures that have these words, such as earlyEnd")
  .option("--keep", "add what is explained to the histories that CI plays")
  .option("--timeline", "print each whole history")
  .addOption(new Option("--forget", "empty the state folder at each restart").conflicts("keep"))
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse();
const flags = command.opts<{
  explain?: true;
  kind?: string[];
  keep?: true;
  timeline?: true;
  forget?: true;
}>();
const histories = command.args.flatMap(historiesOf);

const seedsByKind = new Map<string, string[]>();
for (const [seed, history] of histories) {
  const course = await play(history, flags.forget);
  const failures = findFailures(history.source, course);
  const kinds = [...new Set(failures.map(kindOf))].sort();
  console.log(`${seed}: ${kinds.join(", ") || "ok"}`);
  if (flags.timeline) console.log(timeline(history, course, failures));

  for (const kind of kinds) {
    seedsByKind.set(kind, [...(seedsByKind.get(kind) ?? []), seed]);
    if (!(flags.kind?.some((words) => kind.includes(words)) ?? flags.explain ?? flags.keep)) continue;

    const least = await shrink(history, kind, flags.forget);
    console.log(`\n${explain(history, least)}\n`);
    if (flags.keep) keep(least.history, kind);
  }
}

const failing = new Set([...seedsByKind.values()].flat());
console.log(`\n${failing.size} of ${histories.length} failed.`);
for (const [kind, some] of [...seedsByKind].sort(([a], [b]) => a.localeCompare(b)))
  console.log(`${String(some.length).padStart(5)}  ${kind.padEnd(40)}${some.slice(0, 8).join(" ")}`);
process.exitCode = failing.size > 0 ? 1 : 0;

function historiesOf(word: string): (readonly [name: string, history: History])[] {
  const [, prefix, first, last = first] = /^(k?)(\d{1,9})(?:-(\d{1,9}))?$/.exec(word) ?? [];
  if (!(Number(first) <= Number(last))) command.error(`${word} isn't a seed or a range of seeds.`);

  const numbers = Array.from(
    { length: Number(last) - Number(first) + 1 },
    (_, index) => Number(first) + index,
  );
  if (prefix === "") return numbers.map((seed) => [`${seed}`, drawHistory(seed)]);

  const kept = readKept();
  return numbers.map((line) => [
    `k${line}`,
    kept[line - 1] ?? command.error(`Only ${kept.length} are kept.`),
  ]);
}
