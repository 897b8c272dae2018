/** The colour and the sign of a headline, a check, a box or a link. The style sheet has a class `kind-…` for each. */
import type { Tone } from "../../engine/view/report/report.ts";

/** The signs are for readers who can't tell the colours apart. `separated`: a merge whose sides no longer gossip. */
export const KIND_SIGNS = {
  well: "✓",
  known: "i",
  recovering: "↻",
  degraded: "!",
  broken: "✕",
  merge: "⇄",
  question: "?",
  separated: "∥",
} as const;

export type SignKind = keyof typeof KIND_SIGNS;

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
