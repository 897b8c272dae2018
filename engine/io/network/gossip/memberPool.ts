/**
 * Observes a live pool from inside: Lanekeeper joins as a real Serf member, tagged `role=observer`. `attachMember`
 * creates this pool after the user has agreed.
 *
 * It extends `GuestPool`. The guest is the part of Lanekeeper that reads other members' lists from outside, without joining,
 * and it keeps running. Our member adds the gossip that it hears (`memberEvents.ts`). It never declares another member
 * suspect (`onlyObserves` of `SwimConfig`), and isn't in the member table that users see.
 *
 * Our member withdraws (stops forwarding gossip, and leaves) as soon as it would harm the pool, and only the guest goes on:
 * if members of another pool appear, if UDP doesn't work, or if it lacks one of the pool's keys.
 */
import { setTimeout as pause } from "node:timers/promises";
import { formatAddress, type Address } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { msg, type Message } from "../../../base/message.ts";
import { handleMemberEvent } from "../../../observe/client/memberEvents.ts";
import { laneGuard } from "../../../protocol/products/mergeGuards.ts";
import { reconnectTimeoutMs } from "../../../protocol/products/reconnectTimeout.ts";
import { isObserver, OBSERVER_TAGS } from "../../../protocol/products/tags.ts";
import { laneOf, rangesToRead, type JoinIdentity } from "../../../observe/client/connection/admission.ts";
import { MemberLink } from "../../../observe/client/connection/memberLink.ts";
import { asObserver, consulLan, serfAgent, type SerfConfig } from "../../../protocol/serf/config.ts";
import type { SerfEvent } from "../../../protocol/serf/events.ts";
import type { SwimEvent } from "../../../protocol/swim/events.ts";
import { lan, wan } from "../../../protocol/swim/config.ts";
import type { OwnTraffic, PoolInfo, PoolProblem, PoolView } from "../../../view/pool/poolView.ts";
import { wallMs } from "../../clock.ts";
import { GuestPool, type GuestPoolOptions } from "./guestPool.ts";
import { LiveMember } from "./liveMember.ts";

export interface MemberPoolOptions extends GuestPoolOptions {
  readonly identity: JoinIdentity;
  /**
   * What a guest saw before joining. Together with the IP ranges that the user allowed, it defines who belongs to the pool.
   */
  readonly seen: PoolView;
  /** The pool's Lamport clock of queries, as that guest saw it. */
  readonly queryTime: number;
  /** Called at the end of `detach`, with whether a member's list has shown that ours has left. */
  readonly onLeft?: ((isConfirmed: boolean) => void) | undefined;
}

/** A leave takes 13 s at most: two broadcasts, and the time for them to spread. Then a list has to show it. */
const LEAVE_MS_MAX = 20_000;
/** The time for the guest's first list, ms. */
const FIRST_LIST_MS_MAX = 10_000;
/** A check of the keys travels by UDP, so it is repeated. */
const KEY_CHECK_TRIES = 3;
const KEY_CHECK_MS_MAX = 1_000;

const ALL_KEYS = msg`Give it all keys of the pool's keyring, or join after the key rotation.`;

export class MemberPool extends GuestPool {
  readonly member: LiveMember;
  /**
   * The `ip:port` of each known member. Serf's queries and replies may go only to these, and to the seed (the member
   * that the user named). Each has the name of the member that took it last.
   */
  private readonly addresses = new Map<string, string>();
  private readonly link: MemberLink;
  private readonly hasKeys: boolean;
  private readonly queryTime: number;
  private readonly identity: JoinIdentity;
  private readonly onLeft: MemberPoolOptions["onLeft"];
  /** Resolves, by `withdrawNow`, with the reason if our member leaves by itself. */
  readonly withdrawal: Promise<PoolProblem>;
  private withdrawNow: (problem: PoolProblem) => void = () => undefined;
  private hasWithdrawn = false;
  private hasLostName = false;
  /** Resolves, by `goneNow`, when our member is no longer in the pool. */
  private readonly gone: Promise<void>;
  private goneNow: () => void = () => undefined;
  private isDetached = false;

  constructor({ identity, seen, queryTime, onLeft, ...options }: MemberPoolOptions) {
    super({ ...options, bindIp: identity.address.ip, confirmed: rangesToRead(seen, options.confirmed) });
    const { info, seed, confirmed } = options;
    // The member and the guest share one keyring, so the guest also follows a key rotation that the member receives.
    const { keyring, label } = options.security;
    this.identity = identity;
    this.onLeft = onLeft;
    this.gone = new Promise((resolve) => (this.goneNow = resolve));
    this.withdrawal = new Promise((resolve) => (this.withdrawNow = resolve));
    this.hasKeys = keyring !== undefined;
    this.queryTime = queryTime;

    const config = asObserver(configOf(info));
    this.link = new MemberLink(config.swim.probeIntervalMs, wallMs());

    const isMember = (name: string): boolean => this.member.node.members.find(name) !== undefined;
    this.member = new LiveMember({
      ...identity,
      label,
      tags: OBSERVER_TAGS,
      config,
      // It refuses members that don't belong to the pool, as `seen` and the allowed ranges define it.
      guard: laneGuard(laneOf(seen, confirmed, isMember)),
      // Observers, also our own, are often outside those ranges, and have nothing to tell each other.
      ignores: ({ tags }) => isObserver(tags),
      mayReach: (to) => this.addresses.has(formatAddress(to)) || formatAddress(to) === formatAddress(seed),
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

    if (await this.lacksKey(this.seed)) {
      this.member.end();
      const message = msg`Didn't join: the pool has a gossip key that Lanekeeper lacks, so keyring commands would fail.`;
      return fail({ kind: "refused", message, advice: ALL_KEYS });
    }

    this.member.onEvent((event) => this.handleSerf(event));
    const { reached, failures } = await this.member.join([this.seed], true);
    if (reached > 0) {
      const listed = this.nextAnswer();
      await this.start();
      await within(FIRST_LIST_MS_MAX, listed);
      return ok(undefined);
    }
    this.member.end();
    return fail(notJoined(this.seed, failures[0]?.reason ?? msg`no answer`));
  }

  /** Leaves gracefully. The guest goes on until it has seen whether the pool shows us as left. */
  override async detach(): Promise<void> {
    if (this.isDetached) return;
    this.isDetached = true;
    await within(LEAVE_MS_MAX, this.leave());
    this.member.end();
    await super.detach();
    this.onLeft?.(this.isOutOfPool);
  }

  private async leave(): Promise<void> {
    await (this.hasWithdrawn ? this.gone : this.member.leave());
    while (!this.isOutOfPool) await this.nextAnswer();
  }

  /**
   * Whether the last list had our member as left, or no longer at all. Also true if another member has taken over our
   * name: that one will stay listed, so there is nothing to wait for.
   */
  private get isOutOfPool(): boolean {
    const own = this.observer.viewBuilder.get("observers")?.find(({ name }) => name === this.identity.name);
    return this.hasLostName || own?.state === "left" || own?.state === "reaped";
  }

  private nextAnswer(): Promise<unknown> {
    return new Promise((resolve) => (this.onAnswer = resolve));
  }

  private handleSerf(event: SerfEvent): void {
    handleMemberEvent(this.observer, wallMs(), this.member.node, event);
    this.notify();

    switch (event.kind) {
      case "memberJoined":
      case "memberUpdated":
        return void this.addresses.set(formatAddress(event.member), event.name);
      case "memberReaped":
        // Its replacement may have the same address.
        if (this.addresses.get(formatAddress(event.member)) === event.name)
          this.addresses.delete(formatAddress(event.member));
        return;
      case "swim":
        return event.event.kind === "probeFinished" ? void this.handleProbe(event.event) : undefined;
      case "mergeRefused":
        return this.withdraw(
          msg`A member of another pool appeared: ${event.refusal.reason}. Lanekeeper stopped exchanging states and is leaving the pool.`,
          msg`It goes on observing as a guest.`,
        );
      case "nameVoteFinished":
        return event.isWon ? undefined : this.loseName();
      case "left":
        return this.goneNow();
      default:
        return;
    }
  }

  private async handleProbe({
    target,
    outcome,
  }: Extract<SwimEvent, { kind: "probeFinished" }>): Promise<void> {
    const news = this.link.handleProbe(wallMs(), outcome);
    if (news === "noUdp")
      return this.withdraw(
        msg`UDP doesn't get through between the members and ${formatAddress(this.identity.address)}, so keyring commands and queries would fail. Lanekeeper is leaving the pool, and goes on as a guest.`,
        msg`Open that port for UDP, and join again.`,
      );

    const address = news === "isBack" ? this.member.node.swim.member(target)?.address : undefined;
    if (address !== undefined && (await this.lacksKey(address)))
      this.withdraw(
        msg`The pool has a new gossip key that Lanekeeper lacks, so keyring commands would fail. Lanekeeper is leaving the pool, and goes on as a guest.`,
        ALL_KEYS,
      );
  }

  /** False also if that member doesn't answer. Without a key we don't ask: an agent that has none would log an error. */
  private async lacksKey(address: Address): Promise<boolean> {
    for (let tries = 0; this.hasKeys && tries < KEY_CHECK_TRIES; tries += 1) {
      const lacking = await this.member.checkKeys(address, this.queryTime, KEY_CHECK_MS_MAX);
      if (lacking !== undefined) return lacking > 0;
    }
    return false;
  }

  /** Another member has our name and won the pool's vote on it. Our node has already stopped sending. */
  private loseName(): void {
    this.hasLostName = true;
    const message = msg`Another member has the name ${this.identity.name}, and the pool keeps that one. Lanekeeper goes on as a guest.`;
    this.goOnAsGuest(message, msg`Stop observing, and join under another name.`);
    this.goneNow();
  }

  private withdraw(message: Message, advice: Message): void {
    if (this.hasWithdrawn) return;
    this.goOnAsGuest(message, advice);
    this.member.command({ kind: "withdraw" });

    // A node that has left would go on probing.
    void this.gone.then(() => this.member.end());
  }

  private goOnAsGuest(message: Message, advice: Message): void {
    this.hasWithdrawn = true;
    const { viewBuilder } = this.observer;
    viewBuilder.set("info", { ...viewBuilder.get("info"), attach: "shadow" });
    const problem = { kind: "quarantined", message, advice } as const;
    this.observer.reporterFailed(wallMs(), formatAddress(this.identity.address), problem);
    this.withdrawNow(problem);
    this.notify();
  }

  /** Unlike the guest, a member has no limit on its traffic: it must answer every probe. */
  protected override traffic(): OwnTraffic {
    const sum = { ...super.traffic(), budgetPacketsPerSecond: 0, budgetBytesPerSecond: 0 };
    for (const key of ["packetsIn", "packetsOut", "bytesIn", "bytesOut", "streamsOut"] as const)
      sum[key] += this.member.traffic[key];
    return sum;
  }
}

function configOf({ kind, plane }: PoolInfo): SerfConfig {
  if (kind === "consul") return consulLan({ timeoutOverride: reconnectTimeoutMs });
  return serfAgent({ swim: plane === "wan" ? wan() : lan() });
}

/** Waits for `work`, but no longer than `ms`. */
async function within(ms: number, work: Promise<unknown>): Promise<void> {
  const patience = new AbortController();
  await Promise.race([work, pause(ms, undefined, { signal: patience.signal })]);
  patience.abort();
}

function noListener(address: Address, error: unknown): PoolProblem {
  const message = msg`Cannot listen at ${formatAddress(address)}: ${error instanceof Error ? error.message : String(error)}.`;
  return { kind: "refused", message, advice: msg`Choose an address of this machine and a free port.` };
}

function notJoined(seed: Address, reason: Message): PoolProblem {
  const message = msg`Didn't join through ${formatAddress(seed)}: ${reason}. The pool has no new member.`;
  return { kind: "refused", message, advice: msg`Observe it as a guest to see who is in it.` };
}
