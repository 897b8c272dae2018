/**
 * How a report changes what an observer believes about one member. Reports arrive late, repeated and out of order,
 * and some are missed altogether.
 */
import { unreachable } from "../../../base/assert.ts";
import { msg, term } from "../../../base/message.ts";
import type { Dead, Suspect } from "../../../protocol/wire/messages.ts";
import type { PoolEvent } from "../../../view/pool/event.ts";
import { isActive, isGone } from "../../../view/members/memberStates.ts";
import type { MemberState } from "../../../view/pool/poolView.ts";

export interface Belief {
  readonly state: MemberState;
  /** 0 if no report has had one. */
  readonly incarnation: number;
}

export interface HeldBelief extends Belief {
  /** How long the member has been in this state. */
  readonly forMs: number;
}

export type MemberReport =
  | Suspect
  | Dead
  | AliveReport
  /** Serf's leave intent: the member is leaving, or was force-left. */
  | { readonly kind: "leave"; readonly prune: boolean }
  | RowReport
  /** A name in a push/pull that only Serf remembers; memberlist has dropped its row. */
  | { readonly kind: "remembered"; readonly state: "failed" | "left" }
  | OwnSideReport
  /** No reporter lists the member. */
  | { readonly kind: "absent"; readonly isForLong: boolean }
  /** The member's state in an agent's API. */
  | { readonly kind: "api"; readonly state: MemberState };

interface AliveReport {
  readonly kind: "alive";
  readonly incarnation: number;
  readonly identity: Identity;
}

/** A row of a push/pull. */
interface RowReport extends Belief {
  readonly kind: "row";
  readonly identity: Identity;
  /** The member's state in this reporter's previous list. */
  readonly listedBefore: MemberState;
  /** Whether any reporter's previous list has the member. */
  readonly isMentioned: boolean;
  /** Whether the previous list of any reporter that answers has it as suspect. */
  readonly isSuspected: boolean;
}

/** In a partitioned pool, the side that is shown lists the member as alive. */
interface OwnSideReport {
  readonly kind: "ownSide";
  readonly incarnation: number;
  readonly listedBefore: MemberState;
  /** Whether a member of this side suspects it. */
  readonly isAccused: boolean;
}

/** How a report's address and tags compare with those in the view. */
interface Identity {
  readonly isUpdated: boolean;
  /** Whether the tags are also encoded in the same order. */
  readonly isSameBytes: boolean;
  readonly tagCount: number;
}

export interface BeliefEvent extends Pick<PoolEvent, "kind" | "detail"> {
  readonly accuser?: string;
}

export interface Change {
  readonly belief: Belief;
  readonly event: BeliefEvent | undefined;
}

/** The longest that a member takes to leave, ms: Consul's two broadcasts of 5 s each, and 3 s to spread them. */
export const LEAVE_MS_MAX = 13_000;
/** For this long, ms, a pool remembers a failed member. Source: memberlist config.go, GossipToTheDeadTime. */
const DEAD_KEPT_MS = 30_000;
/** Gossip reaches all members within this time, ms. */
const SPREAD_MS = 2_000;
/** Go iterates maps up to this size in one of a few orders, and larger maps in any order. */
const FEW_TAGS = 8;

/**
 * The belief after a report, with its event. Old news gives no change, and a report that reveals a missed change gives
 * two: `suspect 4` after `suspect 3` is a refutation and a new suspicion.
 */
export function transition(held: HeldBelief, report: MemberReport): Change[] {
  switch (report.kind) {
    case "suspect":
      return afterSuspect(held, report);
    case "dead":
      return afterDead(held, report);
    case "alive":
      return afterAlive(held, report);
    case "leave":
      return afterLeave(held, report.prune);
    case "row":
      return afterRow(held, report);
    case "remembered":
      return afterRemembered(held, report.state);
    case "ownSide":
      return afterOwnSide(held, report);
    case "absent":
      return afterAbsent(held, report.isForLong);
    case "api":
      // An API has no incarnations, and needs none: each reading is newer than the last.
      return report.state === held.state ? [] : moveTo(held, { state: report.state, incarnation: 0 });
    default:
      return unreachable(report);
  }
}

function afterSuspect(held: Belief, { incarnation, from: accuser }: Suspect): Change[] {
  // The member has refuted this suspicion already.
  if (incarnation < held.incarnation) return [];

  // Agents don't suspect a member that is gone, either. Source: memberlist state.go, suspectNode.
  if (isGone(held.state)) return [];

  const suspect: Belief = { state: "suspect", incarnation };
  if (held.state !== "suspect") return moveTo(held, suspect, { accuser });

  // A further accuser only confirms the suspicion that is running.
  if (!hasRisen(held, incarnation)) return [];

  const alive: Belief = { state: "alive", incarnation };
  return [...moveTo(held, alive), ...moveTo(alive, suspect, { accuser })];
}

function afterDead(held: Belief, { incarnation, node, from }: Dead): Change[] {
  // memberlist has no message for leaving: the member declares itself dead.
  if (from === node) return moveIfNewer(held, { state: "left", incarnation });

  return moveIfNewer(held, { state: "failed", incarnation }, { accuser: from });
}

function afterAlive(held: Belief, { incarnation, identity }: AliveReport): Change[] {
  const rise = riseOf(held, incarnation, identity);
  return rise === undefined ? moveIfNewer(held, { state: "alive", incarnation }) : [rise];
}

function afterLeave(held: Belief, prune: boolean): Change[] {
  const { state, incarnation } = held;

  // A member that is gone announces nothing, so another one has sent this for it.
  if (isGone(state))
    return moveTo(held, { state: prune ? "reaped" : "left", incarnation }, { detail: "forced" });

  // An intent doesn't end a suspicion.
  return state === "alive" ? moveTo(held, { state: "leaving", incarnation }) : [];
}

function afterRow(held: HeldBelief, row: RowReport): Change[] {
  const listed: Belief = { state: row.state, incarnation: row.incarnation };

  // Only the member raises its incarnation, so it was alive in between, whatever it is now.
  const rise = riseOf(held, row.incarnation, row.identity);
  if (rise !== undefined) return [rise, ...moveIfNewer(rise.belief, listed)];

  return row.state === "alive" && isBack(held, row) ? moveTo(held, listed) : moveIfNewer(held, listed);
}

/** Whether a row that says "alive" counts even without a higher incarnation. */
function isBack(
  { state, forMs }: HeldBelief,
  { listedBefore, isMentioned, isSuspected }: RowReport,
): boolean {
  // Refuting a leave intent takes no new incarnation, so only time shows it. Source: serf.go, handleNodeLeaveIntent.
  if (state === "leaving") return forMs > LEAVE_MS_MAX;
  // We missed its failure. A pool that has forgotten a member takes it back with its old incarnation.
  if (state === "suspect") return !isSuspected && forMs > 2 * DEAD_KEPT_MS;
  if (!isGone(state)) return false;

  // A restarted member begins at incarnation 1, and stays there if the pool has forgotten it.
  if (state === "reaped") return !isMentioned || listedBefore !== "alive";

  // This reporter has seen it go, so its list isn't just behind.
  if (isGone(listedBefore)) return true;

  // Any other may not have heard yet. While the pool remembers the member, a return takes a new incarnation.
  return listedBefore !== "alive" && forMs >= DEAD_KEPT_MS;
}

function afterRemembered(held: HeldBelief, state: MemberState): Change[] {
  // A bare name has no incarnation to compare, but it is at least `DEAD_KEPT_MS` old: the member has come back since.
  if (isActive(held.state) && held.forMs < DEAD_KEPT_MS) return [];

  return moveIfNewer(held, { state, incarnation: held.incarnation });
}

/** Takes back what the other side reported before the partition was noticed. */
function afterOwnSide({ state, incarnation, forMs }: HeldBelief, report: OwnSideReport): Change[] {
  const isFromOtherSide =
    state === "failed" || state === "left" || (state === "suspect" && !report.isAccused);
  if (!isFromOtherSide) return [];

  // This side's list may just be behind.
  if (forMs < (state === "left" ? LEAVE_MS_MAX : SPREAD_MS)) return [];

  // A real refutation or return is left to the member's row. A restart doesn't always raise the incarnation.
  if (report.incarnation > incarnation || isGone(report.listedBefore)) return [];

  const detail = msg`only the other side of a partition reported it as ${term(state)}`;
  return [{ belief: { state: "alive", incarnation }, event: { kind: "memberCorrected", detail } }];
}

function afterAbsent(held: Belief, isForLong: boolean): Change[] {
  const reaped: Belief = { state: "reaped", incarnation: held.incarnation };
  if (isForLong) return moveTo(held, reaped, { detail: msg`no member that was asked lists it anymore` });

  // A member that isn't known to be gone may only be too new for the lists.
  return isGone(held.state) ? moveTo(held, reaped) : [];
}

function hasRisen(held: Belief, incarnation: number): boolean {
  return held.incarnation > 0 && incarnation > held.incarnation;
}

/** The change that a higher incarnation reveals, unless a return or a new address or tag accounts for it. */
function riseOf(held: Belief, incarnation: number, identity: Identity): Change | undefined {
  if (!hasRisen(held, incarnation) || !isActive(held.state) || identity.isUpdated) return undefined;

  const belief: Belief = { state: "alive", incarnation };
  if (held.state === "suspect") return { belief, event: eventFor(held.state, belief.state) };

  // A refutation reuses the encoded tags; a restart or a reload encodes them again, in Go's random order. So with many
  // tags, as in Consul and Nomad, identical bytes prove a refutation. Source: memberlist state.go, refute; serf.go, encodeTags.
  const rise = msg`its incarnation rose from ${held.incarnation} to ${incarnation}`;
  const event: BeliefEvent =
    identity.isSameBytes && identity.tagCount > FEW_TAGS
      ? { kind: "memberRefuted", detail: msg`it was suspected between two readings: ${rise}` }
      : { kind: "memberUpdated", detail: msg`${rise}, after a suspicion, a restart, or a reload` };
  return { belief, event };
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

/**
 * Of two beliefs, the one with the higher incarnation is newer; at the same incarnation, the one with the worse state.
 * Source: SWIM §4.2; memberlist state.go, aliveNode, suspectNode, deadNode.
 */
export function supersedes(received: Belief, held: Belief): boolean {
  if (held.state === "unknown") return true;
  if (received.incarnation !== held.incarnation) return received.incarnation > held.incarnation;
  return RANK[received.state] > RANK[held.state];
}

function moveIfNewer(held: Belief, belief: Belief, cause?: Partial<BeliefEvent>): Change[] {
  return supersedes(belief, held) ? moveTo(held, belief, cause) : [];
}

function moveTo(held: Belief, belief: Belief, cause?: Partial<BeliefEvent>): Change[] {
  // A failed member must have come back before it can be suspected again.
  if (held.state === "failed" && belief.state === "suspect") {
    const alive: Belief = { ...belief, state: "alive" };
    return [...moveTo(held, alive), ...moveTo(alive, belief, cause)];
  }

  const event = eventFor(held.state, belief.state);
  return [{ belief, event: event && Object.assign(event, cause) }];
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

function eventFor(held: MemberState, state: MemberState): BeliefEvent | undefined {
  if (held === state) return undefined;

  // Pools remember members long after they are gone, so this didn't happen just now.
  const isUnknown = held === "unknown" || held === "reaped";
  if (isUnknown && (state === "left" || state === "reaped")) return undefined;
  if (isUnknown && state === "failed")
    return { kind: "memberFailed", detail: msg`had failed before it first appeared` };

  if (held === "failed" && state === "alive")
    return { kind: "memberJoined", detail: msg`back after a failure` };
  const isRefuted = held === "suspect" && state === "alive";
  return { kind: isRefuted ? "memberRefuted" : EVENT_OF_STATE[state], detail: "" };
}
