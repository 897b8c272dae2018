/** The kinds of findings about a pool's health, as opposed to merges. `diagnose/health` makes them. */
import { msg, type Sentence } from "../base/message.ts";

export const HEALTH_KINDS = [
  "missingKey",
  "unreachableAddress",
  "wanUnreachable",
  "split",
  /** Pools that have no member in common, but should be one. */
  "notJoined",
  "slowMember",
  "packetLoss",
  "udpBlocked",
  "tcpBlocked",
  "largePacketsDropped",
  "linkCut",
  "flapping",
  /** The members are fine as far as is known, but the machine that runs Lanekeeper can't reach them. */
  "thisMachine",
] as const;
export type HealthKind = (typeof HEALTH_KINDS)[number];

export const HEALTH_TITLES: Readonly<Record<HealthKind, Sentence>> = {
  missingKey: msg`Gossip key missing`,
  unreachableAddress: msg`Unreachable address`,
  wanUnreachable: msg`Unreachable over the WAN`,
  split: msg`Split pool`,
  notJoined: msg`Pools not joined`,
  slowMember: msg`Slow member`,
  packetLoss: msg`Packet loss`,
  udpBlocked: msg`UDP blocked`,
  tcpBlocked: msg`TCP blocked`,
  largePacketsDropped: msg`Large packets dropped`,
  linkCut: msg`Broken link`,
  flapping: msg`Flapping`,
  thisMachine: msg`Unreachable from this machine`,
};

export function isAboutHealth<Found extends { readonly kind: string }>(
  finding: Found,
): finding is Found & { readonly kind: HealthKind } {
  return HEALTH_KINDS.some((kind) => kind === finding.kind);
}
