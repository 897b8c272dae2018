/**
 * A runbook as plain data, for the dashboard to show. A runbook is the ordered list of steps that separates two merged
 * pools, which are called its "sides". The user runs the commands of each step, and Lanekeeper checks the result before
 * it moves on. `remediate/runbook/screens/runbookView.ts` makes this data.
 *
 * There are two main procedures:
 * - The firewall runbook blocks the traffic between the sides ("isolation"). A "verification" tests that, by asking
 *   members of one side to ping members of the other.
 * - The "short cure" is for two clusters that share one Raft cluster. One side leaves, starts empty, and is restored
 *   from a snapshot. It needs no firewall.
 *
 * All texts are safe to print, including names that came from the network.
 */
import type { SavedBlock } from "../kinds/closedPath.ts";
import type { CommandGroup } from "./commandSheet.ts";
import type { JoinLines } from "./mergedPool.ts";

/** All that the dashboard shows about separating one pool. */
export interface Remediation {
  /** Some pool of the cluster has an unfinished runbook. */
  readonly isSeparating?: boolean;
  /** For each set of blocking rules that the user has saved for the cluster's pools: the members on its two sides. */
  readonly blocks?: readonly SavedBlock[];
  /** Newest first. */
  readonly runbooks: readonly RunbookView[];
  /**
   * The lines in the workspace's configs that make one side join the other. Absent if there is no merge or no config.
   * `runbook` is the id of the runbook from which the sides were taken, or "" if they come from the pool's view.
   */
  readonly joinLines?: (JoinLines & { readonly runbook: string }) | undefined;
}

export const NO_REMEDIATION: Remediation = { runbooks: [] };

export interface RunbookView {
  readonly id: string;
  /** Usually the names of the two sides, such as `dc1 | dc2`. */
  readonly title: string;
  /** A `MergeKind`, and its title. */
  readonly kind: string;
  readonly kindTitle: string;
  readonly certainty: string;
  /** Whether Lanekeeper is connected to the pool. If it isn't, it can't observe the progress of a step. */
  readonly isAttached: boolean;
  /** Which pools were read, such as `Read through dc1 LAN (10.1.0.4:8301).`; "" if none was. */
  readonly through: string;
  /** In the short cure, Lanekeeper reads nothing by itself: the user pastes what the servers print. */
  readonly isShortCure: boolean;
  /** Undefined in the short cure, and for a pool of Loki, Mimir or Tempo. */
  readonly readings: ReadingsView | undefined;
  /** Whose Raft data each side held, such as `prod: replaced; stage: mixed`. "" until the servers have reported that. */
  readonly data: string;
  /** Why the runbook has stopped, and the only safe action is to undo a step; "" if all is well. */
  readonly alarm: string;
  readonly steps: readonly StepView[];
  /** The progress of the current step; undefined once all steps are done. */
  readonly now: NowView | undefined;
  /** What is left to do once all steps are done, and the commands for it under their `title`. */
  readonly remaining:
    | {
        readonly headline: string;
        readonly title: string;
        readonly notes: readonly string[];
        readonly lines: readonly string[];
      }
    | undefined;
  /** Undefined if the runbook has no step that blocks traffic. */
  readonly isolation: IsolationView | undefined;
  /** The last lines of the runbook's log of what was done, newest first. */
  readonly record: readonly { readonly atMs: number; readonly text: string }[];
}

export interface StepView {
  readonly id: string;
  readonly title: string;
  readonly state: "done" | "current" | "ahead";
  /** When the step was found to be done, ms since 1970; 0 until then. */
  readonly verifiedAtMs: number;
  readonly why: string;
  readonly instruction: string;
  /** Who loses service by this step; "" if there is no outage. */
  readonly outage: string;
  readonly doneWhen: string;
  /** What to do if the step fails. */
  readonly otherwise: string;
  /** How to undo the step. */
  readonly goBack: string;
  /** How long the step takes, such as `12 s to 1 min 3 s`; "" if that can't be computed. */
  readonly takes: string;
}

/**
 * What the user can tell a runbook, because Lanekeeper can't observe it:
 * - `done`: the step is done.
 * - `kept`: the firewall rules stay in place.
 * - `firewall`: switch from the short cure to the firewall runbook.
 * - `unwanted`: the data of a server that has strayed into the cluster needn't be kept.
 * - `unread`: go on without reading the side that doesn't answer. The user checks it instead.
 */
export type RunbookAnswer = "done" | "kept" | "firewall" | "unwanted" | "unread";

/** The progress of the current step. */
export interface NowView {
  readonly step: string;
  readonly sinceMs: number;
  /** Why the runbook has gone back to this step; "" if it hasn't. */
  readonly reopenedFor: string;
  /** What was observed, in one line. */
  readonly progress: string;
  /** The progress of each side, in steps that count agents. */
  readonly sides: readonly SideProgress[];
  /** What is still missing for the step to be done, one sentence each. */
  readonly missing: readonly string[];
  /** What is missing too, but only the user can confirm; "" if there is nothing of that kind. */
  readonly confirm: string;
  /** The step is not done before this time, ms since 1970; 0 if it has no waiting time. */
  readonly untilMs: number;
  /** Computed duration of the step, ms; 0 if it can't be computed. */
  readonly shortestMs: number;
  readonly longestMs: number;
  /** What the user may do now. An action's commands are shown only on request, which the runbook's log records. */
  readonly actions: readonly ActionView[];
  /** The commands that were shown in this window and are still allowed. */
  readonly commands: readonly CommandsView[];
  /** While the step waits for the block to work: its rules and commands, for a host that turns out to lack them. */
  readonly rulesAgain: readonly CommandGroup[];
  /** The answers that the user may give now. */
  readonly statements: readonly RunbookAnswer[];
  /** The other datacenters to which the user has to give one of the two `sides`. */
  readonly unplaced: readonly {
    readonly name: string;
    readonly question: string;
    readonly sides: { readonly a: string; readonly b: string };
  }[];
  /** Whether the step waits for the user to paste the output of its commands. */
  readonly needsOutput: boolean;
  /** Whether something in `missing` is so serious that the user must not go on. */
  readonly isStopped: boolean;
  /** Whether the user may start a verification of the isolation now. */
  readonly canVerify: boolean;
  readonly missingAccess: MissingAccess | undefined;
  /** The name of a side of which no agent answers, if the user may go on without reading it; otherwise "". */
  readonly unreadSide: string;
}

/** What the user has to allow before Lanekeeper can read what the runbook needs. */
export interface MissingAccess {
  readonly kind: "gossip" | "ranges" | "api";
  readonly text: string;
  /** The IP ranges that `text` names. */
  readonly ranges?: readonly string[];
}

/** When each agent's member list and Raft configuration were last read. Times are ms since 1970, and 0 for never. */
export interface ReadingsView {
  readonly lists: ReadingCount;
  readonly raft: ReadingCount;
  readonly agents: readonly {
    readonly id: number;
    readonly name: string;
    readonly side: string;
    readonly listAtMs: number;
    /** Undefined if the runbook needs no Raft configuration of this agent. */
    readonly raftAtMs: number | undefined;
    /** Why the agent's Raft configuration can't be read; "" if there is no known reason. */
    readonly problem: string;
  }[];
  /** The commands whose output the user can paste in place of a reading, as one text. */
  readonly commands: string;
}

/** `read` of `of` agents have been read, and the oldest of those readings is from `oldestAtMs`. */
export interface ReadingCount {
  readonly read: number;
  readonly of: number;
  readonly oldestAtMs: number;
}

/** On the side `name`, `good` of `of` agents meet the step's condition. */
export interface SideProgress {
  readonly name: string;
  readonly good: number;
  readonly of: number;
}

export interface ActionView {
  /** The `CommandsView.id` that this action's commands have. */
  readonly id: string;
  /** Whether the user has asked for the commands, so that they are in `NowView.commands`. */
  readonly isShown: boolean;
  readonly key: string;
  readonly title: string;
  readonly where: string;
  /** Why there are no commands; "" when there are. */
  readonly error: string;
}

export interface CommandsView {
  readonly id: string;
  /** The `ActionView.key` of the action that these commands carry out. */
  readonly action: string;
  /** Whether a click can apply these commands to a test cluster. */
  readonly canPractice: boolean;
  readonly title: string;
  readonly where: string;
  readonly files: readonly string[];
  /** The first of `files`, if it is a script around plain rules or commands. */
  readonly script?: CommandGroup | undefined;
  readonly lines: readonly string[];
  /** Lines to run only after a check. Never copied together with `lines`. */
  readonly afterwards?: { readonly check: string; readonly lines: readonly string[] } | undefined;
  readonly notes: readonly string[];
}

/** The lines for one group of hosts. `hosts` is "" if the lines don't name any. */
export interface CommandBlock {
  readonly hosts: string;
  readonly lines: readonly string[];
}

/**
 * Splits commands into one block per group of hosts. A line that begins with `# ` names the hosts for the lines below
 * it.
 */
export function commandBlocks(lines: readonly string[]): CommandBlock[] {
  const blocks: { hosts: string; lines: string[] }[] = [];
  for (const line of lines) {
    if (line.startsWith("# ")) blocks.push({ hosts: line.slice(2), lines: [] });
    else if (blocks.length === 0) blocks.push({ hosts: "", lines: [line] });
    else blocks.at(-1)?.lines.push(line);
  }
  return blocks;
}

/**
 * One test of a verification: `helper` is asked to ping `target`, which is on the other side. Both are ids in
 * `IsolationView.members`. The verdict `open` means that the ping got through.
 */
export interface PairView {
  readonly helper: number;
  readonly target: number;
  readonly verdict: "blocked" | "open" | "unknown" | "notAsked";
  /** Why the verdict is `unknown`; "" for any other verdict. */
  readonly reason: string;
}

/** Whether the firewall rules really keep the two sides apart, according to the latest verification. */
export interface IsolationView {
  readonly sides: { readonly a: string; readonly b: string };
  readonly members: readonly {
    readonly id: number;
    readonly name: string;
    readonly side: "a" | "b";
  }[];
  /** At most `PAIRS_MAX`. If there are more, those that are open or unknown come first. */
  readonly pairs: readonly PairView[];
  readonly pairCount: number;
  /** The probes that another verification would send, and its number of rounds. */
  readonly probeCount: number;
  readonly roundCount: number;
  /** When the pairs were last verified, ms since 1970; 0 if never. */
  readonly atMs: number;
  /** How many rounds of a running verification are answered; -1 if none is running. */
  readonly answered: number;
  /** Why the result doesn't count, for example because the rules weren't confirmed on every host first; "" if it counts. */
  readonly voidReason: string;
  readonly summary: string;
  /** What the open pairs show to be wrong with the rules, one sentence each. */
  readonly holes: readonly string[];
  /** What pings can't prove, and which check can. */
  readonly unproven: readonly string[];
  /** The nine ways in which an isolation can look right but not hold; empty before the first verification. */
  readonly faults: readonly IsolationFaultView[];
}

/** A typical mistake in firewall rules, such as covering only IPv4, and whether the verification shows or excludes it. */
export interface IsolationFaultView {
  readonly name: string;
  readonly standing: "shown" | "possible" | "excluded" | "unknown";
  readonly why: string;
}

/** More pairs than this are not sent to a page. */
export const PAIRS_MAX = 2_000;
