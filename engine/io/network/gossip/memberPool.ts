/**
 * Observes a live pool from inside: Lanekeeper joins as a real Serf member, tagged `role=observer`. `attachMember`
 * creates this pool after the user has agreed.
 *
 * It extends `GuestPool`, so the guest, which reads other members' lists from outside, keeps running. Our member's own
 * member table goes into the view as one more such list. The member also contributes suspicions and user events.
 *
 * Our member must never help two pools to merge. If, say, members of ams appear in the pool of fra, it withdraws (stops
 * forwarding gossip, and leaves), and only the guest goes on.
 */
import { setTimeout as pause } from "node:timers/promises";
import { formatAddress, type Address } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { msg, type Message } from "../../../base/message.ts";
import { MemberContact, TICK_MS } from "../../../observe/client/connection/memberContact.ts";
import type { GuestEvent } from "../../../observe/client/guest/guest.ts";
import { ownTable } from "../../../observe/client/members/ownTable.ts";
import { laneGuard } from "../../../protocol/products/mergeGuards.ts";
import { reconnectTimeoutMs } from "../../../protocol/products/reconnectTimeout.ts";
import { OBSERVER_TAGS } from "../../../protocol/products/tags.ts";
import { laneOf, type JoinIdentity } from "../../../observe/client/connection/admission.ts";
import { buildVitals } from "../../../observe/client/poolSource.ts";
import { consulLan, serfAgent } from "../../../protocol/serf/config.ts";
import type { SerfEvent } from "../../../protocol/serf/events.ts";
import type { UserEvent } from "../../../protocol/serf/messages.ts";
import { lan } from "../../../protocol/swim/config.ts";
import type { SwimEvent } from "../../../protocol/swim/events.ts";
import type { PoolEvent } from "../../../view/pool/event.ts";
import type { OwnTraffic, PoolProblem, PoolView } from "../../../view/pool/poolView.ts";
import type { Vitals } from "../../../view/pool/vitals.ts";
import { wallMs } from "../../clock.ts";
import { GuestPool, type GuestPoolOptions } from "./guestPool.ts";
import { LiveMember } from "./liveMember.ts";

export interface MemberPoolOptions extends GuestPoolOptions {
  readonly identity: JoinIdentity;
  /** What a guest saw before joining. Together with the confirmed ranges, it defines who belongs to the pool. */
  readonly seen: PoolView;
}

type Suspicion = Extract<SwimEvent, { kind: "memberSuspected" | "suspicionConfirmed" }>;

/** A member that starts a push/pull with us is checked before we send it our member list. */
const STRICT = lan({ verifiesBeforeReply: true });
/** A leave takes 13 s at most: two broadcasts, and the time for them to spread. */
const LEAVE_MS_MAX = 20_000;
/** Changes within this time, ms, are read together. */
const READ_WITHIN_MS = 100;

export class MemberPool extends GuestPool {
  readonly member: LiveMember;
  /** The `ip:port` of the seed and of each known member. Replies to Serf queries may go only to these. */
  private readonly addresses: Set<string>;
  private readonly identity: JoinIdentity;
  private readonly seed: Address;
  /** Notices when our member is "away": it hears nothing from the pool, as when this machine is offline or asleep. */
  private readonly contact: MemberContact;
  private ticking: NodeJS.Timeout | undefined;
  private reading: NodeJS.Timeout | undefined;
  private hasWithdrawn = false;
  /** Resolves, by `goneNow`, when our member is no longer in the pool. */
  private readonly gone: Promise<void>;
  private goneNow: () => void = () => undefined;
  private isDetached = false;

  constructor({ identity, seen, ...options }: MemberPoolOptions) {
    super({ ...options, bindIp: identity.address.ip, ownMember: identity.address });
    const { info, seed, confirmed } = options;
    // The member and the guest share one keyring, so the guest also follows a key rotation that the member receives.
    const { keyring, label } = options.security;
    this.identity = identity;
    this.seed = seed;
    this.contact = new MemberContact(this.observer.contact, identity.name);
    this.gone = new Promise((resolve) => (this.goneNow = resolve));
    this.addresses = new Set([formatAddress(seed)]);

    const isMember = (name: string): boolean => this.member.node.members.find(name) !== undefined;
    const guard = laneGuard(laneOf(seen, confirmed, identity.name, isMember));
    this.member = new LiveMember({
      ...identity,
      label,
      tags: OBSERVER_TAGS,
      config:
        info.kind === "consul"
          ? consulLan({ swim: STRICT, timeoutOverride: reconnectTimeoutMs })
          : serfAgent({ swim: STRICT }),
      // Exempt our own member from the merge guard: the pool lists it too, and its address may be outside the ranges.
      guard: (candidates) =>
        guard(candidates.filter(({ name, ip }) => name !== identity.name || ip !== identity.address.ip)),
      mayReach: (to) => this.addresses.has(formatAddress(to)),
      keyring,
    });

    this.onTap = (isOn) =>
      this.member.listen(isOn ? (note) => this.tap.handle(note, identity.address) : undefined);
  }

  /**
   * Listens and joins through the seed. If that fails, it resolves with the reason and leaves nothing
   * running.
   */
  async join(): Promise<Result<undefined, PoolProblem>> {
    const { address } = this.identity;
    const problem = await this.member.start().then(
      () => undefined,
      (error: unknown) => noListener(address, error),
    );
    if (problem !== undefined) return fail(problem);
    this.member.onEvent((event) => this.handleSerf(event));
    const { reached, failures } = await this.member.join([this.seed], true);
    if (reached > 0) {
      this.read();
      this.ticking = setInterval(() => this.tick(), TICK_MS);
      await this.start();
      return ok(undefined);
    }
    this.member.end();
    return fail(notJoined(this.seed, failures[0]?.reason ?? msg`no answer`));
  }

  /** Leaves gracefully; the pool shows us as left. */
  override async detach(): Promise<void> {
    if (this.isDetached) return;
    this.isDetached = true;
    await super.detach();
    clearInterval(this.ticking);
    clearTimeout(this.reading);
    const gone = this.hasWithdrawn ? this.gone : this.member.leave();
    const patience = new AbortController();
    await Promise.race([gone, pause(LEAVE_MS_MAX, undefined, { signal: patience.signal, ref: false })]);
    patience.abort();
    this.member.end();
  }

  private tick(): void {
    if (!this.hasWithdrawn && this.contact.tick(wallMs(), this.member.traffic.packetsIn)) this.read();
    this.notify();
  }

  /**
   * Drops the guest's events while our member is away. They would mark the pool as reachable again too early, while our
   * member's table still has all the others as failed.
   */
  protected override show(event: GuestEvent): void {
    if (this.hasWithdrawn || event.kind === "poolProblems" || !this.contact.isAway(wallMs()))
      super.show(event);
  }

  private handleSerf(event: SerfEvent): void {
    switch (event.kind) {
      case "memberJoined":
      case "memberUpdated":
        this.addresses.add(formatAddress(event.member));
        return this.readSoon();
      case "memberLeft":
      case "memberFailed":
        return this.readSoon();
      case "memberReaped":
        this.observer.handleLeave(wallMs(), this.identity.name, { node: event.name, prune: true });
        this.addresses.delete(formatAddress(event.member));
        return this.notify();
      case "coordinateHeard":
        this.observer.handlePong(wallMs(), event.name, event.rttMs, event.coordinate);
        return this.notify();
      case "mergeRefused":
        return this.withdraw(event.refusal.reason);
      case "nameVoteFinished":
        return event.isWon ? undefined : this.loseName();
      case "left":
        return this.goneNow();
      case "userEvent":
        return this.note({
          kind: "userEvent",
          member: "",
          by: "",
          incarnation: 0,
          detail: userEventText(event),
        });
      case "swim":
        return this.handleSwim(event.event);
      default:
        return;
    }
  }

  private handleSwim(event: SwimEvent): void {
    if (event.kind === "memberRefuted") return this.readSoon();
    if (event.kind === "pushPullMerged") return this.contact.exchangedState();
    if (event.kind !== "memberSuspected" && event.kind !== "suspicionConfirmed") return;
    if (this.contact.isAway(wallMs())) return;

    const incarnation = this.member.node.swim.member(event.name)?.incarnation ?? 0;
    const count = (): void => this.showSuspicion(event, incarnation);
    // Show another member's suspicion at once. Hold back our own until it is clear that our network wasn't at fault.
    if (event.from !== this.identity.name) return count();
    this.observer.contact.missed({ member: event.name, isRead: false, count });
  }

  private showSuspicion(event: Suspicion, incarnation: number): void {
    const { name: node, from } = event;
    this.observer.handleGossip(wallMs(), this.identity.name, {
      kind: "suspect",
      node,
      from,
      incarnation,
    });

    if (event.kind === "suspicionConfirmed")
      this.note({
        kind: "memberSuspected",
        member: node,
        by: from,
        isAccusation: true,
        incarnation,
        detail: "confirms",
        sequel: "confirms",
      });
    this.notify();
  }

  private note(event: Omit<PoolEvent, "atMs">): void {
    this.observer.viewBuilder.notify({ atMs: wallMs(), ...event });
    this.notify();
  }

  /** Another member has our name and won the pool's vote on it. Our node has already stopped sending. */
  private loseName(): void {
    const message = msg`Another member has the name ${this.identity.name}, and the pool keeps that one. Lanekeeper goes on as a guest.`;
    this.goOnAsGuest(message, msg`Stop observing, and join under another name.`);
    this.goneNow();
  }

  /**
   * Unknown members are joining, perhaps a whole pool. Stop exchanging state and forwarding gossip, and
   * leave.
   */
  private withdraw(reason: string): void {
    if (this.hasWithdrawn) return;
    const message = msg`A member of another pool appeared: ${reason}. Lanekeeper stopped exchanging states and is leaving the pool.`;
    this.goOnAsGuest(message, msg`It goes on observing as a guest.`);
    this.member.command({ kind: "withdraw" });
  }

  private goOnAsGuest(message: Message, advice: Message): void {
    this.hasWithdrawn = true;
    const problem = { kind: "quarantined", message, advice } as const;
    this.observer.reporterFailed(wallMs(), formatAddress(this.identity.address), problem);
    this.notify();
  }

  private readSoon(): void {
    this.reading ??= setTimeout(() => {
      this.reading = undefined;
      if (!this.hasWithdrawn && !this.contact.isAway(wallMs())) this.read();
    }, READ_WITHIN_MS);
  }

  /** Reads our own table, as a guest would read a member's answer. */
  private read(): void {
    clearTimeout(this.reading);
    this.reading = undefined;
    const table = ownTable(this.member.node);
    if (table === undefined) return;
    this.observer.handleState(wallMs(), formatAddress(this.identity.address), table.rows, table.serf);
    this.notify();
  }

  /** A member has no budget: it must answer every probe. */
  protected override traffic(): OwnTraffic {
    const sum = { ...super.traffic(), budgetPacketsPerSecond: 0, budgetBytesPerSecond: 0 };
    for (const key of ["packetsIn", "packetsOut", "bytesIn", "bytesOut", "streamsOut"] as const)
      sum[key] += this.member.traffic[key];
    return sum;
  }

  protected override vitals(): Vitals {
    const { node, traffic } = this.member;
    const { tally, healthScore: score } = node.swim;
    return buildVitals(tally, this.observer.viewBuilder.rtts, {
      bytes: { in: traffic.bytesIn, out: traffic.bytesOut },
      health: { members: 1, worst: score, sum: score },
    });
  }
}

/** Describes the event without its payload, which belongs to the applications. */
function userEventText({ name, payload, time }: UserEvent): Message {
  return msg`${name}, ${payload.length} bytes, Lamport time ${time}`;
}

function noListener(address: Address, error: unknown): PoolProblem {
  const message = msg`Cannot listen at ${formatAddress(address)}: ${error instanceof Error ? error.message : String(error)}.`;
  return { kind: "refused", message, advice: msg`Choose an address of this machine and a free port.` };
}

function notJoined(seed: Address, reason: Message): PoolProblem {
  const message = msg`Didn't join through ${formatAddress(seed)}: ${reason}. The pool received nothing from Lanekeeper.`;
  return { kind: "refused", message, advice: msg`Observe it as a guest to see who is in it.` };
}
