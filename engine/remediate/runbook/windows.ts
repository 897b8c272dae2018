/** How long the waits of a runbook take, computed from the size of the pool and memberlist's profile. */
import { lan, suspicionTimeoutMs, wan, type SwimConfig } from "../../protocol/swim/config.ts";
import type { PoolType } from "../../view/view.ts";

/** Shortest and longest, ms. */
export interface Window {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Rules stay this long after all agents showed `left`, ms: a reconnect in flight retries its SYN for 10 s and wins. */
export const HOLD_MS = 20_000;
/** The last step watches this long, ms. */
export const WATCH_MS = 120_000;
/**
 * Maximum age of a reading that leads to an offer, ms: two rounds of a guest that reads one agent every five seconds, as
 * it does by default.
 */
export function freshMs(agents: number): number {
  return Math.max(30_000, 10_000 * agents);
}

/**
 * Wait after the last failure, ms. Until then, agents still gossip to dead members too, and a force-leave may not reach
 * everybody: without the wait, 5 of 8 runs left stragglers. Source: memberlist config.go, GossipToTheDeadTime.
 */
export function settleMs(poolType: PoolType): number {
  return poolType === "lan" ? 30_000 : 60_000;
}

/**
 * Time from a cut until all `own` agents of a side show all `others` as failed.
 *
 *     from  one probe period and the shortest suspicion
 *     to    the part of a round that finds all others, at 8 probe periods a probe, and the longest suspicion
 *
 * An agent probes one member after the other, each round in another order, and once nobody answers it does so only every
 * eighth period, 8 s in a LAN. Of a large side, somebody soon finds each of the others and tells the rest. A small one
 * needs nearly a whole round: 4 agents take up to 7½ min for 60 others, and these 60 a minute for the 4.
 * `FOUND_BY` is so that nine of ten cuts are faster than their round.
 *
 * Source: memberlist state.go, probe and suspectNode; awareness.go, ScaleTimeout; suspicion.go.
 */
export function failureWindow(own: number, others: number, poolType: PoolType): Window {
  const { probeIntervalMs, awarenessMaxMultiplier } = configOf(poolType);
  const n = own + others;
  const part = 1 - (FOUND_BY * Math.max(1, others)) ** (-1 / Math.max(1, own));
  return {
    fromMs: probeIntervalMs + shortestSuspicionMs(n, poolType),
    toMs: Math.ceil(
      part * (n - 1) * awarenessMaxMultiplier * probeIntervalMs + longestSuspicionMs(n, poolType),
    ),
  };
}

const FOUND_BY = 10;

/** Whoever is still heard after this time, ms, is not cut off. Twice the window, since busy machines are slow. */
export function failureLimitMs(own: number, others: number, poolType: PoolType): number {
  return 2 * failureWindow(own, others, poolType).toMs;
}

/** If no further member has failed for this long, ms, those that are still heard are not cut off. */
export function stillMs(n: number, poolType: PoolType): number {
  return 2 * longestSuspicionMs(n, poolType);
}

function shortestSuspicionMs(n: number, poolType: PoolType): number {
  const { suspicionMult, probeIntervalMs } = configOf(poolType);
  return suspicionTimeoutMs(suspicionMult, n, probeIntervalMs);
}

function longestSuspicionMs(n: number, poolType: PoolType): number {
  return configOf(poolType).suspicionMaxTimeoutMult * shortestSuspicionMs(n, poolType);
}

function configOf(poolType: PoolType): SwimConfig {
  return poolType === "lan" ? lan() : wan();
}

/** `45 s`, `3 min 5 s`, `2 h 10 min`: for people who wait, so more exact than `durationText` of `view/formatting.ts`. */
export function waitText(ms: number): string {
  const seconds = Math.max(0, Math.ceil(ms / 1_000));
  const parts = [
    [Math.floor(seconds / 3_600), "h"],
    [Math.floor(seconds / 60) % 60, "min"],
    [seconds % 60, "s"],
  ] as const;
  const shown = parts.filter(([count]) => count > 0).slice(0, 2);
  return shown.length === 0 ? "0 s" : shown.map(([count, unit]) => `${count} ${unit}`).join(" ");
}
