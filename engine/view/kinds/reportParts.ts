/**
 * Types that the diagnosis shares with the cluster's health report, which `engine/judge` assembles. The report has a
 * status for each of a few rows (`CHECKS`), a list of problems such as "Quorum lost", and advice on what to do first
 * (`Step`), such as "Start srv-2 again:" followed by a command.
 */
import type { Mark } from "../../base/document.ts";
import { msg, type Message } from "../../base/message.ts";
import type { ClosedPath } from "./closedPath.ts";

/** The rows of a report, from top to bottom. JSON and metrics use these names. */
export const CHECKS = ["members", "servers", "leader", "wan", "rings", "merges", "network"] as const;
export type Check = (typeof CHECKS)[number];

/** The status that a problem gives to one row of the report, such as a warning in the row "wan". */
export interface Effect {
  readonly check: Check;
  readonly status: Mark;
}

/**
 * Advice on what to do first, as a list of sentences with their commands. It has at most 25 words, not counting commands
 * and cautions.
 */
export type Step = readonly StepPart[];

export interface StepPart {
  readonly text: Message;
  /** Commands to run. Each is shown on a line of its own, below the text. */
  readonly commands?: readonly Message[];
  /**
   * Marks a warning that protects data.
   * - `always`: it is shown whenever its step is, even if the step is shortened.
   * - `urgent`: it is shown even if the report gives advice on another problem, as with "Copy Raft's folder now".
   */
  readonly caution?: "always" | "urgent";
  /** Marks a fallback, or another way to take the step. Notifications about incidents leave such parts out. */
  readonly isAlternative?: true;
  /** Marks a part that is about stopped servers. The report leaves it out if another reading shows that they run. */
  readonly isIfStopped?: true;
  /**
   * Set if the commands, such as `lanekeeper peers-json`, still lack the cluster's address. The report appends the
   * address and connection options that the user typed.
   */
  readonly needsSource?: true;
  /** With `needsSource`: arguments to append instead of the user's, such as the URL of a surviving server. */
  readonly source?: string;
  /**
   * Set if the dashboard should add a button for force-leaving the failed clients, because `commands` doesn't cover them
   * all.
   */
  readonly offersForceLeave?: boolean;
  /**
   * Only in a local test cluster: the agents that may have been stopped. If this is present, a dashboard that controls
   * the cluster replaces the text with a button that starts them. If the list is empty, or they all run, the button
   * undoes the injected faults instead.
   */
  readonly revives?: readonly string[];
  /**
   * The blocked traffic, such as UDP to web-2, if the command writes firewall rules that let it through. The dashboard
   * shows a button instead of the command.
   */
  readonly opens?: ClosedPath;
}

/** The caution while a server is missing. */
export const KEEP_OTHERS: StepPart = {
  text: msg`Don't restart or stop another server yet.`,
  caution: "always",
};

/** Marks the parts with `isAlternative`, except for cautions, which must never be left out. */
export function asAlternative<Part extends StepPart>(parts: readonly Part[]): Part[] {
  return parts.map((part) => (part.caution === undefined ? { ...part, isAlternative: true } : part));
}

export function isUrgent({ caution }: StepPart): boolean {
  return caution === "urgent";
}

/**
 * What the report needs to know about one conclusion of the diagnosis (a finding): the members concerned, and the
 * advice.
 */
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
