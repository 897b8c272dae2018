/**
 * The members with their status in Serf: memberlist tells who is alive or dead, and intents tell what a death
 * means.
 *
 *              join intent                  leave intent          memberlist: gone
 *     unknown  buffered                     buffered              –
 *     alive    alive                        leaving               failed
 *     leaving  alive                        leaving               left
 *     failed   failed                       left (forced)         –
 *     left     left                         left                  –
 *
 * A member that memberlist sees join is alive again, whatever its status was. An intent counts only if it is
 * newer than the last one about the member. Source: serf serf.go, handleNodeJoin, handleNodeLeave,
 * handleNodeUpdate, handleNodeLeaveIntent, handleNodeJoinIntent.
 */
import type { Random } from "../../base/random.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import { SharedColumn } from "../swim/column.ts";
import { Identities, type Identity } from "../swim/identities.ts";
import type { Versions } from "../wire/messages.ts";
import type { MemberRecord } from "./internalMessages.ts";
import type { LamportTime } from "./lamport.ts";
import { decodeTags, SERF_STATUSES, type SerfStatus, type Tags } from "./tags.ts";
import type { JoinIntent, LeaveIntent } from "./messages.ts";

/** A member of the table as a value, made on request. */
export interface SerfMember {
  readonly name: string;
  readonly ip: string;
  readonly port: number;
  readonly meta: Uint8Array;
  readonly versions: Versions | undefined;
  readonly status: SerfStatus;
  /** Lamport time of the last intent about it. */
  readonly statusTime: LamportTime;
}

export interface SerfMemberEvent {
  readonly kind: "memberJoined" | "memberLeft" | "memberFailed" | "memberUpdated" | "memberReaped";
  readonly name: string;
  readonly member: SerfMember;
  /** Whether an operator's intent caused this, not the member's own. */
  readonly isForced: boolean;
}

/** The result of an intent. */
export interface IntentOutcome {
  /** Whether the intent is new and must be passed on. */
  readonly isNew: boolean;
  readonly events: readonly SerfMemberEvent[];
}

export interface ReapTimeouts {
  readonly reconnectTimeoutMs: number;
  readonly tombstoneTimeoutMs: number;
  readonly recentIntentTimeoutMs: number;
  /** How long a pruned member keeps its row if it was still there. */
  readonly pruneDelayMs: number;
  /** Lets a member's tags change how long it is remembered. */
  readonly timeoutOverride: ((tags: Tags, timeoutMs: number) => number) | undefined;
}

/** The number of each status in a row; 0 is a name that this table does not know. */
const ALIVE = 1;
const LEAVING = 2;
const LEFT = 3;
const FAILED = 4;

const OLD_INTENT: IntentOutcome = { isNew: false, events: [] };
const NEW_INTENT: IntentOutcome = { isNew: true, events: [] };

/**
 * In columns by name number, like swim's table. A member that swim has removed stays here for a day or more.
 */
export class SerfMembers {
  private status = new SharedColumn();
  private identity = new SharedColumn();
  private statusTime = new SharedColumn();
  private count = 0;
  /** When a member failed or left, by its name number. */
  private failed = new Map<number, Instant>();
  private left = new Map<number, Instant>();
  /** Members that were still there when they were pruned, and when each loses its row. */
  private readonly pruned = new Map<number, Instant>();
  readonly intents = new IntentBuffer();

  constructor(
    private readonly timeouts: ReapTimeouts,
    private readonly identities: Identities = new Identities(),
  ) {}

  get size(): number {
    return this.count;
  }

  find(name: string): SerfMember | undefined {
    const id = this.idOf(name);
    return id < 0 ? undefined : this.member(id);
  }

  *all(): IterableIterator<SerfMember> {
    for (const id of this.ids()) yield this.member(id);
  }

  /** memberlist has a new member, or one that it had given up. */
  joined(node: Identity): SerfMemberEvent {
    const known = this.idOf(node.name);
    if (known < 0) return this.event("memberJoined", this.adopt(node));
    for (const list of [this.failed, this.left, this.pruned]) list.delete(known);
    this.identify(known, node);
    this.status.set(known, ALIVE);
    return this.event("memberJoined", known);
  }

  /** memberlist reports a member as dead. Only a leave intent shows whether it failed or left. */
  gone(now: Instant, name: string): SerfMemberEvent | undefined {
    const id = this.idOf(name);
    if (id < 0 || this.status.get(id) > LEAVING) return undefined;
    const isLeft = this.status.get(id) === LEAVING;
    this.status.set(id, isLeft ? LEFT : FAILED);
    (isLeft ? this.left : this.failed).set(id, now);
    return this.event(isLeft ? "memberLeft" : "memberFailed", id);
  }

  /** memberlist has received new tags, a new address or new versions. */
  updated(node: Identity): SerfMemberEvent | undefined {
    const id = this.idOf(node.name);
    if (id < 0) return undefined;
    this.identify(id, node);
    return this.event("memberUpdated", id);
  }

  /** A member announced that it joined. */
  joinIntent(now: Instant, { node, time }: JoinIntent): IntentOutcome {
    const id = this.idOf(node);
    if (id < 0) return this.intents.upsert(now, node, "join", time) ? NEW_INTENT : OLD_INTENT;
    if (time <= this.statusTime.get(id)) return OLD_INTENT;
    this.statusTime.set(id, time);
    if (this.status.get(id) === LEAVING) this.status.set(id, ALIVE);
    return NEW_INTENT;
  }

  /** Whether a leave intent is newer than the last intent about its member. */
  isNewer({ node, time }: LeaveIntent): boolean {
    const id = this.idOf(node);
    return id >= 0 && time > this.statusTime.get(id);
  }

  /** A member announced that it leaves, or an operator forces it out. */
  leaveIntent(now: Instant, { node, time, prune }: LeaveIntent): IntentOutcome {
    const id = this.idOf(node);
    if (id < 0) return this.intents.upsert(now, node, "leave", time) ? NEW_INTENT : OLD_INTENT;
    if (time <= this.statusTime.get(id)) return OLD_INTENT;
    // Set for every status: otherwise two intents about a member that left would circulate in the pool for
    // ever.
    this.statusTime.set(id, time);
    const events = this.handleLeave(now, id);
    if (prune) events.push(...this.prune(now, id));
    return { isNew: true, events };
  }

  /** Earliest moment at which a pruned member loses its row. */
  get pruneDeadline(): Instant {
    if (this.pruned.size === 0) return NEVER;
    return Math.min(...this.pruned.values());
  }

  /** Erases pruned members whose delay is over. */
  finishPruning(now: Instant): SerfMemberEvent[] {
    return [...this.pruned].flatMap(([id, erasesAt]) => (erasesAt <= now ? [this.erase(id, true)] : []));
  }

  /** Erases members that failed or left too long ago, and old intents. */
  reap(now: Instant): SerfMemberEvent[] {
    const { reconnectTimeoutMs, tombstoneTimeoutMs, recentIntentTimeoutMs } = this.timeouts;
    const old = [
      ...[...this.failed].filter(([id, since]) => this.isOver(id, now - since, reconnectTimeoutMs)),
      ...[...this.left].filter(([id, since]) => this.isOver(id, now - since, tombstoneTimeoutMs)),
    ];
    this.intents.reap(now, recentIntentTimeoutMs);
    return old.map(([id]) => this.erase(id, false));
  }

  /**
   * A failed member to try again, or none. Each member picks one only with probability failed / (members −
   * failed − left), so that the whole pool together tries each about once an interval. Source: serf serf.go,
   * reconnect.
   */
  pickToReconnect(random: Random): SerfMember | undefined {
    const failed = [...this.failed.keys()];
    const others = Math.max(1, this.count - this.failed.size - this.left.size);
    if (failed.length === 0 || random.float() > failed.length / others) return undefined;
    const picked = failed[random.below(failed.length)];
    return picked === undefined ? undefined : this.member(picked);
  }

  /** Times of the last intents, for a push/pull. */
  statusTimes(): ReadonlyMap<string, LamportTime> {
    const times = new Map<string, LamportTime>();
    for (const id of this.ids()) times.set(this.identities.name(id), this.statusTime.get(id));
    return times;
  }

  /** Names of the members that left, for a push/pull. */
  leftNames(): string[] {
    return Array.from(this.left.keys(), (id) => this.identities.name(id));
  }

  /** Whether another table that shares our identities has the same members in the same statuses. */
  agreesWith({ status }: SerfMembers): boolean {
    return this.status.isSame(status);
  }

  /**
   * Replaces the content by a copy of another table that shares our identities; for simulations that start
   * converged. Swim's table must be copied first, because it keeps the identities alive.
   */
  copyFrom(other: SerfMembers): void {
    for (const id of [...this.ids()]) this.erase(id, false);
    this.status = other.status.copy();
    this.identity = other.identity.copy();
    this.statusTime = other.statusTime.copy();
    this.failed = new Map(other.failed);
    this.left = new Map(other.left);
    this.count = other.count;
  }

  /** The number of a name that this table knows, -1 if it doesn't. */
  private idOf(name: string): number {
    const id = this.identities.nameId(name);
    return id >= 0 && this.status.get(id) > 0 ? id : -1;
  }

  private *ids(): IterableIterator<number> {
    for (let id = 0, end = this.status.end; id < end; id += 1) if (this.status.get(id) > 0) yield id;
  }

  private member(id: number): SerfMember {
    const { name, address, meta, versions } = this.identities.identity(this.identity.get(id));
    return {
      name,
      ip: address.ip,
      port: address.port,
      meta,
      versions,
      status: SERF_STATUSES[this.status.get(id)] ?? "none",
      statusTime: this.statusTime.get(id),
    };
  }

  private adopt(node: Identity): number {
    const id = this.identities.useName(node.name);
    const intent = this.intents.find(node.name);
    this.identity.set(id, this.identities.useIdentity(id, node));
    this.status.set(id, intent?.kind === "leave" ? LEAVING : ALIVE);
    this.statusTime.set(id, intent?.time ?? 0);
    this.count += 1;
    return id;
  }

  private identify(id: number, node: Identity): void {
    const old = this.identity.get(id);
    this.identity.set(id, this.identities.useIdentity(id, node));
    this.identities.releaseIdentity(id, old);
  }

  private handleLeave(now: Instant, id: number): SerfMemberEvent[] {
    if (this.status.get(id) === ALIVE) this.status.set(id, LEAVING);
    if (this.status.get(id) !== FAILED) return [];
    this.status.set(id, LEFT);
    this.left.set(id, this.failed.get(id) ?? now);
    this.failed.delete(id);
    return [this.event("memberLeft", id, true)];
  }

  /**
   * Differs from serf, where an agent holds its member lock and sleeps while a pruned member is leaving. Here
   * only the row waits, for the same time.
   */
  private prune(now: Instant, id: number): SerfMemberEvent[] {
    if (this.status.get(id) !== LEAVING) return [this.erase(id, true)];
    this.pruned.set(id, now + this.timeouts.pruneDelayMs);
    return [];
  }

  private isOver(id: number, goneMs: number, timeoutMs: number): boolean {
    const { timeoutOverride } = this.timeouts;
    const tags = timeoutOverride === undefined ? undefined : decodeTags(this.member(id).meta);
    const allowedMs = tags?.ok === true ? timeoutOverride?.(tags.value, timeoutMs) : undefined;
    return goneMs > (allowedMs ?? timeoutMs);
  }

  private erase(id: number, isForced: boolean): SerfMemberEvent {
    const erased = this.event("memberReaped", id, isForced);
    for (const list of [this.failed, this.left, this.pruned]) list.delete(id);
    this.identities.releaseIdentity(id, this.identity.get(id));
    this.status.set(id, 0);
    this.count -= 1;
    this.identities.releaseName(id);
    return erased;
  }

  private event(kind: SerfMemberEvent["kind"], id: number, isForced = false): SerfMemberEvent {
    const member = this.member(id);
    return { kind, name: member.name, member, isForced };
  }
}

/** A member in the form in which we send it to others. */
export function memberRecord({ name, ip, port, meta, status, versions }: SerfMember): MemberRecord {
  const tags = decodeTags(meta);
  return {
    name,
    ip,
    port,
    status,
    tags: tags.ok ? tags.value : [],
    versions: versions ?? [0, 0, 0, 0, 0, 0],
  };
}

export interface RecentIntent {
  readonly kind: "join" | "leave";
  readonly time: LamportTime;
  readonly receivedAt: Instant;
}

/**
 * The most names that are kept; beyond this, the oldest is dropped. Differs from serf, which keeps all that
 * the network sends within five minutes, although anybody can send names.
 */
export const RECENT_INTENTS_MAX = 8_192;

/**
 * Intents about members that we don't know yet. Serf's and memberlist's gossip travel separately, so we may
 * hear that a member leaves before we hear that it exists. Only the newest intent about a name is kept.
 * Source: serf serf.go, upsertIntent, recentIntent, reapIntents.
 */
export class IntentBuffer {
  private readonly intents = new Map<string, RecentIntent>();

  get size(): number {
    return this.intents.size;
  }

  /**
   * Keeps an intent if it is newer than the one we have. Returns whether it was, and so whether to pass it
   * on.
   */
  upsert(now: Instant, node: string, kind: RecentIntent["kind"], time: LamportTime): boolean {
    const held = this.intents.get(node);
    if (held !== undefined && time <= held.time) return false;
    // Deleting first keeps the map in order of arrival, so that the first entry is the oldest.
    this.intents.delete(node);
    this.intents.set(node, { kind, time, receivedAt: now });
    if (this.intents.size > RECENT_INTENTS_MAX) this.intents.delete(this.intents.keys().next().value ?? node);
    return true;
  }

  /** The newest intent about a name. */
  find(node: string): RecentIntent | undefined {
    return this.intents.get(node);
  }

  /** Forgets intents that were received more than `timeoutMs` ago. */
  reap(now: Instant, timeoutMs: number): void {
    for (const [node, { receivedAt }] of this.intents) {
      if (now - receivedAt <= timeoutMs) return;
      this.intents.delete(node);
    }
  }
}
