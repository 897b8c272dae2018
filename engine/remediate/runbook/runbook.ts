/**
 * The state machine of a runbook, the steps that separate two merged pools. Its state is the journal. It takes
 * observations (the member lists and Raft configurations read from the agents) and statements (what the user confirms),
 * and returns a new journal and the actions that may be run now. It is pure: it has no clock and runs nothing. The
 * command line and the editor use it through `driver.ts`, and `steps/index.ts` supplies the steps.
 *
 * A step is done when an observation shows it: "Wait until failed" needs every agent to list the other side as failed. An
 * observation can also show a problem (a `Relapse`), which reopens an earlier step or raises an alarm. While a problem
 * still needs a second reading, it is a doubt, and no commands are offered.
 *
 * Invariant: commands that depend on readings are offered again only after newer readings.
 * Invariant: after `resume`, readings from before it lead to no commands.
 */
import { assert } from "../../base/assert.ts";
import { msg, t, textOf, type Message } from "../../base/message.ts";
import { isServer } from "../../diagnose/evidence/member.ts";
import { allAgents, type CaseMember } from "./state/case.ts";
import {
  agentsToRead,
  federatedToRead,
  missingAgents,
  memberNames,
  returnedMembers,
} from "./readings/listChecks.ts";
import {
  lastChangeMs,
  addToLog,
  wereRulesShown,
  withOffer,
  type Journal,
  type UserStatement,
  type StepId,
} from "./state/journal.ts";
import { NOTHING_SEEN, type IsolationRow, type Observation } from "./state/observation.ts";
import { runbookOf } from "./steps/index.ts";
import { allFailed } from "./steps/waitFailed.ts";
import {
  actionKey,
  type Action,
  type StepCheck,
  type RunbookContext,
  type Relapse,
  type RunbookStep,
} from "./state/step.ts";
import { waitText } from "../waitTimes.ts";

export interface StepProgress {
  readonly step: RunbookStep;
  readonly state: "done" | "current" | "ahead";
  readonly verifiedAtMs: number | undefined;
}

/** The progress of a runbook, and what may be done next. */
export interface RunbookStatus {
  readonly steps: readonly StepProgress[];
  /** Undefined once all steps are done. */
  readonly current: RunbookStep | undefined;
  /** The result of the current step's check. */
  readonly check: StepCheck;
  /** The actions that may be run now. */
  readonly actions: readonly Action[];
  /** A confirmed problem that must be fixed before the steps continue; "" if there is none. */
  readonly alarm: string;
}

const STATEMENTS_MAX = 500;
const VERIFIED_PAIRS_MAX = 20_000;
const FINISHED: StepCheck = { isDone: true, progress: msg`all steps are done`, missing: [] };

/** Closes the steps that the observation shows to be done, or reopens those that it disproves. */
export function observe(journal: Journal, seen: Observation, nowMs: number): Journal {
  const { steps, relapse } = runbookOf(journal.case);
  let next = updateTimers(markReturnedMembers(journal, seen, nowMs), seen, nowMs);

  const problem = relapse({ journal: next, seen, nowMs });
  if (problem !== undefined) {
    const alarm = textOf(problem.reason);
    if (!isProven(problem, { journal: next, seen, nowMs }))
      return { ...next, doubt: { sinceMs: next.doubt?.sinceMs ?? nowMs, reason: alarm } };
    if (problem.backTo !== undefined) return reopenStep(next, problem.backTo, alarm, nowMs);
    return next.alarm === alarm ? next : addToLog({ ...next, alarm, doubt: undefined }, nowMs, alarm);
  }

  if (next.doubt !== undefined) next = { ...next, doubt: undefined };
  if (next.alarm !== "") next = addToLog({ ...next, alarm: "" }, nowMs, t`The problem is fixed.`);

  // One observation may close several steps in a row.
  for (let turn = 0; turn < steps.length; turn += 1) {
    const step = currentStep(next);
    const context = { journal: next, seen, nowMs };
    const check = step?.check(context);
    if (step === undefined || check?.isDone !== true) break;

    const done = { ...next, ...step.record?.(context), verified: { ...next.verified, [step.id]: nowMs } };
    const stepSinceMs = nextStepSinceMs(context);
    next = addToLog({ ...done, stepSinceMs }, nowMs, msg`${step.title}: done, ${check.progress}.`);
  }

  return next;
}

/** How much later a reading must be to confirm a problem. An election, or a member refuting its failure, is over by then. */
const SECOND_READING_MS = 10_000;

/** One reading is enough to reopen a step, unless the problem may be temporary. An alarm always needs a second reading. */
function isProven({ backTo, mayPass = false }: Relapse, context: RunbookContext): boolean {
  return (backTo !== undefined && !mayPass) || isProblemSeenAgain(context);
}

/** Whether the problem is also in readings that were taken well after the first one that showed it. */
function isProblemSeenAgain({ journal, seen, nowMs }: RunbookContext): boolean {
  if (journal.alarm !== "") return true;
  const isLater = ({ atMs }: { readonly atMs: number }): boolean =>
    atMs >= (journal.doubt?.sinceMs ?? Infinity) + SECOND_READING_MS;
  const later = { lists: seen.lists.filter(isLater), raft: seen.raft.filter(isLater) };
  const rings = (seen.rings ?? []).filter(isLater);
  return (
    runbookOf(journal.case).relapse({ journal, seen: { ...seen, ...later, rings }, nowMs }) !== undefined
  );
}

/** The maximum age of a reading that carries over into the next step. It leaves time to collect the readings by hand. */
const OPENING_READING_MS_MAX = 300_000;

/**
 * The start time of the next step, which counts only newer readings. It is backdated so that the readings that
 * closed this step count again, but never to before the last time that somebody may have changed the pool.
 */
function nextStepSinceMs({ journal, seen, nowMs }: RunbookContext): number {
  const earliestMs = Math.max(journal.stepSinceMs, lastChangeMs(journal), nowMs - OPENING_READING_MS_MAX);
  return [...seen.lists, ...seen.raft, ...(seen.wan?.lists ?? [])]
    .filter(({ atMs }) => atMs > earliestMs)
    .reduce((sinceMs, { atMs }) => Math.min(sinceMs, Math.ceil(atMs) - 1), nowMs);
}

/**
 * For use after a statement or a verification, when nothing new was read: closes or reopens steps if that
 * alone decides them. Unlike `observe`, it never ends an alarm.
 */
export function reconsider(journal: Journal, remembered: Observation, nowMs: number): Journal {
  const { alarm, check } = runbookStatus(journal, remembered, nowMs);
  const isDecided = alarm === "" ? check.isDone : alarm !== journal.alarm;
  return isDecided ? observe(journal, remembered, nowMs) : journal;
}

/** Records a person's statement. `done` and `kept` count only for the step that is open now. */
export function recordStatement(journal: Journal, said: Omit<UserStatement, "atMs">, nowMs: number): Journal {
  const known: UserStatement = { ...said, atMs: nowMs };
  const who = allAgents(journal.case)[said.member ?? -1]?.name ?? "?";
  const words = {
    done: msg`You marked “${titleOf(journal, said.step)}” as done.`,
    kept: msg`You chose to keep the rules.`,
    down: msg`You said that ${who} stays stopped.`,
    unread: msg`You said that you check the side of ${who} yourself.`,
  };
  return addToLog(
    { ...journal, said: [...journal.said, known].slice(-STATEMENTS_MAX) },
    nowMs,
    words[said.what],
  );
}

function titleOf(journal: Journal, step: StepId): Message {
  return runbookOf(journal.case).steps.find(({ id }) => id === step)?.title ?? step;
}

/**
 * Records a verification: a test of the firewall rules by pings between the sides. Unless `isConfirmed`, a timer may
 * still remove the rules, so blocked pairs prove nothing.
 */
export function recordVerification(
  journal: Journal,
  rows: readonly IsolationRow[],
  isConfirmed: boolean,
  nowMs: number,
): Journal {
  const blocked = rows.filter(({ verdict }) => verdict === "blocked").length;
  return addToLog(
    { ...journal, isolation: { atMs: nowMs, rows: rows.slice(0, VERIFIED_PAIRS_MAX), isConfirmed } },
    nowMs,
    isConfirmed
      ? t`Verified: ${blocked} of ${rows.length} pairs are blocked.`
      : t`Verified: ${blocked} of ${rows.length} pairs are blocked; doesn't count, because a rollback timer may have run.`,
  );
}

/**
 * Records that the commands of an action were shown, so they may be run from now on. The action must be
 * allowed.
 */
export function offer(journal: Journal, seen: Observation, action: Action, nowMs: number): Journal {
  const key = actionKey(action);
  assert(
    runbookStatus(journal, seen, nowMs).actions.some((each) => actionKey(each) === key),
    "only what the status allows is offered",
  );
  const noted = addToLog(withOffer(journal, key, nowMs), nowMs, shownText(journal, action));
  return action.kind === "lift" ? { ...noted, liftedAtMs: nowMs } : noted;
}

function shownText(journal: Journal, action: Action): Message {
  if (action.kind === "forceLeave")
    return msg`The commands that force-leave ${namesOf(journal, action.members)} on ${journal.case.names[action.on]} were shown.`;
  if (action.kind === "rejoin")
    return msg`The commands that let ${namesOf(journal, action.members)} join again were shown.`;
  return action.kind === "rollBack"
    ? msg`The commands that undo the rules were shown.`
    : msg`The commands of “${currentStep(journal)?.title ?? ""}” were shown.`;
}

/**
 * For use after a restart of the editor. Its readings are lost, so conditions that must hold for a while are
 * timed again.
 */
export function resume(journal: Journal, nowMs: number): Journal {
  return addToLog(
    { ...journal, failedSinceMs: undefined, presentSinceMs: undefined, resumedAtMs: nowMs },
    nowMs,
    t`Resumed.`,
  );
}

export function runbookStatus(journal: Journal, seen: Observation, nowMs: number): RunbookStatus {
  const { steps, relapse } = runbookOf(journal.case);
  const current = currentStep(journal);
  const context: RunbookContext = { journal, seen, nowMs };

  const problem = relapse(context);
  const isCertain = problem !== undefined && isProven(problem, context);
  const alarm = isCertain ? textOf(problem.reason) : journal.alarm;
  const doubt = alarm === "" ? (problem?.reason ?? journal.doubt?.reason) : undefined;

  const progress = steps.map((step): StepProgress => {
    const verifiedAtMs = journal.verified[step.id];
    if (step === current) return { step, state: "current", verifiedAtMs };
    return { step, state: verifiedAtMs === undefined ? "ahead" : "done", verifiedAtMs };
  });

  if (doubt !== undefined) return { steps: progress, current, check: inDoubt(doubt), actions: [], alarm };
  return {
    steps: progress,
    current,
    check: current?.check(context) ?? FINISHED,
    actions:
      alarm === ""
        ? (current?.actions?.(context) ?? [])
        : [...(problem?.mend ?? []), ...rollbackActions(journal)],
    alarm,
  };
}

function inDoubt(reason: Message): StepCheck {
  return {
    isDone: false,
    progress: msg`one reading showed a problem, so a second one is needed`,
    missing: [msg`Only if a reading ${waitText(SECOND_READING_MS)} later shows the same: ${reason}`],
  };
}

export function currentStep({ case: runbookCase, verified }: Journal): RunbookStep | undefined {
  return runbookOf(runbookCase).steps.find(({ id }) => verified[id] === undefined);
}

/** The action that removes the rules during an alarm, if they may be in place. */
function rollbackActions(journal: Journal): Action[] {
  const { verified, liftedAtMs } = journal;
  const mayBeBlocked = wereRulesShown(journal) && liftedAtMs === undefined;
  // Once a side's Raft was recovered with peers.json, undoing the rules would open its RPC port to the other side again.
  // The runbook doesn't offer that; only a person may decide it.
  return mayBeBlocked && verified.recover === undefined ? [{ kind: "rollBack" }] : [];
}

/** Sets members that had left, but are running again, to alive in the case, so that steps require their lists too. */
function markReturnedMembers(journal: Journal, seen: Observation, nowMs: number): Journal {
  const returned = returnedMembers(journal, seen);
  if (returned.length === 0) return journal;
  const members = journal.case.members.map((member) =>
    returned.includes(member) ? { ...member, state: "alive" as const } : member,
  );
  const text = t`Had left, and are back, so their lists are needed too: ${memberNames(returned)}.`;
  return addToLog({ ...journal, case: { ...journal.case, members } }, nowMs, text);
}

/** Updates `presentSinceMs` and `failedSinceMs`. */
function updateTimers(journal: Journal, seen: Observation, nowMs: number): Journal {
  // An observation without lists doesn't show that an agent is missing.
  if (seen.lists.length === 0) return journal;
  const isWhole = missingAgents({ journal, seen, nowMs }).length === 0;
  const presentSinceMs = isWhole ? (journal.presentSinceMs ?? nowMs) : undefined;
  if (currentStep(journal)?.id !== "waitFailed") return { ...journal, presentSinceMs };
  const isShown = allFailed({ journal, seen, nowMs }).isDone;
  return {
    ...journal,
    presentSinceMs,
    failedSinceMs: isShown ? (journal.failedSinceMs ?? nowMs) : undefined,
  };
}

/** Opens a step and all later ones again, and forgets their results. */
function reopenStep(journal: Journal, backTo: StepId, reason: string, nowMs: number): Journal {
  const ids = runbookOf(journal.case).steps.map(({ id }) => id);
  const from = ids.indexOf(backTo);
  const kept = ids.slice(0, from).flatMap((id) => {
    const atMs = journal.verified[id];
    return atMs === undefined ? [] : [[id, atMs] as const];
  });

  const forgotten = {
    failedSinceMs: undefined,
    leftAtMs: undefined,
    liftedAtMs: undefined,
    isolation: undefined,
  };
  const open: Journal = {
    ...journal,
    ...forgotten,
    verified: Object.fromEntries(kept),
    stepSinceMs: nowMs,
    alarm: "",
    doubt: undefined,
  };
  return addToLog(open, nowMs, t`Back to “${titleOf(journal, backTo)}”. ${reason}`, { reopenedFor: reason });
}

function namesOf({ case: { members } }: Journal, ids: readonly number[]): string {
  return ids.map((id) => members[id]?.name ?? "?").join(", ");
}

/** The statements that would finish the open step or bring it closer, found by trying each. */
export function usefulStatements(journal: Journal, seen: Observation, nowMs: number): ("done" | "kept")[] {
  const { current, check } = runbookStatus(journal, seen, nowMs);
  if (current === undefined) return [];
  return (["done", "kept"] as const).filter((what) => {
    const stated = recordStatement(journal, { step: current.id, what }, nowMs);
    const after = runbookStatus(stated, seen, nowMs).check;
    const isAnswered = check.confirm !== undefined && after.confirm === undefined;
    return (after.isDone && !check.isDone) || isAnswered || after.missing.length < check.missing.length;
  });
}

/** Whether the open step applies firewall rules, which `unmix verify` can test. */
export function isIsolationStep({ current }: RunbookStatus): boolean {
  return current?.id === "isolate" || current?.id === "cutRpc";
}

/** Whether the action may be skipped. Only pruning may: it tidies the lists, and the pools are separate without it. */
export function isOptional(action: Action): boolean {
  return action.kind === "forceLeave" && action.prune;
}

/**
 * The readings that the current step still lacks: the agents whose member list, and the servers whose Raft configuration
 * or WAN list, it uses but hasn't got since it began.
 */
export function neededReadings(
  journal: Journal,
  seen: Observation,
  nowMs: number,
): Readonly<Record<"lists" | "raft" | "wan", readonly CaseMember[]>> {
  // Run the step with getters that note which kinds of readings it touches, so that no step has to declare them.
  const uses = { lists: false, raft: false, wan: false };
  const watched: Observation = {
    ...seen,
    get lists() {
      uses.lists = true;
      return seen.lists;
    },
    get wan() {
      uses.wan = true;
      return seen.wan ?? NOTHING_SEEN;
    },
    get raft() {
      uses.raft = true;
      return seen.raft;
    },
  };
  const step = currentStep(journal);
  step?.check({ journal, seen: watched, nowMs });
  step?.actions?.({ journal, seen: watched, nowMs });

  const sinceMs = step?.readsSinceMs?.(journal) ?? journal.stepSinceMs;
  const isNew = ({ atMs }: { readonly atMs: number }): boolean => atMs > sinceMs;
  const lists = new Set(seen.lists.filter(isNew).map(({ agent }) => agent));
  const raft = new Set(seen.raft.filter(isNew).map(({ server }) => server));
  const wan = new Set(seen.wan?.lists.filter(isNew).map(({ agent }) => agent));
  const agents = agentsToRead(journal);
  const servers = agents.filter(isServer);
  return {
    lists: uses.lists ? agents.filter(({ id }) => !lists.has(id)) : [],
    wan: uses.wan ? [...servers, ...federatedToRead(journal)].filter(({ id }) => !wan.has(id)) : [],
    raft: uses.raft ? servers.filter(({ id }) => !raft.has(id)) : [],
  };
}

/** The number of the open step, from 1; one more than the last if all are done. */
export function stepNumber({ case: runbookCase, verified }: Journal): number {
  const { steps } = runbookOf(runbookCase);
  const index = steps.findIndex(({ id }) => verified[id] === undefined);
  return 1 + (index < 0 ? steps.length : index);
}
