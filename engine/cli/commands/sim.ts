/** `lanekeeper sim`: experiments in virtual time. Uses no network; the same seed gives the same numbers. */
import { Option, type Command } from "commander";
import { FIGURES, type Figure } from "../../simulate/experiments/paper/figures.ts";
import type { CellRunner } from "../../simulate/experiments/paper/lifeguard.ts";
import { PROTOCOLS, type Protocol } from "../../simulate/experiments/paper/protocols.ts";
import { csv, tableText, type Table } from "../../simulate/experiments/paper/table.ts";
import { runCell } from "../../simulate/world/experiment.ts";
import { ExperimentThreads } from "../../workers/experimentThreads.ts";
import { compareLayouts, SERVERS_A_DATACENTER, tableOf } from "../../simulate/experiments/wan/wan.ts";
import { formatOption } from "../options.ts";
import { splitList } from "../../base/shell.ts";

type Format = "text" | "csv";

interface PaperOptions {
  readonly figure: string;
  readonly sizes?: string;
  readonly seed: string;
  readonly runs?: string;
  readonly protocols?: readonly Protocol[];
  readonly format: Format;
}

interface WanOptions {
  readonly datacenters: string;
  readonly members: string;
  readonly seed: string;
  readonly format: Format;
}

/** Where the output goes: `process`, or a test's streams. */
export interface SimulationStreams {
  readonly stdout: { write(text: string): unknown };
  readonly stderr: { write(text: string): unknown };
}

const GROUP_MIN = 8;
const MEMBERS_MAX = 10_000;
const DATACENTERS_MAX = 50;
const SEED_MAX = 0xffff_ffff;
const RUNS_MAX = 1_000;

/** Runs an experiment on the calling thread. */
const runOnThisThread: CellRunner = (cell, seed) => Promise.resolve(runCell(cell, seed));

export function addCommand(program: Command): void {
  const sim = program
    .command("sim")
    .description("run experiments in simulated time, without any network traffic");
  outputOption(sim.command("paper"))
    .description("measure failure detectors and compare them with published results")
    .addOption(
      new Option("--figure <figure>", "what to measure")
        .choices(FIGURES.map(({ id }) => id))
        .makeOptionMandatory(),
    )
    .option("--sizes <sizes>", "group sizes, such as 16,64,256")
    .option("--seed <seed>", "first random seed", "1")
    .option("--runs <runs>", "number of runs to average, each with the next random seed")
    .addOption(new Option("--protocols <names...>", "protocols to compare (default: all)").choices(PROTOCOLS))
    .action(async (options: PaperOptions) => {
      let threads: ExperimentThreads | undefined;
      process.exitCode = await runPaper(options, process, (cell, seed) => {
        threads ??= new ExperimentThreads(new URL("./experimentWorker.mjs", import.meta.url).href);
        return threads.run(cell, seed);
      });
      await threads?.close();
    });

  outputOption(sim.command("wan"))
    .description(
      `one flat pool, or LAN pools bridged by a WAN pool of ${SERVERS_A_DATACENTER} servers a datacenter`,
    )
    .option("--datacenters <numbers>", "numbers of datacenters, such as 3,10,50", "3,10,50")
    .option("--members <number>", "total number of members, at most 10000", "1000")
    .option("--seed <seed>", "random seed", "1")
    .action((options: WanOptions) => {
      process.exitCode = runWan(options);
    });
}

/** Returns 0 if it printed the figure, 2 for wrong use. */
export async function runPaper(
  options: PaperOptions,
  { stdout, stderr }: SimulationStreams = process,
  runner = runOnThisThread,
): Promise<0 | 2> {
  const figure = FIGURES.find(({ id }) => id === options.figure);
  const sizes =
    options.sizes === undefined ? figure?.sizes : parseNumbers(options.sizes, GROUP_MIN, MEMBERS_MAX);
  const seed = parseNumbers(options.seed, 0, SEED_MAX)?.[0];
  const runs = options.runs === undefined ? figure?.runs : parseNumbers(options.runs, 1, RUNS_MAX)?.[0];

  if (figure === undefined) return misuse(stderr, `figure ${options.figure} doesn't exist`);
  if (sizes === undefined) {
    return misuse(stderr, `--sizes are whole numbers from ${GROUP_MIN} to ${MEMBERS_MAX}, such as 16,64`);
  }
  if (seed === undefined) return misuse(stderr, `--seed is a whole number from 0 to ${SEED_MAX}`);
  if (runs === undefined) return misuse(stderr, `--runs is a whole number from 1 to ${RUNS_MAX}`);
  if (options.protocols !== undefined && !figure.comparesProtocols)
    return misuse(stderr, `--protocols: the figure ${figure.id} compares none`);

  // Print this first, because the computation may take minutes.
  if (options.format === "text") stdout.write(`${figure.about}\n\n`);
  stderr.write("lanekeeper sim: computing; fewer or smaller --sizes, or fewer --runs, take less time\n");

  const table = await figure.tableOf({
    sizes,
    seed,
    runs,
    runCell: runner,
    protocols: options.protocols ?? PROTOCOLS,
  });
  stdout.write(options.format === "csv" ? `${csv(table)}\r\n` : `${withPublished(figure, table)}\n`);
  return 0;
}

const WAN_ABOUT =
  "what members send in a second at rest, and seconds from a member's death until the first and the last of its pool know";

/** Returns 0 if it printed the table, 2 for wrong use. */
export function runWan(options: WanOptions, { stdout, stderr }: SimulationStreams = process): 0 | 2 {
  const datacenters = parseNumbers(options.datacenters, 1, DATACENTERS_MAX);
  const members = parseNumbers(options.members, GROUP_MIN, MEMBERS_MAX)?.[0];
  const seed = parseNumbers(options.seed, 0, SEED_MAX)?.[0];
  if (datacenters === undefined) {
    return misuse(stderr, `--datacenters are whole numbers from 1 to ${DATACENTERS_MAX}, such as 3,10`);
  }
  if (members === undefined || Math.max(...datacenters) * GROUP_MIN > members) {
    return misuse(stderr, `--members is at most ${MEMBERS_MAX}, and at least ${GROUP_MIN} a datacenter`);
  }
  if (seed === undefined) return misuse(stderr, `--seed is a whole number from 0 to ${SEED_MAX}`);
  if (options.format === "text") stdout.write(`${WAN_ABOUT}\n\n`);
  const table = tableOf(datacenters.map((count) => compareLayouts({ datacenters: count, members }, seed)));
  stdout.write(options.format === "csv" ? `${csv(table)}\r\n` : `${tableText(table)}\n`);
  return 0;
}

function outputOption(command: Command): Command {
  return command.addOption(formatOption(["text", "csv"]));
}

function withPublished({ published }: Figure, table: Table): string {
  return [tableText(table), "", "published", ...published.map((line) => `  ${line}`)].join("\n");
}

function misuse(stderr: SimulationStreams["stderr"], message: string): 2 {
  stderr.write(`lanekeeper sim: ${message}\n`);
  return 2;
}

/** Reads whole numbers within bounds, separated by commas; undefined for anything else. */
function parseNumbers(text: string, min: number, max: number): number[] | undefined {
  const values = splitList(text).map((word) => (/^\d+$/.test(word) ? Number(word) : NaN));
  return values.every((value) => value >= min && value <= max) ? values : undefined;
}
