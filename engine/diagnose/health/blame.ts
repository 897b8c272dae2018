/** Distinguishes a faulty member from those that only report it, and a pattern from coincidence. */
import type { Probe } from "../evidence/signals.ts";
import { sendersOf, targetsOf, type Complaint } from "../model/tally.ts";

export interface Culprit {
  readonly member: string;
  /** The members that complain about it, and those that it complains about. */
  readonly accusers: readonly string[];
  readonly accused: readonly string[];
}

export interface Blame {
  readonly culprits: readonly Culprit[];
  /** Complaints that involve no culprit. Either end may be at fault. */
  readonly rest: readonly Complaint[];
  /** So many members are involved that the network is at fault. There are no culprits then. */
  readonly isWidespread: boolean;
}

const CULPRITS_MAX = 5;

/**
 * Finds the members that the complaints have in common. A member with a bad network complains about all
 * others, while they complain only about that member.
 */
export function assignBlame(complaints: readonly Complaint[], poolSize: number): Blame {
  const culprits: Culprit[] = [];
  let rest = complaints;
  for (let next = mostInvolved(rest, poolSize); next !== undefined; next = mostInvolved(rest, poolSize)) {
    const { member } = next;
    culprits.push(next);
    if (culprits.length > Math.min(CULPRITS_MAX, Math.max(1, poolSize / 3)))
      return { culprits: [], rest: [], isWidespread: true };
    rest = rest.filter(({ from, to }) => from !== member && to !== member);
  }
  return { culprits, rest, isWidespread: false };
}

function mostInvolved(complaints: readonly Complaint[], poolSize: number): Culprit | undefined {
  const sent = Map.groupBy(complaints, ({ from }) => from);
  const received = Map.groupBy(complaints, ({ to }) => to);
  const peers = ({ accusers, accused }: Culprit): number => new Set([...accusers, ...accused]).size;
  const accusesMost = ({ accused }: Culprit): boolean =>
    accused.length >= 3 && (2 * accused.length >= poolSize || accused.length >= 8);

  return [...new Set([...received.keys(), ...sent.keys()])]
    .filter((member) => member !== "")
    .map((member) => ({
      member,
      accusers: sendersOf(received.get(member) ?? []),
      accused: targetsOf(sent.get(member) ?? []),
    }))
    .filter((each) => (each.accusers.length > 0 && peers(each) >= 2) || accusesMost(each))
    .sort((a, b) => peers(b) - peers(a))[0];
}

/** The share of round trips that a healthy network may lose. */
const ORDINARY_LOSS = 0.03;
/** A pool is judged every few seconds for months, so a coincidence must be very unlikely. */
const CHANCE_MAX = 1e-5;

/**
 * Whether `isBad` holds for more probes than chance explains, given how often it holds for those of `others`.
 * A restart causes a run of bad probes too, so for each of `restarts`, one of the longest runs counts as one probe.
 */
export function isRecurring(
  probes: readonly Probe[],
  others: readonly Probe[],
  isBad: (probe: Probe) => boolean,
  restarts = 1,
): boolean {
  const longestRuns = runLengths(probes, isBad)
    .sort((a, b) => b - a)
    .slice(0, restarts);
  const excused = longestRuns.reduce((sum, length) => sum + length - 1, 0);
  const bad = probes.filter(isBad).length - excused;
  const rate = Math.max(ORDINARY_LOSS, others.filter(isBad).length / Math.max(1, others.length));
  return bad >= 4 && binomialTail(bad, probes.length - excused, rate) < CHANCE_MAX;
}

function runLengths(probes: readonly Probe[], isBad: (probe: Probe) => boolean): number[] {
  const lengths: number[] = [];
  let run = 0;
  for (const probe of probes) {
    if (isBad(probe)) run += 1;
    else {
      lengths.push(run);
      run = 0;
    }
  }
  return [...lengths, run].filter((length) => length > 0);
}

/** The probability of at least `hits` in `trials`, each with the probability `rate`. */
function binomialTail(hits: number, trials: number, rate: number): number {
  let sum = 0;
  let ways = 1;
  for (let k = 0; k <= trials; k += 1) {
    if (k >= hits) sum += ways * rate ** k * (1 - rate) ** (trials - k);
    ways *= (trials - k) / (k + 1);
  }
  return sum;
}
