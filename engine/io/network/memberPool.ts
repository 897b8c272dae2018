/**
 * A live pool that is observed from inside, by a member with an observer's tags. Its own table is read like
 * an answer to a guest. If another pool merges with this one, the member stops exchanging state and leaves.
 */
import { setTimeout as pause } from "node:timers/promises";
import { formatAddress, type Address, type Cidr } from "../../base/address.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { msg, type Message } from "../../base/message.ts";
import { MemberContact, TICK_MS } from "../../observe/client/connection/memberContact.ts";
import { GuestTransport } from "../../observe/client/guest/guestTransport.ts";
import { ServerPoll, type Suspicion as SuspectedServer } from "../../observe/client/raft/serverPoll.ts";
import { Observer } from "../../observe/client/observer.ts";
import { laneGuard } from "../../protocol/products/mergeGuards.ts";
import { reconnectTimeoutMs } from "../../protocol/products/reconnectTimeout.ts";
import { OBSERVER_TAGS } from "../../protocol/products/tags.ts";
import { laneOf, type JoinIdentity } from "../../observe/client/connection/admission.ts";
import { buildVitals, type PoolSource } from "../../observe/client/poolSource.ts";
import { consulLan, serfAgent } from "../../protocol/serf/config.ts";
import type { SerfEvent } from "../../protocol/serf/events.ts";
import type { UserEvent } from "../../protocol/serf/messages.ts";
import { lan } from "../../protocol/swim/config.ts";
import type { SwimEvent } from "../../protocol/swim/events.ts";
import type { PoolEvent } from "../../view/event.ts";
import {
  NO_TRAFFIC,
  type OwnTraffic,
  type PoolInfo,
  type PoolProblem,
  type PoolView,
} from "../../view/view.ts";
import type { SharedRaft } from "../../view/sameCluster.ts";
import type { Vitals } from "../../view/vitals.ts";
import type { WireAnswer, WireRequest } from "../../view/wireMessages.ts";
import type { Keyring } from "../../protocol/wire/encryption.ts";
import { epochMs, now, wallMs } from "../clock.ts";
import { Driver } from "./driver.ts";
import { FedPool, ownTable } from "./poolFeed.ts";
import { WireTap } from "./wireTap.ts";
import { LiveMember } from "./liveMember.ts";

export interface MemberPoolOptions {
  readonly info: PoolInfo;
  readonly identity: JoinIdentity;
  readonly seed: Address;
  readonly keyring: Keyring | undefined;
  readonly label: string;
  /** Address ranges of this pool's members; if empty, any address is accepted. */
  readonly ranges: readonly Cidr[];
  /** What a guest saw before joining, which defines who belongs to the pool. */
  readonly seen: PoolView;
  readonly membersMax?: number | undefined;
}

type Suspicion = Extract<SwimEvent, { kind: "memberSuspected" | "suspicionConfirmed" }>;

/** A member that starts a push/pull with us is checked before we send it our member list. */
const STRICT = lan({ verifiesBeforeReply: true });
/** A leave takes 13 s at most: two broadcasts, and the time for them to spread. */
const LEAVE_MS_MAX = 20_000;
/** Changes within this time, ms, are read together. */
const READ_WITHIN_MS = 100;

export class MemberPool extends FedPool implements PoolSource {
  readonly member: LiveMember;
  private readonly addresses: Set<string>;
  private readonly tap: WireTap;
  private readonly contact: MemberContact;
  private serverPoll: Driver<SuspectedServer, never> | undefined;
  private ticking: NodeJS.Timeout | undefined;
  private reading: NodeJS.Timeout | undefined;
  private hasWithdrawn = false;
  private readonly gone: Promise<void>;
  private goneNow: () => void = () => undefined;
  private isDetached = false;

  constructor(private readonly options: MemberPoolOptions) {
    super(new Observer(options.info, options.membersMax));
    const { info, identity, seed, keyring, label, ranges, seen } = options;
    this.contact = new MemberContact(this.observer.contact, identity.name);
    this.gone = new Promise((resolve) => (this.goneNow = resolve));
    this.addresses = new Set([formatAddress(seed)]);

    const isMember = (name: string): boolean => this.member.node.members.find(name) !== undefined;
    const guard = laneGuard(laneOf(seen, ranges, identity.name, isMember));
    this.member = new LiveMember({
      ...identity,
      label,
      tags: OBSERVER_TAGS,
      config:
        info.kind === "consul"
          ? consulLan({ swim: STRICT, timeoutOverride: reconnectTimeoutMs })
          : serfAgent({ swim: STRICT }),
      // The pool lists us too, and our own address need not be in its ranges.
      guard: (candidates) =>
        guard(candidates.filter(({ name, ip }) => name !== identity.name || ip !== identity.address.ip)),
      mayReach: (to) => this.addresses.has(formatAddress(to)),
      keyring,
    });

    this.tap = new WireTap({
      security: { label, keyring },
      epochMs,
      clock: now,
      onSwitch: (isOn) =>
        this.member.listen(isOn ? (note) => this.tap.handle(note, identity.address) : undefined),
    });
  }

  /**
   * Listens and joins through the seed. If that fails, it resolves with the reason and leaves nothing
   * running.
   */
  async start(): Promise<Result<undefined, PoolProblem>> {
    const { address } = this.options.identity;
    const problem = await this.member.start().then(
      () => undefined,
      (error: unknown) => noListener(address, error),
    );
    if (problem !== undefined) return fail(problem);
    this.member.onEvent((event) => this.handle(event));
    const { reached, failures } = await this.member.join([this.options.seed], true);
    if (reached > 0) {
      this.read();
      this.ticking = setInterval(() => this.tick(), TICK_MS);
      return ok(undefined);
    }
    this.member.end();
    return fail(notJoined(this.options.seed, failures[0]?.reason ?? msg`no answer`));
  }

  /** Begins to ask the servers who leads, where a guest may, and resolves after the first round. */
  askServers(): Promise<void> {
    const { observer } = this;
    const { label, seed, ranges, identity } = this.options;
    const transport = new GuestTransport({ label }, [seed], ranges);
    const listMembers = () => (this.hasWithdrawn ? [] : observer.findings.members());
    observer.onSuspicion = (suspect) => this.serverPoll?.command({ suspect });

    return new Promise((resolve) => {
      const poll = new ServerPoll(transport, listMembers, (reports) => {
        observer.raft.handleServers(wallMs(), reports);
        this.notify();
        resolve();
      });
      this.serverPoll = new Driver(poll, () => undefined);
      this.serverPoll.startDialing(identity.address.ip);
    });
  }

  setRaft(raft: SharedRaft): void {
    this.observer.raft.handleShared(wallMs(), raft);
    this.notify();
  }

  wireMessages(request: WireRequest): WireAnswer {
    return this.tap.answer(request);
  }

  /** Leaves gracefully; the pool shows us as left. */
  async detach(): Promise<void> {
    if (this.isDetached) return;
    this.isDetached = true;
    this.serverPoll?.end();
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

  private handle(event: SerfEvent): void {
    switch (event.kind) {
      case "memberJoined":
      case "memberUpdated":
        this.addresses.add(formatAddress(event.member));
        return this.readSoon();
      case "memberLeft":
      case "memberFailed":
        return this.readSoon();
      case "memberReaped":
        this.observer.handleLeave(wallMs(), this.options.identity.name, { node: event.name, prune: true });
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
    if (event.from !== this.options.identity.name) return count();
    this.observer.contact.missed({ member: event.name, isRead: false, count });
  }

  private showSuspicion(event: Suspicion, incarnation: number): void {
    const { name: node, from } = event;
    this.observer.handleGossip(wallMs(), this.options.identity.name, {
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
    this.hasWithdrawn = true;
    const message = msg`Another member has the name ${this.options.identity.name}, and the pool keeps that one. Lanekeeper has stopped sending.`;
    this.observer.setPoolProblems([
      { kind: "quarantined", message, advice: msg`Stop observing, and join under another name.` },
    ]);
    this.goneNow();
    this.notify();
  }

  /**
   * Unknown members are joining, perhaps a whole pool. Stop exchanging state and forwarding gossip, and
   * leave.
   */
  private withdraw(reason: string): void {
    if (this.hasWithdrawn) return;
    this.hasWithdrawn = true;
    const message = msg`A member of another pool appeared: ${reason}. Lanekeeper stopped exchanging states and is leaving the pool.`;
    const advice = msg`Stop observing, then observe as a guest to see how it came in.`;
    this.observer.setPoolProblems([{ kind: "quarantined", message, advice }]);
    this.member.command({ kind: "withdraw" });
    this.notify();
  }

  private readSoon(): void {
    this.reading ??= setTimeout(() => {
      this.reading = undefined;
      if (!this.contact.isAway(wallMs())) this.read();
    }, READ_WITHIN_MS);
  }

  /** Reads our own table, as a guest would read a member's answer. */
  private read(): void {
    clearTimeout(this.reading);
    this.reading = undefined;
    const table = ownTable(this.member.node);
    if (table === undefined) return;
    this.observer.handleState(wallMs(), formatAddress(this.options.identity.address), table.rows, table.serf);
    this.notify();
  }

  /** A member has no budget: it must answer every probe. */
  protected traffic(): OwnTraffic {
    return { ...NO_TRAFFIC, ...this.member.traffic };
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
