/**
 * Runs a runbook for the command line and for the editor. They bring readings and the user's answers, and
 * store the journal afterwards. What is accepted, and in which order, is decided here.
 */
import { t, textOf } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { readPaste } from "../../diagnose/input/paste.ts";
import type { RunbookAnswer } from "../../view/separation/runbookPage.ts";
import { isLabelRunbook, isShortCure, withKind, type RunbookCase } from "./state/case.ts";
import { correctClockSetback } from "./state/clockSetback.ts";
import { commandsId, commandsOf, type ShownCommands } from "./commands/commands.ts";
import type { RoundResult } from "./isolation/isolation.ts";
import { hasRollbackTimer, rowsOf } from "./isolation/isolationReport.ts";
import { addToLog, hasStatement, type Journal, type StepId } from "./state/journal.ts";
import { combineObservations, NOTHING_SEEN, observeEvidence, type Observation } from "./state/observation.ts";
import { isMerged } from "./readings/raftChecks.ts";
import { forgetSources, recallReadings, rememberReadings, type SourceReading } from "./readings/readings.ts";
import {
  currentStep,
  observe,
  offer,
  reconsider,
  recordStatement,
  recordVerification,
  runbookStatus,
  usefulStatements,
  type RunbookStatus,
} from "./runbook.ts";
import { kindTitle } from "./screens/runbookText.ts";
import { savedReports } from "./shortCure/members.ts";
import { readReports } from "./state/serverReport.ts";
import { withReports } from "./shortCure/steps.ts";
import { removableStray } from "./shortCure/stray.ts";
import { judgeData } from "./shortCure/sideData.ts";
import { actionKey, type Action, type RunbookContext } from "./state/step.ts";
import { hasOwnPeersOnly, noteOwnLeaders, secondReading } from "./twoRafts.ts";

/** A runbook at one moment, with all that a screen shows of it. */
export interface RunbookState extends RunbookContext {
  readonly status: RunbookStatus;
  /** What the user can answer about the open step now. */
  readonly answers: readonly RunbookAnswer[];
  /** Whether it waits for the user, not for the pool. */
  readonly needsPerson: boolean;
}

/** What an agent printed. `agent` is its name, or "" if the user didn't say. */
export interface AgentOutput {
  readonly text: string;
  /** What to call it in messages. */
  readonly name: string;
  readonly agent: string;
  readonly atMs: number;
}

export interface AllowedCommands {
  readonly action: Action;
  readonly commands: ShownCommands;
}

export class RunbookDriver implements RunbookContext {
  private current: Journal;
  private readonly fresh: Observation[];
  private isAnswered = false;

  /** `live` is what is being observed right now. It isn't stored. */
  constructor(
    journal: Journal,
    readonly nowMs: number,
    live = NOTHING_SEEN,
  ) {
    this.current = correctClockSetback(journal, nowMs);
    this.fresh = [live];
  }

  get journal(): Journal {
    return this.current;
  }

  get seen(): Observation {
    return this.seenWith(this.current);
  }

  state(): RunbookState {
    const { journal, seen, nowMs } = this;
    const status = runbookStatus(journal, seen, nowMs);
    const answers: RunbookAnswer[] = usefulStatements(journal, seen, nowMs);
    if (status.check.strayQuestion !== undefined) answers.push("unwanted");
    if (status.check.firewallReason !== undefined) answers.push("firewall");
    const needsPerson = status.alarm !== "" || status.actions.length + answers.length > 0;
    return { journal, seen, nowMs, status, answers, needsPerson };
  }

  /** Stores new readings. Drops earlier readings of the `asked` addresses, even those that didn't answer now. */
  remember(readings: readonly SourceReading[], asked: readonly string[] = []): void {
    this.current = rememberReadings(forgetSources(this.current, asked), readings);
    this.fresh.push(...readings.map(({ seen }) => seen));
  }

  /** Returns warnings about lines that weren't understood. The error says why the text is of no use. */
  paste({ text, name, agent, atMs }: AgentOutput): Result<string[], string> {
    const runbookCase = this.current.case;
    if (isShortCure(runbookCase)) {
      const reports = readReports(text, runbookCase);
      if (!reports.ok) return reports;
      const added = withReports(this.current, currentStep(this.current), reports.value, atMs);
      if (!added.ok) return added;
      this.current = added.value;
      return ok([]);
    }

    const { evidence } = readPaste(text, name);
    const seen = observeEvidence([{ evidence, reporter: agent }], runbookCase, atMs);
    this.remember([{ source: "", seen }]);

    const warnings = [...evidence.lists, ...evidence.raft]
      .flatMap(({ coverage }) => coverage.unread)
      .slice(0, 3)
      .map(
        ({ from, line, text: row }) =>
          t`${from}, line ${line}: Lanekeeper can't read this line, so the list doesn't prove that any member is gone: ${row}`,
      );
    return hasReadings(seen) ? ok(warnings) : fail([...warnings, whatCounts(runbookCase)].join(" "));
  }

  /** Closes the steps that are done, goes back where a reading disproves one, and corrects the kind of merge. */
  advance(): void {
    this.current = noteOwnLeaders(this);
    const corrected = correctedCase(this);
    if (corrected !== undefined) this.continueAs(corrected);

    const step = currentStep(this.current);
    // Time alone closes no step, but a confirmation or a report may.
    if (this.fresh.some(hasReadings)) this.current = observe(this.current, this.seen, this.nowMs);
    else if (
      step !== undefined &&
      (this.isAnswered || step.report !== undefined || hasStatement(this.current, step.id))
    )
      this.current = reconsider(this.current, this.seen, this.nowMs);
  }

  /**
   * `step` is the one that the user saw. False if it is no longer open, or doesn't take this answer now. Call
   * `advance` after the next reading, so that no older one closes the steps after it.
   */
  answer(step: string, answer: RunbookAnswer): boolean {
    const { status, answers } = this.state();
    if (status.current?.id !== step || !answers.includes(answer)) return false;

    if (answer === "firewall")
      this.continueAs({ ...this.current.case, firewallReason: textOf(status.check.firewallReason ?? "") });
    else if (answer === "unwanted") this.continueWithStray();
    else this.record({ step: status.current.id, what: answer });
    return true;
  }

  /** Records that an agent is stopped, and stays so. */
  markStopped(member: number): void {
    const step = currentStep(this.current);
    if (step !== undefined) this.record({ step: step.id, what: "down", member });
  }

  /** The commands of the allowed actions that `isWanted`. The journal records that they may be run from now on. */
  show(isWanted: (action: Action) => boolean): Result<ShownCommands, string>[] {
    const { seen, nowMs } = this;
    const allowed = (): readonly Action[] => runbookStatus(this.current, seen, nowMs).actions;
    return allowed()
      .filter(isWanted)
      .flatMap((action) => {
        // Each offer may change what else is allowed.
        if (!allowed().some((each) => actionKey(each) === actionKey(action))) return [];
        const commands = commandsOf({ journal: this.current, seen, nowMs }, action);
        if (commands.ok) this.current = offer(this.current, seen, action, nowMs);
        return [commands];
      });
  }

  /**
   * The shown commands that the latest readings still allow. Ignores that this step has offered them, which would
   * hide them until the next reading.
   */
  stillAllowed(shown: readonly ShownCommands[]): AllowedCommands[] {
    if (shown.length === 0) return [];
    const { current, nowMs } = this;
    const journal = { ...current, offered: current.offered.filter(({ atMs }) => atMs < current.stepSinceMs) };
    const seen = this.seenWith(journal);
    return runbookStatus(journal, seen, nowMs).actions.flatMap((action) => {
      const commands = shown.find(({ id }) => id === commandsId(action));
      if (commands === undefined) return [];
      // Which agent still needs the commands, and which agents are stopped, may have changed.
      const latest = commandsOf({ journal: current, seen, nowMs }, action);
      const { where, lines } = latest.ok ? latest.value : commands;
      return [{ action, commands: { ...commands, where, ...(action.kind === "cure" && { lines }) } }];
    });
  }

  /** Records pings between the sides, if they cover every member. `isConfirmed`: no rollback timer runs. */
  recordPings(results: readonly RoundResult[], isConfirmed: boolean): Result<undefined, string> {
    const rows = rowsOf(this.current, results);
    if (!rows.ok) return rows;
    const counts = isConfirmed || !hasRollbackTimer(this.current.case);
    const recorded = recordVerification(this.current, rows.value, counts, this.nowMs);
    this.current = reconsider(recorded, this.seen, this.nowMs);
    return ok(undefined);
  }

  private seenWith(journal: Journal): Observation {
    return combineObservations([recallReadings(journal, this.nowMs), ...this.fresh], this.nowMs);
  }

  private record(statement: { step: StepId; what: "done" | "kept" | "down"; member?: number }): void {
    this.current = recordStatement(this.current, statement, this.nowMs);
    this.isAnswered = true;
  }

  /** Switches to another runbook, before anything is blocked or stopped. Only the step `freeze` stays done. */
  private continueAs(runbookCase: RunbookCase): void {
    const { freeze } = this.current.verified;
    // In the short cure, that step also saves the data again.
    const verified = freeze === undefined || isShortCure(runbookCase) ? {} : { freeze };

    const text = t`This is now the runbook for ${kindTitle(runbookCase)}. It has its own steps.`;
    const journal = this.withCase(runbookCase, verified);
    this.current = addToLog(journal, this.nowMs, text, { reopenedFor: text, isNewRunbook: true });
  }

  private continueWithStray(): void {
    const { case: runbookCase, verified } = this.current;
    const stray = removableStray(this.current);
    if (stray?.ok !== true) return;

    const text = t`Recorded: the data of ${runbookCase.names[stray.value.side]} isn't wanted.`;
    const journal = this.withCase(
      { ...runbookCase, stray: stray.value },
      { ...verified, survivor: this.nowMs },
    );
    this.current = addToLog(journal, this.nowMs, text);
  }

  /** Of the servers' reports, only what they showed about the data is kept. A new short cure asks them again. */
  private withCase(runbookCase: RunbookCase, verified: Journal["verified"]): Journal {
    const reports = savedReports(this.current);
    const earlier = isShortCure(runbookCase) ? undefined : this.current.data;
    return {
      ...this.current,
      case: runbookCase,
      verified,
      data: reports.length > 0 ? judgeData(runbookCase, reports) : earlier,
      reports: [],
      ownLeaders: undefined,
      stepSinceMs: this.nowMs,
    };
  }
}

function hasReadings({ lists, raft, rings = [], wan }: Observation): boolean {
  return lists.length + raft.length + rings.length + (wan?.lists.length ?? 0) > 0;
}

function whatCounts(runbookCase: RunbookCase): string {
  return isLabelRunbook(runbookCase)
    ? t`This runbook needs the whole page /memberlist, or Alertmanager's /api/v2/status.`
    : t`A runbook needs the complete output of one agent's members or Raft command, pasted only once, and that agent's name.`;
}

/** Gossip doesn't show Raft, so a runbook may start as the wrong kind. Undefined if it is right, or too late. */
function correctedCase(context: RunbookContext): RunbookCase | undefined {
  const { case: runbookCase, verified } = context.journal;
  if (runbookCase.kind === "pools" && verified.isolate === undefined && isMerged(context, 0))
    return withKind({ ...runbookCase, hasForeignPeers: false }, "raft");

  if (hasOwnPeersOnly(context)) return withKind(runbookCase, "pools");
  if (secondReading(context)?.isDone === true)
    return withKind({ ...runbookCase, hasForeignPeers: true }, "pools");
  return undefined;
}
