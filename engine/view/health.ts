/** The kinds of findings about a pool's health, as opposed to merges. `diagnose/health` makes them. */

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

export function isAboutHealth({ kind }: { readonly kind: string }): boolean {
  return HEALTH_KINDS.some((each) => each === kind);
}
