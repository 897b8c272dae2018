/**
 * Follows a runbook to its end on a simulated copy of the pool. It can also simulate another order of steps,
 * or incomplete rules, to show the consequences. The same case and seed give the same result.
 */
import { fail, ok, type Result } from "../../../base/result.ts";
import { joinMessages, msg, t, textOf, type Message } from "../../../base/message.ts";
import type { Instant } from "../../../base/time.ts";
import { CLI } from "../../../view/text/commandWords.ts";
import { isShortCure, largerFirst, type RunbookCase } from "../../../remediate/runbook/state/case.ts";
import { otherSideSightings, sightingText } from "../../../remediate/runbook/readings/listChecks.ts";
import { openJournal, type Journal, type StepId } from "../../../remediate/runbook/state/journal.ts";
import type { Observation } from "../../../remediate/runbook/state/observation.ts";
import { isMerged } from "../../../remediate/runbook/readings/raftChecks.ts";
import {
  runbookStatus,
  recordVerification,
  observe,
  offer,
  recordStatement,
  type RunbookStatus,
} from "../../../remediate/runbook/runbook.ts";
import { actionKey } from "../../../remediate/runbook/state/step.ts";
import { failureLimitMs, HOLD_MS, settleMs, waitText, WATCH_MS } from "../../../remediate/waitTimes.ts";
import { takesPart } from "../../../view/members/memberStates.ts";
import { RunbookOperator } from "./operator.ts";
import {
  AS_ASKED,
  selectMembers,
  type Act,
  type RehearsalCase,
  type RetryLoop,
  type WhatIf,
} from "./selection.ts";

export interface RehearsedLine {
  /** ms of virtual time since the first step. */
  readonly atMs: number;
  readonly text: string;
}

export interface UnmixRehearsal {
  readonly kind: RunbookCase["kind"];
  readonly members: number;
  readonly seed: number;
  readonly holds: boolean;
  /** One sentence: why the pools are separate, or what went wrong. */
  readonly verdict: string;
  /** ms of virtual time from the first step to the end. */
  readonly tookMs: number;
  readonly lines: readonly RehearsedLine[];
  readonly assumptions: readonly string[];
}

export interface RehearsalOptions {
  readonly seed: number;
  readonly whatIf: WhatIf;
}

/** How often all agents are read, ms. */
const READ_EVERY_MS = 5_000;
/** A step that takes this much longer than its window is stuck. */
const PATIENCE_MS = 120_000;
/** How long an alarm may last: a member of one's own side may be away for a restart. */
const ALARM_MS = 60_000;

/** The error says why this case can't be rehearsed. */
export function rehearseUnmix(
  runbookCase: RunbookCase,
  { seed, whatIf }: RehearsalOptions = { seed: 1, whatIf: AS_ASKED },
): Result<UnmixRehearsal, string> {
  const selection = selectMembers(withFirewall(runbookCase), whatIf);
  if (!selection.ok) return selection;
  const performance = new Performance(selection.value, seed);
  const rehearsal = performance.run();
  const { refusal } = performance.operator;
  if (refusal !== undefined) return fail(refusal);

  return ok(
    rehearsal.holds || !performance.hasMergedRaft ? rehearsal : withRaftRunbook(rehearsal, selection.value),
  );
}

/** Replaces the short cure with the firewall runbook: the short cure depends on server data, which isn't simulated. */
function withFirewall(runbookCase: RunbookCase): RunbookCase {
  return isShortCure(runbookCase) ? { ...runbookCase, firewallReason: t`This is a rehearsal.` } : runbookCase;
}

/** Adds the result of following the runbook for merged Raft instead. */
function withRaftRunbook(rehearsal: UnmixRehearsal, selection: RehearsalCase): UnmixRehearsal {
  const other = new Performance(
    { ...selection, case: withFirewall({ ...selection.case, kind: "raft" }) },
    rehearsal.seed,
  ).run();
  const end = other.holds
    ? t`Rehearsed as a runbook for merged pools and Raft from the start, it holds.`
    : t`Rehearsed as a runbook for merged pools and Raft from the start, it would not hold either. ${other.verdict}`;
  const why = t`A leader takes in every server of its own region or datacenter that gossip shows as alive.`;
  return {
    ...rehearsal,
    verdict: `${rehearsal.verdict} ${why} ${end}`,
  };
}

class Performance {
  readonly operator: RunbookOperator;
  private journal: Journal;
  private readonly lines: RehearsedLine[] = [];
  private startedAt: Instant = 0;
  private loggedCount = 1;
  private readonly reached = new Set<RetryLoop>();

  constructor(
    private readonly selection: RehearsalCase,
    private readonly seed: number,
  ) {
    this.operator = new RunbookOperator(selection, seed);
    this.journal = openJournal(selection.case, selection.case.openedAtMs);
  }

  run(): UnmixRehearsal {
    const { pool } = this.operator;
    const mergedMs = pool.merge();
    this.startedAt = pool.world.now;
    if (mergedMs === undefined) return this.result(false, t`The simulated pool didn't form.${CLI.otherSeed}`);
    this.log(
      t`${this.selection.case.members.length} members list each other, ${waitText(mergedMs)} after one join`,
    );

    this.setUp();
    this.journal = openJournal(this.selection.case, this.nowMs);
    for (const id of [...this.selection.absent, ...this.selection.whatIf.returners])
      this.journal = recordStatement(
        this.journal,
        { step: "evidence", what: "down", member: id },
        this.nowMs,
      );

    return this.selection.whatIf.order === undefined
      ? this.follow()
      : this.improvise(this.selection.whatIf.order);
  }

  /** Stops the members that had failed or return later, and starts the retry loops. */
  private setUp(): void {
    const { absent, whatIf } = this.selection;
    for (const id of [...absent, ...whatIf.returners]) this.operator.pool.stop(id);
    for (const loop of whatIf.retryLoops) this.operator.loop(loop.from, loop.to, () => this.hasReached(loop));
    this.operator.pass(1_000);
  }

  /** A loop ends with its first success after the rules were lifted. */
  private hasReached({ from, to }: RetryLoop): boolean {
    return this.journal.liftedAtMs !== undefined && this.operator.pool.stateOn(from, to) === "alive";
  }

  private noteRetries(): void {
    const { members } = this.selection.case;
    for (const loop of this.selection.whatIf.retryLoops) {
      if (this.reached.has(loop) || !this.hasReached(loop)) continue;
      this.reached.add(loop);
      const where = loop.place === "" ? "" : ` (${loop.place})`;
      this.log(
        t`The retry loop of ${members[loop.from]?.name ?? "?"}${where} reached ${members[loop.to]?.name ?? "?"}.`,
      );
    }
  }

  /** Whether the two sides now share a Raft cluster, although the runbook (kind `pools`) assumes they don't. */
  get hasMergedRaft(): boolean {
    const context = { journal: this.journal, seen: this.operator.read(this.nowMs), nowMs: this.nowMs };
    return this.selection.case.kind === "pools" && isMerged(context, 0);
  }

  private get nowMs(): number {
    return this.selection.case.openedAtMs + Math.floor(this.operator.pool.world.now - this.startedAt);
  }

  private follow(): UnmixRehearsal {
    let stepSinceMs = this.nowMs;
    let alarmSinceMs: number | undefined;
    let lastStepId = "";

    for (;;) {
      const seen = this.operator.read(this.nowMs);
      this.noteRetries();
      const reopened = this.handle(observe(this.journal, seen, this.nowMs));
      if (reopened !== undefined) return this.result(false, reopened);

      const board = runbookStatus(this.journal, seen, this.nowMs);
      const { current, alarm } = board;
      if (current === undefined) return this.end(seen);
      if (current.id !== lastStepId) {
        lastStepId = current.id;
        stepSinceMs = this.nowMs;
      }

      alarmSinceMs = alarm === "" ? undefined : (alarmSinceMs ?? this.nowMs);
      if (alarmSinceMs !== undefined && this.nowMs - alarmSinceMs > ALARM_MS)
        return this.result(false, alarm);

      const longestMs = (current.window?.(this.journal).toMs ?? 0) + PATIENCE_MS;
      if (this.nowMs - stepSinceMs > longestMs)
        return this.result(
          false,
          t`The runbook stops at “${current.title}”. ${joinMessages([t`${board.check.progress}.`, ...board.check.missing])}`,
        );

      if (alarm === "") this.act(board, seen);
      this.operator.pass(READ_EVERY_MS);
    }
  }

  /** One turn of a person who follows the runbook: runs what is offered, and confirms what is done. */
  private act(board: RunbookStatus, seen: Observation): void {
    const step = board.current?.id;
    if (step === undefined) return;

    const done = new Set<string>();
    for (const action of board.actions) {
      const key = actionKey(action);
      const isPrune = action.kind === "forceLeave" && action.prune;
      const wasOffered =
        action.kind !== "forceLeave" &&
        this.journal.offered.some((each) => each.action === key && each.atMs >= this.journal.stepSinceMs);
      if (isPrune || wasOffered || done.has(key)) continue;

      const stillAllowed = runbookStatus(this.journal, seen, this.nowMs).actions;
      if (!stillAllowed.some((each) => actionKey(each) === key)) continue;

      done.add(key);
      this.handle(offer(this.journal, seen, action, this.nowMs));
      this.operator.do(action);
      if (action.kind === "block") {
        this.log(this.operator.rulesText);
        this.operator.pass(1_000);
        this.handle(recordVerification(this.journal, this.operator.verify(), true, this.nowMs));
      }
    }

    this.confirm(step);
  }

  /** Confirms a step, if that brings the runbook forward. */
  private confirm(step: StepId): void {
    const seen = this.operator.read(this.nowMs);
    const { check } = runbookStatus(this.journal, seen, this.nowMs);
    const said = recordStatement(this.journal, { step, what: "done" }, this.nowMs);
    const after = runbookStatus(said, seen, this.nowMs).check;
    const bringsForward = (after.isDone && !check.isDone) || after.missing.length < check.missing.length;
    if (bringsForward && this.isUnconfirmed(step)) this.handle(said);
  }

  private isUnconfirmed(step: string): boolean {
    const { said, stepSinceMs } = this.journal;
    return !said.some((each) => each.step === step && each.what === "done" && each.atMs >= stepSinceMs);
  }

  /**
   * Stores the journal and copies its new log entries to the transcript. Returns why an earlier step was
   * reopened, if one was.
   */
  private handle(journal: Journal): string | undefined {
    // The log has a maximum length, but rehearsals end before they reach it.
    const entries = journal.log.slice(this.loggedCount);
    this.loggedCount = journal.log.length;
    this.journal = journal;
    for (const { atMs, text } of entries)
      this.lines.push({ atMs: atMs - this.selection.case.openedAtMs, text });
    return entries.find(({ reopenedFor }) => reopenedFor !== undefined)?.reopenedFor;
  }

  private end(seen: Observation): UnmixRehearsal {
    const alive = this.aliveAcrossSides(seen);
    if (alive !== "") return this.result(false, t`The pools are still merged: ${alive}`);
    const { kind } = this.selection.case;
    const ofSides =
      this.journal.liftedAtMs === undefined
        ? t`no member sees the other side while the rules are in place.`
        : t`two minutes after the rules were removed, no member sees the other side.`;
    const when = kind === "lan-wan" ? t`two minutes after the start, no list shows a name twice.` : ofSides;
    return this.result(true, t`It holds: ${when}`);
  }

  private improvise(order: readonly Act[]): UnmixRehearsal {
    for (const act of order) {
      this.log(textOf(ACT_TEXTS[act]));
      this.perform(act);
    }
    this.log(t`two minutes of watching`);
    let isApart = false;
    for (let passed = 0; passed < WATCH_MS; passed += READ_EVERY_MS) {
      this.operator.pass(READ_EVERY_MS);
      this.noteRetries();
      const alive = this.aliveAcrossSides(this.operator.read(this.nowMs));
      if (alive !== "" && isApart) return this.result(false, t`Members of the other side are back: ${alive}`);
      isApart ||= alive === "";
    }
    return this.end(this.operator.read(this.nowMs));
  }

  private perform(act: Act): void {
    switch (act) {
      case "cut":
        this.operator.block("gossip");
        return this.log(this.operator.rulesText);
      case "wait":
        return this.waitFailed();
      case "leave":
        for (const on of ["a", "b"] as const)
          this.operator.forceLeave(
            on,
            this.selection.case.members.filter(({ side }) => side !== on).map(({ id }) => id),
          );
        return;
      case "hold":
        return this.operator.pass(HOLD_MS);
      case "lift":
        this.journal = { ...this.journal, liftedAtMs: this.nowMs };
        return this.operator.lift();
    }
  }

  private waitFailed(): void {
    const { plane } = this.selection.case;
    const [more, fewer] = largerFirst(this.selection.case);
    const untilMs = this.nowMs + failureLimitMs(fewer.count, more.count, plane);
    while (this.nowMs < untilMs && this.aliveAcrossSides(this.operator.read(this.nowMs)) !== "")
      this.operator.pass(READ_EVERY_MS);
    this.operator.pass(settleMs(plane));
  }

  private aliveAcrossSides(seen: Observation): string {
    const context = { journal: this.journal, seen, nowMs: this.nowMs };
    return textOf(
      joinMessages(sightingText(otherSideSightings(context, this.nowMs - 1, takesPart)).slice(0, 3)),
    );
  }

  private log(text: string): void {
    this.lines.push({ atMs: this.nowMs - this.selection.case.openedAtMs, text });
  }

  private result(holds: boolean, verdict: string): UnmixRehearsal {
    const { case: own, assumptions } = this.selection;
    return {
      kind: own.kind,
      members: own.members.length,
      seed: this.seed,
      holds,
      verdict,
      tookMs: this.nowMs - own.openedAtMs,
      lines: this.lines,
      assumptions,
    };
  }
}

const ACT_TEXTS: Readonly<Record<Act, Message>> = {
  cut: msg`the rules are applied`,
  wait: msg`wait until all members of the other side are listed as failed, then 30 seconds more`,
  leave: msg`each side forces the other out`,
  hold: msg`20 s for reconnects under way`,
  lift: msg`the rules are lifted`,
};
