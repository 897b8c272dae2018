/**
 * Lifeguard's experiment in virtual time: in a pool at rest some members die or block, and we record who declares whom
 * dead, and when. The conditions are those of the recorded samples of the real memberlist, so that the two can be
 * compared.
 * Source: Lifeguard §V (agents that block before sending and after receiving); the samples' own description.
 */
import type { Instant } from "../../base/time.ts";
import { lan, type SwimConfig } from "../../protocol/swim/config.ts";
import type { SwimCommand, SwimEvent } from "../../protocol/swim/events.ts";
import { SwimPool } from "./swimPool.ts";
import type { World } from "./world.ts";
import type { WorldNode } from "./worldNode.ts";

/** One cell of the grid; durations in ms. */
export interface GridCell {
  readonly config: string;
  /** `merge` joins two pools, and `cut` partitions one. In both, the last `C` members are one side. */
  readonly mode: "kill" | "threshold" | "interval" | "merge" | "cut";
  /** `n` members, of which `C` are anomalous. */
  readonly n: number;
  readonly C: number;
  /** An anomaly lasts for `D`, and in mode `interval` returns after a pause of `I`. */
  readonly D: number;
  readonly I: number;
  /** Lifeguard's parameters; `configOf` has their names in memberlist. */
  readonly alpha: number;
  readonly beta: number;
  readonly S: number;
  readonly buddy: boolean;
  /** Seconds to observe; by default as long as the recorded samples did. */
  readonly virt_s?: number;
  /** Whether to compress packets, as the real memberlist does. It takes a third of the time and changes only `bytes`. */
  readonly compress?: boolean;
}

/** The result of one run; times in seconds from the moment of the anomaly. */
export interface CellSample extends GridCell {
  /**
   * For each anomalous member, when a healthy member first declared it dead. With two sides: for each member,
   * when the other side first declared it dead, or after a merge first listed it. Sorted.
   */
  readonly first: readonly number[];
  /** Like `first`, for the last member to do so. */
  readonly full: readonly number[];
  /** Healthy members declared dead, by anyone and by healthy members only. */
  readonly fp: number;
  readonly fpm: number;
  /** Packets and their bytes, sent by all, in `virt_s` seconds. */
  readonly msgs: number;
  readonly bytes: number;
  readonly virt_s: number;
  /** Seconds from the start until all saw all. */
  readonly conv_s: number;
}

type Outcome = Pick<CellSample, "first" | "full" | "fp" | "fpm">;
type Node = WorldNode<SwimCommand, SwimEvent>;

const JOIN_EVERY_MS = 20;
const LOOK_EVERY_MS = 100;
/** Shorter than any delay. */
const INSTANT_MS = 0.001;
const REST_MS = 15_000;
/** A pool that has not converged by then never will. */
const CONVERGE_MS_MAX = 600_000;
const KILL_RUN_MS = 40_000;
const THRESHOLD_EXTRA_MS = 20_000;
const INTERVAL_RUN_MS = 120_000;
const MERGE_RUN_MS = 40_000;
const PARTITION_RUN_MS = 600_000;

/** Runs one cell once. */
export function runCell(cell: GridCell, seed: number): CellSample {
  const pool = new SwimPool(configOf(cell), seed);
  const convergedAt = converge(pool, cell);
  pool.world.run(convergedAt + REST_MS);

  const start = pool.world.now;
  const before = { ...pool.world.traffic };
  const isMerge = cell.mode === "merge";
  const declarations = new Declarations(start, isMerge ? "memberJoined" : "memberDead");
  pool.world.watch(declarations);

  const areSides = isMerge || cell.mode === "cut";
  const victims = (areSides ? pool.members.slice(-cell.C) : pool.choose(cell.C)).map(({ node }) => node);
  if (isMerge) pool.members.slice(-cell.C, cell.n - cell.C + 1).forEach((member) => pool.join(member, 0));
  const runMs = disturb(pool.world, victims, cell);
  pool.world.run(start + runMs);

  const { packets, packetBytes } = pool.world.traffic;
  const names = new Set(victims.map(({ name }) => name));
  return {
    ...cell,
    ...(areSides ? declarations.sides(names, cell) : declarations.summary(names, cell)),
    msgs: packets - before.packets,
    bytes: packetBytes - before.packetBytes,
    virt_s: runMs / 1_000,
    conv_s: convergedAt / 1_000,
  };
}

/** Begins the anomaly and returns how long to observe it, in ms. */
function disturb(world: World<SwimCommand, SwimEvent>, victims: readonly Node[], cell: GridCell): number {
  const wantedMs = cell.virt_s === undefined ? undefined : Math.round(1_000 * cell.virt_s);

  switch (cell.mode) {
    case "merge":
      return wantedMs ?? MERGE_RUN_MS;
    case "cut": {
      const there = new Set(victims.map(({ name }) => name));
      const here = [...world.nodes.values()].map(({ name }) => name).filter((name) => !there.has(name));
      world.network.partition(here, there);
      world.network.partition(there, here);
      return wantedMs ?? PARTITION_RUN_MS;
    }
    case "kill":
      for (const node of victims) node.mute();
      return wantedMs ?? KILL_RUN_MS;
    case "threshold":
      for (const node of victims) node.block();
      world.at(world.now + cell.D, () => unblock(victims));
      return wantedMs ?? cell.D + THRESHOLD_EXTRA_MS;
    case "interval": {
      const periodMs = cell.D + cell.I;
      const periods = Math.ceil((wantedMs ?? INTERVAL_RUN_MS) / periodMs);
      for (let period = 0; period < periods; period += 1) {
        const from = world.now + period * periodMs;
        world.at(from, () => {
          for (const node of victims) node.block();
        });
        world.at(from + cell.D, () => unblock(victims));
      }
      return periods * periodMs;
    }
  }
}

function unblock(nodes: readonly Node[]): void {
  for (const node of nodes) node.unblock();
}

/**
 * Starts members 20 ms apart, with names as long as in the samples, so that sizes in bytes agree.
 * Once all have started, checks every 100 ms whether all of a pool know each other, before anything else happens at that
 * instant.
 */
function converge(pool: SwimPool, { n, C, mode }: GridCell): Instant {
  const firstPoolSize = mode === "merge" ? n - C : n;
  for (let i = 0; i < n; i += 1)
    pool.add(`node-${String(i).padStart(4, "0")}`, i * JOIN_EVERY_MS, i < firstPoolSize ? 0 : firstPoolSize);
  const isComplete = (): boolean =>
    pool.members.every(
      ({ machine }, i) => machine.memberCount === (i < firstPoolSize ? firstPoolSize : n - firstPoolSize),
    );
  for (let at = (n - 1) * JOIN_EVERY_MS; at < CONVERGE_MS_MAX; at += LOOK_EVERY_MS) {
    pool.world.run(at - INSTANT_MS);
    if (isComplete()) return at;
  }
  throw new Error(`${n} members did not come together in ${CONVERGE_MS_MAX / 1_000} s`);
}

/** Records who declared whom dead, or who learnt of whom, and when. */
class Declarations {
  readonly all: { readonly by: string; readonly whom: string; readonly atS: number }[] = [];

  constructor(
    private readonly start: Instant,
    private readonly kind: "memberDead" | "memberJoined",
  ) {}

  onEvent(now: Instant, node: Node, event: SwimEvent): void {
    if (event.kind !== this.kind || !("member" in event)) return;
    this.all.push({ by: node.name, whom: event.member.name, atS: (now - this.start) / 1_000 });
  }

  /** Times at which each side declared the other dead. Declarations within a side are false positives. */
  sides(others: ReadonlySet<string>, { n, C }: GridCell): Outcome {
    const across = this.all.filter(({ by, whom }) => others.has(by) !== others.has(whom));
    const wrong = this.kind === "memberJoined" ? 0 : this.all.length - across.length;
    return { ...timesOf(across, (whom) => (others.has(whom) ? n - C : C)), fp: wrong, fpm: wrong };
  }

  summary(anomalous: ReadonlySet<string>, { n, C }: GridCell): Outcome {
    const wrong = this.all.filter(({ whom }) => !anomalous.has(whom));
    const right = this.all.filter(({ by, whom }) => anomalous.has(whom) && !anomalous.has(by));
    const fpm = wrong.filter(({ by }) => !anomalous.has(by)).length;
    return { ...timesOf(right, () => n - C), fp: wrong.length, fpm };
  }
}

/** For each member, when the first and when the last of the expected members declared it. Sorted. */
function timesOf(
  all: Declarations["all"],
  wanted: (whom: string) => number,
): Pick<Outcome, "first" | "full"> {
  const first: number[] = [];
  const full: number[] = [];
  const declarers = new Map<string, Set<string>>();
  for (const { by, whom, atS } of all) {
    const declaredBy = declarers.get(whom) ?? new Set();
    if (declaredBy.has(by)) continue;
    declarers.set(whom, declaredBy.add(by));
    if (declaredBy.size === 1) first.push(atS);
    if (declaredBy.size === wanted(whom)) full.push(atS);
  }
  return { first, full };
}

function configOf({ alpha, beta, S, buddy, compress = true }: GridCell): SwimConfig {
  return lan({
    enableCompression: compress,
    suspicionMult: alpha,
    suspicionMaxTimeoutMult: beta,
    awarenessMaxMultiplier: S,
    buddySystem: buddy,
  });
}
