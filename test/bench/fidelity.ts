/**
 * Does our engine behave like memberlist? Reads recorded samples of the real one, plays each cell (setting)
 * in our simulator, and compares.
 *
 *     npm run fidelity DIR                                 all cells of DIR/*.jsonl
 *     npm run fidelity DIR "lg46 kill" "swim interval"     only those whose names contain one of these
 *     npm run fidelity -- DIR --samples 50                 a quick look
 *
 *     --samples N   at least so many members are declared dead per cell, in runs with seeds 1, 2, … (200)
 *     --threads N   (one per core)
 *     --forgive-chance   packets may differ by more than 5 % if the scatter of single runs explains it
 *     --out FILE    writes our runs in the format of the recorded ones
 *
 * Exits with 0 if in every cell the 95 % interval of the ratio of medians touches 0.97 to 1.03, the packets are within
 * 5 %, and, given 100 recorded samples, the distributions don't differ (p > 0.01, Holm); else with 1, after wrong use
 * or unreadable samples with 2.
 */
import { appendFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { isMainThread } from "node:worker_threads";
import { ExperimentThreads } from "../../engine/workers/experimentThreads.ts";
import type { CellSample } from "../../engine/simulate/world/experiment.ts";
import { compare, describe, problemsOf, type Comparison } from "./fidelity/comparison.ts";
import { BadSamples, readCells, type RecordedCell } from "./fidelity/recorded.ts";
import { holm } from "./statistics.ts";

/** In our runs of a cell, at least so many members must be declared dead. */
const SAMPLES_MIN = 200;
/** If hardly anybody is declared dead, we stop after this many times the planned number of runs. */
const PATIENCE = 3;

interface Options {
  readonly folder: string;
  readonly words: readonly string[];
  readonly samples: number;
  readonly threads: number;
  readonly out: string | undefined;
  readonly forgivesChance: boolean;
}

if (isMainThread) {
  process.exitCode = await main(process.argv.slice(2)).catch((error: unknown) => {
    // `parseArgs` throws a TypeError for unknown options.
    if (!(error instanceof BadSamples || error instanceof TypeError)) throw error;
    console.error(`fidelity: ${error.message}`);
    return 2;
  });
} else await import("../../engine/workers/experimentWorker.ts");

async function main(argv: string[]): Promise<0 | 1> {
  const { folder, words, samples, threads: count, out, forgivesChance } = optionsOf(argv);
  const began = performance.now();
  const cells = readCells(folder, (message) => console.error(message)).filter(
    ({ name }) => words.length === 0 || words.some((word) => name.includes(word)),
  );
  if (cells.length === 0)
    throw new BadSamples(`no cell in ${folder} has a name with "${words.join('" or "')}"`);
  if (out !== undefined) writeFileSync(out, "");
  const threads = new ExperimentThreads(import.meta.url, count);
  let done = 0;
  const onRun = (name: string): void => {
    done += 1;
    progress(`${done} runs played, the last of ${name}`);
  };
  const played = cells.map((cell) => play(cell, samples, threads, onRun));
  const comparisons: Comparison[] = [];
  for (const [index, { name, runs }] of cells.entries()) {
    const ours = (await played[index]) ?? [];
    if (out !== undefined) appendFileSync(out, ours.map((run) => `${JSON.stringify(run)}\n`).join(""));
    const comparison = compare(name, ours, runs);
    comparisons.push(comparison);
    progress("");
    console.log(`[${index + 1}/${cells.length}] ${describe(comparison)}`);
  }
  await threads.close();
  const seconds = Math.round((performance.now() - began) / 1_000);
  console.log(`\n${cells.length} cells in ${seconds} s, threads: ${count}`);
  return judge(comparisons, forgivesChance) ? 0 : 1;
}

/** Runs of seeds 1, 2, … until enough members were declared dead. */
async function play(
  { name, cell }: RecordedCell,
  samplesMin: number,
  threads: ExperimentThreads,
  onRun: (name: string) => void,
): Promise<CellSample[]> {
  const playOne = async (seed: number): Promise<CellSample> => {
    const run = await threads.run(cell, seed);
    onRun(name);
    return run;
  };
  const wanted = Math.ceil(samplesMin / cell.C);
  const seeds = Array.from({ length: wanted }, (_, index) => index + 1);
  const runs = await Promise.all(seeds.map(playOne));
  let declared = runs.reduce((sum, { first }) => sum + first.length, 0);
  while (declared < samplesMin && runs.length < PATIENCE * wanted) {
    const run = await playOne(runs.length + 1);
    declared += run.first.length;
    runs.push(run);
  }
  return runs;
}

/** Prints the problems of each cell; true if there are none. */
function judge(comparisons: readonly Comparison[], forgivesChance: boolean): boolean {
  const adjusted = holm(comparisons.map(({ probability }) => probability ?? 1));
  console.log("\nverdicts");
  let isSame = true;
  for (const [index, comparison] of comparisons.entries()) {
    const p = comparison.probability === undefined ? undefined : adjusted[index];
    const problems = problemsOf(comparison, p, forgivesChance);
    if (problems.length > 0) isSame = false;
    const pWords = p === undefined ? "" : ` (p ${p.toFixed(3)})`;
    console.log(`${comparison.name}: ${problems.length === 0 ? "the same" : problems.join("; ")}${pWords}`);
  }
  return isSame;
}

/** Shows progress in a terminal: each line replaces the previous one. */
function progress(line: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${line}`);
}

function optionsOf(argv: string[]): Options {
  const { values, positionals } = parseArgs({
    args: argv,
    allowPositionals: true,
    options: {
      samples: { type: "string" },
      threads: { type: "string" },
      out: { type: "string" },
      "forgive-chance": { type: "boolean" },
    },
  });
  const [folder, ...words] = positionals;
  if (folder === undefined)
    throw new TypeError("which folder? It holds *.jsonl of recorded samples: npm run fidelity DIR");
  return {
    folder,
    words,
    samples: wholeNumber(values.samples, "samples") ?? SAMPLES_MIN,
    threads: wholeNumber(values.threads, "threads") ?? availableParallelism(),
    out: values.out,
    forgivesChance: values["forgive-chance"] ?? false,
  };
}

function wholeNumber(text: string | undefined, option: string): number | undefined {
  if (text !== undefined && !/^[1-9]\d{0,5}$/.test(text))
    throw new TypeError(`--${option} is a whole number from 1 on`);
  return text === undefined ? undefined : Number(text);
}
