/**
 * Observes a pool without joining it: reads the full state from one member after another, pings one member a
 * second, and reads the gossip that is piggybacked on the acks. A sans-I/O machine that sends only through
 * its `GuestTransport`.
 *
 * Invariants: nothing received is ever forwarded, and a packet that answers none of our requests is dropped.
 */
import { formatAddress, type Address } from "../../base/address.ts";
import { unreachable } from "../../base/assert.ts";
import type { Input, Machine, Outbox, StreamEnd, StreamId } from "../../base/machine.ts";
import type { Random } from "../../base/random.ts";
import { t } from "../../base/message.ts";
import type { Via } from "../../base/via.ts";
import { earliest, NEVER, type Instant } from "../../base/time.ts";
import { decodeCoordinate, type VivaldiCoordinate } from "../../protocol/serf/coordinate.ts";
import { decodeLeaveIntent, type LeaveIntent } from "../../protocol/serf/messages.ts";
import { decodeSerfState, type SerfState } from "../../protocol/serf/pushPullMessage.ts";
import type { MemberProbe } from "../../view/poolProtocol.ts";
import type { PoolProblem } from "../../view/view.ts";
import { openPacket, type Framing, type PacketSecurity } from "../../protocol/wire/packet.ts";
import {
  MESSAGE_TYPE,
  type Dead,
  type ReceivedAlive,
  type PacketMessage,
  type Suspect,
} from "../../protocol/wire/messages.ts";
import { decodePushPullColumns, type PushPullColumns } from "../../protocol/wire/pushPullColumns.ts";
import { decodeRingStore } from "../../protocol/wire/ringStore.ts";
import { MemberPaces, ReadingAllowance, type GuestBudget } from "./budget.ts";
import type { Endpoint, GuestTransport } from "./guestTransport.ts";
import {
  isAboutKey,
  labelAppeared,
  noState,
  PoolProblems,
  quarantined,
  waitsForUser,
  wireProblem,
  type PoolProblemsChanged,
} from "./problems.ts";
import { Probes, type ProbeAnswered } from "./probes.ts";
import { PendingAnswer } from "./answer.ts";
import { summarizeRings, type RingSummary } from "./ringSummary.ts";
import type { Target } from "./followUps.ts";
import { ReadSchedule, type Read } from "./readSchedule.ts";
import { Rounds } from "./rounds.ts";
import { Reach } from "./tunnels.ts";

export type GuestCommand =
  /** A probe that the user asked for; answered by `probed` with the same id. */
  | { readonly kind: "probe"; readonly probeId: number; readonly probe: MemberProbe }
  /** The host name that the user gave has a new address. */
  | { readonly kind: "seed"; readonly address: Address }
  /** Stops the guest permanently. */
  | { readonly kind: "stop" };

export type GuestEvent =
  | {
      readonly kind: "stateRead";
      readonly from: string;
      readonly rows: PushPullColumns;
      readonly serf: SerfState | undefined;
      readonly rings?: RingSummary;
    }
  | { readonly kind: "gossip"; readonly from: string; readonly message: Suspect | ReceivedAlive | Dead }
  | { readonly kind: "leave"; readonly from: string; readonly intent: LeaveIntent }
  | {
      readonly kind: "pong";
      readonly name: string;
      readonly rttMs: number;
      readonly coordinate: VivaldiCoordinate | undefined;
    }
  | { readonly kind: "unanswered"; readonly address: string; readonly problem: PoolProblem }
  /** A member didn't answer a request in time. A ping that was `silent` is `late` if its ack still comes. */
  | {
      readonly kind: "missed";
      readonly name: string;
      readonly over: "udp" | "tcp";
      readonly outcome: "late" | "silent" | "refused";
      readonly waitedMs?: number;
    }
  | PoolProblemsChanged
  /** A packet that answers none of our requests: the sender takes us for a member, or is flooding us. */
  | { readonly kind: "unasked"; readonly from: string }
  | ProbeAnswered;

export interface GuestOptions {
  readonly seed: Address;
  readonly security: PacketSecurity;
  readonly budget: GuestBudget;
  /** How long a ping may take: the pool's probe timeout, and some extra time for the network. */
  readonly pingTimeoutMs: number;
  /** How long a push/pull may take in all. Source: memberlist config.go, TCPTimeout. */
  readonly streamTimeoutMs: number;
  /** The tunnel or proxy for TCP streams. If it is set, no UDP is sent. */
  readonly via?: Via | undefined;
  /** This machine's addresses, if the seed may be a tunnel that the user made. */
  readonly ownIps?: readonly string[] | undefined;
}

interface OpenPing {
  readonly target: Target;
  readonly sentAt: Instant;
}

/** After this many unanswered pings we report that UDP is blocked, if TCP answers. */
const SILENT_PINGS_MAX = 4;
/** The same limit if UDP has worked before. It is higher, because members may only be down or busy. */
const LOST_PINGS_MAX = 20;
/** After this many answers that don't belong to the pool, an address is no longer asked. */
const MISFITS_MAX = 2;
/**
 * After this many members in a row have rejected the key, all requests stop: each leaves an error in a log.
 */
const KEY_REFUSALS_MAX = 3;
/** How many of the latest requests are remembered, to recognize late answers. */
const ASKED_LATELY_MAX = 256;
/** By this time, ms, TCP has tried twice to connect. */
const OPEN_MS_MAX = 2_500;

export class Guest implements Machine<GuestCommand, GuestEvent> {
  private readonly reads: ReadSchedule;
  private readonly rounds: Rounds;
  private readonly reach: Reach;
  private readonly hasKey: boolean;
  private readonly pings = new Map<number, OpenPing>();
  private readonly paces: MemberPaces;
  private readonly probes: Probes;
  /** The sequence numbers of the latest requests; for a ping that was missed, with the name of its member. */
  private readonly askedLately = new Map<number, string | undefined>();
  /**
   * Push/pulls in progress. There is usually one, but a silent member doesn't hold up requests to the others.
   */
  private readonly pendingAnswers = new Map<StreamId, PendingAnswer & Read>();
  private nextPingAt: Instant = 0;
  private keyRefusals = 0;
  /** Members whose error made the guest switch keys, until they answer. */
  private readonly keyFollowed = new Set<string>();
  private silentPings = 0;
  private hasReceivedPong = false;
  private readonly poolProblems: PoolProblems;
  private isStopped = false;
  /** Whether the pool could be given a label later. Serf and Consul have no labels. */
  private mayGetLabel = false;
  private readonly misfits = new Map<string, number>();
  private readonly allowance = new ReadingAllowance();

  constructor(
    private readonly transport: GuestTransport,
    private readonly options: GuestOptions,
    private readonly random: Random,
  ) {
    this.hasKey = options.security.keyring !== undefined;
    this.reads = new ReadSchedule(options.budget);
    this.rounds = new Rounds(transport, this.reads, options.seed, random);
    this.reach = new Reach(options.seed, options.via, options.ownIps);
    this.poolProblems = new PoolProblems(this.hasKey, this.reach);
    this.paces = new MemberPaces(options.budget.pingIntervalMs);
    this.probes = new Probes(
      transport,
      options.security,
      this.paces,
      options.pingTimeoutMs,
      (member, lastAt) => this.rounds.find(member, lastAt),
      () => this.nextSeqNo(),
    );
  }

  get deadline(): Instant {
    if (this.isStopped) return NEVER;
    let at = this.reads.deadline;
    for (const { dueAt, openDueAt } of this.pendingAnswers.values())
      at = earliest(at, earliest(dueAt, openDueAt));
    for (const { sentAt } of this.pings.values()) at = earliest(at, sentAt + this.options.pingTimeoutMs);
    return earliest(earliest(at, this.nextPingAt), this.probes.deadline);
  }

  step(now: Instant, input: Input<GuestCommand>, out: Outbox<GuestEvent>): void {
    if (this.isStopped) return;
    switch (input.kind) {
      case "datagram":
        this.handlePacket(now, input.from, input.bytes, out);
        break;
      case "streamOpened":
        if (this.pendingAnswers.has(input.stream)) this.askForState(input.stream, out);
        else this.probes.streamOpened(input.stream, out);
        break;
      case "streamData":
        if (this.pendingAnswers.has(input.stream)) this.readOn(now, input.stream, input.bytes, out);
        else this.probes.streamData(now, input.stream, input.bytes, out);
        break;
      case "streamClosed":
        if (this.pendingAnswers.has(input.stream)) this.readEnded(now, input.stream, input.reason, out);
        else this.probes.streamClosed(input.stream, out);
        break;
      case "deadline":
        break;
      case "command":
        this.handleCommand(now, input.command, out);
        break;
    }
    this.due(now, out);
  }

  private handleCommand(now: Instant, command: GuestCommand, out: Outbox<GuestEvent>): void {
    switch (command.kind) {
      case "probe":
        return this.probes.ask(now, command.probeId, command.probe, out, this.options.via);
      case "seed":
        this.transport.addSeed(command.address);
        return this.rounds.begin(command.address);
      case "stop":
        for (const stream of this.pendingAnswers.keys()) out.close(stream);
        this.isStopped = true;
        return;
      default:
        return unreachable(command);
    }
  }

  private due(now: Instant, out: Outbox<GuestEvent>): void {
    if (this.isStopped) return;
    for (const pending of [...this.pendingAnswers.values()]) {
      if (now >= pending.openDueAt) {
        pending.openDueAt = NEVER;
        this.missedOverTcp(now, pending, "silent", out);
      }
      if (now < pending.dueAt) continue;
      out.close(pending.stream);
      this.readEnded(now, pending.stream, "timeout", out);
    }
    this.expirePings(now, out);
    this.startReading(now, out);
    if (now >= this.nextPingAt) this.ping(now, out);
    this.probes.due(now, out);
  }

  private startReading(now: Instant, out: Outbox<GuestEvent>): void {
    const read = this.reads.next(
      now,
      (endpoint, isExtra) => !this.isBeingRead(endpoint) && this.reach.mayRead(endpoint.text, isExtra),
    );
    if (read === undefined) return;
    const stream = this.transport.dial(read.endpoint, out);
    const dueAt = now + this.options.streamTimeoutMs;
    const pending = Object.assign(
      new PendingAnswer(stream, read.endpoint, this.options.security, dueAt),
      read,
    );
    pending.openDueAt = now + OPEN_MS_MAX;
    this.pendingAnswers.set(stream, pending);
  }

  private askForState(stream: StreamId, out: Outbox<GuestEvent>): void {
    const pending = this.pendingAnswers.get(stream);
    if (pending !== undefined) {
      pending.isOpen = true;
      pending.openDueAt = NEVER;
    }
    this.transport.ask(stream, out);
  }

  private missedOverTcp(
    now: Instant,
    { endpoint, isExtra, dueAt }: PendingAnswer & Read,
    outcome: "silent" | "refused",
    out: Outbox<GuestEvent>,
  ): void {
    if (isExtra) return;
    if (this.reach.unanswered(endpoint.text, this.rounds.targetCount)) this.poolProblems.notify(out);
    const target = this.rounds.targetAt(endpoint);
    // Report this for failed members too, because it shows whether their host can be reached.
    const name = target?.name ?? this.rounds.failedAt(endpoint);
    if (name === undefined || !this.reach.mayBlameMembers) return;
    if (target !== undefined) this.rounds.followUps.add(target, "missed");
    const waitedMs = now - dueAt + this.options.streamTimeoutMs;
    out.event({ kind: "missed", name, over: "tcp", outcome, waitedMs });
  }

  private isBeingRead({ text }: Endpoint): boolean {
    return [...this.pendingAnswers.values()].some(({ endpoint }) => endpoint.text === text);
  }

  private readOn(now: Instant, stream: StreamId, bytes: Uint8Array, out: Outbox<GuestEvent>): void {
    const pending = this.pendingAnswers.get(stream);
    const plain = pending?.push(bytes);
    if (pending === undefined || plain === undefined) return;
    out.close(stream);
    this.pendingAnswers.delete(stream);
    const { endpoint, framing, head } = pending;
    this.reads.ended(now, pending, pending.receivedBytes);
    const isError = plain.ok && plain.value[0] === MESSAGE_TYPE.err;
    // An agent that can't decrypt a request encrypts its error with its own key. If we have that key, we
    // retry with it, but only once: otherwise members with different keys would make us switch forever.
    const isRepeatedError = isError && this.keyFollowed.has(endpoint.text);
    const hasSwitchedKey = !isRepeatedError && this.followKey(framing);
    if (isError && hasSwitchedKey) {
      this.keyFollowed.add(endpoint.text);
      return;
    }
    if (plain.ok && !isError) this.poolProblems.answered(endpoint.text, framing, out);
    if (plain.ok) return this.answered(now, pending, plain.value, out);
    this.unanswered(now, pending, wireProblem(endpoint.text, plain.error, head, this.hasKey), out);
  }

  /**
   * Follows a key rotation: switches to the key of the answer, if we have it. Returns whether it switched.
   */
  private followKey(framing: readonly Framing[]): boolean {
    const { keyring } = this.options.security;
    const encryption = framing.find((wrapper) => wrapper.layer === "encryption");
    const key = keyring?.all[encryption?.keyIndex ?? 0];
    return key !== undefined && key !== keyring?.primary && keyring?.use(key).ok === true;
  }

  private readEnded(now: Instant, stream: StreamId, reason: StreamEnd, out: Outbox<GuestEvent>): void {
    const pending = this.pendingAnswers.get(stream);
    if (pending === undefined) return;
    this.pendingAnswers.delete(stream);
    const { endpoint } = pending;
    this.reads.ended(now, pending, pending.receivedBytes);
    const { hasAnswered = false, failures = 0 } = this.reads.at(endpoint.text) ?? {};
    if (!pending.isOpen) this.missedOverTcp(now, pending, reason === "refused" ? "refused" : "silent", out);
    // One closed connection proves nothing: a stopping member closes them too. The member is still asked
    // afterwards, because a proxy may close connections for a long time.
    if (this.mayGetLabel && pending.isTurnedAway(reason) && failures > 0)
      return this.unanswered(now, pending, labelAppeared(endpoint.text), out, false);
    this.unanswered(now, pending, pending.problemAtEnd(reason, this.hasKey, hasAnswered), out);
  }

  private answered(
    now: Instant,
    pending: PendingAnswer & Read,
    plain: Uint8Array,
    out: Outbox<GuestEvent>,
  ): void {
    const { endpoint } = pending;
    const rows = plain[0] === MESSAGE_TYPE.pushPull ? decodePushPullColumns(plain) : undefined;
    if (rows?.ok !== true)
      return this.unanswered(now, pending, noState(endpoint.text, plain, this.hasKey), out);
    this.transport.tally.countReceived(MESSAGE_TYPE.pushPull);
    const serf = decodeSerfState(rows.value.userState);
    if (!this.rounds.fits(rows.value)) return this.misfit(now, pending, out);
    this.keyRefusals = 0;
    this.misfits.delete(endpoint.text);
    this.keyFollowed.delete(endpoint.text);
    // Pings that were lost together with the reads say nothing about UDP.
    if (this.hasReceivedPong && this.reads.isFailing) this.silentPings = 0;
    this.reads.answered(endpoint, pending.receivedBytes);
    if (this.reach.answered(endpoint.text, rows.value)) this.poolProblems.notify(out);
    this.rounds.learn(now, rows.value, serf.ok ? serf.value?.left : undefined);
    const store = decodeRingStore(rows.value.userState);
    this.mayGetLabel ||= this.transport.isRing || store !== undefined;
    out.event({
      kind: "stateRead",
      from: endpoint.text,
      rows: rows.value,
      serf: serf.ok ? serf.value : undefined,
      ...(store === undefined ? {} : { rings: summarizeRings(store, rows.value) }),
    });
    if (this.silentPings >= LOST_PINGS_MAX) this.hasReceivedPong = false;
    if (this.silentPings >= SILENT_PINGS_MAX) this.reportUdp(endpoint, out);
  }

  /** A failed extra read is reported only if the user must act. Else a burst would count one fault many times. */
  private unanswered(
    now: Instant,
    read: Read,
    problem: PoolProblem,
    out: Outbox<GuestEvent>,
    isGivenUp = waitsForUser(problem),
  ): void {
    this.reads.failed(now, read, isGivenUp);
    if (this.reach.isOnTrial(read.endpoint.text) || (read.isExtra && !isGivenUp)) return;
    if (isAboutKey(problem)) this.keyRefusals += 1;
    if (this.keyRefusals >= KEY_REFUSALS_MAX) {
      this.reads.stop();
      this.nextPingAt = NEVER;
    }
    out.event({ kind: "unanswered", address: read.endpoint.text, problem });
  }

  private misfit(now: Instant, read: Read, out: Outbox<GuestEvent>): void {
    const { text } = read.endpoint;
    const count = (this.misfits.get(text) ?? 0) + 1;
    this.misfits.set(text, count);
    if (count < MISFITS_MAX) return this.reads.failed(now, read, false);
    this.unanswered(now, read, quarantined(text, t`it lists none of the members of this pool`), out);
  }

  private ping(now: Instant, out: Outbox<GuestEvent>): void {
    if (this.transport.isRing || !this.reach.mayPing) {
      this.nextPingAt = NEVER;
      return;
    }
    const slowdown = this.poolProblems.isUdpBlocked ? 10 : 1;
    this.nextPingAt = now + this.options.budget.pingIntervalMs * slowdown;
    const target = this.rounds.nextToPing();
    if (target === undefined || !this.paces.take(target.endpoint.text, now)) return;
    const seqNo = this.nextSeqNo();
    this.pings.set(seqNo, { target, sentAt: now });
    this.transport.send({ kind: "ping", seqNo, node: target.name }, target.endpoint, out);
  }

  /** Sequence numbers are random because they alone identify an answer, so they must not be guessable. */
  private nextSeqNo(): number {
    const seqNo = this.random.uint32();
    this.askedLately.set(seqNo, undefined);
    for (const oldest of this.askedLately.keys()) {
      if (this.askedLately.size <= ASKED_LATELY_MAX) break;
      this.askedLately.delete(oldest);
    }
    return seqNo;
  }

  private expirePings(now: Instant, out: Outbox<GuestEvent>): void {
    for (const [seqNo, { target, sentAt }] of this.pings) {
      if (now < sentAt + this.options.pingTimeoutMs) continue;
      this.pings.delete(seqNo);
      this.askedLately.set(seqNo, target.name);
      if (!this.reach.mayBlameMembers) continue;
      // Until UDP has worked once, other members are tried first.
      if (this.hasReceivedPong) this.rounds.missedPing(now, target);
      out.event({
        kind: "missed",
        name: target.name,
        over: "udp",
        outcome: "silent",
        waitedMs: now - sentAt,
      });
      this.silentPings += 1;
      if (!this.hasReceivedPong && this.silentPings === SILENT_PINGS_MAX)
        this.reportUdp(target.endpoint, out);
    }
  }

  private reportUdp(endpoint: Endpoint, out: Outbox<GuestEvent>): void {
    if (!this.hasReceivedPong) this.poolProblems.udpFails(endpoint.text, out);
  }

  private handlePacket(now: Instant, from: Address, bytes: Uint8Array, out: Outbox<GuestEvent>): void {
    if (!this.allowance.take(now)) return out.event({ kind: "unasked", from: formatAddress(from) });
    const opened = openPacket(bytes, this.options.security);
    const messages = opened.ok ? opened.value.messages : [];
    for (const { kind } of messages) this.transport.tally.countReceived(MESSAGE_TYPE[kind]);
    if (messages.some((message) => this.probes.handle(now, message, out))) return;
    const answered = messages.find((message) => message.kind === "ackResp" && this.pings.has(message.seqNo));
    // Drop packets that answer none of our requests. The sender's address isn't checked, because a machine
    // may have several or be behind NAT. Source: memberlist state.go, invokeAckHandler.
    if (answered?.kind !== "ackResp") {
      const late = messages
        .filter((message) => message.kind === "ackResp" || message.kind === "nackResp")
        .find(({ seqNo }) => this.askedLately.has(seqNo));
      if (late === undefined) return out.event({ kind: "unasked", from: formatAddress(from) });
      const name = this.askedLately.get(late.seqNo);
      this.askedLately.set(late.seqNo, undefined);
      if (name !== undefined) out.event({ kind: "missed", name, over: "udp", outcome: "late" });
      return;
    }
    const ping = this.pings.get(answered.seqNo);
    if (ping === undefined) return;
    this.pings.delete(answered.seqNo);
    if (this.reach.answered(ping.target.endpoint.text)) this.poolProblems.notify(out);
    // The first ack shows that UDP works, so the members that missed earlier pings may be down.
    if (!this.hasReceivedPong && this.silentPings > 0) this.reads.hint(now);
    this.udpPasses(out);
    this.reads.pinged(now, ping.target.endpoint, true);
    const coordinate = decodeCoordinate(answered.payload);
    out.event({
      kind: "pong",
      name: ping.target.name,
      rttMs: now - ping.sentAt,
      coordinate: coordinate.ok ? coordinate.value : undefined,
    });
    for (const message of messages) this.handleGossip(now, ping.target.endpoint.text, message, out);
  }

  private udpPasses(out: Outbox<GuestEvent>): void {
    this.silentPings = 0;
    this.hasReceivedPong = true;
    this.poolProblems.udpPasses(out);
  }

  private handleGossip(now: Instant, from: string, message: PacketMessage, out: Outbox<GuestEvent>): void {
    switch (message.kind) {
      case "alive":
        this.rounds.addNewcomer(message);
        this.rounds.followUp(message);
        return out.event({ kind: "gossip", from, message });
      case "suspect":
        this.reads.hint(now, this.rounds.isServer(message.node));
        this.rounds.followUp(message);
        return out.event({ kind: "gossip", from, message });
      case "dead":
        this.rounds.followUps.keepOnly(({ name }, isFresh) => name !== message.node || isFresh);
        return out.event({ kind: "gossip", from, message });
      case "user": {
        const intent = decodeLeaveIntent(message.payload);
        if (intent.ok && intent.value !== undefined) out.event({ kind: "leave", from, intent: intent.value });
        return;
      }
      case "ping":
      case "indirectPing":
      case "ackResp":
      case "nackResp":
        return;
    }
  }
}
