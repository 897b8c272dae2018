/** What detectors report: a sentence, how certain it is and why, and the first safe step. */
import type { Message } from "../../base/message.ts";
import { CERTAINTIES, type Certainty, type FindingKind, type MergeKind } from "../../view/findingKinds.ts";
import { KIND_LETTERS } from "../../view/publicNames.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import type { Member } from "../evidence/member.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import type { Pool, Pools } from "./pools.ts";
import { FIRST, type Confirmation, type FirstStep } from "./steps.ts";

export { isMerge, type Certainty, type MergeKind } from "../../view/findingKinds.ts";

export interface Finding {
  /** The same finding always gets the same id, even from other evidence. */
  readonly id: string;
  readonly kind: FindingKind;
  readonly certainty: Certainty;
  readonly sentence: Message;
  readonly evidence: readonly Message[];
  /** What would make the finding certain; nothing if it already is. */
  readonly checks: readonly Confirmation[];
  /** The first safe step; `FIRST` of `steps.ts` has its words. */
  readonly step: FirstStep;
  /** Replaces the words of `step`, with the names of this case. */
  readonly advice?: Message | undefined;
  /** The members concerned: the foreign ones, the bridge, or those that are listed twice. */
  readonly members: readonly Member[];
  /** ms since 1970; undefined when the evidence has no times. */
  readonly sinceMs: number | undefined;
}

type Optional = "checks" | "members" | "sinceMs";

/**
 * A finding as its detector reports it. Its step and checks are those for Consul or Serf: `firstStep.ts`
 * adapts them to other programs. Empty lines of evidence are dropped. Without `sinceMs`, it began when the
 * first of its members was seen.
 */
export type Detection = Omit<Finding, Optional> & Partial<Pick<Finding, Optional>>;

/** A detector looks at each list, each Raft configuration, each log, or once at all the evidence. */
export interface Detector {
  readonly inPool?: (pool: Pool, all: Pools) => Iterable<Detection>;
  readonly inRaft?: (raft: RaftConfiguration, all: Pools) => Iterable<Detection>;
  readonly inLog?: (log: AgentLog, all: Pools) => Iterable<Detection>;
  readonly inAll?: (all: Pools) => Iterable<Detection>;
}

/** The kind and the id of a merge. The id is the same whichever side reports it. */
export function merge(kind: MergeKind, ...sides: readonly string[]): Pick<Finding, "id" | "kind"> {
  return { id: `mix/${KIND_LETTERS[kind]}/${[...sides].sort().join("/")}`, kind };
}

/** Negative if `a` is more certain than `b`. */
export function compareCertainty(a: Pick<Finding, "certainty">, b: Pick<Finding, "certainty">): number {
  return CERTAINTIES.indexOf(a.certainty) - CERTAINTIES.indexOf(b.certainty);
}

export function firstStepText({ step, advice }: Pick<Finding, "step" | "advice">): Message {
  return advice ?? FIRST[step];
}
