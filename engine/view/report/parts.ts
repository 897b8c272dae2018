/** What findings and gaps bring along for the report: their kind, their row, and their step. */
import type { Mark } from "../../base/document.ts";
import type { Message } from "../../base/message.ts";

/** In the order of the rows. JSON and metrics have these names. */
export const CHECKS = ["members", "servers", "leader", "wan", "rings", "merges", "network"] as const;
export type Check = (typeof CHECKS)[number];

/** JSON has these names, in this order. Among problems of one status, an earlier kind is more urgent. */
export const PROBLEM_KINDS = [
  "merge",
  /** No member answers any more, so all else is out of date. */
  "silent",
  /** Members that run report each other as failed. */
  "split",
  /** A finding that is at least likely, or a data folder that would join strangers at the next start. */
  "problem",
  /** The two sides no longer gossip, but still list each other's members. */
  "pastMerge",
  /** Servers that run, but that the WAN pool has lost. */
  "offWan",
  /** A server was seen to fail, and has just been marked as left. */
  "serverCrashed",
  "failed",
  "suspect",
  /** One pool of the cluster is silent, while others answer. */
  "unheard",
  /** A finding that is merely possible, or may be intended, or isn't about the cluster. */
  "doubt",
  /** Only the user knows whether some groups of members are meant to be one pool. */
  "question",
  /** Members may be missing from the list. */
  "incomplete",
  /** Anything else that wasn't read, asked or explained. */
  "gap",
  /** The servers have no leader, and no finding says so: an election may be under way, or a merge hides it. */
  "election",
  /** A server has just left and may be restarting. Autopilot also marks a crashed server as left. */
  "serverLeft",
  /** Members that failed and came back. It takes several rounds to call that flapping. */
  "returned",
  /** Members that are or were just accused, although they run. No finding says why yet. */
  "unsteady",
  /** There has been no answer yet. */
  "waiting",
] as const;
export type ProblemKind = (typeof PROBLEM_KINDS)[number];

/** Finer kinds, for problems that share their name in JSON with others. */
export type Subkind =
  /** A `wanUnreachable` that is about a whole datacenter or a link, and not about single servers. */
  | "datacenterCut"
  /** A `split` that only two members' lists show: each has the other as failed. */
  | "disagreement"
  /** Failed clients that are no news: we didn't see them fail lately, and they belong to no open wave. */
  | "leftovers"
  /** A peer that the user has named doesn't answer, and runs in no list. */
  | "peerMissing"
  /** A `split` between peers that the user has named: they answer, but don't all list each other. */
  | "peersApart"
  /** A peering of Consul isn't connected. The far end of its link is the peering's name, and no datacenter. */
  | "peering"
  /** A source is being asked for the first time. */
  | "awaited"
  /** A source was asked, and has never answered. */
  | "unreached"
  /** One request to a datacenter's leader has failed. It takes several to make a finding. */
  | "requestFailed"
  /** A server runs, but is leaving, has no vote yet, or hasn't caught up. */
  | "serverUnready"
  /** Fewer servers run than a datacenter should have, and no list names the missing ones. */
  | "fewServers";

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
  /** Its commands are Lanekeeper's, and lack the arguments that reach the cluster. */
  readonly needsSource?: true;
  /** Those arguments, if they aren't the ones that the user typed. */
  readonly source?: string;
  /** The failed clients may be force-left, but `commands` doesn't have them all. A page offers a button. */
  readonly offersForceLeave?: boolean;
  /** Its command writes the rules that open ports, also to these failed members. A page has a button instead. */
  readonly opensPortsFor?: readonly string[];
}

export function isUrgent({ caution }: StepPart): boolean {
  return caution === "urgent";
}

/** A finding as a report has it. */
export interface Brief {
  readonly names: readonly string[];
  /** Those that are listed as failed. */
  readonly failed?: readonly string[];
  readonly step: Step;
  /** Its step asks for a port to be opened. */
  readonly mayBeBlocked?: boolean;
}
