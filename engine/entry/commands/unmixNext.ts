/**
 * `lanekeeper unmix next`, `status` and `say`: read again, note what is seen, and show the step. They run nothing.
 * Exit codes: 0 shown, 1 something is wrong and has to be mended first, 2 wrong use.
 */
import { visible } from "../../base/visible.ts";
import type { Journal, Said } from "../../unmix/journal.ts";
import { commandsOf } from "../../unmix/commands.ts";
import type { Observation } from "../../unmix/observation.ts";
import { boardOf, currentStep, observe, offer, say } from "../../unmix/runbook.ts";
import { runbookMarkdown, stepText } from "../../unmix/runbookText.ts";
import { actionKey, type ActionCommands } from "../../unmix/step.ts";
import { readJournal, writeFolder } from "../runbookFolder.ts";
import { readBy } from "./accessWords.ts";
import {
  hasAddress,
  isAnythingRead,
  noteFiles,
  nothingRead,
  readSources,
  type ReadOptions,
} from "./runbookSource.ts";
import { nextCommandsText } from "./nextCommands.ts";
import { talk, terminalOf } from "./talk.ts";

/** Shows the commands that are allowed now, and notes that people may have run them. */
export async function unmixNext(folder: string, options: ReadOptions): Promise<number> {
  return step(folder, options, true);
}

/** The same without commands: it asks nobody to do anything. */
export async function unmixStatus(folder: string, options: ReadOptions): Promise<number> {
  return step(folder, options, false);
}

async function step(folder: string, options: ReadOptions, isOffering: boolean): Promise<number> {
  if (!/^\d{1,4}$/.test(options.readFor)) return talk(2, "--read-for needs a number of seconds");
  const known = await readJournal(folder);
  if (!known.ok) return talk(2, known.error);
  const seen = await readSources(known.value, options);
  if (!seen.ok) return talk(2, seen.error);
  const nowMs = Date.now();
  const by = readBy(options, hasAddress(options));
  const noted = await noteFiles({ ...known.value, readBy: { ...known.value.readBy, ...by } }, options.from);
  const journal = !isAnythingRead(options) ? noted : observe(noted, seen.value, nowMs);
  return show(
    folder,
    isOffering ? offerAll(journal, seen.value, nowMs) : { journal, commands: [] },
    seen.value,
    nowMs,
  );
}

export interface SayOptions {
  /** Name of the member that is stopped. */
  readonly member?: string;
}

/** Notes what a person says about the open step. */
export async function unmixSay(folder: string, what: Said["what"], { member }: SayOptions): Promise<number> {
  const known = await readJournal(folder);
  if (!known.ok) return talk(2, known.error);
  const open = currentStep(known.value);
  if (open === undefined) return talk(2, "all steps are done; there is nothing left to confirm");
  if ((what === "down") !== (member !== undefined))
    return talk(2, "`down` needs --member NAME, and no other answer takes it");
  const found = known.value.case.members.filter(({ name }) => name === member);
  if (member !== undefined && found.length !== 1)
    return talk(
      2,
      `${found.length === 0 ? "no member" : "more than one member"} is called "${member}" in this runbook`,
    );
  const id = found[0]?.id;
  const nowMs = Date.now();
  const said = say(known.value, { step: open.id, what, ...(id === undefined ? {} : { member: id }) }, nowMs);
  const seen = nothingRead(nowMs);
  // If only a person can confirm the step, it is done now. Every other step still waits for an observation.
  const isDone = boardOf(said, seen, nowMs).check.isDone;
  return show(folder, { journal: isDone ? observe(said, seen, nowMs) : said, commands: [] }, seen, nowMs);
}

interface Shown {
  readonly journal: Journal;
  readonly commands: readonly ActionCommands[];
}

/** Offers the allowed actions one by one, because each that is shown may change what else is allowed. */
function offerAll(start: Journal, seen: Observation, nowMs: number): Shown {
  let journal = start;
  const commands: ActionCommands[] = [];
  for (const action of boardOf(start, seen, nowMs).actions) {
    const key = actionKey(action);
    if (!boardOf(journal, seen, nowMs).actions.some((each) => actionKey(each) === key)) continue;
    const made = commandsOf({ journal, seen, nowMs }, action);
    if (!made.ok) {
      talk(0, `note: ${made.error}`);
      continue;
    }
    journal = offer(journal, seen, action, nowMs);
    commands.push(made.value);
  }
  return { journal, commands };
}

async function show(
  folder: string,
  { journal, commands }: Shown,
  seen: Observation,
  nowMs: number,
): Promise<number> {
  const board = boardOf(journal, seen, nowMs);
  const document = runbookMarkdown(journal, board, commands, nowMs);
  await writeFolder(
    folder,
    journal,
    document,
    commands.flatMap(({ files }) => files),
  );
  const next = nextCommandsText(folder, journal, board).split("\n").map(visible).join("\n");
  process.stdout.write(stepText(journal, board, commands, nowMs, terminalOf(process.stdout)) + next);
  return board.alarm === "" ? 0 : 1;
}
