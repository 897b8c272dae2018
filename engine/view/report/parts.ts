/** What findings and other reasons bring along for the report: their row, and their step. */
import type { Mark } from "../../base/document.ts";
import type { Message } from "../../base/message.ts";

/** In the order of the rows. JSON and metrics have these names. */
export const CHECKS = ["members", "servers", "leader", "wan", "rings", "merges", "network"] as const;
export type Check = (typeof CHECKS)[number];

/** What a reason means for one row. */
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
  /** Its commands are Lanekeeper's, and lack the arguments that reach the cluster. */
  readonly needsSource?: true;
  /** The failed clients may be force-left, but `commands` doesn't have them all. A page offers a button. */
  readonly offersForceLeave?: boolean;
}

export function isUrgent({ caution }: StepPart): boolean {
  return caution === "urgent";
}

/** A finding as a report has it. */
export interface Brief {
  /** Its datacenter or region; "" if that is unknown. */
  readonly place: string;
  readonly names: readonly string[];
  readonly step: Step;
}
