/**
 * A cluster's state in one word, the worst first. It refines the report's tone: trouble is `critical` if its alert should wake
 * somebody, and what is known is either `accepted`, or `leftovers`.
 */
export const CLUSTER_STATES = [
  "outage",
  "merge",
  "critical",
  "unknown",
  "warning",
  "recovering",
  "accepted",
  "leftovers",
  "healthy",
] as const;
export type CardState = (typeof CLUSTER_STATES)[number];

export function byState(a: { readonly state: CardState }, b: { readonly state: CardState }): number {
  return CLUSTER_STATES.indexOf(a.state) - CLUSTER_STATES.indexOf(b.state);
}
