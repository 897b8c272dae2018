/**
 * Lifeguard's experiment: some members block again and again, and we count the healthy ones that are declared dead
 * because of it, under SWIM, under each part of Lifeguard alone and under all of it.
 * Source: Lifeguard §V: C members at once are blocked for D ms, run for I ms, and so on for at least 120 s.
 */
import { median } from "../../../base/collections.ts";
import type { GridCell, CellSample } from "../../world/experiment.ts";
import { mean, tableText, rounded, type Table } from "./table.ts";

/** Runs one cell, on this thread or another. */
export type CellRunner = (cell: GridCell, seed: number) => Promise<CellSample>;

/** α, β and S as in the paper: without LHA-Suspicion β is 1, without LHA-Probe S is 1. */
const CONFIGURATIONS = [
  { config: "SWIM", alpha: 5, beta: 1, S: 1, buddy: false },
  { config: "LHA-Probe", alpha: 5, beta: 1, S: 8, buddy: false },
  { config: "LHA-Suspicion", alpha: 5, beta: 6, S: 1, buddy: false },
  { config: "Buddy System", alpha: 5, beta: 1, S: 1, buddy: true },
  { config: "Lifeguard", alpha: 5, beta: 6, S: 8, buddy: true },
] as const;

/** The corners and the middle of that part of the paper's grid where members are blocked long enough to be accused. */
const AT_ONCE = [4, 16, 32];
const BLOCKED_MS = [8_192, 16_384, 32_768];
const AWAKE_MS = [16, 64, 4_096];
/** Size of the paper's pool, to which its C refers. */
const MEMBERS = 128;

/** One point of the grid, with the samples of each configuration. */
interface Cells {
  readonly C: number;
  readonly D: number;
  readonly I: number;
  readonly runs: readonly (readonly CellSample[])[];
}

/** False positives of each cell. The note sums them up, with the times until a blocked member is declared dead. */
export async function lifeguardGrid(
  n: number,
  seeds: readonly number[],
  runCell: CellRunner,
): Promise<Table> {
  const settings = AWAKE_MS.flatMap((I) => BLOCKED_MS.flatMap((D) => AT_ONCE.map((C) => ({ C, D, I }))));
  const grid = await Promise.all(
    settings.map(async ({ C, D, I }): Promise<Cells> => {
      const setting = {
        n,
        C: Math.max(1, Math.round((C * n) / MEMBERS)),
        D,
        I,
        mode: "interval",
        compress: false,
      } as const;
      const runsOf = (configuration: (typeof CONFIGURATIONS)[number]): Promise<CellSample[]> =>
        Promise.all(seeds.map((seed) => runCell({ ...configuration, ...setting }, seed)));
      return { ...setting, runs: await Promise.all(CONFIGURATIONS.map(runsOf)) };
    }),
  );

  return {
    columns: ["blocked", "for ms", "awake ms", ...CONFIGURATIONS.map(({ config }) => config)],
    rows: grid.map(({ C, D, I, runs }) => [C, D, I, ...runs.map((samples) => falsePositives(samples))]),
    note: `\nfalse positives a run and their part of SWIM's; medians until a blocked member was declared\n${tableText(totalsOf(grid))}`,
  };
}

function totalsOf(grid: readonly Cells[]): Table {
  const sums = CONFIGURATIONS.map((_, index) =>
    grid.reduce((sum, { runs }) => sum + falsePositives(runs[index] ?? []), 0),
  );

  return {
    columns: ["configuration", "all", "% of SWIM", "at healthy members", "first s", "last s"],
    rows: CONFIGURATIONS.map(({ config }, index) => {
      const samples = grid.flatMap(({ runs }) => runs[index] ?? []);
      const atHealthy = samples.reduce((sum, { fpm }) => sum + fpm, 0) / (samples.length / grid.length);
      return [
        config,
        rounded(sums[index] ?? 0, 1),
        rounded((100 * (sums[index] ?? 0)) / (sums[0] ?? 0), 1),
        rounded(atHealthy, 1),
        rounded(median(samples.flatMap(({ first }) => first)) ?? NaN, 2),
        rounded(median(samples.flatMap(({ full }) => full)) ?? NaN, 2),
      ];
    }),
  };
}

/** Mean number of healthy members that anyone declared dead in a run. */
function falsePositives(samples: readonly CellSample[]): number {
  return rounded(mean(samples.map(({ fp }) => fp)), 1);
}
