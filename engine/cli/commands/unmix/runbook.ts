/**
 * `lanekeeper unmix next`, `status` and `say`: record what was read or confirmed, and show the open step.
 * They run nothing. Exit codes: 0 step shown, 1 a problem to solve first or a wait that ended without result,
 * 2 wrong use.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { t, textOf } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { readJournal, updateRunbook } from "../../../io/files/runbookFolder.ts";
import type { AgentReadings } from "../../../io/network/readAgents.ts";
import { hasAddress } from "../../../remediate/runbook/readings/access.ts";
import { allAgents, isShortCure } from "../../../remediate/runbook/state/case.ts";
import { RunbookDriver } from "../../../remediate/runbook/driver.ts";
import { hasStatement, type Journal } from "../../../remediate/runbook/state/journal.ts";
import { currentStep, stepNumber } from "../../../remediate/runbook/runbook.ts";
import type { RunbookAnswer } from "../../../view/separation/runbookPage.ts";
import { warn } from "../../../io/log.ts";
import { exitWith } from "../../terminal.ts";
import { confirmedTunnels, rememberAccess } from "./access.ts";
import { exitCodeOf, offerCommands, printScreen, screenOf, type Screen } from "./screen.ts";
import {
  applyReadings,
  askAgents,
  liveObservation,
  openSources,
  warnOfProblems,
  withApiProblems,
  withoutKnownProblems,
  type SourceOptions,
  type Sources,
} from "./sources.ts";
import { Wait } from "./wait.ts";

export interface ReadOptions extends SourceOptions {
  readonly why?: boolean;
}

export interface NextOptions extends ReadOptions {
  /** The number of the step that the user confirms. */
  readonly done?: number;
  /** Longest wait, in seconds. */
  readonly wait?: number;
}

export interface SayOptions {
  /** The member that is stopped, or the datacenter that gets a side. */
  readonly member?: string;
}

const BETWEEN_READINGS_MS = 2_000;

/** Shows the open step with the commands that are allowed now. */
export async function unmixNext(folder: string, options: NextOptions): Promise<number> {
  const { done, why } = options;
  const stored = readJournal(folder);
  if (!stored.ok) return exitWith(2, stored.error);
  // Save the confirmation first, so that it survives a failed reading and is older than the reading.
  if (done !== undefined) {
    const confirmed = await updateRunbook(folder, (journal) => confirmStep(journal, done));
    if (!confirmed.ok) return exitWith(2, confirmed.error);
  }
  const sources = await openSources(stored.value, options);
  if (!sources.ok) return exitWith(2, sources.error);

  const wait = new Wait((options.wait ?? 0) * 1_000);
  for (let known = stored.value, isFirst = true; ; isFirst = false) {
    const answers = await askAgents(known, sources.value);
    if (isFirst && isWrongAddress(stored.value, sources.value, answers)) return 2;
    const live = liveObservation(sources.value, answers);
    const updated = await updateRunbook(folder, (journal) => {
      const remembered = isFirst ? rememberAccess(journal, sources.value.typed) : journal;
      const { driver, notes } = applyReadings(
        withApiProblems(remembered, journal, answers),
        sources.value,
        answers,
      );
      const outcome = wait.outcome(driver.state(), live);
      return ok({
        ...(outcome === "waiting" ? screenOf(driver) : offerCommands(driver, why)),
        outcome,
        notes,
      });
    });
    if (!updated.ok) return exitWith(2, updated.error);
    const { outcome, notes, ...screen } = updated.value;
    reportDoneSteps(known, screen);
    if (outcome !== "waiting") {
      const isBrief = why !== true && outcome === "ready";
      warnOfProblems(
        screen.journal,
        isBrief ? withoutKnownProblems(answers, stored.value, sources.value) : answers,
        notes,
      );
      // Behind tunnels, an agent that wasn't read is no reason to suggest stopping it.
      const isStuck = outcome === "gaveUp" && confirmedTunnels(screen.journal).length === 0;
      printScreen(folder, screen, { why: why === true || isStuck, live });
      return outcome === "ready" ? exitCodeOf(screen) : 1;
    }
    wait.report(screen);
    known = screen.journal;
    await sleep(BETWEEN_READINGS_MS);
  }
}

/** Shows the open step without commands. It also works in a folder that can only be read. */
export async function unmixStatus(folder: string, options: ReadOptions): Promise<number> {
  const stored = readJournal(folder);
  if (!stored.ok) return exitWith(2, stored.error);
  const sources = await openSources(stored.value, options);
  if (!sources.ok) return exitWith(2, sources.error);
  const answers = await askAgents(stored.value, sources.value);
  if (isWrongAddress(stored.value, sources.value, answers)) return 2;

  const { pasted, requests, typed } = sources.value;
  const read = (journal: Journal) => {
    const { driver, notes } = applyReadings(
      withApiProblems(rememberAccess(journal, typed), journal, answers),
      sources.value,
      answers,
    );
    return { ...screenOf(driver), notes };
  };
  const saved =
    pasted.length + requests.length === 0
      ? undefined
      : await updateRunbook(folder, (journal) => ok(read(journal)));
  if (saved?.ok === false) warn(t`note: this reading was not saved: ${saved.error}`);
  const screen = saved?.ok === true ? saved.value : read(stored.value);
  warnOfProblems(screen.journal, answers, screen.notes);
  printScreen(folder, screen, { why: options.why, live: liveObservation(sources.value, answers) });
  return exitCodeOf(screen);
}

/** `unmix status --why` by the journal alone: it contacts nothing and writes nothing. */
export function storedStatus(folder: string): number {
  const stored = readJournal(folder);
  if (!stored.ok) return exitWith(2, stored.error);
  const screen = screenOf(new RunbookDriver(stored.value, Date.now()));
  printScreen(folder, screen, { why: true });
  return exitCodeOf(screen);
}

/** Records a statement about the open step. Contacts nothing. */
export async function unmixSay(
  folder: string,
  what: RunbookAnswer | "down" | SideKey,
  { member }: SayOptions,
): Promise<number> {
  if (["down", "a", "b"].includes(what) !== (member !== undefined))
    return exitWith(2, "`down`, `a` and `b` need --member NAME, and no other answer takes it");

  const stored = readJournal(folder);
  if (!stored.ok) return exitWith(2, stored.error);

  const found = allAgents(stored.value.case).filter(({ name }) => name === member);
  if (what === "down" && found.length !== 1)
    return exitWith(
      2,
      `${found.length === 0 ? "no member" : "more than one member"} is called "${member ?? ""}" in this runbook`,
    );
  const step = currentStep(stored.value)?.id;
  if (step === undefined) return exitWith(2, "all steps are done; there is nothing left to confirm");

  const updated = await updateRunbook(folder, (journal) => {
    const driver = new RunbookDriver(journal, Date.now());
    if (what === "down") driver.markStopped(found[0]?.id ?? -1);
    else if (what === "a" || what === "b") {
      if (!driver.place(member ?? "", what))
        return fail(
          t`this runbook doesn't ask for the side of "${member ?? ""}", or its rules are confirmed already`,
        );
    } else if (!driver.answer(step, what))
      warn(
        what === "firewall"
          ? t`note: the runbook with a firewall is only offered if the short recovery can't work. With a firewall, each side may keep some of the other's data`
          : t`note: the open step doesn't take this answer now`,
      );
    driver.advance();
    return ok(offerCommands(driver));
  });
  if (!updated.ok) return exitWith(2, updated.error);

  printScreen(folder, updated.value);
  return exitCodeOf(updated.value);
}

/** The step is named by its number, so that repeating the command never confirms the step after it. */
function confirmStep(journal: Journal, number: number): Result<Screen, string> {
  const driver = new RunbookDriver(journal, Date.now());
  const step = currentStep(journal);
  const open = stepNumber(journal);
  if (number < 1 || number > open)
    return fail(t`step ${number} is not open. Nothing was confirmed. The runbook is at step ${open}`);
  const isRepeated = step === undefined || number < open || hasStatement(journal, step.id);
  return isRepeated || driver.answer(step.id, "done")
    ? ok(screenOf(driver))
    : fail(
        t`step ${number} (${step.title}) can't be confirmed now. Leave out --done to see what it waits for`,
      );
}

/**
 * Whether the user typed addresses and nothing at all could be read. If so, prints the reasons, and the caller
 * doesn't remember the addresses.
 */
function isWrongAddress(
  journal: Journal,
  { typed, pasted, requests }: Sources,
  answers: AgentReadings,
): boolean {
  const wereAsked = (hasAddress(typed) || typed.via !== undefined) && requests.length > 0;
  const isWrong = wereAsked && pasted.length + answers.readings.length === 0;
  if (isWrong) warnOfProblems(journal, answers);
  return isWrong;
}

/** With `--wait`, steps may pass unseen, so they are named. The short cure shows each one. */
function reportDoneSteps(before: Journal, { status }: Screen): void {
  for (const [index, { step, state }] of status.steps.entries()) {
    if (state !== "done" || before.verified[step.id] !== undefined) continue;

    const wasShown = isShortCure(before.case);
    warn(wasShown ? t`step ${index + 1} is done` : t`step ${index + 1} is done: ${textOf(step.title)}`);
  }
}
