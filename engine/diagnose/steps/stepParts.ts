/**
 * What a first step is made of. It is worded once: the report shows it without its details, and JSON and `--verbose`
 * have all of it in one text.
 *
 *     [say(msg`If web-7 is gone for good:`, "consul force-leave web-7"), detail(msg`Agents try it for 72 hours.`)]
 */
import { joinMessages, listed, msg, type Message, type Sentence } from "../../base/message.ts";
import { raftProductOf } from "../../base/products.ts";
import type { Step, StepPart } from "../../view/kinds/reportParts.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import type { StepSituation } from "../model/finding.ts";

export interface ScopedStepPart extends StepPart {
  readonly only?: "inFull" | "inReport";
}

export type Parts = readonly ScopedStepPart[];

/** A sentence stands for a step of one part. */
export type StepWords = Sentence | Parts | ((situation: StepSituation) => Message | Parts);

/** A text with commands ends in a colon. The commands stay English. */
export function say(text: Message, ...commands: readonly Message[]): ScopedStepPart {
  return { text, commands };
}

export function caution(text: Message): ScopedStepPart {
  return { text, caution: "always" };
}

export function detail(text: Message, ...commands: readonly Message[]): ScopedStepPart {
  return { text, commands, only: "inFull" };
}

/** Stands in for details that can't be done without, and says where they are. */
export function pointer(text: Message): ScopedStepPart {
  return { text, only: "inReport" };
}

/** The one datacenter or region that a step is about. The name comes from the network, so an odd one isn't printed. */
export function targetOf({ subject }: StepSituation): string | undefined {
  const [name, another] = subject === undefined ? [] : datacentersIn(subject);
  if (name === undefined || another !== undefined) return undefined;
  return /^\w[\w.-]*$/.test(name) ? name : "NAME";
}

/** For a command that agents forward. Without a target, it acts wherever the user's shell points. */
export function withTarget(command: string, situation: StepSituation): string {
  const target = targetOf(situation);
  return target === undefined
    ? command
    : `${command} -${raftProductOf(situation.program).clusterNoun} ${target}`;
}

/** For a command that isn't forwarded. */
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
