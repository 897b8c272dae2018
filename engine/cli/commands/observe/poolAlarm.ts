/**
 * Sends an alarm when an observed pool has merged with another one or, on request, has any other trouble; and
 * again when that becomes certain. An alarm counts as sent only when the receiver has accepted it.
 */
import { msg, t, textOf } from "../../../base/message.ts";
import { FIRST } from "../../../diagnose/verdict/steps.ts";
import { KINDS } from "../../../view/findingKinds.ts";
import { isAnswering, isRaftOnly, lastAnswerMs } from "../../../view/poolFacts.ts";
import type { Problem } from "../../../view/report/report.ts";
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

export class PoolAlarm {
  private readonly raised = new Map<string, Raised>();
  private readonly timer = setInterval(() => this.handle(), 1_000).unref();
  private isSending = false;
  private failures = { count: 0, reason: "", untilMs: 0 };

  /** `read` gives the pool as it is now, and the problems of its cluster's report that are to be sent in its name. */
  constructor(
    private readonly receiver: AlarmReceiver,
    private readonly pool: string,
    private readonly warn: (message: string) => void,
    private readonly read: () => { readonly view: PoolView; readonly problems: readonly Problem[] },
  ) {}

  /** Looks at the report. Any update of the pool may have changed it. */
  handle(): void {
    this.follow(Date.now());
    void this.sendNext();
  }

  end(): void {
    clearInterval(this.timer);
  }

  /** A finding that is only "possible" starts no alarm, but doesn't end one either. */
  private follow(nowMs: number): void {
    const { view, problems } = this.read();
    const { wantsTrouble = false } = this.receiver;
    const isSilent = !isAnswering(view) && nowMs - lastAnswerMs(view) >= ALARM_AFTER_MS;
    const found = [
      ...problems
        .filter(
          ({ kind, status }) =>
            kind === "merge" || kind === "pastMerge" || (wantsTrouble && status === "error"),
        )
        .flatMap(({ live }) => live ?? []),
      ...(wantsTrouble && isSilent ? [{ view, finding: silence(view) }] : []),
    ];

    for (const [id, alarm] of this.raised) {
      const isMissing = isAnswering(view) && !found.some(({ finding }) => finding.id === id);
      alarm.missingSinceMs = isMissing ? (alarm.missingSinceMs ?? nowMs) : undefined;
    }

    for (const { view: source, finding: row } of found) {
      const known = this.raised.get(row.id);
      if (row.certainty === "possible" || known?.row === row) continue;
      const alarm = known ?? { startsAtMs: nowMs, missingSinceMs: undefined, accepted: undefined };
      this.raised.set(row.id, Object.assign(alarm, { row, finding: namedFinding(source, row) }));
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

function hasEnded({ missingSinceMs }: Raised, nowMs: number): boolean {
  return missingSinceMs !== undefined && nowMs - missingSinceMs >= ENDED_AFTER_MS;
}
