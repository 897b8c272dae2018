/** The figures of `lanekeeper sim paper`: a table that we measure, and what the papers publish about it. */
import {
  measureDetection,
  measureDissemination,
  expectedDrawn,
  expectedInTurn,
  falselyDeclared,
  measureLoad,
  logFit,
  meanFirstProbe,
} from "./measure.ts";
import { lifeguardGrid, type CellRunner } from "./lifeguard.ts";
import type { Protocol } from "./protocols.ts";
import { mean, rounded, type Table } from "./table.ts";

export interface FigureOptions {
  /** Group sizes, each at least 8. */
  readonly sizes: readonly number[];
  readonly seed: number;
  /** Runs to take a mean over; each has its own seed, counted up from `seed`. */
  readonly runs: number;
  /** Protocols to compare, in figures that compare them. */
  readonly protocols: readonly Protocol[];
  /** Does the runs of Lifeguard's experiment. */
  readonly runCell: CellRunner;
}

export interface Figure {
  readonly id: string;
  readonly about: string;
  readonly sizes: readonly number[];
  readonly published: readonly string[];
  /** Default number of runs to take a mean over. */
  readonly runs: number;
  /** Whether the user can choose protocols. */
  readonly comparesProtocols: boolean;
  tableOf(options: FigureOptions): Table | Promise<Table>;
}

const SIZES = [16, 32, 64, 128, 256, 512, 1_024];
const LOSS = 0.1;
const RUNS = 20;
/** SWIM's Fig. 4 ends at 175 s, with periods of 2 s. */
const FIG4_PERIODS = 87;

export const FIGURES: readonly Figure[] = [
  {
    id: "load",
    about: "packets and bytes sent by a member in a period at rest, and packets at the busiest member",
    sizes: SIZES,
    published: ["SWIM Fig. 2: about 2.0 messages a member and period, flat up to 55 members"],
    runs: RUNS,
    comparesProtocols: true,
    tableOf: ({ sizes, seed, protocols }) => ({
      columns: ["protocol", "members", "packets", "bytes", "busiest"],
      rows: eachSize({ sizes, protocols }, (protocol, n) => {
        const { packets, bytes, busiest } = measureLoad(protocol, n, seed);
        return [protocol, n, rounded(packets, 2), rounded(bytes, 0), rounded(busiest, 1)];
      }),
    }),
  },
  {
    id: "detection",
    about: "seconds from a member's end until the first other declares it dead, periods of 1 s",
    sizes: SIZES.slice(0, 5),
    published: [
      "SWIM Fig. 3a: no dependence on the size, 1.58 periods until the first suspicion",
      "Lifeguard §V, 128 members, α = 5: median about 12.4 s until the first declaration",
    ],
    runs: RUNS,
    comparesProtocols: true,
    tableOf: ({ sizes, seed, runs, protocols }) => ({
      columns: ["protocol", "members", "mean", "longest"],
      rows: eachSize({ sizes, protocols }, (protocol, n) => {
        const times = seeds(seed, runs).map((own) => measureDetection(protocol, n, own));
        return [protocol, n, rounded(mean(times), 2), rounded(Math.max(...times), 2)];
      }),
    }),
  },
  {
    id: "false-positives",
    about: "percent of the living that somebody declared dead within 60 periods, a tenth of the packets lost",
    sizes: SIZES.slice(0, 4),
    published: ["Lifeguard §V: 50 to 100 times fewer than SWIM with suspicion, members being slow"],
    runs: RUNS,
    comparesProtocols: true,
    tableOf: (options) => falsePositives(options, 60),
  },
  {
    id: "fig4",
    about: "percent of 17 members that somebody declared dead within 87 periods, a tenth of the packets lost",
    sizes: [17],
    published: [
      "SWIM Fig. 4: of 17, groups of 12 remain with suspicion, 4 and 2 without (29 %, 76 %, 88 % gone)",
    ],
    runs: RUNS,
    comparesProtocols: true,
    tableOf: (options) => falsePositives(options, FIG4_PERIODS),
  },
  {
    id: "first-probe",
    about: "mean periods until a member is probed, all probing at one beat",
    sizes: [8, 16, 28, 55, 128, 1_000],
    published: [
      "SWIM §3.1, targets at random: 1 / (1 − (1 − 1/(n − 1))^(n − 1)); §4.3, each list in turn: less in small groups",
    ],
    runs: RUNS,
    comparesProtocols: false,
    tableOf: ({ sizes, seed }) => ({
      columns: ["members", "measured", "exact, in turn", "difference %", "exact, at random", "difference %"],
      rows: sizes.map((n) => {
        const measured = meanFirstProbe(n, seed, n <= 128 ? Math.ceil(60_000 / n) : 60);
        const formulas = [expectedInTurn(n), expectedDrawn(n)];
        const compared = formulas.flatMap((f) => [rounded(f, 4), rounded(100 * (measured / f - 1), 2)]);
        return [n, rounded(measured, 4), ...compared];
      }),
    }),
  },
  {
    id: "dissemination",
    about: "seconds from the first who declares a member dead to the last who hears of it",
    sizes: [32, 64, 128, 256, 512, 1_024],
    published: ["SWIM Fig. 3b: a few periods, growing slowly; §4.1: O(log n)"],
    runs: RUNS,
    comparesProtocols: false,
    tableOf: ({ sizes, seed, runs }) => dissemination(sizes, seed, runs),
  },
  {
    id: "lifeguard",
    about:
      "healthy members declared dead by anyone in two minutes, while others block again and again; the largest size only",
    sizes: [128],
    published: [
      "Lifeguard §V, 128 members: 50 to 100 times fewer false positives than SWIM, first declared after about 12.4 s",
      "memberlist 0.5.0 in virtual time, SWIM and Lifeguard: 16 blocked 16384 ms, awake 64: 599 and 0.5; awake 4096: none",
    ],
    runs: 1,
    comparesProtocols: false,
    tableOf: ({ sizes, seed, runs, runCell }) =>
      lifeguardGrid(Math.max(...sizes), seeds(seed, runs), runCell),
  },
];

function falsePositives(options: FigureOptions, periods: number): Table {
  return {
    columns: ["protocol", "members", "declared dead %"],
    rows: eachSize(options, (protocol, n) => {
      const parts = seeds(options.seed, options.runs).map((own) =>
        falselyDeclared(protocol, n, own, { loss: LOSS, periods }),
      );
      return [protocol, n, rounded(100 * mean(parts), 2)];
    }),
  };
}

function dissemination(sizes: readonly number[], seed: number, runs: number): Table {
  const points = sizes.map((n) => ({
    n,
    y: mean(seeds(seed, runs).map((own) => measureDissemination(n, own))),
  }));
  const { constant, slope, r2 } = logFit(points);
  return {
    columns: ["members", "mean", "fit"],
    rows: points.map(({ n, y }) => [n, rounded(y, 3), rounded(constant + slope * Math.log10(n), 3)]),
    note: `fit: ${rounded(constant, 3)} + ${rounded(slope, 3)} · log10 n s, R² ${rounded(r2, 3)}`,
  };
}

type Row = readonly (string | number)[];

function eachSize(
  { sizes, protocols }: Pick<FigureOptions, "sizes" | "protocols">,
  rowOf: (protocol: Protocol, n: number) => Row,
): Row[] {
  return sizes.flatMap((n) => protocols.map((protocol) => rowOf(protocol, n)));
}

function seeds(first: number, runs: number): number[] {
  return Array.from({ length: runs }, (_, run) => first + run);
}
