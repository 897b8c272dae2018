/** What findings and gaps bring along for the report: their row and their step. */
import type { Mark } from "../../base/document.ts";
import type { Message } from "../../base/message.ts";
import type { ClosedPath } from "./closedPath.ts";

/** In the order of the rows. JSON and metrics have these names. */
export const CHECKS = ["members", "servers", "leader", "wan", "rings", "merges", "network"] as const;
export type Check = (typeof CHECKS)[number];

/** The kinds of problem as JSON has them, and in its order. Only `publicNames.ts` gives a problem one of these. */
export const RELEASED_KINDS = [
  "merge",
  "silent",
  "split",
  "problem",
  "pastMerge",
  "offWan",
  "serverCrashed",
  "failed",
  "suspect",
  "unheard",
  "doubt",
  "question",
  "incomplete",
  "gap",
  "election",
  "serverLeft",
  "returned",
  "unsteady",
  "waiting",
] as const;
export type ReleasedKind = (typeof RELEASED_KINDS)[number];

/** What a problem means for one row. */
export interface Effect {
  readonly check: Check;
  readonly status: Mark;
}

/** Without its commands and cautions, it has at most 25 words. */
export type Step = readonly StepPart[];

export interface StepPart {
  readonly text: Message;
  /** Each gets a line of its own. */
  readonly commands?: readonly Message[];
  /** It protects data, so it is never cut. An `urgent` one is shown even if another trouble leads the report. */
  readonly caution?: "always" | "urgent";
  /** It is for when the first step fails, or another way to take it. A page to a person leaves it out. */
  readonly isAlternative?: true;
  /** Its commands are Lanekeeper's, and lack the arguments that reach the cluster. */
  readonly needsSource?: true;
  /** Those arguments, if they aren't the ones that the user typed. */
  readonly source?: string;
  /** The failed clients may be force-left, but `commands` doesn't have them all. A page offers a button. */
  readonly offersForceLeave?: boolean;
  /** It ends a test cluster's fault, which may have stopped these agents. A page that steers the cluster has a button instead. */
  readonly revives?: readonly string[];
  /** Its command writes the rules that open this path. A page has a button instead. */
  readonly opens?: ClosedPath;
}

/** Cautions stay on every page. */
export function asAlternative<Part extends StepPart>(parts: readonly Part[]): Part[] {
  return parts.map((part) => (part.caution === undefined ? { ...part, isAlternative: true } : part));
}

export function isUrgent({ caution }: StepPart): boolean {
  return caution === "urgent";
}

/** A finding as a report has it. */
export interface Brief {
  readonly names: readonly string[];
  /** Those that are listed as failed. */
  readonly failed?: readonly string[];
  readonly hasServers?: boolean;
  readonly step: Step;
  /** Where its step says to open ports. */
  readonly closed?: ClosedPath | undefined;
  /** Gossip has forgotten the address of one of its members. */
  readonly lacksAddress?: boolean;
}
