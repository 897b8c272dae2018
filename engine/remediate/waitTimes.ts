/**
 * The waiting times for separating two gossip pools that have merged by accident, used by the step-by-step runbooks and the
 * force-leave scripts. Firewall rules ("the rules") cut the pool into two sides. Each side's agents then have to mark the
 * other side as failed before they can force-leave it. How long that takes follows from the sizes of the sides and from
 * memberlist's LAN or WAN defaults.
 */
import { lan, suspicionTimeoutMs, wan, type SwimConfig } from "../protocol/swim/config.ts";
import type { Plane } from "../view/pool/poolView.ts";

/** The shortest and the longest time. */
export interface Window {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * How long the firewall rules must stay after all agents have shown the other side as left. A reconnect that is in
 * progress retries its SYN for 10 s, and would undo the force-leave if it got through.
 */
export const HOLD_MS = 20_000;
/** How long the last step of a runbook watches that the pools stay separate. */
export const WATCH_MS = 120_000;
/**
 * The greatest age that a member list may have if commands are to be based on it. Lanekeeper reads one agent every five
 * seconds over gossip, and this allows for two rounds through all agents.
 */
export function freshMs(agents: number): number {
  return Math.max(30_000, 10_000 * agents);
}

/**
 * The wait after the last failure. Until it ends, agents still gossip to failed members, so a force-leave may
 * not reach every agent. Source: memberlist config.go, GossipToTheDeadTime.
 */
export function settleMs(plane: Plane): number {
  return plane === "lan" ? 30_000 : 60_000;
}

/**
 * The time from applying the rules until all `own` agents of a side show all `others` as failed.
 *
 *     from  one probe period, plus the shortest suspicion
 *     to    the part of a round that probes all others, at 8 periods per probe, plus the longest suspicion
 *
 * An agent probes one member after another, in a new order each round. When its probes go unanswered, it slows
 * down to one every eight periods (8 s in a LAN). A large side soon finds each failed member and gossips the
 * result, while a small side needs nearly a whole round: 4 agents take up to 7½ min to find 60 others, and
 * those 60 take a minute to find the 4. `RUNS_PER_MISS` makes the estimate hold in nine runs out of ten.
 *
 * Source: memberlist state.go, probe and suspectNode; awareness.go, ScaleTimeout; suspicion.go.
 */
export function failureWindow(own: number, others: number, plane: Plane): Window {
  const { probeIntervalMs, awarenessMaxMultiplier } = configOf(plane);
  const n = own + others;
  // Solves others · (1 − partOfRound)^own = 1 / RUNS_PER_MISS, the chance that some member is still unprobed.
  const partOfRound = 1 - (RUNS_PER_MISS * Math.max(1, others)) ** (-1 / Math.max(1, own));
  const probingMs = partOfRound * (n - 1) * awarenessMaxMultiplier * probeIntervalMs;
  return {
    fromMs: probeIntervalMs + shortestSuspicionMs(n, plane),
    toMs: Math.ceil(probingMs + longestSuspicionMs(n, plane)),
  };
}

/** The upper end of `failureWindow` may be exceeded in one of this many runs. */
const RUNS_PER_MISS = 10;

/**
 * The time after which to give up: if a member of the other side is still alive then, the rules don't block it. The limit
 * is twice the upper end of `failureWindow`, because busy machines are slow.
 */
export function failureLimitMs(own: number, others: number, plane: Plane): number {
  return 2 * failureWindow(own, others, plane).toMs;
}

/**
 * A second reason to give up, in a pool of `n` members: if no further member has failed for this long, the rules don't
 * block those that are still alive.
 */
export function quietLimitMs(n: number, plane: Plane): number {
  return 2 * longestSuspicionMs(n, plane);
}

function shortestSuspicionMs(n: number, plane: Plane): number {
  const { suspicionMult, probeIntervalMs } = configOf(plane);
  return suspicionTimeoutMs(suspicionMult, n, probeIntervalMs);
}

function longestSuspicionMs(n: number, plane: Plane): number {
  return configOf(plane).suspicionMaxTimeoutMult * shortestSuspicionMs(n, plane);
}

function configOf(plane: Plane): SwimConfig {
  return plane === "lan" ? lan() : wan();
}

/**
 * Formats a wait with up to two units: `45 s`, `3 min 5 s`, `2 h 10 min`. People time their work by it, so it is more
 * exact than `durationText` in `view/text/formatting.ts`.
 */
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
