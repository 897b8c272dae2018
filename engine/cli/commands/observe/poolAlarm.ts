/**
 * Sends an alarm when an observed pool has merged with another one or, on request, has any other trouble; and
 * again when that becomes certain. An alarm counts as sent only when the receiver has accepted it.
 */
import { msg, t, textOf } from "../../../base/message.ts";
import { onePool } from "../../../diagnose/verdict/twoPools.ts";
import { FIRST } from "../../../diagnose/verdict/steps.ts";
import { KINDS } from "../../../view/findingKinds.ts";
import { PoolMirror, type PoolUpdate } from "../../../view/poolMirror.ts";
import { isAnswering, isRaftOnly, lastAnswerMs, poolVerdict } from "../../../view/poolVerdict.ts";
import { findingsOf, mergesOf } from "../../../view/verdict.ts";
import type { FindingRow, PoolView } from "../../../view/view.ts";
import { namedFinding, type NamedFinding } from "../../poolOutput.ts";
import type { AlarmReceiver } from "./alarmReceiver.ts";

/** An alarm has ended when a pool that answers hasn't shown it for this long. */
const ENDED_AFTER_MS = 60_000;
/** A shorter silence wakes no one: the member that is asked may be restarting. */
const ALARM_AFTER_MS = 15_000;
/** Pauses after the first failures in a row. */
const PAUSES_MS = [1_000, 5_000, 20_000];
/** The pause after further failures, and between repeats for a receiver that keeps alarms. */
const REPEAT_MS = 60_000;
const COMPARE_EVERY_MS = 5_000;
const RETRY_AFTER_MAX_MS = 3_600_000;
/** Long, so that an alarm doesn't look resolved just because Lanekeeper has stopped. */
const LASTS_MS = 24 * 3_600_000;

interface Raised {
  readonly startsAtMs: number;
  row: FindingRow;
  finding: NamedFinding;
  /** When the finding disappeared; undefined while it is still seen, or the pool doesn't answer. */
  missingSinceMs: number | undefined;
  accepted: { readonly atMs: number; readonly isCertain: boolean } | undefined;
}

export class PoolAlarm extends PoolMirror {
  private readonly raised = new Map<string, Raised>();
  /** For each other pool that has turned out to be this one, the finding that says so. */
  private readonly sameAs = new Map<PoolAlarm, FindingRow>();
  private readonly timers = [
    setInterval(() => void this.sendNext(), 1_000).unref(),
    setInterval(() => this.compare(), COMPARE_EVERY_MS).unref(),
  ];
  private isSending = false;
  private failures = { count: 0, reason: "", untilMs: 0 };

  /** `others`: the alarms of the pools that were named before this one. */
  constructor(
    private readonly receiver: AlarmReceiver,
    private readonly pool: string,
    private readonly warn: (message: string) => void,
    private readonly others: readonly PoolAlarm[] = [],
  ) {
    super();
  }

  override handle(update: PoolUpdate): PoolUpdate | undefined {
    const passed = super.handle(update);
    if (this.view !== undefined) this.follow(this.view, Date.now());
    void this.sendNext();
    return passed;
  }

  end(): void {
    this.timers.forEach(clearInterval);
  }

  /** Compares this pool with the others. Listing each other may be the only sign of a merge before we attached. */
  private compare(): void {
    const { view } = this;
    if (view === undefined) return;

    for (const other of this.others) {
      // Only the members that were named are compared, so nothing is known while one of them is down.
      if (other.view === undefined || [view, other.view].some(isFirstAskedDown)) continue;
      const id = `onePool/${other.pool}`;
      const found = onePool({ name: other.pool, view: other.view }, { name: this.pool, view });
      if (found === undefined) this.sameAs.delete(other);
      // A merge that a pool shows by itself has an alarm already.
      else if (this.raised.has(id) || ![view, other.view].some(showsMerge))
        this.sameAs.set(other, {
          ...found,
          id,
          members: [],
          sinceMs: this.sameAs.get(other)?.sinceMs ?? view.atMs,
        });
    }

    this.follow(view, Date.now());
  }

  /** A finding that is only "possible" starts no alarm, but doesn't end one either. */
  private follow(view: PoolView, nowMs: number): void {
    const verdict = poolVerdict(view, { nowMs });
    const troubles = [
      ...findingsOf(verdict, "problem"),
      ...(!isAnswering(view) && nowMs - lastAnswerMs(view) >= ALARM_AFTER_MS ? [silence(view)] : []),
    ];
    const found = [...mergesOf(verdict), ...(this.receiver.wantsTrouble === true ? troubles : [])];
    const rows = [...found, ...this.sameAs.values()];
    for (const [id, alarm] of this.raised) {
      const isMissing = isAnswering(view) && !rows.some((row) => row.id === id);
      alarm.missingSinceMs = isMissing ? (alarm.missingSinceMs ?? nowMs) : undefined;
    }
    for (const row of rows) {
      const known = this.raised.get(row.id);
      if (row.certainty === "possible" || known?.row === row) continue;
      const alarm = known ?? { startsAtMs: nowMs, missingSinceMs: undefined, accepted: undefined };
      this.raised.set(row.id, Object.assign(alarm, { row, finding: namedFinding(view, row) }));
    }
  }

  private async sendNext(): Promise<void> {
    const nowMs = Date.now();
    if (this.isSending) return;

    if (!this.receiver.keepsAlarms) this.forgetEnded(nowMs);
    const alarm = [...this.raised.values()].find((each) => this.isDue(each, nowMs));
    if (alarm === undefined || nowMs < this.failures.untilMs) return;

    const { pool } = this;
    const { finding, startsAtMs } = alarm;
    const isEnd = hasEnded(alarm, nowMs);
    const text = t`${pool}: ${finding.sentence} First safe step: ${finding.firstStep}`;
    const endsAtMs = isEnd ? nowMs : nowMs + LASTS_MS;

    this.isSending = true;
    const sent = await this.receiver.send({ pool, text, finding, startsAtMs, endsAtMs });
    this.isSending = false;
    if (!sent.ok) return this.pause(sent.error.reason, sent.error.retryAfterMs);

    if (this.failures.count > 0) this.warn(`the webhook has now accepted the alarm for ${pool}`);
    this.failures = { count: 0, reason: "", untilMs: 0 };
    alarm.accepted = isEnd ? undefined : { atMs: nowMs, isCertain: finding.certainty === "certain" };
    if (isEnd && alarm.missingSinceMs !== undefined) this.raised.delete(finding.id);
  }

  private forgetEnded(nowMs: number): void {
    for (const [id, alarm] of this.raised) {
      if (!hasEnded(alarm, nowMs)) continue;
      this.raised.delete(id);
      if (alarm.accepted === undefined)
        this.warn(
          `an alarm for ${this.pool} was never delivered, and its cause is no longer seen: ${textOf(alarm.finding.sentence)}`,
        );
    }
  }

  private isDue(alarm: Raised, nowMs: number): boolean {
    const { accepted, finding } = alarm;
    if (accepted === undefined || (finding.certainty === "certain" && !accepted.isCertain)) return true;
    return this.receiver.keepsAlarms && (hasEnded(alarm, nowMs) || nowMs - accepted.atMs >= REPEAT_MS);
  }

  private pause(reason: string, retryAfterMs: number): void {
    const { count, reason: before } = this.failures;
    const pauseMs = Math.max(PAUSES_MS[count] ?? REPEAT_MS, Math.min(retryAfterMs, RETRY_AFTER_MAX_MS));
    this.failures = { count: count + 1, reason, untilMs: Date.now() + pauseMs };
    if (reason !== before)
      this.warn(`the webhook didn't accept the alarm for ${this.pool}: ${reason}. Lanekeeper keeps trying.`);
  }
}

/** The finding for a pool that no longer answers. It is built here because no member is left to report the outage. */
function silence(view: PoolView): FindingRow {
  return {
    id: "silent",
    kind: "silent",
    certainty: "likely",
    sentence: isRaftOnly(view)
      ? msg`The agent gives no member list any more.`
      : msg`No member answers any more.`,
    evidence: view.problems.map(({ message }) => message),
    toBeCertain: msg`Try to reach the pool from another machine.`,
    firstStep: FIRST[KINDS.silent.step],
    members: [],
    sinceMs: lastAnswerMs(view),
  };
}

function isFirstAskedDown({ reporters }: PoolView): boolean {
  return reporters[0]?.problem !== undefined;
}

function showsMerge(view: PoolView): boolean {
  return mergesOf(poolVerdict(view)).some(({ certainty }) => certainty !== "possible");
}

function hasEnded({ missingSinceMs }: Raised, nowMs: number): boolean {
  return missingSinceMs !== undefined && nowMs - missingSinceMs >= ENDED_AFTER_MS;
}
