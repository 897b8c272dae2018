/**
 * What an observer remembers besides its beliefs: which side of a partition is shown, who accuses a member, and how
 * long a member has been missing from all lists.
 */
import { isDown, isGone } from "../../../view/members/memberStates.ts";
import { stateOf, type MemberId, type MemberState } from "../../../view/pool/poolView.ts";
import type { ViewBuilder } from "./viewBuilder.ts";
import type { ListedStates } from "./answer.ts";
import type { MemberReport } from "./belief.ts";
import { OtherSide } from "./otherSide.ts";
import type { Reporters } from "./reporters.ts";

/**
 * Chooses which side of a partitioned pool is shown. A guest may reach both sides, each of which reports the
 * other as failed, and one table can't hold both opinions. The table follows the member that answered first;
 * answers from the other side are kept only with their reporters.
 */
export class PartitionSide {
  /**
   * `ip:port` of the member whose side is shown. If it stops answering, the next one that answers takes over, unless
   * a merge has brought that one.
   */
  private home = "";
  /** The member that answered first, which is the one that the user has chosen. */
  private chosen: string | undefined;
  /** A member on the other side has answered. */
  private isPartitioned = false;
  private readonly otherSide = new OtherSide();
  /** Called with the followed member's `ip:port` while only its list can settle what others have reported. */
  onListWanted: (address: string) => void = () => undefined;

  constructor(private readonly reporters: Reporters) {}

  /**
   * Whether `reporter` is on the other side. `stateOf` gives the state of a member in its latest answer. In a ring,
   * suspicions last up to a minute, and either side may end them first. So it is enough there that both suspect each other.
   */
  isAcross(
    reporter: string,
    stateOf: (id: MemberId) => MemberState = (id) => this.reporters.stateOf(reporter, id),
    isRing = false,
  ): boolean {
    this.chosen ??= reporter;
    const isVacant = !this.reporters.isAnswering(this.home) || this.isStandInAlone();
    if (isVacant && !this.otherSide.has(reporter)) this.home = reporter;
    if (reporter === this.home) return false;
    const own = this.reporters.memberAt(this.home);
    const other = this.reporters.memberAt(reporter);
    const held = other === undefined ? "unknown" : this.reporters.stateOf(this.home, other);
    const holds = own === undefined ? "unknown" : stateOf(own);
    const isAcross = isGone(held) || isGone(holds) || (isRing && isDown(held) && isDown(holds));
    this.isPartitioned ||= isAcross;
    return isAcross;
  }

  noteMerge(nowMs: number, viewBuilder: ViewBuilder): void {
    this.otherSide.renew(nowMs, viewBuilder, this.reporters.memberAt(this.chosen ?? ""));
  }

  /** Whether a merge has brought `reporter`, and our own side is silent. Its word would make that side look down. */
  isIgnored(reporter: string): boolean {
    return this.followed === undefined && this.otherSide.has(reporter);
  }

  /** `ip:port` of the member whose side is shown, while it answers. */
  get followed(): string | undefined {
    return this.reporters.isAnswering(this.home) ? this.home : undefined;
  }

  /**
   * Whether the followed member has yet to hear of a failure that `reporter` tells of. Its last list has that member as
   * alive, or is from before this incarnation.
   */
  isUnheard(id: MemberId, incarnation: number, reporter: string): boolean {
    const { followed } = this;
    if (followed === undefined || followed === reporter) return false;
    const { states, incarnations } = this.reporters.lastOf(followed);
    return stateOf(states[id]) === "alive" || (incarnations[id] ?? 0) < incarnation;
  }

  wantList(): void {
    if (this.followed !== undefined) this.onListWanted(this.followed);
  }

  /**
   * `reporter` has answered from the other side. The followed member's last list may be from before the cut if it has
   * that one as alive, or a member that is shown as suspect. It may also have died since.
   */
  handleOtherSide(reporter: string, viewBuilder: ViewBuilder): void {
    const other = this.reporters.memberAt(reporter);
    const isInDoubt = (code: number, id: MemberId): boolean =>
      stateOf(code) === "alive" && (id === other || viewBuilder.state(id) === "suspect");
    if (this.reporters.lastOf(this.home).states.some(isInDoubt)) this.wantList();
  }

  /** What the followed member's new list takes back of what the other side has said. */
  *corrections(answer: ListedStates, viewBuilder: ViewBuilder): Generator<[MemberId, MemberReport]> {
    const own = viewBuilder.get("accusations").filter(({ accuser }) => !isGone(answer.state(accuser)));
    const accused = new Set(own.map((accusation) => accusation.accused));

    for (let id = 0; id < viewBuilder.table.count; id += 1) {
      if (answer.state(id) !== "alive" || viewBuilder.state(id) === "alive") continue;
      const listedBefore = this.reporters.stateOf(this.home, id);
      yield [
        id,
        { kind: "ownSide", incarnation: answer.incarnation(id), listedBefore, isAccused: accused.has(id) },
      ];
    }
  }

  /** Whether the member that took over is cut off from all others. Its list would show a healthy pool as failed. */
  private isStandInAlone(): boolean {
    const { reporters, home } = this;
    const own = reporters.memberAt(home);
    if (!this.isPartitioned || home === this.chosen || own === undefined) return false;

    const others = reporters
      .reportersListing(own)
      .filter((each) => each !== home && reporters.isAnswering(each));
    return others.length > 1 && others.every((each) => isGone(reporters.stateOf(each, own)));
  }

  /** A member has answered for a side that is no longer followed. What it reported before may be wrong. */
  noteOtherSide(): void {
    this.isPartitioned = true;
  }

  /** Stops following a suspect that we can't reach either: reports that it failed don't indicate a partition. */
  lose(address: string): void {
    if (address === this.home) this.home = "";
  }

  /** Changes to the side that most reporters are on. For test clusters, where no user has chosen a member to ask. */
  followMajority(): void {
    const own = this.reporters.memberAt(this.home);
    if (!this.isPartitioned || own === undefined) return;

    const all = this.reporters.reportersListing(own).filter((each) => this.reporters.isAnswering(each));
    const across = all.filter((each) => isGone(this.reporters.stateOf(each, own)));
    if (2 * across.length > all.length) this.home = across[0] ?? "";
  }

  /** Whether the pool is partitioned and `reporter` is the member whose side is shown. */
  isHome(reporter: string): boolean {
    return this.isPartitioned && reporter === this.home;
  }
}

/** Limit on open accusations. One packet can carry thousands, and each is compared with all open ones. */
const ACCUSATIONS_MAX = 1_000;

/** Tracks who suspects whom. An accusation ends when the accused member refutes it or is gone. */
export class Accusations {
  constructor(private readonly viewBuilder: ViewBuilder) {}

  /** Adds an accusation by the member called `from`, unless it is open already. */
  add(accused: MemberId, from: string, incarnation: number, nowMs: number): void {
    const accuser = this.viewBuilder.table.find(from);
    const open = this.viewBuilder.get("accusations");
    const isKnown = open.some((each) => each.accused === accused && each.accuser === accuser);
    if (accuser === undefined || isKnown || open.length >= ACCUSATIONS_MAX) return;
    this.viewBuilder.set("accusations", [...open, { accused, accuser, sinceMs: nowMs, incarnation }]);
  }

  /** The name of the first member that was heard to suspect this one. */
  firstAccuser(accused: MemberId): string | undefined {
    const first = this.viewBuilder.get("accusations").find((each) => each.accused === accused);
    return first && this.viewBuilder.table.name(first.accuser);
  }

  /** Ends all accusations of a member that is no longer suspect. */
  drop(accused: MemberId): void {
    const open = this.viewBuilder.get("accusations");
    const left = open.filter((each) => each.accused !== accused);
    if (left.length < open.length) this.viewBuilder.set("accusations", left);
  }
}

/** A shorter absence, ms, proves nothing: a list may lack a new member, and a starting agent knows few. */
const ABSENT_MS = 90_000;
/** A member that is missing just after a pause has gone during it, so a few lists are enough. */
const ABSENT_AFTER_PAUSE_MS = 10_000;
const JUST_AFTER_PAUSE_MS = 30_000;

/**
 * Finds members that disappeared from all lists without being reported as failed or left. Either it happened
 * during a pause in observing, or the pool dropped them within its 30 s. Source: memberlist config.go,
 * GossipToTheDeadTime.
 */
export class Absences {
  private readonly sinceMs = new Map<MemberId, number>();

  /** Records whether any list has the member now. Returns true once it has been absent for long enough. */
  isForgotten(id: MemberId, isNamed: boolean, nowMs: number, pauseEndedMs = -Infinity): boolean {
    const sinceMs = this.sinceMs.get(id) ?? nowMs;
    const limitMs = sinceMs - pauseEndedMs < JUST_AFTER_PAUSE_MS ? ABSENT_AFTER_PAUSE_MS : ABSENT_MS;
    const isForgotten = !isNamed && nowMs - sinceMs >= limitMs;
    if (isNamed || isForgotten) this.sinceMs.delete(id);
    else this.sinceMs.set(id, sinceMs);
    return isForgotten;
  }

  forgetMember(id: MemberId): void {
    this.sinceMs.delete(id);
  }
}
