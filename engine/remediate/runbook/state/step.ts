/** A step of a runbook: what it asks people to run, and how to see that it is done. */
import { msg, type Message } from "../../../base/message.ts";
import type { RuleFile } from "../../firewall/format.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { hasStatement, type Journal, type StepId } from "./journal.ts";
import type { Observation } from "./observation.ts";
import type { Window } from "../../waitTimes.ts";

/** The rounds of restarts that separate rings. */
export type RestartRound = Extract<StepId, "acceptLabels" | "setLabels" | "verifyLabels">;

/** What the short cure has the user run, in this order. */
export type CureTask =
  | "copy"
  | "copyStray"
  | "save"
  /** Also on a stray server, which `save` leaves to the user. */
  | "saveAll"
  | "saveAgain"
  | "stop"
  | "remove"
  | "removeStray"
  | "reset"
  | "restore"
  | "check"
  | "review";

/** What people are asked to run. The commands themselves are made in `../commands/commands.ts`. */
export type Action =
  /** Applies firewall rules. Those that leave the servers' RPC port open can't cost a quorum. */
  | { readonly kind: "block"; readonly ports: "gossip" | "gossipAndRpc" }
  | {
      readonly kind: "forceLeave";
      readonly on: SideKey;
      readonly members: readonly number[];
      readonly prune: boolean;
    }
  | { readonly kind: "leaveWan" }
  | { readonly kind: "rejoin"; readonly members: readonly number[] }
  | { readonly kind: "cure"; readonly task: CureTask }
  | { readonly kind: "saveSnapshots" }
  /** The side pauses its applications, and saves what they wrote since its first snapshot. */
  | { readonly kind: "saveAgain"; readonly on: SideKey }
  /** The side's servers refuse RPC connections from those of the other side, and still open their own. */
  | { readonly kind: "guardRpc"; readonly on: SideKey }
  /** The server restarts without its Raft log, and gets that of its leader. */
  | { readonly kind: "resetServer"; readonly member: number }
  | { readonly kind: "recoverPeers"; readonly on: SideKey }
  | { readonly kind: "restoreSnapshot"; readonly on: SideKey }
  /** The servers restart one by one, each without its snapshot of the WAN pool. */
  | { readonly kind: "forgetWan" }
  /** Shows on which hosts a Serf snapshot still names the other side. */
  | { readonly kind: "readSnapshots" }
  | { readonly kind: "stopAll" | "clean" | "startServers" | "startClients" }
  | { readonly kind: "restart"; readonly round: RestartRound }
  | { readonly kind: "forget"; readonly on: SideKey; readonly instances: readonly string[] }
  | { readonly kind: "lift" }
  /** Undoes the rules because they do harm. */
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
   * Lines to run only after a person has checked something. Never shown or copied in one block with `lines`.
   */
  readonly afterwards?: { readonly check: string; readonly lines: readonly string[] };
  /** What to know before, and what is not known from here; one sentence each. */
  readonly notes: readonly Message[];
}

/** Everything that a step decides from. */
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
  /** The sentence in `missing` that only a person can confirm. */
  readonly confirm?: Message;
  /** Whether that confirmation is all that the step waits for. */
  readonly isManual?: boolean;
  /** Whether the readings forbid going on, and waiting won't help. */
  readonly isStopped?: boolean;
  /** Offers the runbook with a firewall instead, for this reason. */
  readonly firewallReason?: Message;
  /** Offers to remove a stray server, if the user answers that its data isn't wanted. */
  readonly strayQuestion?: Message;
  /** The step can't be done before this time, ms since 1970. */
  readonly untilMs?: number;
  /** How many agents of each side show what is wanted, if the step counts agents. */
  readonly bySide?: readonly SideCount[];
}

export interface SideCount {
  readonly side: SideKey;
  readonly good: number;
  readonly of: number;
}

/** A problem that an observation proves. */
export interface Relapse {
  /**
   * The step to open again. If undefined, the current step stays, and only actions that fix the problem are
   * offered.
   */
  readonly backTo: StepId | undefined;
  readonly reason: Message;
  /** An election can look the same, so `backTo` waits for a second reading. */
  readonly mayPass?: boolean;
  /** Actions that fix the problem, besides undoing the rules. */
  readonly mend?: readonly Action[];
}

export interface RunbookStep {
  readonly id: StepId;
  readonly title: Message;
  /** The step has nothing to do or to check in this case. */
  readonly isNeedless?: boolean;
  /** The one thing to do. */
  readonly instruction: Message | ((journal: Journal) => Message);
  /** The task of `cure.sh` whose output decides this step. */
  readonly report?: "save" | "check";
  /**
   * Who loses service once the instruction is followed. It is shown before the commands, and never folded.
   */
  readonly outage?: (journal: Journal) => Message | undefined;
  /** What to do while `actions` is empty, if that is more than to wait for the next reading. */
  readonly meanwhile?: RunbookStep["instruction"];
  /** The reasons. Like the three texts below, they may be folded. */
  readonly why: Message;
  readonly doneWhen: Message;
  readonly otherwise: Message;
  readonly goBack: Message;
  /** How long it takes, where that can be computed. */
  readonly window?: (journal: Journal) => Window;
  /** Actions that may be run now; none while something that they need is missing. */
  readonly actions?: ((context: RunbookContext) => readonly Action[]) | undefined;
  readonly check: (context: RunbookContext) => StepCheck;
  /** Changes to the journal when the step is done. */
  readonly record?: (context: RunbookContext) => Partial<Journal>;
}

export interface Runbook {
  readonly steps: readonly RunbookStep[];
  /** Called with each observation, before the check of the current step. */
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
 * Two actions have the same key if they run the same kind of command on the same side. Journals store it, so
 * it stays English.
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
 * The instruction of the open step. While none of its actions is allowed, returns what to do meanwhile, so that the
 * user is never told to act without the commands.
 */
export function currentInstruction(step: RunbookStep, journal: Journal, actions: readonly Action[]): Message {
  if (step.actions === undefined || actions.length > 0) return instructionOf(step, journal);
  const instruction =
    step.meanwhile ??
    msg`Don't run anything yet. The commands of this step need a new reading of all agents.`;
  return instructionOf({ instruction }, journal);
}

/** Whether the step reads what this action prints, although it is done by a confirmation. */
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
