/** What the experiments measure: load, detection, dissemination, and the wait for a probe. */
import { SeededRandom } from "../../../base/random.ts";
import { lan } from "../../../protocol/swim/config.ts";
import { SwimPool } from "../../world/swimPool.ts";
import { createGroup, PERIOD_MS, type Protocol } from "./protocols.ts";
import { mean } from "./table.ts";

export interface Load {
  /** Sent by a member in a period, on average. */
  readonly packets: number;
  readonly bytes: number;
  /** Packets sent and received in a period by the busiest member. */
  readonly busiest: number;
}

const SETTLE_PERIODS = 3;
const DETECTION_PERIODS_MAX = 120;

/** Measures the load of a group in which nobody fails and nothing is lost. */
export function measureLoad(protocol: Protocol, n: number, seed: number, periods = 5): Load {
  const group = createGroup(protocol, n, seed, 0);
  group.run(SETTLE_PERIODS * PERIOD_MS);
  const before = { ...group.traffic };
  const handled = group.handled.slice();
  group.run(periods * PERIOD_MS);
  const { packets, packetBytes } = group.traffic;
  let busiest = 0;
  for (let member = 0; member < n; member += 1) {
    busiest = Math.max(busiest, (group.handled[member] ?? 0) - (handled[member] ?? 0));
  }
  return {
    packets: (packets - before.packets) / n / periods,
    bytes: (packetBytes - before.packetBytes) / n / periods,
    busiest: busiest / periods,
  };
}

/** Seconds from killing a member until another first declares it dead; `Infinity` if none does. */
export function measureDetection(protocol: Protocol, n: number, seed: number): number {
  const group = createGroup(protocol, n, seed, 0);
  const random = new SeededRandom(seed);
  group.run(SETTLE_PERIODS * PERIOD_MS + PERIOD_MS * random.float());
  // Never the first member: it is the centre of the central protocol, and without it nobody detects anything.
  const victim = 1 + random.below(n - 1);
  const killedAt = group.now;
  group.kill(victim);
  const isDeclared = (): boolean => group.declarations.some(({ whom }) => whom === victim);
  for (let period = 0; period < DETECTION_PERIODS_MAX && !isDeclared(); period += 1) group.run(PERIOD_MS);
  const first = group.declarations.find(({ whom }) => whom === victim);
  return first === undefined ? Infinity : (first.at - killedAt) / 1_000;
}

/** The share of living members that are declared dead within `periods`, at a packet loss of `loss`. */
export function falselyDeclared(
  protocol: Protocol,
  n: number,
  seed: number,
  { loss, periods }: { readonly loss: number; readonly periods: number },
): number {
  const group = createGroup(protocol, n, seed, loss);
  group.run(periods * PERIOD_MS);
  return new Set(group.declarations.map(({ whom }) => whom)).size / n;
}

/**
 * Seconds from the first to the last member declaring a death, with LAN defaults. Source: SWIM §4.1, Fig. 3b.
 */
export function measureDissemination(n: number, seed: number): number {
  const pool = new SwimPool(lan({ pushPullIntervalMs: 0 }), seed);
  pool.addConverged(Array.from({ length: n }, (_, member) => `n${member}`));
  pool.run(3_000);
  const [victim] = pool.choose(1);
  victim?.node.kill();
  const declaredAt: number[] = [];
  pool.world.watch({
    onEvent(now, _node, event): void {
      if (event.kind === "memberDead") declaredAt.push(now);
    },
  });
  pool.run(120_000, () => declaredAt.length === n - 1);
  return ((declaredAt.at(-1) ?? Infinity) - (declaredAt[0] ?? 0)) / 1_000;
}

export interface LogFit {
  /** y = constant + slope · log10 n. */
  readonly constant: number;
  readonly slope: number;
  /** The share of the variance that the line explains. */
  readonly r2: number;
}

/** Least squares of y over log10 n. */
export function logFit(points: readonly { readonly n: number; readonly y: number }[]): LogFit {
  const xs = points.map(({ n }) => Math.log10(n));
  const ys = points.map(({ y }) => y);
  const meanX = mean(xs);
  const meanY = mean(ys);
  const products = xs.map((x, i) => (x - meanX) * ((ys[i] ?? 0) - meanY));
  const slope = mean(products) / mean(xs.map((x) => (x - meanX) ** 2));
  const constant = meanY - slope * meanX;
  const residualVariance = mean(xs.map((x, i) => ((ys[i] ?? 0) - constant - slope * x) ** 2));
  return { constant, slope, r2: 1 - residualVariance / mean(ys.map((y) => (y - meanY) ** 2)) };
}

// How long a member waits for its next probe, in protocol periods, when all members probe at the same instants. SWIM
// has a formula for targets drawn at random. Going through a shuffled list (§4.3, and memberlist) draws nobody twice in
// a pass, so that members of small groups wait less.

/** SWIM §3.1: expected periods until any other member draws a given one. */
export function expectedDrawn(n: number): number {
  return 1 / (1 - (1 - 1 / (n - 1)) ** (n - 1));
}

/**
 * The expected periods with shuffled round-robin lists: the sum over m ≥ 0 of the probability that nobody has
 * probed the given member after m periods.
 */
export function expectedInTurn(n: number): number {
  const others = n - 1;
  let sum = 0;
  /** The probability that one particular other member has not probed it. */
  let notProbed = 1;
  for (let m = 0; m < 2 * others; m += 1) {
    sum += notProbed ** others;
    notProbed = Math.max(0, notProbed - gapOver(m, others) / others);
  }
  return sum;
}

/** The probability that a member's turns in two successive passes are more than `periods` apart. */
function gapOver(periods: number, length: number): number {
  if (periods <= length) return 1 - (periods * (periods + 1)) / 2 / length ** 2;
  return ((2 * length - 1 - periods) * (2 * length - periods)) / 2 / length ** 2;
}

/** Mean wait over all members, measured over `periods` periods. */
export function meanFirstProbe(n: number, seed: number, periods: number): number {
  const config = lan({ pushPullIntervalMs: 0 });
  const pool = new SwimPool(config, seed);
  const names = Array.from({ length: n }, (_, member) => `n${member}`);
  pool.addConverged(names, 0);

  const probed = new Map(names.map((name) => [name, new Set<number>()]));
  pool.world.watch({
    onEvent(now, _node, event): void {
      if (event.kind === "probeFinished") {
        probed.get(event.target)?.add(Math.round(now / config.probeIntervalMs));
      }
    },
  });
  pool.run((periods + 1) * config.probeIntervalMs);

  let waits = 0;
  let count = 0;
  for (const beats of probed.values()) {
    let next = Infinity;
    for (let beat = periods; beat > 0; beat -= 1) {
      if (beats.has(beat)) next = beat;
      // The next probe after the last periods may lie beyond the simulated time.
      if (beat > periods - MARGIN_PERIODS) continue;
      waits += next - beat + 1;
      count += 1;
    }
  }

  return waits / count;
}

/** Longer than any wait that would change the average noticeably. */
const MARGIN_PERIODS = 20;
