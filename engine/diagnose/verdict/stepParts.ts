/**
 * What a first step is made of. It is worded once: the report shows it without its details, and JSON and `--verbose`
 * have all of it in one text.
 *
 *     [say(msg`If web-7 is gone for good:`, "consul force-leave web-7"), detail(msg`Agents try it for 72 hours.`)]
 */
import { joinMessages, listed, msg, type Message, type Sentence } from "../../base/message.ts";
import type { Step, StepPart } from "../../view/report/parts.ts";
import type { Situation } from "./finding.ts";

export interface Part extends StepPart {
  readonly only?: "inFull" | "inReport";
}

export type Parts = readonly Part[];

/** A sentence stands for a step of one part. */
export type StepWords = Sentence | Parts | ((situation: Situation) => Message | Parts);

/** A text with commands ends in a colon. The commands stay English. */
export function say(text: Message, ...commands: readonly Message[]): Part {
  return { text, commands };
}

export function caution(text: Message): Part {
  return { text, caution: "always" };
}

export function detail(text: Message, ...commands: readonly Message[]): Part {
  return { text, commands, only: "inFull" };
}

/** Stands in for details that can't be done without, and says where they are. */
export function pointer(text: Message): Part {
  return { text, only: "inReport" };
}

export function partsOf(words: StepWords, situation: Situation): Parts {
  const worded = typeof words === "function" ? words(situation) : words;
  return typeof worded === "string" || "pattern" in worded ? [say(worded)] : worded;
}

export function inReport(parts: Parts): Step {
  return parts.filter(({ only }) => only !== "inFull");
}

export function inFull(parts: Parts): Message {
  return joinMessages(parts.filter(({ only }) => only !== "inReport").map(withCommands));
}

function withCommands({ text, commands = [] }: Part): Message {
  return commands.length === 0 ? text : msg`${text} ${listed(commands.map((line) => msg`\`${line}\``))}.`;
}
