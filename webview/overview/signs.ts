/**
 * The sign and the colour with which the Overview page shows the state of a headline, a check, a datacenter's box or
 * a link. A `SignKind` selects both: `broken` has the sign ✕, and gets its colour from the CSS class `kind-broken`.
 */
import type { Tone } from "../../engine/view/report/report.ts";

/**
 * The signs are for readers who can't tell the colours apart.
 * - `known`: trouble that is old, or that the user has accepted.
 * - `merge`: two pools have joined by mistake.
 * - `separated`: two such pools no longer gossip with each other.
 * - `stopped`: the user has stopped the test cluster, or observing.
 */
export const KIND_SIGNS = {
  well: "✓",
  known: "i",
  recovering: "↻",
  degraded: "!",
  broken: "✕",
  merge: "⇄",
  question: "?",
  separated: "∥",
  stopped: "■",
} as const;

export type SignKind = keyof typeof KIND_SIGNS;

/** The sign and colour for each tone, which is the class of severity that the health report gives to a problem. */
export const TONE_KINDS: Readonly<Record<Tone, SignKind>> = {
  merge: "merge",
  outage: "broken",
  silent: "question",
  trouble: "degraded",
  recovering: "recovering",
  doubt: "question",
  known: "known",
  well: "well",
};
