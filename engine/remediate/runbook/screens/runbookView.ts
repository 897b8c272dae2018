/**
 * Turns a runbook, the steps that separate two merged pools, into the plain data that the dashboard shows
 * (`RunbookView`): all steps, the current step with its commands, and the recent log. The input is the state from
 * `../driver.ts`. Everything is computed and formatted here, so the page needs none of the runbook's logic.
 *
 * The `journal` is the runbook's saved state. Its `case` describes the merge, and lists the members of the two pools, the
 * sides. A verification tests the firewall rules between the sides: one member (the helper) pings a member of the other side
 * (the target), and each such pair gives one `IsolationRow`.
 */
import { sidesTitle } from "../../../view/text/groupNames.ts";
import { joinMessages, t, textOf } from "../../../base/message.ts";
import { groupOfFile } from "../../firewall/format.ts";
import { lineText } from "../../firewall/plainText.ts";
import type { CommandGroup } from "../../../view/separation/commandSheet.ts";
import {
  PAIRS_MAX,
  type ActionView,
  type CommandsView,
  type IsolationView,
  type MissingAccess,
  type NowView,
  type PairView,
  type RunbookView,
  type StepView,
} from "../../../view/separation/runbookPage.ts";
import { caseSplit, isShortCure, type RunbookCase } from "../state/case.ts";
import { commandsId, commandsOf, remainingOf } from "../commands/commands.ts";
import type { AllowedCommands, RunbookState } from "../driver.ts";
import type { IsolationPlan } from "../isolation/isolation.ts";
import { judgeLists, pairsOf, reportIsolation } from "../isolation/isolationReport.ts";
import { reopeningOf, rulesState, type Journal } from "../state/journal.ts";
import type { IsolationRow } from "../state/observation.ts";
import { canPractice } from "../commands/practiceCommands.ts";
import { readingsView } from "./readingsView.ts";
import { neededReadings, type StepProgress } from "../runbook.ts";
import { kindTitle } from "./runbookText.ts";
import { dataLine } from "../shortCure/sideData.ts";
import { doneText, windowText } from "./stepText.ts";
import {
  actionKey,
  currentInstruction,
  hasOptionalReport,
  instructionOf,
  type Action,
} from "../state/step.ts";
import { casePlan } from "../isolation/verification.ts";
import { sideToGiveUp } from "../readings/unreadSide.ts";

/** The page gets at most this many entries of the journal's log. */
const RECORD_MAX = 50;

/** All that the view of a runbook is made from. */
export interface RunbookViewInput extends RunbookState {
  /**
   * Whether the runbook's pool is being observed. Always true if the runbook works with the script `cure.sh`
   * (`isShortCure`): the user pastes its output, so no connection is needed.
   */
  readonly isAttached: boolean;
  /** A sentence that names the pools that were read, such as "Read through dc1 LAN (10.1.0.4:8301)." */
  readonly through: string;
  /** Commands that were shown for the current step, and are still allowed. */
  readonly shown: readonly AllowedCommands[];
  /** Whether a verification may be asked for now. */
  readonly canVerify: boolean;
  /** Rows of the verification that is running; undefined if there is none. */
  readonly running: readonly IsolationRow[] | undefined;
  readonly missingAccess?: MissingAccess | undefined;
  /** Why a server's API gives no Raft configuration, by the server's id. */
  readonly apiProblems?: ReadonlyMap<number, string>;
}

export function runbookView(facts: RunbookViewInput, nowMs: number): RunbookView {
  const { journal, status, seen, shown, isAttached, through, apiProblems = new Map() } = facts;
  const remaining = status.current === undefined ? remainingOf(journal) : undefined;
  const actions = [...status.actions, ...shown.map(({ action }) => action)];
  const { id, kind, certainty, names, pool } = journal.case;

  return {
    id,
    title: kind === "lan-wan" ? pool : sidesTitle(names),
    kind,
    kindTitle: textOf(kindTitle(journal.case)),
    certainty,
    isAttached,
    through,
    isShortCure: isShortCure(journal.case),
    readings: isShortCure(journal.case) ? undefined : readingsView({ journal, seen, nowMs }, apiProblems),
    data: textOf(dataLine(journal)),
    alarm: status.alarm,
    steps: status.steps.map((step) => stepView(journal, step, actions)),
    now: nowView(facts, nowMs),
    remaining: remaining && {
      headline: doneText(journal),
      title: remaining.commands?.title ?? "",
      notes: remaining.notes.map((note) => textOf(note)),
      lines: remaining.commands?.lines ?? [],
    },
    isolation: status.steps.some(({ step }) => step.id === "isolate") ? isolationView(facts) : undefined,
    record: journal.log
      .slice(-RECORD_MAX)
      .toReversed()
      .map(({ atMs, text }) => ({ atMs, text: lineText(text, 2_000) })),
  };
}

function stepView(
  journal: Journal,
  { step, state, verifiedAtMs }: StepProgress,
  actions: readonly Action[],
): StepView {
  return {
    id: step.id,
    state,
    verifiedAtMs: verifiedAtMs ?? 0,
    title: step.id === "lift" && rulesState(journal) === "kept" ? t`Keep the rules` : textOf(step.title),
    why: textOf(step.why),
    instruction: textOf(
      state === "current" ? currentInstruction(step, journal, actions) : instructionOf(step, journal),
    ),
    outage: textOf(step.outage?.(journal) ?? ""),
    doneWhen: textOf(step.doneWhen),
    otherwise: textOf(step.otherwise),
    goBack: textOf(step.goBack),
    takes: windowText(journal, step),
  };
}

function nowView(facts: RunbookViewInput, nowMs: number): NowView | undefined {
  const { journal, status, shown, answers, canVerify, missingAccess } = facts;
  const { current, check } = status;
  if (current === undefined) return undefined;

  // A step with commands waits for the user, so its time says nothing.
  const window = current.actions === undefined ? current.window?.(journal) : undefined;
  const unread =
    neededReadings(journal, facts.seen, nowMs).lists.length > 0 ? sideToGiveUp(facts) : undefined;
  return {
    step: current.id,
    sinceMs: journal.stepSinceMs,
    reopenedFor: lineText(reopeningOf(journal)?.reopenedFor ?? "", 1_000),
    progress: lineText(check.progress, 400),
    sides: (check.bySide ?? []).map(({ side, good, of }) => ({ name: journal.case.names[side], good, of })),
    missing: check.missing.filter((each) => each !== check.confirm).map((each) => lineText(each, 1_000)),
    confirm: lineText(joinMessages([check.strayQuestion ?? "", check.confirm ?? ""]), 1_000),
    untilMs: check.untilMs ?? 0,
    shortestMs: window?.fromMs ?? 0,
    longestMs: window?.toMs ?? 0,
    actions: actionViews(facts, nowMs),
    commands: shown.map((each) => commandsView(journal.case, each)),
    rulesAgain: current.id === "waitFailed" && journal.failedSinceMs === undefined ? rulesAgain(facts) : [],
    statements: answers,
    unplaced: (check.unplaced ?? []).map(({ name, question }) => ({
      name,
      question: lineText(question, 400),
      sides: journal.case.names,
    })),
    needsOutput: current.report !== undefined || facts.status.actions.some(hasOptionalReport),
    isStopped: check.isStopped === true,
    canVerify,
    missingAccess,
    unreadSide: unread === undefined || current.id === "isolate" ? "" : journal.case.names[unread],
  };
}

function rulesAgain(context: RunbookState): CommandGroup[] {
  const made = commandsOf(context, { kind: "block", ports: "gossip" });
  if (!made.ok) return [];

  const { files, lines, afterwards } = made.value;
  return [
    ...files.slice(0, 1).map((file) => groupOfFile(file)),
    ...(afterwards === undefined
      ? []
      : [
          { where: t`Then, as root:`, lines },
          { where: afterwards.check, lines: afterwards.lines },
        ]),
  ];
}

function actionViews({ journal, status, seen, shown }: RunbookViewInput, nowMs: number): ActionView[] {
  return status.actions.map((action): ActionView => {
    const made = commandsOf({ journal, seen, nowMs }, action);
    const id = commandsId(action);
    const known = { id, key: actionKey(action), isShown: shown.some(({ commands }) => commands.id === id) };
    return made.ok
      ? { ...known, title: made.value.title, where: made.value.where, error: "" }
      : { ...known, title: t`No commands can be written`, where: "", error: made.error };
  });
}

function commandsView(runbookCase: RunbookCase, { action, commands }: AllowedCommands): CommandsView {
  const { id, title, where, files, lines, afterwards, notes } = commands;
  const [first] = files;
  return {
    id,
    action: actionKey(action),
    canPractice: canPractice(runbookCase, action),
    title,
    where,
    files: files.map(({ name }) => name),
    script: first?.plain && lines.length > 0 ? groupOfFile(first) : undefined,
    lines,
    afterwards,
    notes: notes.map((note) => textOf(note)),
  };
}

function isolationView({ journal, seen, running }: RunbookViewInput): IsolationView {
  const plan = casePlan(journal);
  const kept = journal.isolation;
  const rows = running ?? kept?.rows ?? [];
  const lists =
    kept === undefined
      ? undefined
      : judgeLists(seen.lists, caseSplit(journal.case), journal.case.plane, kept.atMs);
  const report = reportIsolation(pairsOf(journal.case, rows), running === undefined ? lists : undefined);
  const pairs = shownPairs(plan, rows, running !== undefined);
  const isVoid = running === undefined && kept !== undefined && !kept.isConfirmed;

  return {
    sides: journal.case.names,
    members: namedMembers(journal.case, pairs.shown),
    pairs: pairs.shown,
    pairCount: pairs.count,
    probeCount: plan.probeCount,
    roundCount: plan.rounds.length,
    atMs: running === undefined ? (kept?.atMs ?? 0) : 0,
    answered: running?.length ?? -1,
    voidReason: isVoid
      ? t`This result doesn't count: the rules were not confirmed on every host before, so a rollback timer may have run. Confirm them, then verify again.`
      : "",
    summary: rows.length === 0 ? "" : report.summary,
    holes: report.holes,
    unproven: report.unproven,
    faults: rows.length === 0 ? [] : report.faults,
  };
}

/**
 * The pairs to draw: those with an answer, plus those still to be asked if the verification is running or never ran.
 * If there are more than `PAIRS_MAX`, the pairs whose ping got through (`open`) or gave no result (`unknown`) are kept
 * first.
 */
function shownPairs(
  { rounds }: IsolationPlan,
  rows: readonly IsolationRow[],
  isRunning: boolean,
): { readonly shown: PairView[]; readonly count: number } {
  const answered = new Set(rows.map(({ helper, target }) => `${helper} ${target}`));
  const planned = rows.length === 0 || isRunning ? rounds : [];
  const pairs: PairView[] = [
    ...rows.map(({ helper, target, verdict, reason }) => ({ helper, target, verdict, reason })),
    ...planned
      .filter(({ helper, target }) => !answered.has(`${helper.id} ${target.id}`))
      .map(({ helper, target }) => ({
        helper: helper.id,
        target: target.id,
        verdict: "notAsked" as const,
        reason: "",
      })),
  ];
  if (pairs.length <= PAIRS_MAX) return { shown: pairs, count: pairs.length };

  const bad = pairs.filter(({ verdict }) => verdict === "open" || verdict === "unknown");
  const rest = pairs.filter(({ verdict }) => verdict !== "open" && verdict !== "unknown");
  return { shown: [...bad, ...rest].slice(0, PAIRS_MAX), count: pairs.length };
}

function namedMembers({ members }: RunbookCase, pairs: readonly PairView[]): IsolationView["members"] {
  const ids = new Set(pairs.flatMap(({ helper, target }) => [helper, target]));
  return members.flatMap(({ id, name, side }) =>
    side === "apart" || !ids.has(id) ? [] : [{ id, name: lineText(name, 60), side }],
  );
}
