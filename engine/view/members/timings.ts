/**
 * How long probes and suspicions take in a pool, by memberlist's LAN or WAN defaults. For example, in a LAN pool of 100
 * members, a suspect is declared failed after 8 to 48 s. The diagnosis and the dashboard use these as estimates,
 * because agents may be configured differently.
 */
import { PRODUCTS } from "../../base/products.ts";
import type { PoolInfo } from "../pool/poolView.ts";

export interface Timings {
  readonly probeIntervalMs: number;
  /** After this time without an answer, a probe is repeated through other members, ms. */
  readonly probeTimeoutMs: number;
  /**
   * From the first accusation until the member is declared failed, unless it refutes, ms: shortest with many
   * accusers, longest with one.
   */
  readonly suspicionMs: { readonly shortest: number; readonly longest: number };
}

/** Source: memberlist config.go, SuspicionMult, ProbeInterval, ProbeTimeout, SuspicionMaxTimeoutMult. */
const PROFILES = {
  LAN: { suspicionMult: 4, probeIntervalMs: 1_000, probeTimeoutMs: 500 },
  WAN: { suspicionMult: 6, probeIntervalMs: 5_000, probeTimeoutMs: 3_000 },
} as const;
const LONGEST = 6;

/** Source: memberlist util.go, suspicionTimeout. */
export function timingsOf({ kind, plane }: Pick<PoolInfo, "kind" | "plane">, members: number): Timings {
  const profile = PRODUCTS[kind].onlyServersGossip || plane === "wan" ? "WAN" : "LAN";
  const { suspicionMult, probeIntervalMs, probeTimeoutMs } = PROFILES[profile];
  const scale = Math.max(1, Math.log10(Math.max(1, members)));
  const shortest = Math.round(suspicionMult * scale * probeIntervalMs);
  return { probeIntervalMs, probeTimeoutMs, suspicionMs: { shortest, longest: LONGEST * shortest } };
}

/** Enough time for a member to restart or for an election to finish, ms. */
export const SETTLED_MS = 20_000;

/** Consul lists a failed member for this long, ms. Source: consul agent/consul/config.go, ReconnectTimeout. */
export const LISTED_MS = 72 * 3_600_000;
