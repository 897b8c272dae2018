/**
 * What the views show about separating pools: a runbook as plain data (made in
 * `remediate/runbook/screens/runbookView.ts`), the join lines behind a merge, and which remedies are safe to offer.
 * All texts are printable, including foreign names.
 */
import type { SavedBlock } from "../kinds/closedPath.ts";
import type { JoinLines } from "./mergedPool.ts";

/** The runbooks that separate one pool. */
export interface Remediation {
  /** Some pool of the cluster has an unfinished runbook. */
  readonly isSeparating?: boolean;
  /** The rule sets that were written for the cluster's pools. */
  readonly blocks?: readonly SavedBlock[];
  /** Newest first. */
  readonly runbooks: readonly RunbookView[];
  /**
   * `runbook` is the id of the runbook whose sides were compared, or "" for the sides in the view. Absent if
   * there is no merge or no config.
   */
  readonly joinLines?: (JoinLines & { readonly runbook: string }) | undefined;
}

export const NO_REMEDIATION: Remediation = { runbooks: [] };

export interface RunbookView {
  readonly id: string;
  /** `dc1 | dc2`. */
  readonly title: string;
  /** A `MergeKind`, and its title. */
  readonly kind: string;
  readonly kindTitle: string;
  readonly certainty: string;
  /** Whether the pool is attached. Otherwise nothing can be observed. */
  readonly isAttached: boolean;
  /** `Read through dc1 LAN (10.1.0.4:8301).`; "" if nothing was read. */
  readonly through: string;
  /** The short cure reads nothing by itself: the user pastes what the servers print. */
  readonly isShortCure: boolean;
  /** Undefined for a ring, and for the short cure. */
  readonly readings: ReadingsView | undefined;
  /** Whose data each side held: `prod: its own; stage: mixed`. "" if no server has reported that. */
  readonly data: string;
  /** Why the only safe action now is to go back; "" if all is well. */
  readonly alarm: string;
  readonly steps: readonly StepView[];
  /** The open step; undefined once all are done. */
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
  /** Undefined if the runbook isolates nothing. */
  readonly isolation: IsolationView | undefined;
  /** The last lines of the runbook's record, newest first. */
  readonly record: readonly { readonly atMs: number; readonly text: string }[];
}

export interface StepView {
  readonly id: string;
  readonly title: string;
  readonly state: "done" | "current" | "ahead";
  /** ms since 1970; 0 unless done. */
  readonly verifiedAtMs: number;
  readonly why: string;
  readonly instruction: string;
  /** Who loses service by this step; "" if there is no outage. */
  readonly outage: string;
  readonly doneWhen: string;
  readonly otherwise: string;
  readonly goBack: string;
  /** `12 s to 1 min 3 s`, "" where it can't be computed. */
  readonly takes: string;
}

/**
 * `done`: the step is done. `kept`: the rules stay. `firewall`: the firewall runbook replaces the short cure.
 * `unwanted`: a stray server's data isn't wanted.
 */
export type RunbookAnswer = "done" | "kept" | "firewall" | "unwanted";

/** The step that is open. */
export interface NowView {
  readonly step: string;
  readonly sinceMs: number;
  /** What was observed, in one line. */
  readonly progress: string;
  /** The progress of each side, in steps that count agents. */
  readonly sides: readonly SideProgress[];
  readonly missing: readonly string[];
  /** The sentence of `missing` that only a person can confirm; "" if there is none. */
  readonly confirm: string;
  /** The step is not done before this time, ms since 1970; 0 if it has no waiting time. */
  readonly untilMs: number;
  /** Computed duration of the step, ms; 0 if it can't be computed. */
  readonly shortestMs: number;
  readonly longestMs: number;
  /** Actions that may be run now. Their commands are shown on request, and the record notes this. */
  readonly actions: readonly ActionView[];
  /** The commands that were shown in this window and are still allowed. */
  readonly commands: readonly CommandsView[];
  /** What a person may confirm now. */
  readonly statements: readonly RunbookAnswer[];
  /** Whether the step waits for the output of its commands. */
  readonly needsOutput: boolean;
  /** Whether `missing` forbids going on. */
  readonly isStopped: boolean;
  readonly canVerify: boolean;
  readonly missingAccess: MissingAccess | undefined;
}

/** What the user has to allow before Lanekeeper can read what the runbook needs. */
export interface MissingAccess {
  readonly kind: "gossip" | "ranges" | "api";
  readonly text: string;
  /** The IP ranges that `text` names. */
  readonly ranges?: readonly string[];
}

/** The latest readings of a runbook. Times are ms since 1970, and 0 for what was never read. */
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
    readonly problem: string;
  }[];
  /** The commands whose output can be pasted. */
  readonly commands: string;
}

export interface ReadingCount {
  readonly read: number;
  readonly of: number;
  readonly oldestAtMs: number;
}

export interface SideProgress {
  readonly name: string;
  readonly good: number;
  readonly of: number;
}

export interface ActionView {
  /** The id of its commands. */
  readonly id: string;
  /** Whether its commands are among those of `NowView`. */
  readonly isShown: boolean;
  readonly key: string;
  readonly title: string;
  readonly where: string;
  /** Why there are no commands; "" when there are. */
  readonly error: string;
}

export interface CommandsView {
  readonly id: string;
  /** The key of their action. */
  readonly action: string;
  /** Whether a click can apply them to a test cluster. */
  readonly canPractice: boolean;
  readonly title: string;
  readonly where: string;
  readonly files: readonly string[];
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

/** A line that begins with `#` names the hosts for the lines below it. */
export function commandBlocks(lines: readonly string[]): CommandBlock[] {
  const blocks: { hosts: string; lines: string[] }[] = [];
  for (const line of lines) {
    if (line.startsWith("# ")) blocks.push({ hosts: line.slice(2), lines: [] });
    else if (blocks.length === 0) blocks.push({ hosts: "", lines: [line] });
    else blocks.at(-1)?.lines.push(line);
  }
  return blocks;
}

/** A pair of members that a verification tests, or will test. Ids are those of `IsolationView.members`. */
export interface PairView {
  readonly helper: number;
  readonly target: number;
  readonly verdict: "blocked" | "open" | "unknown" | "notAsked";
  /** "" unless unknown. */
  readonly reason: string;
}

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
  /** Why blocked pairs prove nothing; "" if they do. */
  readonly voidReason: string;
  readonly summary: string;
  /** The gaps in the isolation, by name. */
  readonly holes: readonly string[];
  readonly unproven: readonly string[];
  /** The nine ways in which an isolation can look right but not hold; empty before the first verification. */
  readonly faults: readonly IsolationFaultView[];
}

export interface IsolationFaultView {
  readonly name: string;
  readonly standing: "shown" | "possible" | "excluded" | "unknown";
  readonly why: string;
}

/** More pairs than this are not sent to a page. */
export const PAIRS_MAX = 2_000;
