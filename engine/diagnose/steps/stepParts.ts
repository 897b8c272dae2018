/**
 * The building blocks of a first step, which is the advice that comes with a finding. A step is a list of parts:
 *
 *     [say(msg`If web-7 is gone for good:`, "consul force-leave web-7"), detail(msg`Agents try it for 72 hours.`)]
 *
 * It is written once, and shown in two forms. The report has the short form, without the details (`inReport`). JSON and
 * `--verbose` have the full form, as one text (`inFull`).
 */
import { joinMessages, listed, msg, type Message, type Sentence } from "../../base/message.ts";
import { raftProductOf } from "../../base/products.ts";
import type { Step, StepPart } from "../../view/kinds/reportParts.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import type { StepSituation } from "../model/finding.ts";

export interface ScopedStepPart extends StepPart {
  /** Limits the part to one of the two forms. By default it is in both. */
  readonly only?: "inFull" | "inReport";
}

export type Parts = readonly ScopedStepPart[];

/** The wording of a step: one sentence, a list of parts, or a function that builds either from the finding's facts. */
export type StepWords = Sentence | Parts | ((situation: StepSituation) => Message | Parts);

/** An ordinary part. If it has commands, its text should end in a colon. The commands aren't translated. */
export function say(text: Message, ...commands: readonly Message[]): ScopedStepPart {
  return { text, commands };
}

/** A warning that protects data. No output leaves it out to save space. */
export function caution(text: Message): ScopedStepPart {
  return { text, caution: "always" };
}

/** A part that only the full form has. */
export function detail(text: Message, ...commands: readonly Message[]): ScopedStepPart {
  return { text, commands, only: "inFull" };
}

/** A part that only the short form has. It says where to find essential details: "`--verbose` has the steps." */
export function pointer(text: Message): ScopedStepPart {
  return { text, only: "inReport" };
}

/**
 * The datacenter or region that the finding is about; undefined if there is none, or more than one. The name comes from
 * the network and ends up in shell commands, so one with unusual characters is replaced with "NAME".
 */
export function targetOf({ subject }: StepSituation): string | undefined {
  const [name, another] = subject === undefined ? [] : datacentersIn(subject);
  if (name === undefined || another !== undefined) return undefined;
  return /^\w[\w.-]*$/.test(name) ? name : "NAME";
}

/**
 * Adds the finding's datacenter or region to a command that agents can forward: `-datacenter fra` for Consul,
 * `-region eu` for Nomad. Without that option, the command acts on whichever cluster the user's shell points to.
 */
export function withTarget(command: string, situation: StepSituation): string {
  const target = targetOf(situation);
  return target === undefined
    ? command
    : `${command} -${raftProductOf(situation.program).clusterNoun} ${target}`;
}

/** Says where to run a command that agents don't forward, such as `force-leave`: "fra", or else "this cluster". */
export function whereToRun(situation: StepSituation): Message {
  return targetOf(situation) ?? msg`this cluster`;
}

export function partsOf(words: StepWords, situation: StepSituation): Parts {
  const worded = typeof words === "function" ? words(situation) : words;
  return typeof worded === "string" || "pattern" in worded ? [say(worded)] : worded;
}

export function inReport(parts: Parts): Step {
  return parts.filter(({ only }) => only !== "inFull");
}

export function inFull(parts: Parts): Message {
  return joinMessages(parts.filter(({ only }) => only !== "inReport").map(withCommands));
}

function withCommands({ text, commands = [] }: ScopedStepPart): Message {
  return commands.length === 0 ? text : msg`${text} ${listed(commands.map((line) => msg`\`${line}\``))}.`;
}
