/** A guest's pings, over UDP: one member or link a second. An ack shows that the member answers, and carries its gossip. */
import type { Outbox } from "../../../base/machine.ts";
import { earliest, NEVER, type Instant } from "../../../base/time.ts";
import { isObserverMeta } from "../../../protocol/products/tags.ts";
import { decodeCoordinate, type VivaldiCoordinate } from "../../../protocol/serf/coordinate.ts";
import { decodeLeaveIntent, type LeaveIntent } from "../../../protocol/serf/messages.ts";
import type {
  AckResp,
  Dead,
  PacketMessage,
  ReceivedAlive,
  Suspect,
} from "../../../protocol/wire/messages.ts";
import type { MemberPaces } from "./budget.ts";
import type { Target } from "../findings/followUps.ts";
import type { GuestContext, Missed } from "./guestContext.ts";
import type { Endpoint } from "./guestTransport.ts";
import type { LinkPing } from "./linkPlan.ts";
import type { LinksTried } from "./linkRounds.ts";
import { Relays } from "./relays.ts";
import type { PoolProblemsChanged } from "../connection/problems.ts";

export type PingEvent =
  | { readonly kind: "gossip"; readonly from: string; readonly message: Suspect | ReceivedAlive | Dead }
  | { readonly kind: "leave"; readonly from: string; readonly intent: LeaveIntent }
  | {
      readonly kind: "pong";
      readonly name: string;
      readonly rttMs: number;
      readonly coordinate: VivaldiCoordinate | undefined;
    }
  | { readonly kind: "relayed"; readonly helper: string; readonly name: string; readonly isReached: boolean }
  | Missed
  | LinksTried
  | PoolProblemsChanged;

interface OpenPing {
  readonly target: Target;
  readonly sentAt: Instant;
}

/** After this many unanswered pings we report that UDP is blocked, if TCP answers. */
const SILENT_PINGS_MAX = 4;
/** The same limit if UDP has worked before. It is higher, because members may only be down or busy. */
const LOST_PINGS_MAX = 20;
/** While UDP is blocked, pings are this much rarer. They go on, to notice when it passes again. */
const BLOCKED_SLOWDOWN = 10;
/** In a WAN pool that has never answered a ping, the pauses double up to this. */
const WAN_PAUSE_MS_MAX = 3_600_000;
/** How many of the latest requests are remembered, to recognize late answers. */
const ASKED_LATELY_MAX = 256;

export class GuestPings {
  private readonly open = new Map<number, OpenPing>();
  private readonly openOnLinks = new Map<number, { readonly ping: LinkPing; readonly sentAt: Instant }>();
  private readonly openRelayed = new Map<number, OpenPing & { readonly helper: Target }>();
  private readonly relays = new Relays();
  /** The sequence numbers of the latest requests; for a ping that was missed, with the name of its member. */
  private readonly askedLately = new Map<number, string | undefined>();
  private nextAt: Instant = 0;
  private silentPings = 0;
  private hasUdpWorked = false;
  private hasEverAnswered = false;

  constructor(
    private readonly context: GuestContext,
    private readonly paces: MemberPaces,
  ) {}

  get deadline(): Instant {
    let at = this.nextAt;
    for (const { sentAt } of [...this.open.values(), ...this.openOnLinks.values()])
      at = earliest(at, sentAt + this.context.options.pingTimeoutMs);
    return at;
  }

  sendNext(now: Instant, out: Outbox<PingEvent>): void {
    if (now < this.nextAt) return;

    // Members of a ring gossip over TCP, and a tunnel carries nothing else.
    const { reach, rounds, transport } = this.context;
    if (transport.isRing || !reach.mayPing) return this.stop();

    this.nextAt = now + this.pauseMs();
    if (this.context.reads.isKeyOutdated) return;

    const linkPing = this.context.links?.next(now, out);
    if (linkPing !== undefined) return this.sendOnLink(now, linkPing, out);

    const target = rounds.nextToPing();
    if (target === undefined) return;

    // No member is asked to ping an address that has dropped out of the list.
    const helper = rounds.targetAt(target.endpoint) && this.relays.helperFor(target);
    const { endpoint } = helper ?? target;
    // A probe of the user may just have gone to this member, and counts against the same limit.
    if (!this.paces.take(endpoint.text, now)) return;

    const request = { seqNo: this.nextSeqNo(), node: target.name };
    if (helper === undefined) {
      this.open.set(request.seqNo, { target, sentAt: now });
      transport.send({ kind: "ping", ...request }, endpoint, out);
    } else {
      this.openRelayed.set(request.seqNo, { target, helper, sentAt: now });
      transport.send({ kind: "indirectPing", ...request, target: target.endpoint }, endpoint, out);
    }
  }

  private pauseMs(): number {
    const { options, poolProblems } = this.context;
    if (!poolProblems.isUdpBlocked) return options.budget.pingIntervalMs;

    const slowMs = options.budget.pingIntervalMs * BLOCKED_SLOWDOWN;
    if (options.isWan !== true || this.hasEverAnswered) return slowMs;

    // A server behind mesh gateways logs an error for each ping, and no tag tells it from one with a closed port.
    return Math.min(WAN_PAUSE_MS_MAX, slowMs * 2 ** (this.silentPings - SILENT_PINGS_MAX));
  }

  private sendOnLink(now: Instant, ping: LinkPing, out: Outbox<PingEvent>): void {
    const { links, transport } = this.context;
    const { helper, target } = ping;
    const { endpoint } = helper ?? target;
    if (!this.paces.take(endpoint.text, now)) return links?.ended(now, ping, "silent", out);

    const request = { seqNo: this.nextSeqNo(), node: target.name };
    this.openOnLinks.set(request.seqNo, { ping, sentAt: now });
    if (helper === undefined) transport.send({ kind: "ping", ...request }, endpoint, out);
    else transport.send({ kind: "indirectPing", ...request, target: target.endpoint }, endpoint, out);
  }

  private stop(): void {
    this.nextAt = NEVER;
  }

  /** Sequence numbers are random because they alone identify an answer, so they must not be guessable. */
  nextSeqNo(): number {
    const seqNo = this.context.random.uint32();
    this.askedLately.set(seqNo, undefined);
    for (const oldest of this.askedLately.keys()) {
      if (this.askedLately.size <= ASKED_LATELY_MAX) break;
      this.askedLately.delete(oldest);
    }
    return seqNo;
  }

  expire(now: Instant, out: Outbox<PingEvent>): void {
    const { links, options, poolProblems, reach, rounds } = this.context;
    for (const [seqNo, { ping, sentAt }] of this.openOnLinks) {
      if (now < sentAt + options.pingTimeoutMs) continue;
      this.openOnLinks.delete(seqNo);
      links?.ended(now, ping, "silent", out);
    }

    // A helper that doesn't reply says nothing about the member.
    for (const [seqNo, { sentAt }] of this.openRelayed)
      if (now >= sentAt + options.pingTimeoutMs) this.openRelayed.delete(seqNo);

    for (const [seqNo, { target, sentAt }] of this.open) {
      if (now < sentAt + options.pingTimeoutMs) continue;
      this.open.delete(seqNo);
      this.askedLately.set(seqNo, target.name);
      links?.servers.pinged(target.name, false);
      this.relays.missed(target);

      // Behind a tunnel, this machine may have no route to a healthy member.
      if (!reach.mayBlameMembers) continue;

      // Until UDP has worked once, other members are tried first.
      if (this.hasUdpWorked) rounds.missedPing(now, target);
      out.event({
        kind: "missed",
        name: target.name,
        over: "udp",
        outcome: "silent",
        waitedMs: now - sentAt,
      });

      this.silentPings += 1;
      if (!this.hasUdpWorked && this.silentPings === SILENT_PINGS_MAX)
        poolProblems.udpFails(target.endpoint.text, out);
    }
  }

  /** A member has answered over TCP, so if pings get no answer, UDP is to blame. */
  tcpAnswered({ text }: Endpoint, wasTcpFailing: boolean, out: Outbox<PoolProblemsChanged>): void {
    // Pings that were lost together with the reads say nothing about UDP.
    if (this.hasUdpWorked && wasTcpFailing) this.silentPings = 0;

    if (this.silentPings >= LOST_PINGS_MAX) this.hasUdpWorked = false;
    if (!this.hasUdpWorked && this.silentPings >= SILENT_PINGS_MAX)
      this.context.poolProblems.udpFails(text, out);
  }

  /** Takes the messages of one packet. Returns whether it answers a request of ours, even too late. */
  handle(now: Instant, messages: readonly PacketMessage[], out: Outbox<PingEvent>): boolean {
    // Anybody can send us gossip. Only the ack to an open ping shows that it comes from this pool.
    const ack = messages.find(
      (message): message is AckResp => message.kind === "ackResp" && this.open.has(message.seqNo),
    );
    const ping = ack && this.open.get(ack.seqNo);
    if (ack === undefined || ping === undefined)
      return (
        this.handleOnLink(now, messages, out) ||
        this.handleRelayed(now, messages, out) ||
        this.handleLate(messages, out)
      );

    this.handleAck(now, ping, ack, out);
    for (const message of messages) this.handleGossip(now, ping.target.endpoint.text, message, out);
    return true;
  }

  private handleOnLink(now: Instant, messages: readonly PacketMessage[], out: Outbox<PingEvent>): boolean {
    const answer = answerTo(this.openOnLinks, messages);
    const ping = answer && this.openOnLinks.get(answer.seqNo)?.ping;
    if (answer === undefined || ping === undefined) return false;

    this.openOnLinks.delete(answer.seqNo);
    this.context.links?.ended(now, ping, answer.kind === "ackResp" ? "answered" : "notReached", out);
    const from = (ping.helper ?? ping.target).endpoint.text;
    for (const message of messages) this.handleGossip(now, from, message, out);
    return true;
  }

  private handleRelayed(now: Instant, messages: readonly PacketMessage[], out: Outbox<PingEvent>): boolean {
    const answer = answerTo(this.openRelayed, messages);
    const ping = answer && this.openRelayed.get(answer.seqNo);
    if (answer === undefined || ping === undefined) return false;

    this.openRelayed.delete(answer.seqNo);
    const { helper, target } = ping;
    out.event({
      kind: "relayed",
      helper: helper.name,
      name: target.name,
      isReached: answer.kind === "ackResp",
    });
    for (const message of messages) this.handleGossip(now, helper.endpoint.text, message, out);
    return true;
  }

  private handleLate(messages: readonly PacketMessage[], out: Outbox<PingEvent>): boolean {
    const late = answerTo(this.askedLately, messages);
    if (late === undefined) return false;

    // UDP may deliver a packet twice, but a ping is late only once.
    const name = this.askedLately.get(late.seqNo);
    this.askedLately.set(late.seqNo, undefined);
    if (name !== undefined) out.event({ kind: "missed", name, over: "udp", outcome: "late" });
    return true;
  }

  private handleAck(now: Instant, { target, sentAt }: OpenPing, ack: AckResp, out: Outbox<PingEvent>): void {
    const { poolProblems, reach, reads } = this.context;
    this.open.delete(ack.seqNo);
    if (reach.answered(target.endpoint.text)) poolProblems.notify(out);

    // The first ack shows that UDP works, so the members that missed earlier pings may be down.
    if (!this.hasUdpWorked && this.silentPings > 0) reads.hint(now);
    this.silentPings = 0;
    this.hasUdpWorked = true;
    this.hasEverAnswered = true;
    poolProblems.udpPasses(out);
    this.nextAt = earliest(this.nextAt, now + this.pauseMs());

    reads.pinged(now, target.endpoint, true);
    this.context.links?.servers.pinged(target.name, true);
    this.relays.answered(target);
    const coordinate = decodeCoordinate(ack.payload);
    out.event({
      kind: "pong",
      name: target.name,
      rttMs: now - sentAt,
      coordinate: coordinate.ok ? coordinate.value : undefined,
    });
  }

  private handleGossip(now: Instant, from: string, message: PacketMessage, out: Outbox<PingEvent>): void {
    const { reads, rounds } = this.context;

    switch (message.kind) {
      case "alive":
        if (!isObserverMeta(message.meta)) {
          rounds.addNewcomer(message);
          rounds.followUp(message);
        }
        return out.event({ kind: "gossip", from, message });
      case "suspect":
        reads.hint(now, rounds.isServer(message.node));
        rounds.followUp(message);
        return out.event({ kind: "gossip", from, message });
      case "dead":
        rounds.followUps.keepOnly(({ name }, isFresh) => name !== message.node || isFresh);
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

/** The ack or nack to one of these requests. */
function answerTo(requests: ReadonlyMap<number, unknown>, messages: readonly PacketMessage[]) {
  return messages
    .filter((message) => message.kind === "ackResp" || message.kind === "nackResp")
    .find(({ seqNo }) => requests.has(seqNo));
}
