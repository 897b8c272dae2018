/** What a detection returns: a sentence, how certain it is and why, and the first safe step. */
import type { Message } from "../../base/message.ts";
import type { SeenMember } from "../evidence/evidence.ts";
import { MERGE_KINDS } from "../../view/view.ts";
import type { Confirmation, FirstStep } from "./steps.ts";

export { isMerge, type MergeKind } from "../../view/view.ts";

/** The mixes, and findings that are no mix by themselves. */
export const FINDING_KINDS = [
  ...MERGE_KINDS,
  "nameConflict",
  "deadNameReturns",
  /** Servers of one cluster that each elected themselves. */
  "splitRaft",
  /** A refused join between two pools, which stays in a join list. */
  "foreignJoin",
  "sharedAddress",
  /** A voter of Raft that is no member. */
  "raftStranger",
  /** An unhealthy instance that a ring still sends requests to. */
  "strayInstance",
] as const;

/** The most certain first. */
export const CERTAINTIES = ["certain", "likely", "possible"] as const;
export type Certainty = (typeof CERTAINTIES)[number];

export interface Finding {
  /** The same finding always gets the same id, even from other evidence. */
  readonly id: string;
  readonly kind: (typeof FINDING_KINDS)[number];
  readonly certainty: Certainty;
  readonly sentence: Message;
  readonly evidence: readonly Message[];
  /** What would make the finding certain; nothing if it already is. */
  readonly checks: readonly Confirmation[];
  /** The first safe step; `FIRST` of `steps.ts` has its words. */
  readonly step: FirstStep;
  /** The members concerned: the foreign ones, the bridge, or those that are listed twice. */
  readonly members: readonly SeenMember[];
  /** ms since 1970; undefined when the evidence has no times. */
  readonly sinceMs: number | undefined;
}

/** Sorts the most certain first. Findings that are equally certain keep their order. */
export function bySureness(a: Finding, b: Finding): number {
  return CERTAINTIES.indexOf(a.certainty) - CERTAINTIES.indexOf(b.certainty);
}

/** When the first of these members was seen, ms since 1970; undefined if the evidence has no times. */
export function firstSeen(members: readonly SeenMember[]): number | undefined {
  const times = members.flatMap(({ firstSeenMs }) => (firstSeenMs === undefined ? [] : [firstSeenMs]));
  return times.length === 0 ? undefined : times.reduce((a, b) => Math.min(a, b));
}
