/**
 * The interface through which the command line and the editor run a runbook, the steps that separate two merged pools
 * (the sides). The caller makes a driver from the journal, which is the runbook's saved state, and saves it again
 * afterwards:
 *
 *     const driver = new RunbookDriver(journal, nowMs);
 *     driver.paste(output);                       // or remember(), for readings that the caller took itself
 *     driver.advance();                           // closes the steps that are done
 *     const commands = driver.show(() => true);   // what the user should run next
 *     save(driver.journal);
 *
 * A reading is one agent's member list or Raft configuration. The open step is the first one that isn't done. The short
 * cure (`shortCure/`) is the runbook for a shared Raft that needs no firewall; its input is the servers' reports from the
 * script `cure.sh`. The driver decides which input is accepted, and leaves the steps to `runbook.ts`.
 */
import { t, textOf } from "../../base/message.ts";
import { hasLostBytes, LOST_BYTES } from "../../base/bytes.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { SideKey } from "../../diagnose/census/sides.ts";
import { readPaste } from "../../diagnose/input/paste.ts";
import type { RunbookAnswer } from "../../view/separation/runbookPage.ts";
import { isLabelRunbook, isShortCure, withKind, type RunbookCase } from "./state/case.ts";
import { correctClockSetback } from "./state/clockSetback.ts";
import { commandsId, commandsOf, type ShownCommands } from "./commands/commands.ts";
import type { RoundResult } from "./isolation/isolation.ts";
import { hasRollbackTimer, rowsOf } from "./isolation/isolationReport.ts";
import { addToLog, hasStatement, type Journal, type StepId, type UserStatement } from "./state/journal.ts";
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
import { readReports, reportedTables } from "./state/serverReport.ts";
import { withReports } from "./shortCure/steps.ts";
import { removableStray } from "./shortCure/stray.ts";
import { judgeData } from "./shortCure/sideData.ts";
import { actionKey, type Action, type RunbookContext } from "./state/step.ts";
import { placeNewcomer, withNewcomers, withNewServers } from "./steps/newcomers.ts";
import { placeDatacenter, withOtherDatacenters } from "./steps/otherDatacenters.ts";
import { hasOwnPeersOnly, noteOwnLeaders, secondReading } from "./twoRafts.ts";
import { sideToGiveUp } from "./readings/unreadSide.ts";

/** A runbook at one moment, with all that a screen shows of it. */
export interface RunbookState extends RunbookContext {
  readonly status: RunbookStatus;
  /** What the user can answer about the open step now. */
  readonly answers: readonly RunbookAnswer[];
  /** Whether the runbook waits for the user rather than for the pool: there is an alarm, a command, or a question. */
  readonly needsPerson: boolean;
}

/** What an agent printed. `agent` is its name, or "" if the user didn't say. */
export interface AgentOutput {
  readonly text: string;
  /** What messages call this text, such as the name of its file. */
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
  private fresh: Observation[];
  private isAnswered = false;

  /** `live` is what the caller's connections to the pool show right now. It isn't stored in the journal. */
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

  /** All that steps are checked against: the readings stored in the journal, and those given to this driver. */
  get seen(): Observation {
    return this.seenWith(this.current);
  }

  state(): RunbookState {
    const { journal, seen, nowMs } = this;
    const status = runbookStatus(journal, seen, nowMs);
    const answers: RunbookAnswer[] = usefulStatements(journal, seen, nowMs);
    if (status.check.strayQuestion !== undefined) answers.push("unwanted");
    if (status.check.firewallReason !== undefined) answers.push("firewall");
    const needsPerson =
      status.alarm !== "" ||
      status.actions.length + answers.length > 0 ||
      status.check.unplaced !== undefined;
    return { journal, seen, nowMs, status, answers, needsPerson };
  }

  /** Stores new readings. Drops earlier readings of the `asked` addresses, even those that didn't answer now. */
  remember(readings: readonly SourceReading[], asked: readonly string[] = []): void {
    this.current = rememberReadings(forgetSources(this.current, asked), readings);
    this.fresh.push(...readings.map(({ seen }) => seen));
  }

  /** Adds pasted output. Returns warnings about lines that weren't understood, or an error if the text is of no use. */
  paste({ text, name, agent, atMs }: AgentOutput): Result<string[], string> {
    const runbookCase = this.current.case;
    if (isShortCure(runbookCase)) {
      const reports = readReports(text, runbookCase);
      if (!reports.ok) return reports;
      const added = withReports(this.current, currentStep(this.current), reports.value, atMs);
      if (!added.ok) return added;
      this.current = withReportedTables(added.value, text, atMs);
      return ok([]);
    }

    const { evidence } = readPaste(text, name);
    const seen = observeEvidence([{ evidence, reporter: agent }], runbookCase, atMs);
    this.remember([{ source: "", seen }]);

    const warnings = [...evidence.lists, ...evidence.raft]
      .flatMap(({ coverage }) => coverage.unread)
      .slice(0, 3)
      .map(({ from, line, text: row }) =>
        hasLostBytes(row)
          ? t`${from}, line ${line}: ${LOST_BYTES}`
          : t`${from}, line ${line}: Lanekeeper can't read this line, so the list doesn't prove that any member is gone: ${row}`,
      );
    return hasReadings(seen) ? ok(warnings) : fail([...warnings, whatCounts(runbookCase)].join(" "));
  }

  /** Closes the steps that are done, goes back where a reading disproves one, and corrects the kind of merge. */
  advance(): void {
    for (const withNews of [withOtherDatacenters, withNewcomers]) {
      const known = withNews(this);
      if (known !== this.current.case) this.current = { ...this.current, case: known };
    }
    this.current = noteOwnLeaders(this);
    const corrected = correctedCase(this);
    if (corrected !== undefined) this.continueAs(corrected);

    const step = currentStep(this.current);
    // Without new readings, check the step again only if an answer or a server's report may have finished it. The passing
    // of time alone must not close a step.
    if (this.fresh.some(hasReadings)) this.current = observe(this.current, this.seen, this.nowMs);
    else if (
      step !== undefined &&
      (this.isAnswered || step.report !== undefined || hasStatement(this.current, step.id))
    )
      this.current = reconsider(this.current, this.seen, this.nowMs);
  }

  /**
   * Records the user's answer. `step` is the id of the step that the user saw. Returns false if that step is no longer
   * open, or doesn't take this answer now. Take new readings before calling `advance`, so that older ones don't close the
   * following steps.
   */
  answer(step: string, answer: RunbookAnswer): boolean {
    const { status, answers } = this.state();
    if (status.current?.id !== step) return false;
    if (answer === "unread") return this.giveUpSide(status.current.id);
    if (!answers.includes(answer)) return false;

    if (answer === "firewall")
      this.continueAs({ ...this.current.case, firewallReason: textOf(status.check.firewallReason ?? "") });
    else if (answer === "unwanted") this.continueWithStray();
    else this.record({ step: status.current.id, what: answer });
    return true;
  }

  /** Records which side a new agent, another datacenter, or one of its servers belongs to. Returns false if that isn't asked. */
  place(name: string, side: SideKey): boolean {
    const isAsked = this.state().status.check.unplaced?.some((each) => each.name === name) === true;
    const withAgent = isAsked ? placeNewcomer(this.current, name, side, this.nowMs) : undefined;
    // These readings took the agent for a stranger.
    if (withAgent !== undefined) this.fresh = [];

    const placed = withAgent ?? placeDatacenter(this.current, name, side, this.nowMs);
    this.current = placed ?? this.current;
    this.isAnswered ||= placed !== undefined;
    return placed !== undefined;
  }

  /** Records that an agent is stopped, and stays so. */
  markStopped(member: number): void {
    const step = currentStep(this.current);
    if (step !== undefined) this.record({ step: step.id, what: "down", member });
  }

  /** Returns the commands of the allowed actions that pass `isWanted`, and records in the journal that they were shown. */
  show(isWanted: (action: Action) => boolean): Result<ShownCommands, string>[] {
    const { seen, nowMs } = this;
    const allowed = (): readonly Action[] => runbookStatus(this.current, seen, nowMs).actions;
    return allowed()
      .filter(isWanted)
      .flatMap((action) => {
        // Check again, because showing the previous action's commands may have changed what is allowed.
        if (!allowed().some((each) => actionKey(each) === actionKey(action))) return [];
        const commands = commandsOf({ journal: this.current, seen, nowMs }, action);
        if (commands.ok) this.current = offer(this.current, seen, action, nowMs);
        return [commands];
      });
  }

  /**
   * Of the commands that were `shown`, those that the latest readings still allow, so that the editor can keep them on
   * screen. Commands that were just shown are normally withheld until the next reading, so this asks as if the open step
   * had shown nothing yet.
   */
  stillAllowed(shown: readonly ShownCommands[]): AllowedCommands[] {
    if (shown.length === 0) return [];
    const { current, nowMs } = this;
    const journal = { ...current, offered: current.offered.filter(({ atMs }) => atMs < current.stepSinceMs) };
    const seen = this.seenWith(journal);
    return runbookStatus(journal, seen, nowMs).actions.flatMap((action) => {
      const commands = shown.find(({ id }) => id === commandsId(action));
      if (commands === undefined) return [];
      // Refresh the parts that name hosts: another agent may need the commands by now, or one may have been stopped.
      // The rules name every host, also one that has joined since.
      const latest = commandsOf({ journal: current, seen, nowMs }, action);
      if (latest.ok && action.kind === "block") return [{ action, commands: latest.value }];
      const { where, lines } = latest.ok ? latest.value : commands;
      return [{ action, commands: { ...commands, where, ...(action.kind === "cure" && { lines }) } }];
    });
  }

  /**
   * Records a test of the firewall rules by pings between the sides. Fails unless the pings cover every member.
   * `isConfirmed` says that the user has confirmed the rules on every host, so that no timer will remove them.
   */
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

  private giveUpSide(step: StepId): boolean {
    const side = sideToGiveUp(this);
    const member = this.current.case.members.find((each) => each.side === side);
    if (member !== undefined) this.record({ step, what: "unread", member: member.id });
    return member !== undefined;
  }

  private record(statement: Omit<UserStatement, "atMs">): void {
    this.current = recordStatement(this.current, statement, this.nowMs);
    this.isAnswered = true;
  }

  /** Switches to another runbook, before anything is blocked or stopped. Only the step `freeze` stays done. */
  private continueAs(runbookCase: RunbookCase): void {
    const { freeze } = this.current.verified;
    // In the short cure, `freeze` also saves the data a second time, so it has to be repeated.
    const verified = freeze === undefined || isShortCure(runbookCase) ? {} : { freeze };

    const text = t`This is now the runbook for ${kindTitle(runbookCase)}. It has its own steps.`;
    const journal = { ...this.withCase(runbookCase, verified), ...carriedOver(this.current, runbookCase) };
    this.current = addToLog(journal, this.nowMs, text, { reopenedFor: text, isNewRunbook: true });
  }

  /**
   * The user doesn't want the data of a side that is a single server. Goes on with the step that only removes that
   * server.
   */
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

  /**
   * The journal with another case. The servers' reports are dropped, and only the verdict on whose data each side holds
   * is kept. Without reports, an earlier verdict is kept too, unless the short cure follows: it asks the servers again.
   */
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

/**
 * Until the decision, keeps the Raft peers and WAN lists of the servers' reports, so that the runbook for pools needn't ask
 * for them again. After it, notes the servers that are new.
 */
function withReportedTables(journal: Journal, text: string, atMs: number): Journal {
  const tables = reportedTables(text, journal.case);
  if (journal.verified.survivor !== undefined)
    return { ...journal, case: withNewServers(journal.case, observeEvidence(tables, journal.case, atMs)) };

  const forPools = withKind({ ...journal.case, hasForeignPeers: true }, "pools");
  const seen = observeEvidence(tables, forPools, atMs);
  const { federated } = withOtherDatacenters({ journal: { ...journal, case: forPools }, seen, nowMs: atMs });
  const known = federated === undefined ? journal : { ...journal, case: { ...journal.case, federated } };
  return rememberReadings(known, [{ source: "", seen }]);
}

/**
 * What the runbook after the short cure gets of its reports. The one for pools takes them as readings, which
 * `cure.sh save` hasn't outdated. The one for a shared Raft reads every server itself.
 */
function carriedOver({ case: before, offered }: Journal, next: RunbookCase): Partial<Journal> {
  if (!isShortCure(before)) return {};
  if (next.kind !== "pools") return { readings: undefined };

  const saves = (["save", "saveAll"] as const).map((task) => actionKey({ kind: "cure", task }));
  return { offered: offered.filter(({ action }) => !saves.includes(action)) };
}

function hasReadings({ lists, raft, rings = [], wan }: Observation): boolean {
  return lists.length + raft.length + rings.length + (wan?.lists.length ?? 0) > 0;
}

function whatCounts(runbookCase: RunbookCase): string {
  return isLabelRunbook(runbookCase)
    ? t`This runbook needs the whole page /memberlist, or Alertmanager's /api/v2/status.`
    : t`A runbook needs the complete output of one agent's members or Raft command, pasted only once, and that agent's name.`;
}

/**
 * Gossip doesn't show whether Raft is shared, so a runbook may have been opened as the wrong kind. Returns the case as
 * `raft` instead of `pools`, or the reverse, if the Raft readings call for that. Undefined if the kind is right, or if
 * the runbook has gone too far to switch.
 */
function correctedCase(context: RunbookContext): RunbookCase | undefined {
  const { case: runbookCase, verified } = context.journal;
  if (runbookCase.kind === "pools" && verified.isolate === undefined && isMerged(context, 0))
    return withKind({ ...runbookCase, hasForeignPeers: false }, "raft");

  if (hasOwnPeersOnly(context)) return withKind(runbookCase, "pools");
  if (secondReading(context)?.isDone === true)
    return withKind({ ...runbookCase, hasForeignPeers: true }, "pools");
  return undefined;
}
