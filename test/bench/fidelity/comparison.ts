/** Compares our runs of one cell with the recorded ones. */
import { SeededRandom } from "../../../engine/base/random.ts";
import type { CellSample } from "../../../engine/simulate/world/experiment.ts";
import { deviation, ksDistance, ksProbability, mean, median, ratioInterval } from "../statistics.ts";

/** With at least this many recorded samples, the distributions are compared too. */
const GATING_SAMPLES = 100;
const MEDIANS_WITHIN = [0.97, 1.03] as const;
const PACKETS_WITHIN = 0.05;
const P_MIN = 0.01;
/** If one side declares nobody dead, the numbers of declared members may differ by this many standard deviations. */
const DECLARED_SIGMAS_MAX = 3;

/** The same value from our runs and from the recorded ones. */
interface Pair {
  readonly ours: number;
  readonly theirs: number;
}

export interface Comparison {
  readonly name: string;
  readonly runs: Pair;
  /** How many killed or choked members were declared dead. */
  readonly samples: Pair;
  /** Medians in s; `NaN` where nobody was declared. */
  readonly first: Pair;
  readonly full: Pair;
  /** The medians of `first`, ours divided by theirs, with the 95 % interval; undefined if a side has none. */
  readonly ratio: { readonly at: number; readonly interval: readonly [number, number] } | undefined;
  /** Kolmogorov–Smirnov distance of the `first` times. */
  readonly distance: number;
  /** The p value of that distance, before Holm's adjustment; undefined with too few recorded samples. */
  readonly probability: number | undefined;
  /** Per member and second. */
  readonly packets: Pair;
  readonly bytes: Pair;
  /** How far chance alone moves the packets' ratio, judging by the scatter of our runs: half of its 95 % interval. */
  readonly packetNoise: number;
  readonly falsePositives: Pair;
  readonly falseAtHealthy: Pair;
}

export function compare(
  name: string,
  ours: readonly CellSample[],
  theirs: readonly CellSample[],
): Comparison {
  const pair = (of: (samples: readonly CellSample[]) => number): Pair => ({
    ours: of(ours),
    theirs: of(theirs),
  });
  const first = [firstOf(ours), firstOf(theirs)] as const;
  const distance = ksDistance(...first);
  const [a, b] = first.map(({ length }) => length) as [number, number];
  const packetRates = ours.map((sample) => rateOf(sample, "msgs"));
  const scatter = deviation(packetRates) / mean(packetRates);
  return {
    name,
    runs: pair(({ length }) => length),
    samples: { ours: a, theirs: b },
    first: pair((samples) => median(firstOf(samples))),
    full: pair((samples) => median(samples.flatMap(({ full }) => full))),
    ratio: a === 0 || b === 0 ? undefined : ratioOf(ours, theirs),
    distance,
    // All of a pool learn of the others by one push/pull, so that a merge has only as many independent times as runs.
    probability:
      b >= GATING_SAMPLES && theirs[0]?.mode !== "merge" ? ksProbability(distance, a, b) : undefined,
    packets: pair((samples) => mean(samples.map((sample) => rateOf(sample, "msgs")))),
    bytes: pair((samples) => mean(samples.map((sample) => rateOf(sample, "bytes")))),
    packetNoise: 1.96 * scatter * Math.sqrt(1 / ours.length + 1 / theirs.length),
    falsePositives: pair((samples) => mean(samples.map(({ fp }) => fp))),
    falseAtHealthy: pair((samples) => mean(samples.map(({ fpm }) => fpm))),
  };
}

/** Why the two sides differ; empty if they do not. `adjusted` is the p value after Holm's adjustment for all cells. */
export function problemsOf(
  comparison: Comparison,
  adjusted: number | undefined,
  forgivesChance = false,
): string[] {
  const { ratio, packets, packetNoise } = comparison;
  const problems: string[] = [];
  if (ratio === undefined) {
    if (Math.abs(declaredSigmas(comparison)) > DECLARED_SIGMAS_MAX)
      problems.push("only one side declares members dead");
  } else if (ratio.interval[0] > MEDIANS_WITHIN[1] || ratio.interval[1] < MEDIANS_WITHIN[0]) {
    problems.push("the medians differ");
  }
  const difference = Math.abs(packets.ours / packets.theirs - 1);
  const isChance = difference <= PACKETS_WITHIN + packetNoise;
  if (difference > PACKETS_WITHIN && !(isChance && forgivesChance)) {
    problems.push(`the packets differ${isChance ? ", as much as single runs do by chance" : ""}`);
  }
  if (adjusted !== undefined && adjusted <= P_MIN) problems.push("the distributions differ");
  return problems;
}

export function describe(comparison: Comparison): string {
  const { name, runs, samples, first, full, ratio, distance, packets, packetNoise, bytes } = comparison;
  const ratioWords =
    ratio === undefined
      ? "no ratio"
      : `ratio ${ratio.at.toFixed(3)} [${ratio.interval.map((end) => end.toFixed(3)).join(", ")}]   D ${distance.toFixed(3)}`;
  return [
    name,
    `  runs ${runs.ours} / ${runs.theirs}   declared ${samples.ours} / ${samples.theirs}`,
    `  first dead ${pairWords(first, 3)} s   ${ratioWords}`,
    `  last knows ${pairWords(full, 3)} s`,
    `  packets ${pairWords(packets, 3)} a member·s, ${differenceOf(packets)} (chance alone: ± ${(100 * packetNoise).toFixed(1)} %)`,
    `  bytes ${pairWords(bytes, 1)} a member·s, ${differenceOf(bytes)}`,
    `  false positives a run ${falseWords(comparison, "falsePositives")}; at healthy members ${falseWords(comparison, "falseAtHealthy")}`,
  ].join("\n");
}

/** Such as "+1.3 %". */
export function differenceOf({ ours, theirs }: Pair): string {
  const percent = 100 * (ours / theirs - 1);
  return `${percent >= 0 ? "+" : ""}${percent.toFixed(1)} %`;
}

function ratioOf(
  ours: readonly CellSample[],
  theirs: readonly CellSample[],
): NonNullable<Comparison["ratio"]> {
  const interval = ratioInterval(ours.map(timesOf), theirs.map(timesOf), new SeededRandom(1));
  return { at: median(firstOf(ours)) / median(firstOf(theirs)), interval };
}

/** The times that are compared. After a merge, one side knows the whole other one at once: there the last to know counts. */
function timesOf({ mode, first, full }: CellSample): readonly number[] {
  return mode === "merge" ? full : first;
}

function firstOf(samples: readonly CellSample[]): number[] {
  return samples.flatMap(timesOf);
}

function rateOf(sample: CellSample, what: "msgs" | "bytes"): number {
  return sample[what] / sample.n / sample.virt_s;
}

/** The difference of declared members per run, in standard deviations of Poisson counts. */
function declaredSigmas({ runs, samples }: Comparison): number {
  return sigmasOf({ ours: samples.ours / runs.ours, theirs: samples.theirs / runs.theirs }, runs);
}

function sigmasOf({ ours, theirs }: Pair, runs: Pair): number {
  const sigma = Math.sqrt(ours / runs.ours + theirs / runs.theirs);
  return sigma === 0 ? 0 : (ours - theirs) / sigma;
}

/** Means per run, and their difference in standard deviations of Poisson counts. */
function falseWords(comparison: Comparison, which: "falsePositives" | "falseAtHealthy"): string {
  const { [which]: pair, runs } = comparison;
  return `${pairWords(pair, 2)} (${sigmasOf(pair, runs).toFixed(1)} σ)`;
}

function pairWords({ ours, theirs }: Pair, digits: number): string {
  return [ours, theirs].map((value) => (Number.isNaN(value) ? "none" : value.toFixed(digits))).join(" / ");
}
