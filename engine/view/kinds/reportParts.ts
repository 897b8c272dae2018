/**
 * The small types from which a cluster's health report is built. The diagnosis fills them in for each finding (a
 * conclusion such as "Quorum lost"), and `engine/judge` assembles the report.
 *
 * - A "check" is one row of the report, such as "servers" or "leader".
 * - A "step" is the advice on what to do first, such as "Start srv-2 again:" followed by a command.
 * - A "problem" is anything that the report lists as wrong or unknown.
 */
import type { Mark } from "../../base/document.ts";
import type { Message } from "../../base/message.ts";
import type { ClosedPath } from "./closedPath.ts";

/** The rows of a report, from top to bottom. JSON and metrics use these names. */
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

/** The status that a problem gives to one row of the report, such as a warning in the row "wan". */
export interface Effect {
  readonly check: Check;
  readonly status: Mark;
}

/** Advice on what to do first. Not counting its commands and cautions, a step has at most 25 words. */
export type Step = readonly StepPart[];

export interface StepPart {
  readonly text: Message;
  /** Commands to run. Each is shown on a line of its own, below the text. */
  readonly commands?: readonly Message[];
  /**
   * Marks a warning that protects data, and so is never left out to shorten the step. An `urgent` one is shown even if
   * the report's headline and step are about another problem.
   */
  readonly caution?: "always" | "urgent";
  /** Marks a fallback, or another way to take the step. Notifications about incidents leave such parts out. */
  readonly isAlternative?: true;
  /**
   * Set if the commands are Lanekeeper's own, such as `lanekeeper peers-json`, and still lack the arguments that say
   * how to reach the cluster. The report appends the ones that the user typed.
   */
  readonly needsSource?: true;
  /** With `needsSource`: arguments to append instead of the user's, such as the URL of a surviving server. */
  readonly source?: string;
  /**
   * Set if the failed clients may be force-left, but `commands` doesn't cover them all. The dashboard then offers a
   * button.
   */
  readonly offersForceLeave?: boolean;
  /**
   * Set if this part undoes a fault that the user has injected into a local test cluster. It lists the agents that the
   * fault may have stopped. A dashboard that controls the test cluster shows a button instead of the text.
   */
  readonly revives?: readonly string[];
  /** Set if the command writes firewall rules that open this path. The dashboard shows a button instead of the command. */
  readonly opens?: ClosedPath;
}

/** Marks the parts with `isAlternative`, except for cautions, which must never be left out. */
export function asAlternative<Part extends StepPart>(parts: readonly Part[]): Part[] {
  return parts.map((part) => (part.caution === undefined ? { ...part, isAlternative: true } : part));
}

export function isUrgent({ caution }: StepPart): boolean {
  return caution === "urgent";
}

/** What a report needs of a finding: the members concerned, and the short form of the first step. */
export interface Brief {
  /** The names of the members that the finding is about. */
  readonly names: readonly string[];
  /** The names of those members that are listed as failed. */
  readonly failed?: readonly string[];
  /** Whether any of the members is a server. */
  readonly hasServers?: boolean;
  readonly step: Step;
  /** The blocked traffic, if the step says to open ports. */
  readonly closed?: ClosedPath | undefined;
  /** True if the address of one of the members is unknown, so that no firewall rules can be written for it. */
  readonly lacksAddress?: boolean;
}
