/**
 * Finds out which new members belonged to another pool first. A joining member announces itself with the
 * pool's Lamport clock (its join time), and every push/pull repeats that time. If a newcomer's join time is
 * older than our clock allows, it joined somewhere else, so two pools have merged. Measured on Consul, Serf
 * and Nomad; plain memberlist has no such clock.
 */
import { isAfterPause } from "../../../diagnose/evidence/arrivals.ts";
import type { Pause } from "../../../diagnose/evidence/evidence.ts";
import { isPresent } from "../../../diagnose/evidence/member.ts";
import type { SerfState } from "../../../protocol/serf/pushPullMessage.ts";
import type { MemberOrigin } from "../../../view/pool/columns.ts";
import { isGone } from "../../../view/members/memberStates.ts";
import type { PoolMemory } from "../../../view/requests/poolProtocol.ts";
import type { MemberId, MemberState } from "../../../view/pool/poolView.ts";
import type { ViewBuilder } from "../members/viewBuilder.ts";
import { ApiOrigins } from "./apiOrigins.ts";
import {
  hasJoined,
  isFounder,
  isJumpedOver,
  isNear,
  NO_SIGNS,
  withSilence,
  type Announced,
  type JoinSigns,
  type Newcomer,
} from "./newcomer.ts";
import { originKey } from "../connection/poolMemory.ts";

/** The announcements that one event causes arrive within this time, ms. */
const BURST_MS = 30_000;
/**
 * Agents that started behind a partition look like another pool, so no origin is decided within this time,
 * ms, of a member's return.
 */
const RETURN_MS = 60_000;
/** A member that has missed a broadcast learns of it by push/pull within this time, ms. */
const LOST_MS = 45_000;
const READINGS_MAX = 500;
const REPORTERS_MAX = 1_000;

/** A join spreads within seconds. If the clock hasn't moved for this long, ms, nobody is joining. */
const CALM_MS = 3_000;
/** The members of a merged pool, and the join that merged it, appear within this time, ms. */
const MERGE_MS = 10_000;
/**
 * How many of our latest announcements, in clock ticks, a member of the other pool may have received already.
 */
const LATEST = 2;
/** The most joins and leaves per second that one agent in a crash loop causes. */
const TICKS_PER_SECOND = 1;
/** This many ticks that belong to no member are significant, unless an agent is in a crash loop. */
const GAP = 3;

interface Reading {
  readonly atMs: number;
  readonly clock: number;
  /** The time of the last answer with this clock. */
  untilMs: number;
}

/** Whether a member that appeared during a merge belongs to the other pool. Weaker signs count here too. */
function isOfOtherPool(one: Newcomer, gapMin: number, nowMs: number): boolean {
  if (one.state !== "announced") return nowMs - (one.silence?.sinceMs ?? nowMs) >= CALM_MS;
  const wasMissed = one.joinTime < (one.silence?.clock ?? 0) - 1;
  return one.joined === "elsewhere" || one.isLate || wasMissed || isJumpedOver(one, gapMin);
}

interface Announcement {
  readonly atMs: number;
  readonly joinTime: number;
  /** It may be the member's first announcement, which was still spreading when observing began. */
  readonly mayBeFirst: boolean;
}

interface Sender {
  readonly id: MemberId | undefined;
  readonly knowsUs: boolean;
  readonly isForeign: boolean;
}

/** Counts members by their join times. */
class Joins {
  private readonly counts = new Map<number, number>();

  constructor(private readonly known: SerfState["known"]) {}

  since(time: number): number {
    const count = this.counts.get(time) ?? [...this.known.values()].filter((each) => each > time).length;
    this.counts.set(time, count);
    return count;
  }

  /** Whether a tick from `from` up to but excluding `to` is no member's join time. */
  lacks(from: number, to: number): boolean {
    const times = new Set([...this.known.values()].filter((each) => each >= from && each < to));
    return times.size < to - from;
  }

  /** The number of ticks between these times that are no member's join time. */
  hidden(from: number, to: number): number {
    return to - from - (this.since(from) - this.since(to));
  }
}

export class Origins {
  /** One reading for each value of the pool's clock, oldest first. */
  private readings: Reading[] = [];
  private readonly clocks = new Map<string, number>();
  /** The rows below this id are no news any more, except for the `reused` ones. */
  private seen: MemberId = 0;
  private readonly reused = new Set<MemberId>();
  private readonly newcomers = new Map<MemberId, Newcomer>();
  /** The latest join time of each original member, and the members that have announced themselves again. */
  private readonly announced = new Map<MemberId, number>();
  private readonly again = new Map<MemberId, Announcement>();
  private pauses: readonly Pause[] = [];
  private returnedAtMs = -Infinity;
  /** When a member last announced itself twice within `BURST_MS`. */
  private loopedAtMs = -Infinity;
  private answeredAtMs = -Infinity;
  /** When members of another pool were last present. */
  private mergedUntilMs = -Infinity;
  /** The members that are remembered to have come from another pool before observing began. */
  private cameBefore: readonly MemberId[] = [];

  private readonly apiOrigins: ApiOrigins;

  constructor(
    private readonly viewBuilder: ViewBuilder,
    private remembered?: PoolMemory["sides"],
  ) {
    this.apiOrigins = new ApiOrigins(viewBuilder);
  }

  /** A member came back, or is gone. */
  handleChange(nowMs: number, held: MemberState, state: MemberState): void {
    if (isGone(held) && state === "alive") {
      this.returnedAtMs = nowMs;
      this.apiOrigins.returned();
    } else if (state !== "alive") this.apiOrigins.gone();
  }

  /** The member's row is given to a newcomer. */
  forgetMember(id: MemberId): void {
    for (const byId of [this.newcomers, this.announced, this.again]) byId.delete(id);
    if (this.cameBefore.includes(id)) this.cameBefore = this.cameBefore.filter((each) => each !== id);
    if (id < this.seen) this.reused.add(id);
  }

  /** Handles the clock from an agent's API, if it reported one. Returns whether an origin became known. */
  handleClock(nowMs: number, clock: number | undefined): boolean {
    return clock !== undefined && this.apiOrigins.read(nowMs, clock, this.takeArrivals());
  }

  /** Gossip has named a new member before any answer listed it. */
  handleNewName(id: MemberId): void {
    if (this.readings.length > 0) this.viewBuilder.setOrigin(id, "unheard");
  }

  /**
   * Handles an answer whose members are already in the view. Returns whether a member's origin became known.
   */
  handleAnswer(nowMs: number, reporter: string, serf: SerfState, pauses: readonly Pause[] = []): boolean {
    this.pauses = pauses;

    const { time, known } = serf;
    const before = this.clocks.get(reporter);
    if (this.clocks.size >= REPORTERS_MAX) this.clocks.clear();
    this.clocks.set(reporter, time);
    const hasClockRestarted =
      before !== undefined && time < before && time < (this.clockAt(nowMs - BURST_MS) ?? 0);
    if (this.readings.length === 0 || hasClockRestarted)
      return this.begin({ atMs: nowMs, clock: time, untilMs: nowMs }, known);

    for (const id of this.takeArrivals())
      this.newcomers.set(id, {
        state: "listed",
        seenMs: this.viewBuilder.table.columns.firstSeenMs[id] ?? nowMs,
        unseenMs: this.answeredAtMs,
        wasGone: isGone(this.viewBuilder.state(id)),
      });
    this.answeredAtMs = nowMs;
    this.findAnnouncedAgain(nowMs, known);

    const joins = new Joins(known);
    const sender = this.senderAt(reporter, known);
    for (const [id, newcomer] of this.newcomers) {
      const joinTime = known.get(this.viewBuilder.table.name(id));
      if (joinTime === undefined || hasJoined(newcomer, "elsewhere")) continue;

      if (joinTime > 0) {
        const { silence } = newcomer;
        const one: Announced =
          newcomer.state === "announced"
            ? { ...newcomer, joinTime: Math.max(joinTime, newcomer.joinTime) }
            : {
                ...newcomer,
                ...this.readSigns(joinTime, time, newcomer, joins),
                state: "announced",
                joinTime,
                silence,
              };
        if (newcomer.state === "announced" && newcomer.joined === "here" && joinTime > newcomer.joinTime)
          this.announcedAgain(nowMs, id, joinTime);

        const isOld = joinTime < time - LATEST && !one.isNext;
        const isForeign = sender.isForeign && (id === sender.id || isOld);
        this.newcomers.set(id, isForeign ? { ...one, joined: "elsewhere" } : one);
      } else if (sender.knowsUs || id === sender.id) {
        const clock = sender.id === undefined ? time : undefined;
        this.newcomers.set(
          id,
          withSilence(newcomer, { atMs: nowMs, reporter, isOwn: id === sender.id, clock }),
        );
      }
    }

    const latest = this.readings.at(-1);
    if (latest !== undefined && time <= latest.clock) latest.untilMs = nowMs;
    else
      this.readings = [...this.readings, { atMs: nowMs, clock: time, untilMs: nowMs }].slice(-READINGS_MAX);
    return this.writeOrigins(nowMs);
  }

  /** The members that have got their rows since the last call. */
  private takeArrivals(): MemberId[] {
    const arrivals = [...this.reused];
    this.reused.clear();
    for (; this.seen < this.viewBuilder.table.count; this.seen += 1) arrivals.push(this.seen);
    return arrivals;
  }

  /**
   * Describes the sender of an answer; `id` is set only for a newcomer. A member that joins this pool learns
   * all our join times at once, so a sender that has joined somebody and knows none of them is foreign.
   */
  private senderAt(reporter: string, known: SerfState["known"]): Sender {
    const joinTimeOf = (each: MemberId): number => known.get(this.viewBuilder.table.name(each)) ?? -1;
    const id = this.newcomers.keys().find((each) => this.viewBuilder.address(each) === reporter);
    if (id === undefined) return { id, knowsUs: true, isForeign: false };
    const ours = [...this.announced].filter(([each, joinTime]) => joinTime > 0 && !this.again.has(each));
    const knowsUs = ours.some(([each, joinTime]) => joinTimeOf(each) === joinTime);
    return {
      id,
      knowsUs,
      isForeign: !knowsUs && joinTimeOf(id) > 0 && ours.some(([each]) => joinTimeOf(each) === 0),
    };
  }

  /** Which pool a member with this `joinTime` joined, given that the clock now shows `clockNow`. */
  private readSigns(joinTime: number, clockNow: number, newcomer: Newcomer, joins: Joins): JoinSigns {
    const { seenMs, unseenMs, silence } = newcomer;
    if (Math.abs(seenMs - this.returnedAtMs) < RETURN_MS) return NO_SIGNS;
    // The readings at which the clock stood still before the member appeared.
    const calm = this.readings.filter((each) => Math.min(each.untilMs, unseenMs) - each.atMs >= CALM_MS);
    // Whoever joined our pool before this clock would have been listed sooner.
    const wasUnwatched = isAfterPause(seenMs, this.pauses);
    const settledClock =
      this.clockAt(Math.min(seenMs - LOST_MS, wasUnwatched ? unseenMs - CALM_MS : Infinity)) ??
      (calm.length > 0 ? this.readings[0]?.clock : undefined);
    if (joinTime < (settledClock ?? 0)) return { ...NO_SIGNS, joined: "elsewhere" };
    const isLate = joinTime < (calm.at(-1)?.clock ?? 0);

    // An answer may have a join's clock before it lists the members. Such a reading doesn't count as earlier.
    const before = this.readings.findLast(({ atMs, clock }) => atMs < seenMs && clock <= joinTime);
    if (before === undefined) return { ...NO_SIGNS, isLate };
    // Each join and leave moves the clock by one.
    const explainedTicks = 2 * joins.since(before.clock) + 2;
    const isNext = joinTime <= before.clock + 1;
    const gaps = { before: joins.hidden(before.clock, joinTime), after: joins.hidden(joinTime, clockNow) };
    const mayBeOurs = joins.lacks(settledClock ?? before.clock, isNext ? joinTime : before.clock);

    // A crash loop since that reading could explain a smaller gap.
    const gapMin = 2 + (TICKS_PER_SECOND * Math.max(0, seenMs - before.untilMs)) / 1_000;
    const isInvitedLater = this.again.values().some((inviter) => inviter.joinTime > joinTime);
    // The other pool's clock was ahead and became ours, long after this member had joined there.
    const isAhead = gaps.before >= gapMin && (gaps.after >= gapMin || isInvitedLater);
    // Any number of leaves and restarts fit into a pause, so smaller gaps prove nothing.
    if (isAfterPause(this.answeredAtMs, this.pauses)) {
      if (isAhead && wasUnwatched) return { ...NO_SIGNS, joined: "elsewhere" };
      return { ...NO_SIGNS, joined: gaps.before < GAP ? "here" : "unknown", isNext, mayBeOurs };
    }

    const isRecent = joinTime >= clockNow - explainedTicks;
    const wasMissed = silence !== undefined && joinTime > before.clock && !isRecent;
    if (isAhead || wasMissed) return { joined: "elsewhere", isNext, isLate, gaps, mayBeOurs };
    const fitsOurClock = joinTime <= before.clock + explainedTicks || isRecent;
    return { joined: fitsOurClock ? "here" : "unknown", isNext, isLate, gaps, mayBeOurs };
  }

  /**
   * Records original members that have announced themselves again, because they joined somebody or restarted.
   */
  private findAnnouncedAgain(nowMs: number, known: SerfState["known"]): void {
    const last = this.clockAt(nowMs - MERGE_MS) ?? this.readings[0]?.clock ?? 0;
    for (const [id, before] of this.announced) {
      const joinTime = known.get(this.viewBuilder.table.name(id)) ?? 0;
      if (joinTime <= before) continue;
      this.announced.set(id, joinTime);
      const mayBeFirst = before === 0 && this.clockAt(nowMs - MERGE_MS) === undefined;
      if (joinTime >= last) this.announcedAgain(nowMs, id, joinTime, mayBeFirst);
    }
  }

  private announcedAgain(nowMs: number, id: MemberId, joinTime: number, mayBeFirst = false): void {
    // A leave is announced too, and doesn't count.
    if (!isPresent({ state: this.viewBuilder.state(id) })) return;
    const before = this.again.get(id);
    if (before?.mayBeFirst === false && nowMs - before.atMs < BURST_MS) this.loopedAtMs = nowMs;
    this.again.set(id, { atMs: nowMs, joinTime, mayBeFirst });
  }

  /** Writes each newcomer's origin, taking into account the members that appeared with it. */
  private writeOrigins(nowMs: number): boolean {
    const arrived = [...this.newcomers.values()].filter(({ wasGone }) => !wasGone);
    const foreigners = [...this.newcomers].filter(([, each]) => this.provesMerge(each, arrived));
    const isMerged = [...foreigners.map(([id]) => id), ...this.cameBefore].some((id) =>
      isPresent({ state: this.viewBuilder.state(id) }),
    );
    if (isMerged) this.mergedUntilMs = nowMs;

    const mergeTimes = new Set(foreigners.map(([, { seenMs }]) => Math.floor(seenMs / 1_000) * 1_000));
    const isAtMerge = (ms: number, forMs = MERGE_MS): boolean =>
      [...mergeTimes].some((atMs) => Math.abs(ms - atMs) <= forMs);
    const firstMergeMs = this.cameBefore.length > 0 ? 0 : Math.min(...mergeTimes);
    const isWhileMerged = (ms: number): boolean =>
      isAtMerge(ms) || (ms > firstMergeMs && ms <= this.mergedUntilMs);

    const inviters = [...this.again].flatMap(([id, { atMs }]) => (isAtMerge(atMs, BURST_MS) ? [id] : []));
    const gapMin = isAtMerge(this.loopedAtMs, BURST_MS) ? Infinity : GAP;
    const arrivedInMerge = (each: Newcomer): boolean =>
      isAtMerge(each.seenMs) && isOfOtherPool(each, gapMin, nowMs);

    const arrivals = arrived.filter((each): each is Announced => hasJoined(each, "here"));
    // The member that caused the merge announced the later of the two clocks. If none of ours did, a newcomer did.
    const joiners = arrivals.filter(
      (each) => isAtMerge(each.seenMs) && !arrivedInMerge(each) && each.gaps.after < gapMin,
    );
    const wasWatched = !joiners.some(({ seenMs }) => isAfterPause(seenMs, this.pauses));
    const bridge = wasWatched && inviters.length === 0 && joiners.length === 1 ? joiners[0] : undefined;
    const inviter = inviters.length === 1 ? inviters[0] : undefined;

    const originOf = (id: MemberId, newcomer: Newcomer): MemberOrigin => {
      if (newcomer === bridge) return "bridge";
      if (arrivedInMerge(newcomer)) return "elsewhere";
      if (!isAtMerge(newcomer.seenMs) && this.isBrought(newcomer, arrivals, nowMs)) return "brought";
      if (isWhileMerged(newcomer.seenMs)) return "either";
      if (id === inviter) return "inviter";
      // A member is listed a moment before its join time arrives.
      if (newcomer.state === "silent" && nowMs - newcomer.silence.sinceMs < CALM_MS) return "unheard";
      return hasJoined(newcomer, "here") ? "here" : "unknown";
    };

    let isChanged = false;
    for (const [id, newcomer] of this.newcomers)
      if (newcomer.state !== "listed")
        isChanged = this.viewBuilder.setOrigin(id, originOf(id, newcomer)) || isChanged;
    for (const id of inviters.filter((each) => !this.newcomers.has(each)))
      isChanged = this.viewBuilder.setOrigin(id, id === inviter ? "inviter" : "unknown") || isChanged;
    return isChanged;
  }

  /** Whether the newcomer proves a merge. A pool has at least two members, so a second newcomer must fit. */
  private provesMerge(one: Newcomer, arrived: readonly Newcomer[]): boolean {
    const fits = one.wasGone ? undefined : this.secondOf(one);
    if (fits === undefined) return false;
    const withinMs = hasJoined(one, "elsewhere") ? LOST_MS : MERGE_MS;
    return arrived.some((other) => other !== one && isNear(one, other, withinMs) && fits(other));
  }

  /** The test that a second newcomer must pass to prove a merge with this one; undefined if none can. */
  private secondOf(one: Newcomer): ((other: Newcomer) => boolean) | undefined {
    if (one.state === "announced" && one.joined === "elsewhere")
      // Join time 1 alone proves nothing: two new agents may have found each other just before they found us.
      return one.joinTime !== 1 || this.isInvited(one)
        ? () => true
        : (other) => other.state === "silent" || hasJoined(other, "elsewhere");
    if (Math.abs(one.seenMs - this.loopedAtMs) <= BURST_MS) return undefined;
    if (one.state !== "announced")
      return isFounder(one) && !this.isInvited(one)
        ? (other) => other.state === "announced" && other.gaps.before >= 2 * GAP
        : undefined;
    // One of our members joined the founder of a pool, which another member had joined earlier.
    if (one.isLate && this.isInvited(one)) return isFounder;
    if (!isJumpedOver(one, GAP)) return undefined;
    return (other) =>
      other.state === "announced"
        ? other.joinTime !== one.joinTime && isJumpedOver(other, GAP)
        : isFounder(other);
  }

  /**
   * A member that didn't join this pool itself was pulled in: either by one of our members, which then
   * announced itself again, or by a newcomer that shared a pool with it.
   */
  private isBrought(one: Newcomer, arrivals: readonly Announced[], nowMs: number): boolean {
    const isPassive =
      one.state === "silent"
        ? nowMs - one.silence.sinceMs >= (one.silence.isConfirmed ? MERGE_MS : LOST_MS)
        : hasJoined(one, "elsewhere");
    if (!isPassive || one.wasGone || this.isInvited(one)) return false;
    const joiners = arrivals.filter((each) => isNear(one, each, MERGE_MS));
    return joiners.length > 0 && !joiners.some(({ mayBeOurs }) => mayBeOurs);
  }

  private isInvited({ seenMs }: Newcomer): boolean {
    return this.again.values().some(({ atMs }) => Math.abs(atMs - seenMs) <= BURST_MS);
  }

  /** The last clock that was read at or before that time; undefined if there is none. */
  private clockAt(ms: number): number | undefined {
    return this.readings.findLast(({ atMs }) => atMs <= ms)?.clock;
  }

  /**
   * Starts over, when observing begins or all agents restarted without their data. All present members belong
   * here, unless a merge is remembered: a member that is new since then may be of either side.
   */
  private begin(reading: Reading, known: SerfState["known"]): boolean {
    this.readings = [reading];
    this.answeredAtMs = reading.atMs;
    this.newcomers.clear();
    this.announced.clear();
    this.again.clear();
    this.mergedUntilMs = -Infinity;
    this.takeArrivals();
    const origins = this.recall(reading.atMs);
    this.cameBefore = [...origins.keys()].filter((id) => origins[id] === "elsewhere");
    let isChanged = false;
    for (let id = 0; id < this.seen; id += 1) {
      const origin = this.cameBefore.length === 0 ? "unknown" : (origins[id] ?? "either");
      this.announced.set(id, known.get(this.viewBuilder.table.name(id)) ?? 0);
      isChanged = this.viewBuilder.setOrigin(id, origin) || isChanged;
    }
    return isChanged;
  }

  /** The remembered origins, indexed by member id. Later calls return an empty list. */
  private recall(nowMs: number): (MemberOrigin | undefined)[] {
    const { remembered, viewBuilder } = this;
    this.remembered = undefined;
    if (remembered === undefined || nowMs > remembered.untilMs) return [];
    const origins = new Map(remembered.origins);
    return Array.from({ length: this.seen }, (_, id) =>
      origins.get(originKey(viewBuilder.table.name(id), viewBuilder.address(id))),
    );
  }
}
