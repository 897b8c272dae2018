/**
 * The rules for a member's state in the view: which report is newer, which side of a partition is shown, who
 * accuses a member, and when a member has disappeared.
 */
import { msg } from "../../base/message.ts";
import type { PoolEvent } from "../../view/event.ts";
import { isActive, isGone } from "../../view/memberStates.ts";
import type { MemberId, MemberState } from "../../view/view.ts";
import type { ViewBuilder } from "./viewBuilder.ts";
import type { Reporters } from "./reporters.ts";

// A report about a member. Of two reports, the one with the higher incarnation is newer; at the same
// incarnation, the one with the worse state. Source: SWIM §4.2; memberlist state.go, aliveNode, suspectNode,
// deadNode.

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

/** Whether `received` replaces `held`. Gossip may arrive late, repeated and out of order. */
export function supersedes(received: Rumor, held: Rumor): boolean {
  if (held.state === "unknown") return true;
  if (received.incarnation !== held.incarnation) return received.incarnation > held.incarnation;
  return RANK[received.state] > RANK[held.state];
}

/**
 * The longest that a member takes to leave, ms: Consul's two broadcasts of 5 s each, and 3 s to spread them.
 */
const LEAVE_MS_MAX = 13_000;

/**
 * Whether a member has refuted a leave intent. Refuting one takes no new incarnation, so only the elapsed
 * time shows it. Source: serf.go, handleNodeLeaveIntent.
 */
export function isStaying(received: MemberState, held: MemberState, heldMs: number): boolean {
  return held === "leaving" && received === "alive" && heldMs > LEAVE_MS_MAX;
}

/** For this long, ms, a pool remembers a failed member. Source: memberlist config.go, GossipToTheDeadTime. */
const DEAD_KEPT_MS = 30_000;

/**
 * Whether a list that shows a member as alive may just not have heard yet that it failed or left. As long as the pool
 * remembers a member as gone, that member needs a new incarnation to come back.
 */
export function mayBeUnaware(listedBefore: MemberState, held: MemberState, heldMs: number): boolean {
  return (held === "failed" || held === "left") && heldMs < DEAD_KEPT_MS && !isGone(listedBefore);
}

/**
 * Whether a list that has only a member's name speaks of an earlier failure or leave. Such an entry has no incarnation to
 * compare, but it is at least `DEAD_KEPT_MS` old.
 */
export function predatesReturn(held: MemberState, heldMs: number): boolean {
  return isActive(held) && heldMs < DEAD_KEPT_MS;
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
 * The event for a member's change of state. Undefined for a member that had left before it was first seen:
 * pools remember such members for a long time.
 */
export function eventForChange(
  held: MemberState,
  state: MemberState,
): Pick<PoolEvent, "kind" | "detail"> | undefined {
  const isUnknown = held === "unknown" || held === "reaped";
  if (isUnknown && (state === "left" || state === "reaped")) return undefined;
  if (isUnknown && state === "failed")
    return { kind: "memberFailed", detail: msg`had failed before it first appeared` };
  if (held === "failed" && state === "alive")
    return { kind: "memberJoined", detail: msg`back after a failure` };
  const isRefuted = held === "suspect" && state === "alive";
  return { kind: isRefuted ? "memberRefuted" : EVENT_OF_STATE[state], detail: "" };
}

/** Go iterates maps up to this size in one of a few orders, and larger maps in any order. */
const FEW_TAGS = 8;

/**
 * The event for an alive member whose incarnation has risen, with the same address and tags. It has refuted a
 * suspicion, restarted, or set its tags again. A refutation reuses the encoded tags; the other two encode them again,
 * in Go's random order. So with many tags, as in Consul and Nomad, identical bytes prove a refutation. Source:
 * memberlist state.go, refute; serf.go, encodeTags.
 */
export function eventForRise(
  from: number,
  to: number,
  tags: { readonly count: number; readonly isSameBytes: boolean },
): Pick<PoolEvent, "kind" | "detail"> {
  const rise = msg`its incarnation rose from ${from} to ${to}`;
  return tags.isSameBytes && tags.count > FEW_TAGS
    ? { kind: "memberRefuted", detail: msg`it was suspected between two readings: ${rise}` }
    : { kind: "memberUpdated", detail: msg`${rise}, after a suspicion, a restart, or a reload` };
}

/** Gossip reaches all members within this time, ms. Until then, a list may just be behind. */
export const SPREAD_MS = 2_000;

/**
 * Chooses which side of a partitioned pool is shown. A guest may reach both sides, each of which reports the
 * other as failed, and one table can't hold both opinions. The table follows the side that answered first;
 * answers from the other side are kept only with their reporters.
 */
export class PartitionSide {
  /**
   * `ip:port` of the member whose side is shown. If it stops answering, the next one that answers takes over.
   */
  private home = "";
  /** A member on the other side has answered. */
  private isPartitioned = false;

  constructor(private readonly reporters: Reporters) {}

  /** Whether `reporter` is on the other side. `stateOf` gives the state of a member in its latest answer. */
  isAcross(
    reporter: string,
    stateOf: (id: MemberId) => MemberState = (id) => this.reporters.stateOf(reporter, id),
  ): boolean {
    if (!this.reporters.isAnswering(this.home)) this.home = reporter;
    if (reporter === this.home) return false;
    const own = this.reporters.memberAt(this.home);
    const other = this.reporters.memberAt(reporter);
    const isHeldGone = other !== undefined && isGone(this.reporters.stateOf(this.home, other));
    const isAcross = isHeldGone || (own !== undefined && isGone(stateOf(own)));
    this.isPartitioned ||= isAcross;
    return isAcross;
  }

  /** Stops following a suspect that we can't reach either: reports that it failed don't indicate a partition. */
  lose(address: string): void {
    if (address === this.home) this.home = "";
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

  /** Ends all accusations of a member that is no longer suspect. */
  drop(accused: MemberId): void {
    const open = this.viewBuilder.get("accusations");
    const left = open.filter((each) => each.accused !== accused);
    if (left.length < open.length) this.viewBuilder.set("accusations", left);
  }
}

/** A shorter absence, ms, proves nothing: a list may lack a new member, and a starting agent knows few. */
const ABSENT_MS = 90_000;

/**
 * Finds members that disappeared from all lists without being reported as failed or left. Either it happened
 * during a pause in observing, or the pool dropped them within its 30 s. Source: memberlist config.go,
 * GossipToTheDeadTime.
 */
export class Absences {
  private readonly sinceMs = new Map<MemberId, number>();

  /** Records whether any list has the member now. Returns true once it has been absent for `ABSENT_MS`. */
  isForgotten(id: MemberId, isNamed: boolean, nowMs: number): boolean {
    const sinceMs = this.sinceMs.get(id) ?? nowMs;
    const isForgotten = !isNamed && nowMs - sinceMs >= ABSENT_MS;
    if (isNamed || isForgotten) this.sinceMs.delete(id);
    else this.sinceMs.set(id, sinceMs);
    return isForgotten;
  }
}
