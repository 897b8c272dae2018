/**
 * Knows when we weren't looking: this machine slept, it had no network, or no member answered.
 *
 * Invariant: that time is no evidence. The view says that it is out of date, and no miss counts against a member.
 */
import { joinMessages, msg, type Message } from "../../../base/message.ts";
import { utcText } from "../../../base/time.ts";
import type { Pause } from "../../../diagnose/evidence/evidence.ts";
import type { PoolInfo, PoolProblem } from "../../../view/pool/poolView.ts";
import { READ_INTERVAL_MS_DEFAULT, readScale } from "../guest/budget.ts";
import { waitsForUser } from "./problems.ts";
import type { ViewBuilder } from "../members/viewBuilder.ts";

/** This many unanswered requests in a row make a pool silent, because asking all members would take too long. */
export const UNANSWERED_MAX = 3;
/** How long the last of them may take, ms. */
const REQUEST_MS_MAX = 15_000;
/** An answer that comes this much later than usual ends a pause, ms. Two requests may time out in that time. */
const LATE_MS = 25_000;
/** A longer time between two answers is a pause at any interval, ms. */
const INTERVAL_MS_MAX = 120_000;
const PAUSES_KEPT = 100;
/** The sources that can miss something. A test cluster stands still when this machine does. */
const LIVE: readonly PoolInfo["attach"][] = ["shadow", "api", "member"];

/** A request of ours that a member didn't answer. */
interface Miss {
  readonly member: string;
  readonly isRead: boolean;
  /** Counts it against the member. */
  readonly count: () => void;
}

export class Contact {
  /** The time between two reads that the user has set, ms. */
  intervalMs = READ_INTERVAL_MS_DEFAULT;
  /** The times without a member list, oldest first. */
  pauses: readonly Pause[] = [];
  private answeredAtMs: number | undefined;
  /** The time between the last two lists, ms. */
  private lastGapMs = 0;
  /** Reads since the last answer. */
  private unanswered = 0;
  /** The causes already reported for this silence. One that needs the user may appear late, as after a restart. */
  private readonly causesNamed = new Set<PoolProblem["kind"]>();
  /** When anything last came from the pool, and the misses since. Undefined if it has fallen silent since. */
  private lastSign: { readonly atMs: number; readonly misses: Miss[] } | undefined = {
    atMs: Infinity,
    misses: [],
  };
  private returnedAtMs = -Infinity;

  constructor(private readonly viewBuilder: ViewBuilder) {}

  /** A member list has come from `by`. */
  answered(nowMs: number, by: string): void {
    this.heard(nowMs);
    const fromMs = this.answeredAtMs ?? nowMs;
    if (this.isPause(nowMs - fromMs))
      this.pauses = [...this.pauses, { fromMs, toMs: nowMs }].slice(-PAUSES_KEPT);
    this.answeredAtMs = nowMs;
    this.lastGapMs = nowMs - fromMs;
    this.unanswered = 0;

    if (this.isSilent) this.announce(nowMs, "poolAnswers", msg`${by} answers.`);
    this.causesNamed.clear();
  }

  /** Tells the view when the next list is overdue. That depends on the size of the last one. */
  expectNext(nowMs: number): void {
    if (this.isLive)
      this.viewBuilder.set("overdueAtMs", nowMs + UNANSWERED_MAX * this.usualMs + REQUEST_MS_MAX);
  }

  /** The member at `by` gave no list. `mayOthersAnswer`: another one did, when it was last asked. */
  failed(nowMs: number, by: string, problem: PoolProblem, mayOthersAnswer: boolean): void {
    this.unanswered += 1;
    const isTooEarly = mayOthersAnswer && this.unanswered < UNANSWERED_MAX && problem.cause !== "ownKey";
    // A pool that has never answered has not fallen silent.
    if (this.answeredAtMs === undefined || isTooEarly) return;
    const isCause = waitsForUser(problem);
    if (this.isSilent && (!isCause || this.causesNamed.has(problem.kind))) return;

    this.causesNamed.add(problem.kind);
    const since = utcText(this.answeredAtMs);
    const detail = joinMessages([
      this.unanswered === 1
        ? msg`${by} no longer gives its list; what you see is from ${since}.`
        : msg`The last ${this.unanswered} questions to members brought no list; what you see is from ${since}.`,
      problem.message,
      isCause ? problem.advice : "",
    ]);
    this.fallSilent(nowMs, detail);
  }

  fallSilent(nowMs: number, detail: Message): void {
    this.lastSign = undefined;
    this.announce(nowMs, "poolSilent", detail);
  }

  /** Holds a miss back, until the pool's next sign of life shows whether the fault was ours. */
  missed(miss: Miss): void {
    this.lastSign?.misses.push(miss);
  }

  /** Anything has come from the pool, if only an ack. */
  heard(nowMs: number): void {
    const last = this.lastSign;
    this.lastSign = { atMs: nowMs, misses: [] };
    if (last === undefined || this.isPause(nowMs - last.atMs) || isBlackout(last.misses))
      this.returnedAtMs = nowMs;
    else for (const { count } of last.misses) count();
  }

  /** Whether we have been in touch since then. A request from a time away may end long after it. */
  hasLastedSince(atMs: number): boolean {
    return atMs > this.returnedAtMs;
  }

  /** Up to when the members' states are known. They don't grow older while we are away. */
  knownUntilMs(nowMs: number): number {
    return this.isSilent || this.isOverdue(nowMs) ? (this.answeredAtMs ?? nowMs) : nowMs;
  }

  /** Whether lists are read so often that a suspicion and a failure don't both fit between two of them. */
  get isFrequent(): boolean {
    // A request to the member that has just crashed brings no list, and so doubles the gap.
    return this.usualMs <= READ_INTERVAL_MS_DEFAULT && this.lastGapMs < 1.5 * READ_INTERVAL_MS_DEFAULT;
  }

  get isSilent(): boolean {
    return this.viewBuilder.get("isSilent") === true;
  }

  isOverdue(nowMs: number): boolean {
    return nowMs >= (this.viewBuilder.get("overdueAtMs") ?? Infinity);
  }

  private isPause(ms: number): boolean {
    // A ring has no clock that a short pause could distort.
    const lateMs = this.viewBuilder.get("info").kind === "ring" ? Infinity : LATE_MS;
    return this.isLive && ms > Math.min(this.usualMs + lateMs, INTERVAL_MS_MAX);
  }

  private get usualMs(): number {
    return Math.max(this.intervalMs, READ_INTERVAL_MS_DEFAULT) * readScale(this.viewBuilder.size);
  }

  private get isLive(): boolean {
    return LIVE.includes(this.viewBuilder.get("info").attach);
  }

  private announce(atMs: number, kind: "poolSilent" | "poolAnswers", detail: Message): void {
    this.viewBuilder.set("isSilent", kind === "poolSilent");
    this.viewBuilder.notify({ atMs, kind, member: "", by: "", incarnation: 0, detail });
  }
}

/** Whether nothing got through, though too briefly for a silence. Missed pings alone may mean that UDP is blocked. */
function isBlackout(misses: readonly Miss[]): boolean {
  return (
    misses.some(({ isRead }) => isRead) && new Set(misses.map(({ member }) => member)).size >= UNANSWERED_MAX
  );
}
