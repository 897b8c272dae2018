/** What the observer believes about a member: which statement is newer, who accuses it, and when it is gone. */
import { msg } from "../../base/message.ts";
import type { PoolEvent } from "../../view/event.ts";
import type { MemberId, MemberState } from "../../view/view.ts";
import type { ViewBuilder } from "./viewBuilder.ts";
import type { Reporters } from "./reporters.ts";

// Decides which of two statements about a member is newer, as every member does: the one with the higher incarnation or,
// if these are equal, with the worse state. Source: SWIM §4.2; memberlist state.go, aliveNode, suspectNode, deadNode.

export interface Rumor {
  readonly state: MemberState;
  readonly incarnation: number;
}

const RANK: Readonly<Record<MemberState, number>> = {
  unknown: 0,
  alive: 1,
  leaving: 2,
  suspect: 3,
  failed: 4,
  left: 5,
  reaped: 6,
};

/** Whether `heard` replaces `held`. Gossip may come late and out of order; a repeat is never news. */
export function supersedes(heard: Rumor, held: Rumor): boolean {
  if (held.state === "unknown") return true;
  if (heard.incarnation !== held.incarnation) return heard.incarnation > held.incarnation;
  return RANK[heard.state] > RANK[held.state];
}

/** Longest that a member takes to leave, ms: Consul's two broadcasts of 5 s each, and 3 s for them to spread. */
const LEAVE_MS_MAX = 13_000;

/**
 * Whether a member refuted the claim that it is leaving. That needs no new incarnation, so we can only tell by the time.
 * Source: serf.go, handleNodeLeaveIntent.
 */
export function isStaying(heard: MemberState, held: MemberState, heldMs: number): boolean {
  return held === "leaving" && heard === "alive" && heldMs > LEAVE_MS_MAX;
}

/** Whether a member in this state is gone, until it joins again. */
export function isGone(state: MemberState): boolean {
  return state === "failed" || state === "left" || state === "reaped";
}

const EVENT_OF_STATE: Readonly<Record<MemberState, PoolEvent["kind"]>> = {
  unknown: "memberUpdated",
  alive: "memberJoined",
  suspect: "memberSuspected",
  failed: "memberFailed",
  leaving: "memberLeaving",
  left: "memberLeft",
  reaped: "memberReaped",
};

/**
 * Chooses the event that reports a member's change of state.
 * Undefined if the member was gone before we heard of it: pools remember members that left long ago.
 */
export function changeNews(
  held: MemberState,
  state: MemberState,
): Pick<PoolEvent, "kind" | "detail"> | undefined {
  const isUnheardOf = held === "unknown" || held === "reaped";
  if (isUnheardOf && (state === "left" || state === "reaped")) return undefined;
  if (isUnheardOf && state === "failed")
    return { kind: "memberFailed", detail: msg`had failed before it first appeared` };
  const isRefuted = held === "suspect" && state === "alive";
  return { kind: isRefuted ? "memberRefuted" : EVENT_OF_STATE[state], detail: "" };
}

/**
 * A guest may still reach both sides of a cut pool. Each side then believes that the other one is dead, and one table
 * cannot show both. So we show the side of the member that answered first. What the other side says is kept only as the
 * view of its vantages.
 */
export class CutOff {
  /** `ip:port` of the member whose side is shown. When it stops answering, the next member that answers replaces it. */
  private home = "";
  /** A member on the other side has answered. */
  private isCut = false;

  constructor(private readonly reporters: Reporters) {}

  /** Whether the member at `vantage` is on the other side. `stateOf` gives what it says of a member now, or said last. */
  isAcross(
    reporter: string,
    stateOf: (id: MemberId) => MemberState = (id) => this.reporters.said(reporter, id),
  ): boolean {
    if (!this.reporters.isAnswering(this.home)) this.home = reporter;
    if (reporter === this.home) return false;
    const [own, other] = [this.reporters.memberAt(this.home), this.reporters.memberAt(reporter)];
    const isHeldGone = other !== undefined && isGone(this.reporters.said(this.home, other));
    const isAcross = isHeldGone || (own !== undefined && isGone(stateOf(own)));
    this.isCut ||= isAcross;
    return isAcross;
  }

  /** Whether there is a cut and `vantage` is the member whose side is shown. */
  isHome(reporter: string): boolean {
    return this.isCut && reporter === this.home;
  }
}

/** Most open accusations. One packet can bring thousands, and each is compared with all open ones. */
const ACCUSATIONS_MAX = 1_000;

/** Open accusations: one member says that another one does not answer. They end when that member refutes or is gone. */
export class Accusations {
  constructor(private readonly ledger: ViewBuilder) {}

  /** Adds an accusation by the member called `from`, unless it is open already. */
  add(accused: MemberId, from: string, incarnation: number, nowMs: number): void {
    const accuser = this.ledger.table.find(from);
    const open = this.ledger.get("accusations");
    const isKnown = open.some((each) => each.accused === accused && each.accuser === accuser);
    if (accuser === undefined || isKnown || open.length >= ACCUSATIONS_MAX) return;
    this.ledger.set("accusations", [...open, { accused, accuser, sinceMs: nowMs, incarnation }]);
  }

  /** Ends all accusations of a member that is no longer suspect. */
  drop(accused: MemberId): void {
    const open = this.ledger.get("accusations");
    const left = open.filter((each) => each.accused !== accused);
    if (left.length < open.length) this.ledger.set("accusations", left);
  }
}

/** A shorter absence, ms, proves nothing: lists may lack a new member, and an agent that has just started lists few. */
const ABSENT_MS = 90_000;

/**
 * Finds members that disappeared from all lists, though we never heard that they failed or left. It happened while nobody
 * watched, or the pool forgets its dead within half a minute. Source: memberlist config.go, GossipToTheDeadTime.
 */
export class Absences {
  private readonly sinceMs = new Map<MemberId, number>();

  /** Notes whether any list names the member now. True once it has been absent for long. */
  isForgotten(id: MemberId, isNamed: boolean, nowMs: number): boolean {
    const sinceMs = this.sinceMs.get(id) ?? nowMs;
    const isForgotten = !isNamed && nowMs - sinceMs >= ABSENT_MS;
    if (isNamed || isForgotten) this.sinceMs.delete(id);
    else this.sinceMs.set(id, sinceMs);
    return isForgotten;
  }
}
