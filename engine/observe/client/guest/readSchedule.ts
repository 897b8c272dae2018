/**
 * Decides when the guest reads a member list, and whose. Members take turns, so that each is asked rarely.
 * A suspicion can begin and end between two turns, so a hint of one adds extra reads of healthy members.
 * A turn that is lost on a member that is down adds one too. Extra reads never move a turn.
 * A member whose list is wanted gets the next read of either kind.
 */
import { earliest, NEVER, type Instant } from "../../../base/time.ts";
import { isActive } from "../../../view/members/memberStates.ts";
import {
  BACKOFF_MS_MAX,
  bulkScale,
  retryPauseMs,
  ExtraReadAllowance,
  readScale,
  type GuestBudget,
} from "./budget.ts";
import { UNANSWERED_MAX } from "../connection/contact.ts";
import type { Endpoint } from "./guestTransport.ts";

export interface Read {
  readonly endpoint: Endpoint;
  readonly isExtra: boolean;
  /** The size of the previous answer, as an estimate for this one. */
  readonly expectedBytes: number;
}

/** What the latest list says about the member at an address. */
export type ListedState = "alive" | "suspect" | "failed" | "left";

class Asked {
  listed: ListedState = "failed";
  turnAt: Instant = -Infinity;
  /** When it was last read, in turn or not. */
  readAt: Instant = -Infinity;
  answeredPingAt: Instant = -Infinity;
  hasAnswered = false;
  /** Failed turns in a row, and missed pings in a row. */
  failures = 0;
  missedPings = 0;
  /** How often it went from present to failed in the lists, and when it last did. */
  timesFailed = 0;
  failedAt: Instant = -Infinity;
  hasFailedExtra = false;
  isGivenUp = false;
  refusesKey = false;

  /** `isNew`: it appeared or came back while the pool was observed, and hasn't had a turn yet. */
  constructor(
    readonly endpoint: Endpoint,
    public isNew: boolean,
  ) {}

  get isPresent(): boolean {
    return isActive(this.listed);
  }

  /** Its first read comes next, or is running. */
  get isFirstReadDue(): boolean {
    return this.isNew || (this.turnAt > -Infinity && !this.hasAnswered && this.failures === 0);
  }

  get isHealthy(): boolean {
    return this.listed === "alive" && this.failures + this.missedPings === 0 && !this.hasFailedExtra;
  }

  /** Whether a read now would show why it misses pings. */
  needsEarlyTurn(now: Instant): boolean {
    if (this.isPresent) return this.missedPings >= MISSED_PINGS_MAX && now >= this.turnAt + EARLY_TURN_MS;

    // Only a refused read shows a crash loop, and all regular turns may come while the agent runs.
    const hasFailedAgain = this.listed === "failed" && this.timesFailed > 1;
    return hasFailedAgain && this.missedPings > 0 && this.turnAt < this.failedAt;
  }
}

/** How long a hint lasts, ms. Members suspect one that stopped answering within a few probes. */
const HINT_MS = 4_000;
/** After this many failed turns, one more would make the pool silent. */
const MISSES_MAX = UNANSWERED_MAX - 1;
/** A member that others list as dead may be behind a partition. It is dropped after this many failures. */
const SILENCES_MAX = 4;
/** A member that misses this many pings in a row gets an early turn. */
const MISSED_PINGS_MAX = 3;
const EARLY_TURN_MS = 20_000;
/** After this many members in a row have refused our key, it is taken to be out of date. */
const KEY_REFUSALS_MAX = 3;
/** One of those that refuse our key is asked again this often. Each try leaves an error in its log. */
const KEY_RETRY_MS = 30_000;

export class ReadSchedule {
  private readonly asked = new Map<string, Asked>();
  private seed = "";
  private members = 0;
  private listBytes = 0;
  private nextTurnAt: Instant = 0;
  private lastTurnAt: Instant = 0;
  private wasLastTurnEarly = false;
  private lastReadAt: Instant = 0;
  private hintedUntil: Instant = -Infinity;
  /** The last turn went to a member that may be down, and no list has come since. */
  private needsStandIn = false;
  /** The member whose list is wanted, until it answers or fails in a turn. */
  private wanted: Asked | undefined;
  private keyRefusals = 0;
  private keyRetryAt: Instant = NEVER;
  /** While it is, nobody is asked but for the retries. The few that still accept it would call all others failed. */
  isKeyOutdated = false;
  /** Failed turns since the last answer, and the member that last responded. */
  private misses = 0;
  private lastResponder: Asked | undefined;
  private readonly allowance = new ExtraReadAllowance();

  constructor(private readonly budget: GuestBudget) {}

  get deadline(): Instant {
    if (this.isKeyOutdated) return this.keyRetryAt;
    const extraAt = this.allowance.nextAt(this.lastReadAt, this.listBytes);
    const isNeeded = this.needsStandIn || this.wanted?.isHealthy === true || extraAt < this.hintedUntil;
    return this.budget.hasExtraReads && isNeeded ? earliest(this.nextTurnAt, extraAt) : this.nextTurnAt;
  }

  /** The read that is due, if `isFree` accepts a member for it. Call `ended` when the read is over. */
  next(now: Instant, isFree: (endpoint: Endpoint, isExtra: boolean) => boolean): Read | undefined {
    if (now < this.deadline) return undefined;
    const isExtra = now < this.nextTurnAt;
    if (now >= this.keyRetryAt && (this.isKeyOutdated || !isExtra)) return this.retryKey(now);

    const free = [...this.asked.values()].filter((one) => !one.isGivenUp && isFree(one.endpoint, isExtra));
    const chosen = isExtra ? this.chooseExtra(free) : this.takeTurn(now, free);
    if (isExtra || chosen !== undefined) this.lastReadAt = now;
    this.needsStandIn = !isExtra && chosen?.isHealthy === false;
    if (chosen === undefined) return undefined;
    chosen.readAt = now;
    if (isExtra) this.allowance.spend(now, this.listBytes);
    return { endpoint: chosen.endpoint, isExtra, expectedBytes: this.listBytes };
  }

  private retryKey(now: Instant): Read | undefined {
    // In a large pool, a few that lack the key may have been asked in a row. A retry is too rare to spend on one that is gone.
    const isOpen = this.isKeyOutdated && !this.doMostRefuse;
    const others = isOpen ? [...this.asked.values()].filter((one) => one.isPresent && !one.isGivenUp) : [];
    const chosen = least([...others, ...this.refusing], (one) => one.readAt);
    this.keyRetryAt = chosen === undefined ? NEVER : now + KEY_RETRY_MS;
    this.isKeyOutdated &&= chosen !== undefined;
    if (chosen === undefined) return undefined;

    chosen.readAt = now;
    return { endpoint: chosen.endpoint, isExtra: false, expectedBytes: this.listBytes };
  }

  private get doMostRefuse(): boolean {
    return this.refusing.length > Math.max(1, this.asked.size / 2);
  }

  private get refusing(): Asked[] {
    return [...this.asked.values()].filter(({ refusesKey }) => refusesKey);
  }

  /** Several members may be down, so one that has answered a ping since the last read comes first. */
  private chooseExtra(free: readonly Asked[]): Asked | undefined {
    const healthy = free.filter((one) => one.isHealthy);
    if (this.wanted !== undefined && healthy.includes(this.wanted)) return this.wanted;
    const justHeard = healthy.filter((one) => one.answeredPingAt > this.lastReadAt);
    return least(justHeard.length > 0 ? justHeard : healthy, (one) => one.readAt);
  }

  /** The wanted member comes first, then newcomers, then the member whose turn is longest ago. */
  private takeTurn(now: Instant, free: readonly Asked[]): Asked | undefined {
    this.lastTurnAt = now;
    this.nextTurnAt = now + this.budget.readIntervalMs * readScale(this.members);

    const isAnyAnswering = this.asked.values().some((one) => one.hasAnswered && one.failures === 0);
    const due = free
      .filter((one) => now >= one.turnAt + this.pauseMs(one, isAnyAnswering))
      // A member that was force-left behind a partition still answers. The seed may come back with another label or key.
      .filter(
        ({ listed, failures, endpoint }) =>
          listed !== "left" || failures === 0 || !isAnyAnswering || endpoint.text === this.seed,
      );

    // In a rolling restart many addresses are outdated, so fall back to the member that last responded.
    const fallback = due.find((one) => one === this.lastResponder && one.failures === 0);
    const wanted = due.find((one) => one === this.wanted);
    const inTurn =
      (this.isFailing ? fallback : undefined) ??
      wanted ??
      due.find(({ isNew }) => isNew) ??
      least(due, (one) => one.turnAt);
    if (inTurn === undefined) {
      if (this.misses > 0) this.turnSoon();
      return undefined;
    }

    const mayBeEarly = !this.wasLastTurnEarly && !inTurn.isNew && inTurn !== wanted && this.misses === 0;
    const early: Asked | undefined = mayBeEarly ? due.find((one) => one.needsEarlyTurn(now)) : undefined;
    this.wasLastTurnEarly = early !== undefined;
    return Object.assign(early ?? inTurn, { turnAt: now, isNew: false });
  }

  private pauseMs({ failures }: Asked, isAnyAnswering: boolean): number {
    const { memberReadIntervalMs } = this.budget;
    if (failures === 0) return memberReadIntervalMs;
    if (!isAnyAnswering) return retryPauseMs(memberReadIntervalMs, failures);
    return Math.min(BACKOFF_MS_MAX, memberReadIntervalMs * 2 ** Math.min(8, failures));
  }

  /** Brings the next turn forward, without the longer pause of a large pool. */
  private turnSoon(since = this.lastTurnAt): void {
    this.nextTurnAt = earliest(this.nextTurnAt, since + this.budget.readIntervalMs * bulkScale(this.members));
  }

  /** A suspicion is running, or may begin. In a large pool some client always has one, so only a server's counts. */
  hint(now: Instant, isOfServer = false): void {
    if (isOfServer || readScale(this.members) === 1) this.hintedUntil = now + HINT_MS;
  }

  /** Only a turn shows that the member no longer answers, so one comes soon too. */
  want(text: string): void {
    this.wanted = this.asked.get(text);
    this.turnSoon();
  }

  keyRefused(now: Instant, { text }: Endpoint): void {
    const one = this.asked.get(text);
    if (one === undefined || one.refusesKey) return;
    one.refusesKey = true;
    this.keyRefusals += 1;
    this.keyRetryAt = earliest(this.keyRetryAt, now + KEY_RETRY_MS);
    this.isKeyOutdated ||= this.keyRefusals >= KEY_REFUSALS_MAX || this.doMostRefuse;
  }

  /** We have a new key, or the pool accepts ours again, so all that refused it get another turn. */
  forgetKeyRefusals(): void {
    for (const one of this.refusing)
      Object.assign(one, { refusesKey: false, isGivenUp: false, failures: 0, turnAt: -Infinity });
    this.isKeyOutdated = false;
    this.keyRefusals = 0;
    this.keyRetryAt = NEVER;
  }

  /** The seed is always asked, whatever the members list. */
  setSeed(endpoint: Endpoint): void {
    this.seed = endpoint.text;
    this.add(endpoint, false);
  }

  /** Returns whether the endpoint wasn't known. Newcomers' answers show where they come from. */
  add(endpoint: Endpoint, isNew: boolean): boolean {
    if (this.asked.has(endpoint.text)) return false;
    this.asked.set(endpoint.text, new Asked(endpoint, isNew));
    if (isNew) this.turnSoon();
    return true;
  }

  /** Updates the schedule from a member list. `members` is its size, and `listed` has the states by address. */
  learn(members: number, listed: ReadonlyMap<string, ListedState>): void {
    if (this.members === 0)
      this.nextTurnAt = this.lastTurnAt + this.budget.readIntervalMs * bulkScale(members);
    this.members = members;

    for (const [text, one] of this.asked) {
      const wasPresent = one.isPresent;
      one.listed = listed.get(text) ?? (one.listed === "left" ? "left" : "failed");
      if (wasPresent && one.listed === "failed") {
        one.timesFailed += 1;
        one.failedAt = this.lastReadAt;
      }

      // It may have come back with the right key.
      if (one.refusesKey && one.isPresent && !wasPresent) this.keyRetryAt = 0;

      const isBehindPartition = one.hasAnswered && one.failures < SILENCES_MAX;
      // Keep a failed member until its first read: with a wrong key it fails at once, and only its answer shows why.
      const isAwaited = one.isFirstReadDue && listed.get(text) === "failed";
      if (!one.isPresent && text !== this.seed && !isBehindPartition && !isAwaited) this.asked.delete(text);
    }
    if (this.newcomers > 0) this.turnSoon();
  }

  /** Whether several turns have failed since the last answer. */
  get isFailing(): boolean {
    return this.misses >= MISSES_MAX;
  }

  get newcomers(): number {
    return [...this.asked.values()].filter(({ isNew }) => isNew).length;
  }

  at(text: string): Readonly<Pick<Asked, "listed" | "hasAnswered" | "failures" | "isGivenUp">> | undefined {
    return this.asked.get(text);
  }

  /** Records a ping's result. Only the first miss in a row is a hint, or an unreachable member would hint forever. */
  pinged(now: Instant, { text }: Endpoint, isAnswered: boolean, isServer = false): void {
    const one = this.asked.get(text);
    if (one === undefined) return;
    if (isAnswered) {
      this.lastResponder = one;
      one.answeredPingAt = now;
    } else if (one.missedPings === 0 && one.isPresent) this.hint(now, isServer);
    one.missedPings = isAnswered ? 0 : one.missedPings + 1;
  }

  /** A read is over, with or without a list. */
  ended(now: Instant, { isExtra, expectedBytes }: Read, bytes: number): void {
    if (isExtra) this.allowance.spend(now, bytes - expectedBytes);
  }

  answered({ text }: Endpoint, bytes: number): void {
    const one = this.asked.get(text);
    if (one === this.wanted) this.wanted = undefined;
    if (one?.refusesKey) this.forgetKeyRefusals();
    this.isKeyOutdated &&= this.doMostRefuse;
    this.keyRefusals = 0;
    if (one !== undefined) Object.assign(one, { hasAnswered: true, failures: 0, hasFailedExtra: false });
    this.misses = 0;
    this.lastResponder = one;
    this.listBytes = bytes;
    this.needsStandIn = false;
  }

  failed(now: Instant, { endpoint, isExtra }: Read, isGivenUp: boolean): void {
    const one = this.asked.get(endpoint.text);
    // Another member may answer, so ask it soon, even in a large pool.
    if (!isExtra) this.turnSoon(now);
    if (one === undefined) return;
    one.isGivenUp = isGivenUp;
    if (isExtra) one.hasFailedExtra = true;
    else {
      if (one === this.wanted) this.wanted = undefined;
      if (one.isHealthy) this.hint(now);
      one.turnAt = now;
      one.failures += 1;
      this.misses += 1;
    }
  }
}

function least(all: readonly Asked[], timeOf: (one: Asked) => Instant): Asked | undefined {
  let best = all[0];
  for (const one of all) if (best === undefined || timeOf(one) < timeOf(best)) best = one;
  return best;
}
