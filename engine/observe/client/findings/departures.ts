/**
 * Remembers which members were seen to leave gracefully. The state "left" doesn't show that, because Autopilot also
 * gives it to a server that has crashed.
 *
 *     alive, leaving for a moment, left      graceful
 *     alive, suspect or failed, left         crashed
 *     alive, leaving for 30 s, left          crashed: Autopilot removed it before the WAN pool missed it
 */
import { takesPart } from "../../../view/members/memberStates.ts";
import { RESTART_MS } from "../../../view/members/namedPeers.ts";
import type { Departure } from "../../../view/pool/census.ts";
import type { PoolEvent } from "../../../view/pool/event.ts";
import type { MemberState } from "../../../view/pool/poolView.ts";
import type { Contact } from "../connection/contact.ts";
import { LEAVE_MS_MAX } from "../members/belief.ts";

export class Departures {
  /** The `leftGracefully` of an API's latest reading. If it is set, no other member counts. */
  private confirmed: readonly string[] | undefined;
  /** The members that had left before the first reading, which showed a sign of a graceful leave. */
  readonly earlier = new Set<string>();
  /** How the members that are gone went, where we saw it. Unlike `recent`, it takes a leave without proof. */
  readonly seen = new Map<string, Departure>();
  private readonly leavingSinceMs = new Map<string, number>();
  private readonly leftAtMs = new Map<string, number>();

  constructor(private readonly contact: Contact) {}

  /** Takes an API's `leftGracefully`, before the member list of the same reading. */
  confirm(names: readonly string[] | undefined, isFirstReading: boolean): void {
    this.confirmed = names;
    if (isFirstReading) for (const name of names ?? []) this.earlier.add(name);
  }

  /** Takes that memberlist has the member as left. Only the member itself can cause that, and no force-leave. */
  recordOwnLeave(atMs: number, member: string, before: MemberState): void {
    if (before === "unknown") this.earlier.add(member);
    else if (takesPart(before)) this.leftAtMs.set(member, atMs);
  }

  /** Takes a change of a member that was in the state `before`. */
  record({ atMs, kind, member, by }: PoolEvent, before: MemberState): void {
    const leavingMs = atMs - (this.leavingSinceMs.get(member) ?? -Infinity);
    this.leavingSinceMs.delete(member);
    this.leftAtMs.delete(member);
    this.earlier.delete(member);

    if (kind === "memberJoined") this.seen.delete(member);
    if (kind === "memberFailed" && takesPart(before))
      this.seen.set(member, { name: member, atMs, hasFailed: true });

    const isWatchedClosely = by === member || this.contact.isFrequent;
    const beginsToLeave = kind === "memberLeaving" && before === "alive";
    if (beginsToLeave && (isWatchedClosely || this.confirmed !== undefined))
      this.leavingSinceMs.set(member, atMs);
    if (kind !== "memberLeft" || !this.contact.hasLastedSince(atMs)) return;

    if (takesPart(before)) this.seen.set(member, { name: member, atMs, hasFailed: before === "suspect" });
    const wasRunning = before === "alive" || leavingMs <= LEAVE_MS_MAX;
    const wouldSeeCrash = this.confirmed?.includes(member) ?? isWatchedClosely;
    if (wasRunning && wouldSeeCrash) this.leftAtMs.set(member, atMs);
  }

  /** The members that left gracefully, and so recently that they may be restarting. */
  recent(nowMs: number): Set<string> {
    for (const [member, atMs] of this.leftAtMs)
      if (nowMs - atMs >= RESTART_MS.announced) this.leftAtMs.delete(member);
    return new Set(this.leftAtMs.keys());
  }
}
