/**
 * Tells which members joined another pool before they came into this one. A member that joins announces the pool's Lamport
 * clock, and every answer repeats it: one that announced itself before our clock had got there joined somewhere else, so
 * two pools have met. Measured on Consul, Serf and Nomad; memberlist alone has no such clock.
 */
import { isPresent } from "../../diagnose/evidence/evidence.ts";
import type { SerfState } from "../../protocol/serf/pushPullMessage.ts";
import type { Origin } from "../../view/columns.ts";
import type { MemberId, MemberState } from "../../view/view.ts";
import { isGone } from "./belief.ts";
import type { ViewBuilder } from "./viewBuilder.ts";
import { Ticks } from "./ticks.ts";

/** Announcements that belong to one event are heard within this time, ms. */
const BURST_MS = 30_000;
/** Agents that started behind a cut look like another pool: near such a return, nobody is judged, ms. */
const RETURN_MS = 60_000;
/** A member that has missed a rumor learns it by a push/pull within this time, ms. */
const LOST_MS = 45_000;
const READINGS_MAX = 500;

/** Members hear of a join within seconds. Once the clock has stood still for that long, ms, nobody is joining. */
const CALM_MS = 3_000;
/** A joined pool is first seen within this time, ms, and the join itself is heard. */
const MEETING_MS = 10_000;
/** Announcements that a member of the other pool may have heard from here already, by the clock. */
const LATEST = 2;
/** The most joins and leaves a second of one agent that fails to start again and again. */
const TICKS_PER_SECOND = 1;
/** Ticks without a member that are no chance, unless an agent fails again and again. */
const GAP = 3;

interface Reading {
  readonly atMs: number;
  readonly clock: number;
  /** When an answer last had this clock. */
  untilMs: number;
}

/** A member that came while the pool was watched. */
interface Newcomer {
  readonly seenMs: number;
  /** The last answer that did not list it yet. */
  readonly unseenMs: number;
  /** Undefined until an answer tells when it announced itself, which is `told` by the clock. */
  joined?: "here" | "elsewhere" | "unknown";
  told?: number;
  /** When an answer first listed it without having heard it announce itself, and the latest clock of such an answer of ours. */
  silentMs?: number;
  silentAt?: number;
  /** Who gave that first answer, and whether another member or the newcomer itself has confirmed it. */
  silentTo?: string;
  isSilent?: boolean;
  /** Its time follows our clock, as that of a member who joins us does. */
  isNext?: boolean;
  /** Our clock had been past its time for a while: it is from elsewhere, or the member that it joined had missed a rumor. */
  isLate?: boolean;
  /** Ticks that belong to no member, before and after its announcement. */
  gaps?: { readonly before: number; readonly after: number };
  /** The clock had just moved for nobody whom we know: it may have joined us unseen, and then somebody else. */
  mayBeOurs?: boolean;
}

function isNear(one: Newcomer, other: Newcomer, withinMs: number): boolean {
  return Math.abs(one.seenMs - other.seenMs) <= withinMs;
}

/** The first member of a pool never joined anybody. */
function isFounder({ joined, isSilent }: Newcomer): boolean {
  return joined === undefined && isSilent === true;
}

/** Whether our clock went past its time in one step. */
function isJumpedOver({ gaps }: Newcomer, gapMin: number): boolean {
  return gaps !== undefined && Math.min(gaps.before, gaps.after) >= gapMin;
}

/** Of a member that came when two pools met, weaker signs count too. */
function isOfOtherPool(one: Newcomer, gapMin: number, nowMs: number): boolean {
  const { joined, told = 0, silentMs = nowMs, silentAt = 0 } = one;
  if (joined === undefined) return nowMs - silentMs >= CALM_MS;
  const wasUnheard = told < silentAt - 1;
  return joined === "elsewhere" || one.isLate === true || wasUnheard || isJumpedOver(one, gapMin);
}

interface Announcement {
  readonly atMs: number;
  readonly told: number;
  /** It may be the member's first: when watching began, the rumor of it was still under way. */
  readonly mayBeFirst: boolean;
}

interface Sender {
  readonly id: MemberId | undefined;
  readonly knowsUs: boolean;
  readonly isStranger: boolean;
}

/** Counts the members that have announced themselves since a time of the clock. */
class Joins {
  private readonly counts = new Map<number, number>();

  constructor(private readonly known: SerfState["known"]) {}

  since(time: number): number {
    const count = this.counts.get(time) ?? [...this.known.values()].filter((each) => each > time).length;
    this.counts.set(time, count);
    return count;
  }

  /** Whether a tick from `from` to before `to` is no member's last word. */
  lacks(from: number, to: number): boolean {
    const times = new Set([...this.known.values()].filter((each) => each >= from && each < to));
    return times.size < to - from;
  }

  /** How far the clock moved between these times without a member whose last word this was. */
  hidden(from: number, to: number): number {
    return to - from - (this.since(from) - this.since(to));
  }
}

export class Origins {
  /** The pool's clock, only where it had moved on; the first reading after a new beginning comes first. */
  private readings: Reading[] = [];
  private readonly clocks = new Map<string, number>();
  /** Members before this one were there when watching began, or are in `newcomers`. */
  private seen: MemberId = 0;
  private readonly newcomers = new Map<MemberId, Newcomer>();
  /** When each of the others last announced itself, and all that have done so again since. */
  private readonly announced = new Map<MemberId, number>();
  private readonly again = new Map<MemberId, Announcement>();
  private returnedAtMs = -Infinity;
  /** When a member last announced itself twice within `BURST_MS`. */
  private loopedAtMs = -Infinity;
  private answeredAtMs = -Infinity;
  /** When members of another pool were last there. */
  private mixedUntilMs = -Infinity;

  private readonly ticks: Ticks;

  constructor(private readonly ledger: ViewBuilder) {
    this.ticks = new Ticks(ledger);
  }

  /** A member came back, or is gone. */
  handleChange(nowMs: number, held: MemberState, state: MemberState): void {
    if (isGone(held) && state === "alive") {
      this.returnedAtMs = nowMs;
      this.ticks.returned();
    } else if (state !== "alive") this.ticks.gone();
  }

  /** Takes the clock that an agent's API told; undefined if it told none. Returns whether an origin became known. */
  handleClock(nowMs: number, clock: number | undefined): boolean {
    return clock !== undefined && this.ticks.read(nowMs, clock);
  }

  /** Gossip names a new member before any answer does. */
  handleNewName(id: MemberId): void {
    if (this.readings.length > 0) this.ledger.setOrigin(id, "unheard");
  }

  /** Takes an answer whose members are in the ledger already. Returns whether a member's origin became known. */
  handleAnswer(nowMs: number, reporter: string, serf: SerfState): boolean {
    const { time, known } = serf;
    const before = this.clocks.get(reporter);
    this.clocks.set(reporter, time);
    const isNewLife = before !== undefined && time < before && time < (this.clockAt(nowMs - BURST_MS) ?? 0);
    if (this.readings.length === 0 || isNewLife)
      return this.begin({ atMs: nowMs, clock: time, untilMs: nowMs }, known);
    const { columns, count } = this.ledger.table;
    for (; this.seen < count; this.seen += 1)
      this.newcomers.set(this.seen, {
        seenMs: columns.firstSeenMs[this.seen] ?? nowMs,
        unseenMs: this.answeredAtMs,
      });
    this.answeredAtMs = nowMs;
    this.findAnnouncedAgain(nowMs, known);
    const joins = new Joins(known);
    const sender = this.senderAt(reporter, known);
    for (const [id, newcomer] of this.newcomers) {
      const told = known.get(this.ledger.table.name(id));
      if (told === undefined || newcomer.joined === "elsewhere") continue;
      if (told > 0) {
        if (newcomer.joined === "here" && told > (newcomer.told ?? told))
          this.announcedAgain(nowMs, id, told);
        newcomer.joined ??= this.joinedAt(told, time, newcomer, joins);
        newcomer.told = Math.max(told, newcomer.told ?? 0);
        const isOld = told < time - LATEST && newcomer.isNext !== true;
        if (sender.isStranger && (id === sender.id || isOld)) newcomer.joined = "elsewhere";
      } else if (sender.knowsUs || id === sender.id) {
        // The sender has not heard it yet; a member that never joined anybody stays so.
        newcomer.silentMs ??= nowMs;
        newcomer.silentTo ??= reporter;
        newcomer.isSilent ||= reporter !== newcomer.silentTo || id === sender.id;
        if (sender.id === undefined) newcomer.silentAt = time;
      }
    }
    const latest = this.readings.at(-1);
    if (latest !== undefined && time <= latest.clock) latest.untilMs = nowMs;
    else
      this.readings = [...this.readings, { atMs: nowMs, clock: time, untilMs: nowMs }].slice(-READINGS_MAX);
    return this.writeOrigins(nowMs);
  }

  /**
   * Who gives this answer; `id` only if it is a newcomer. Whoever joins us is told at once when each of us did: a stranger has
   * joined somebody, and knows none of these times.
   */
  private senderAt(reporter: string, known: SerfState["known"]): Sender {
    const heard = (each: MemberId): number => known.get(this.ledger.table.name(each)) ?? -1;
    const id = [...this.newcomers.keys()].find((each) => this.ledger.address(each) === reporter);
    if (id === undefined) return { id, knowsUs: true, isStranger: false };
    const ours = [...this.announced].filter(([each, told]) => told > 0 && !this.again.has(each));
    const knowsUs = ours.some(([each, told]) => heard(each) === told);
    return { id, knowsUs, isStranger: !knowsUs && heard(id) > 0 && ours.some(([each]) => heard(each) === 0) };
  }

  /** Which pool a member joined that announced itself at `told`, now that the clock shows `time`. */
  private joinedAt(
    told: number,
    time: number,
    newcomer: Newcomer,
    joins: Joins,
  ): NonNullable<Newcomer["joined"]> {
    const { seenMs, unseenMs, silentMs } = newcomer;
    if (Math.abs(seenMs - this.returnedAtMs) < RETURN_MS) return "unknown";
    const calm = this.readings.filter((each) => Math.min(each.untilMs, unseenMs) - each.atMs >= CALM_MS);
    const early = this.clockAt(seenMs - LOST_MS) ?? (calm.length > 0 ? this.readings[0]?.clock : undefined);
    if (told < (early ?? 0)) return "elsewhere";
    newcomer.isLate = told < (calm.at(-1)?.clock ?? 0);
    // An answer may have the clock of a join before it has the members: such a reading was not before the join.
    const before = this.readings.filter(({ atMs, clock }) => atMs < seenMs && clock <= told).at(-1);
    if (before === undefined) return "unknown";
    const { clock: last, untilMs } = before;
    // Each join and leave moves the clock by one.
    const moves = 2 * joins.since(last) + 2;
    newcomer.isNext = told <= last + 1;
    newcomer.gaps = { before: joins.hidden(last, told), after: joins.hidden(told, time) };
    newcomer.mayBeOurs = joins.lacks(early ?? last, newcomer.isNext ? told : last);
    // The other pool has lived longer: its clock became ours, long after this member had announced itself there.
    const restarts = (TICKS_PER_SECOND * Math.max(0, seenMs - untilMs)) / 1_000;
    const hidden = 2 + restarts;
    const isAhead = joins.hidden(last, told) >= hidden;
    if (isAhead && joins.hidden(told, time) >= hidden) return "elsewhere";
    if (silentMs !== undefined && told > last && told < time - moves) return "elsewhere";
    if (isAhead && [...this.again.values()].some((inviter) => inviter.told > told)) return "elsewhere";
    const isNow = told <= last + moves || told >= time - moves;
    return isNow ? "here" : "unknown";
  }

  /** Notes who of those that were there announces itself again: it joined somebody, or was restarted. */
  private findAnnouncedAgain(nowMs: number, known: SerfState["known"]): void {
    const last = this.clockAt(nowMs - MEETING_MS) ?? this.readings[0]?.clock ?? 0;
    for (const [id, before] of this.announced) {
      const told = known.get(this.ledger.table.name(id)) ?? 0;
      if (told <= before) continue;
      this.announced.set(id, told);
      const mayBeFirst = before === 0 && this.clockAt(nowMs - MEETING_MS) === undefined;
      if (told >= last) this.announcedAgain(nowMs, id, told, mayBeFirst);
    }
  }

  private announcedAgain(nowMs: number, id: MemberId, told: number, mayBeFirst = false): void {
    // Who leaves announces that too.
    if (!isPresent({ state: this.ledger.state(id) })) return;
    const before = this.again.get(id);
    if (before?.mayBeFirst === false && nowMs - before.atMs < BURST_MS) this.loopedAtMs = nowMs;
    this.again.set(id, { atMs: nowMs, told, mayBeFirst });
  }

  /** Writes what is known of each newcomer, also by those who came with it. */
  private writeOrigins(nowMs: number): boolean {
    const strangers = [...this.newcomers].filter(([, each]) => this.provesMeeting(each));
    const isMixed = strangers.some(([id]) => isPresent({ state: this.ledger.state(id) }));
    if (isMixed) this.mixedUntilMs = nowMs;
    const meetings = new Set(strangers.map(([, { seenMs }]) => Math.floor(seenMs / 1_000) * 1_000));
    const isAtMeeting = (ms: number, forMs = MEETING_MS): boolean =>
      [...meetings].some((atMs) => Math.abs(ms - atMs) <= forMs);
    const metMs = Math.min(...meetings);
    const isBetween = (ms: number): boolean => isAtMeeting(ms) || (ms > metMs && ms <= this.mixedUntilMs);
    const inviters = [...this.again].flatMap(([id, { atMs }]) => (isAtMeeting(atMs, BURST_MS) ? [id] : []));
    const gapMin = isAtMeeting(this.loopedAtMs, BURST_MS) ? Infinity : GAP;
    const cameAlong = (each: Newcomer): boolean =>
      isAtMeeting(each.seenMs) && isOfOtherPool(each, gapMin, nowMs);
    const arrivals = [...this.newcomers.values()].filter(({ joined }) => joined === "here");
    // Somebody ran the join, and announced the later of the two clocks. If it was none of ours, it came with the others.
    const joiners = arrivals.filter(
      (each) => isAtMeeting(each.seenMs) && !cameAlong(each) && (each.gaps?.after ?? 0) < gapMin,
    );
    const bridge = inviters.length === 0 && joiners.length === 1 ? joiners[0] : undefined;
    const inviter = inviters.length === 1 ? inviters[0] : undefined;
    const originOf = (id: MemberId, newcomer: Newcomer): Origin => {
      if (newcomer === bridge) return "bridge";
      if (cameAlong(newcomer)) return "elsewhere";
      if (!isAtMeeting(newcomer.seenMs) && this.isBrought(newcomer, arrivals, nowMs)) return "brought";
      if (isBetween(newcomer.seenMs)) return "either";
      return id === inviter ? "inviter" : newcomer.joined === "here" ? "here" : "unknown";
    };
    let isNews = false;
    for (const [id, newcomer] of this.newcomers) {
      const isTold = newcomer.joined !== undefined || newcomer.silentMs !== undefined;
      if (isTold) isNews = this.ledger.setOrigin(id, originOf(id, newcomer)) || isNews;
    }
    for (const id of inviters.filter((each) => !this.newcomers.has(each)))
      isNews = this.ledger.setOrigin(id, id === inviter ? "inviter" : "unknown") || isNews;
    return isNews;
  }

  /** A pool has two members at least, so it takes a second newcomer that fits. */
  private provesMeeting(one: Newcomer): boolean {
    const fits = this.secondOf(one);
    if (fits === undefined) return false;
    const withinMs = one.joined === "elsewhere" ? LOST_MS : MEETING_MS;
    for (const other of this.newcomers.values())
      if (other !== one && isNear(one, other, withinMs) && fits(other)) return true;
    return false;
  }

  private secondOf(one: Newcomer): ((other: Newcomer) => boolean) | undefined {
    if (one.joined === "elsewhere")
      // The time 1 alone proves nothing: two new agents may have found each other a moment before they found us.
      return one.told !== 1 || this.isInvited(one)
        ? () => true
        : ({ joined, silentMs }) => (joined === undefined ? silentMs !== undefined : joined === "elsewhere");
    if (Math.abs(one.seenMs - this.loopedAtMs) <= BURST_MS) return undefined;
    // One of ours joined the first member of a pool, and another one had joined that before.
    if (one.isLate === true && this.isInvited(one)) return isFounder;
    if (isJumpedOver(one, GAP))
      return (other) => isFounder(other) || (other.told !== one.told && isJumpedOver(other, GAP));
    return isFounder(one) && !this.isInvited(one) ? ({ gaps }) => (gaps?.before ?? 0) >= 2 * GAP : undefined;
  }

  /**
   * Whoever did not join us itself was pulled in: by one of ours, who then announced itself again, or by a newcomer that it was
   * in a pool with, or has just met.
   */
  private isBrought(one: Newcomer, arrivals: readonly Newcomer[], nowMs: number): boolean {
    const { joined, silentMs = Infinity, isSilent } = one;
    const isPassive =
      joined === undefined
        ? nowMs - silentMs >= (isSilent === true ? MEETING_MS : LOST_MS)
        : joined === "elsewhere";
    if (!isPassive || this.isInvited(one)) return false;
    const joiners = arrivals.filter((each) => isNear(one, each, MEETING_MS));
    return joiners.length > 0 && !joiners.some(({ mayBeOurs }) => mayBeOurs === true);
  }

  private isInvited({ seenMs }: Newcomer): boolean {
    return [...this.again.values()].some(({ atMs }) => Math.abs(atMs - seenMs) <= BURST_MS);
  }

  /** The clock as it was read at that time or before, undefined if it was not read yet. */
  private clockAt(ms: number): number | undefined {
    return this.readings.filter(({ atMs }) => atMs <= ms).at(-1)?.clock;
  }

  /** All agents of the pool were restarted without their data, or watching begins: whoever is here now belongs here. */
  private begin(reading: Reading, known: SerfState["known"]): boolean {
    this.readings = [reading];
    this.answeredAtMs = reading.atMs;
    this.newcomers.clear();
    this.announced.clear();
    this.again.clear();
    this.mixedUntilMs = -Infinity;
    this.seen = this.ledger.table.count;
    let isNews = false;
    for (let id = 0; id < this.seen; id += 1) {
      this.announced.set(id, known.get(this.ledger.table.name(id)) ?? 0);
      isNews = this.ledger.setOrigin(id, "unknown") || isNews;
    }
    return isNews;
  }
}
