/**
 * The types that runbooks are built from. A runbook guides the user through separating two gossip pools that have merged
 * by accident, such as prod and stage. These are its two sides.
 *
 * It is a list of steps. For example, one step tells the user to block gossip between prod and stage, offers the action
 * `{ kind: "block", ports: "gossip" }`, and has a check that says whether the block works. An action is only data;
 * `../commands/commands.ts` turns it into commands for the user to run.
 *
 * `../steps` and `../shortCure` define the steps, and `../runbook.ts` runs their checks. A `Journal` is a runbook's
 * saved state.
 */
import { msg, type Message } from "../../../base/message.ts";
import type { RuleFile } from "../../firewall/format.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { hasStatement, type Journal, type StepId } from "./journal.ts";
import type { Observation } from "./observation.ts";
import type { Window } from "../../waitTimes.ts";

/** The rounds of restarts that separate pools of Loki, Tempo or Mimir, by giving each side its own cluster label. */
export type RestartRound = Extract<StepId, "acceptLabels" | "setLabels" | "verifyLabels">;

/**
 * The tasks that separate a shared Raft without a firewall, mostly with the script `cure.sh`. One side stays. The other
 * leaves, is emptied, and is restored from a snapshot. A "stray" is a side that is just one server, such as a laptop
 * that joined by mistake.
 */
export type CureTask =
  /** Copies Raft's folder on the servers, as a backup. */
  | "copy"
  /** Stops the stray server, and copies its Raft folder. */
  | "copyStray"
  /** Takes a snapshot on each server, and reports whose data it holds. This is optional on a stray server. */
  | "save"
  /** Like `save`, but required on a stray server too. */
  | "saveAll"
  /** Takes a newer snapshot of the leaving side, once its writes are paused. */
  | "saveAgain"
  /** Stops the agents of the leaving side. Its servers normally leave Raft first. */
  | "stop"
  /** Makes the staying side remove the leaving side's members. */
  | "remove"
  /** Stops the stray server, and makes the other side remove it. */
  | "removeStray"
  /** Sets the leaving side's Raft and gossip state aside, and gives it a new gossip key. */
  | "reset"
  /** Starts the leaving side, and restores its snapshot. */
  | "restore"
  /** Reports the servers' Raft peers and members, to show that the sides are separate. */
  | "check"
  /** Lists the data that the other side may have written. */
  | "review";

/**
 * What the user is asked to run. `on` is the side that runs it. `member` and `members` are indexes into the journal's
 * `case.members`.
 */
export type Action =
  /** Applies firewall rules. Rules for `gossip` leave the servers' RPC port open, so they can't cost a quorum. */
  | { readonly kind: "block"; readonly ports: "gossip" | "gossipAndRpc" }
  /** Force-leaves these members of the other side. `prune` also erases their names from the member lists. */
  | {
      readonly kind: "forceLeave";
      readonly on: SideKey;
      readonly members: readonly number[];
      readonly prune: boolean;
    }
  /** Force-leaves the other side's servers from the WAN pool. */
  | { readonly kind: "leaveWan" }
  /** Makes each of these members join a member of its own side again. */
  | { readonly kind: "rejoin"; readonly members: readonly number[] }
  | { readonly kind: "cure"; readonly task: CureTask }
  /** Copies Raft's folder, and saves a snapshot of each side's data. */
  | { readonly kind: "saveSnapshots" }
  /** The side pauses its applications, and saves what they wrote since its first snapshot. */
  | { readonly kind: "saveAgain"; readonly on: SideKey }
  /** Makes the servers of side `on` drop RPC connections from the other side's servers. Outgoing connections still work. */
  | { readonly kind: "guardRpc"; readonly on: SideKey }
  /** Restarts the server without its Raft log, so that it gets the log of its leader. */
  | { readonly kind: "resetServer"; readonly member: number }
  /** Gives the side a Raft of its own, with peers.json. */
  | { readonly kind: "recoverPeers"; readonly on: SideKey }
  | { readonly kind: "restoreSnapshot"; readonly on: SideKey }
  /** These servers, or else all, restart one by one, each without its snapshot of the WAN pool. */
  | { readonly kind: "forgetWan"; readonly members?: readonly number[] }
  /** Shows on which hosts a Serf snapshot still names the other side. */
  | { readonly kind: "readSnapshots" }
  /** For merged LAN and WAN pools: stop all agents, delete their Serf snapshots (`clean`), and start them again. */
  | { readonly kind: "stopAll" | "clean" | "startServers" | "startClients" }
  | { readonly kind: "restart"; readonly round: RestartRound }
  /** Removes the other side's instances from the hash rings of side `on`. */
  | { readonly kind: "forget"; readonly on: SideKey; readonly instances: readonly string[] }
  /** Removes the firewall rules at the end of the runbook. */
  | { readonly kind: "lift" }
  /** Removes the firewall rules early, because they do harm. */
  | { readonly kind: "rollBack" };

export interface ActionCommands {
  /** "" if the step's title says it. */
  readonly title: string;
  /** Who runs it, and where; one sentence, or "" if the lines say it. */
  readonly where: string;
  /** Files to save and to copy to the machines where they are run. */
  readonly files: readonly RuleFile[];
  /**
   * Lines of shell to type there. A line that begins with `#` says on whose machine the next ones are run.
   */
  readonly lines: readonly string[];
  /**
   * A second block of commands, to run only after the user has checked what `check` says. It is never shown or copied
   * together with the first block.
   */
  readonly afterwards?: { readonly check: string; readonly lines: readonly string[] };
  /** What the user should know first, including what Lanekeeper can't know about the hosts; one sentence each. */
  readonly notes: readonly Message[];
}

/** The input of a step's check. `seen` has the member lists and Raft configurations that were read from the agents. */
export interface RunbookContext {
  readonly journal: Journal;
  readonly seen: Observation;
  readonly nowMs: number;
}

export interface StepCheck {
  readonly isDone: boolean;
  /** One line: `118 of 120 agents show every member of the other side as failed`. */
  readonly progress: Message;
  /** What is missing, one sentence each. */
  readonly missing: readonly Message[];
  /** The sentence in `missing` that asks the user to confirm something which Lanekeeper can't see. */
  readonly confirm?: Message;
  /** Whether that confirmation is all that the step waits for. */
  readonly isManual?: boolean;
  /** Whether the agents' answers forbid going on, and waiting won't help. */
  readonly isStopped?: boolean;
  /** If set, the user may switch from `cure.sh` to the runbook with firewall rules. The text says why. */
  readonly firewallReason?: Message;
  /** A question to the user, if one side is a single server: is its data unwanted? If so, that server is simply removed. */
  readonly strayQuestion?: Message;
  /** The other datacenters and new agents to which the user has to give a side. */
  readonly unplaced?: readonly SideQuestion[];
  /** The step can't be done before this time, ms since 1970. */
  readonly untilMs?: number;
  /** How many agents of each side show what is wanted, if the step counts agents. */
  readonly bySide?: readonly SideCount[];
}

export interface SideQuestion {
  readonly name: string;
  readonly question: Message;
}

/** A progress count: `good` of the side's `of` agents show what the step waits for. */
export interface SideCount {
  readonly side: SideKey;
  readonly good: number;
  readonly of: number;
}

/**
 * A sign that finished work has come undone. For example, the firewall rules are in place, but prod-1 lists stage-1 as
 * alive again.
 */
export interface Relapse {
  /**
   * The step to open again. If undefined, the current step stays, and only actions that fix the problem are
   * offered.
   */
  readonly backTo: StepId | undefined;
  readonly reason: Message;
  /**
   * Set if the problem may be temporary, like an election. The runbook then goes back only if the agents still show it
   * when they are read again.
   */
  readonly mayPass?: boolean;
  /** Actions that fix the problem, besides removing the firewall rules. */
  readonly mend?: readonly Action[];
}

export interface RunbookStep {
  readonly id: StepId;
  readonly title: Message;
  /** Set if the step has nothing to do or to check for this merge. `../steps/index.ts` then leaves it out. */
  readonly isNeedless?: boolean;
  /** The one thing to do. */
  readonly instruction: Message | ((journal: Journal) => Message);
  /** Set if the user must paste the output of `cure.sh save` or `cure.sh check` to finish this step. */
  readonly report?: "save" | "check";
  /**
   * A warning about who loses service once the instruction is followed. It is shown before the commands, and never
   * collapsed.
   */
  readonly outage?: (journal: Journal) => Message | undefined;
  /** The instruction to show instead while `actions` is empty. The default is "Don't run anything yet." */
  readonly meanwhile?: RunbookStep["instruction"];
  /** Why the step is needed. Screens may collapse this and the three texts below. */
  readonly why: Message;
  readonly doneWhen: Message;
  /** What to do if the step doesn't succeed. */
  readonly otherwise: Message;
  /** How to undo the step. */
  readonly goBack: Message;
  /** How long it takes, where that can be computed. */
  readonly window?: (journal: Journal) => Window;
  /** From when on readings count, if not only from the step's start. */
  readonly readsSinceMs?: (journal: Journal) => number;
  /** Actions that may be run now; none while something that they need is missing. */
  readonly actions?: ((context: RunbookContext) => readonly Action[]) | undefined;
  readonly check: (context: RunbookContext) => StepCheck;
  /** Changes to the journal when the step is done. */
  readonly record?: (context: RunbookContext) => Partial<Journal>;
}

export interface Runbook {
  readonly steps: readonly RunbookStep[];
  /** Called each time the agents were read, before the current step's check. */
  readonly relapse: (context: RunbookContext) => Relapse | undefined;
  readonly remaining?: (journal: Journal) => Remaining | undefined;
}

/** What is left to do after the last step. */
export interface Remaining {
  /** What was achieved, if that is less than two separate clusters. */
  readonly headline?: Message;
  readonly notes: readonly Message[];
  /** Commands that list what to review. */
  readonly commands?: ActionCommands;
}

/**
 * The name under which the journal records that an action's commands were shown, such as `forceLeave a`. It stays
 * English (isn't translated), because it is stored.
 */
export function actionKey(action: Action): string {
  switch (action.kind) {
    case "block":
      return `cut ${action.ports}`;
    case "forceLeave":
      return `forceLeave ${action.on}${action.prune ? " prune" : ""}`;
    case "cure":
      return `cure ${action.task}`;
    case "restart":
      return `restart ${action.round}`;
    case "resetServer":
      return `resetServer ${action.member}`;
    case "forget":
    case "recoverPeers":
    case "restoreSnapshot":
      return `${action.kind} ${action.on}`;
    default:
      return action.kind;
  }
}

export function instructionOf({ instruction }: Pick<RunbookStep, "instruction">, journal: Journal): Message {
  return typeof instruction === "function" ? instruction(journal) : instruction;
}

/**
 * The instruction of the current step. While none of its actions is allowed, returns what to do meanwhile, so that the user
 * is never told to act without the commands.
 */
export function currentInstruction(step: RunbookStep, journal: Journal, actions: readonly Action[]): Message {
  if (step.actions === undefined || actions.length > 0) return instructionOf(step, journal);
  const instruction =
    step.meanwhile ??
    msg`Don't run anything yet. The commands of this step need a new reading of all agents.`;
  return instructionOf({ instruction }, journal);
}

/** Whether the user may paste what this action prints, although a confirmation is enough to finish the step. */
export function hasOptionalReport(action: Action): boolean {
  return action.kind === "cure" && action.task === "saveAgain";
}

/** A check that only a person can answer. */
export function confirmationCheck(isDone: boolean, what: Message): StepCheck {
  return isDone
    ? { isDone, progress: msg`you confirmed it`, missing: [] }
    : {
        isDone,
        progress: msg`waiting for your confirmation`,
        missing: [what],
        confirm: what,
        isManual: true,
      };
}

/** A step whose result can't be observed. It is done when a person confirms it. */
export function manualStep(
  id: StepId,
  words: Omit<RunbookStep, "id" | "check" | "actions" | "window">,
): RunbookStep {
  return {
    id,
    ...words,
    check: ({ journal }) =>
      confirmationCheck(hasStatement(journal, id), msg`Confirm when this is true: ${words.doneWhen}`),
  };
}
