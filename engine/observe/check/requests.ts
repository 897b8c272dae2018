/** Sends the requests of a check at its pace, and matches the answers to them. */
import { addTo } from "../../base/collections.ts";
import type { Input, Outbox, StreamEnd, StreamId } from "../../base/machine.ts";
import type { Random } from "../../base/random.ts";
import type { Secret } from "../../base/secret.ts";
import { earliest, NEVER, type Instant } from "../../base/time.ts";
import { MESSAGE_TYPE } from "../../protocol/wire/messages.ts";
import { openPacket, type PacketSecurity } from "../../protocol/wire/packet.ts";
import { decodePushPullColumns } from "../../protocol/wire/pushPullColumns.ts";
import { decodeStreamMessage } from "../../protocol/wire/streamMessage.ts";
import { ReadingAllowance } from "../client/guest/budget.ts";
import type { Endpoint, GuestTransport } from "../client/guest/guestTransport.ts";
import { isAboutKey, wireProblem } from "../client/connection/problems.ts";
import { noState, PendingAnswer } from "../client/guest/pendingAnswer.ts";
import { readMemberList, type DecodedTags } from "../client/members/memberList.ts";
import type { CheckPace } from "./pace.ts";
import type { Request, SentRequest } from "./sentRequest.ts";
import { Stopwatch } from "./stopwatch.ts";

/** How many members at the head of the queue may be passed by one that can be asked sooner. */
const LOOKAHEAD = 16;
/** Longer than the probe timeout on a WAN, so that late acks and all nacks arrive. */
const ANSWER_TIMEOUT_MS = 5_000;
/** For a list that has begun to arrive. Source: memberlist config.go, TCPTimeout. */
const LIST_TIMEOUT_MS = 10_000;
/** Stands for a gossip key that the user didn't give, or for no encryption where we expected it. */
const UNKNOWN_KEY = -1;
/** Stands for a usable answer that wasn't encrypted. */
const NO_KEY = -2;

interface OpenRequest {
  readonly exchange: SentRequest;
  /** What the stopwatch showed when it was sent. */
  readonly startMs: number;
}

interface OpenStream extends OpenRequest {
  readonly pending: PendingAnswer;
  readonly seqNo: number;
}

export class Requests {
  /** In the order in which they were sent. */
  readonly exchanges: SentRequest[] = [];
  sentCount = 0;
  /** Set once a ping is overdue whose answer we may have dropped ourselves, in a flood of other packets. */
  isFlooded = false;
  /** By address. Members take turns, so the first one has waited longest. */
  private readonly waiting = new Map<string, Request[]>();
  private readonly pings = new Map<number, OpenRequest>();
  private readonly streams = new Map<StreamId, OpenStream>();
  private readonly tags: DecodedTags = new Map();
  private readonly stopwatch = new Stopwatch();
  private readonly allowance = new ReadingAllowance();
  private droppedAt: Instant = -Infinity;
  private readonly keys: readonly Secret[];
  /** The key that each address last answered with. A member that missed a rotation needs the old one. */
  private readonly keyAt = new Map<string, Secret>();
  /** For an address that hasn't answered yet: the key of the first answer. */
  private usualKey: Secret | undefined;

  constructor(
    private readonly transport: GuestTransport,
    private readonly security: PacketSecurity,
    private readonly random: Random,
    private readonly pace: CheckPace,
  ) {
    this.keys = [...(security.keyring?.all ?? [])];
  }

  get isIdle(): boolean {
    return this.waiting.size + this.pings.size + this.streams.size === 0;
  }

  get deadline(): Instant {
    let at = this.pings.size + this.streams.size > 0 ? this.stopwatch.tickAt : NEVER;
    for (const [request] of this.waiting.values().take(LOOKAHEAD)) {
      if (at <= this.pace.earliestAt) break;
      if (request !== undefined) at = earliest(at, this.pace.sendAt(request));
    }
    return at;
  }

  /** Requests to one member are sent in this order. */
  add(requests: readonly Request[]): void {
    for (const request of requests) addTo(this.waiting, request.to.endpoint.text, request);
  }

  /** Gives up all requests. Those in progress are forgotten, because they might still have been answered. */
  abandon(out: Outbox<unknown>): void {
    const open = [...this.pings.values(), ...this.streams.values()];
    for (const { exchange } of open) this.exchanges.splice(this.exchanges.indexOf(exchange), 1);
    for (const stream of this.streams.keys()) out.close(stream);
    for (const map of [this.waiting, this.pings, this.streams]) map.clear();
  }

  step(now: Instant, input: Input<unknown>, out: Outbox<unknown>): void {
    this.stopwatch.advance(now);
    if (input.kind === "datagram") this.handlePacket(now, input.bytes);
    else if (input.kind === "streamOpened") this.writeRequest(input.stream, out);
    else if (input.kind === "streamData") this.handleData(input.stream, input.bytes, out);
    else if (input.kind === "streamClosed") this.handleEnd(input.stream, input.reason);
    this.expire(out);
    this.sendNext(now, out);
  }

  private expire(out: Outbox<unknown>): void {
    for (const [seqNo, open] of this.pings) {
      if (this.waitedMs(open) < ANSWER_TIMEOUT_MS) break;
      this.isFlooded ||= open.exchange.sentAt <= this.droppedAt;
      if (this.isFlooded) break;
      this.pings.delete(seqNo);
      this.pace.ended(open.exchange, this.waitedMs(open));
    }
    for (const [stream, open] of this.streams) {
      if (this.waitedMs(open) < (open.pending.head.length > 0 ? LIST_TIMEOUT_MS : ANSWER_TIMEOUT_MS))
        continue;
      out.close(stream);
      this.handleEnd(stream, "timeout");
    }
  }

  private sendNext(now: Instant, out: Outbox<unknown>): void {
    if (now < this.pace.earliestAt) return;
    const isDue = ([request]: Request[]): boolean =>
      request !== undefined && now >= this.pace.sendAt(request);
    const [request, ...rest] = this.waiting.values().take(LOOKAHEAD).find(isDue) ?? [];
    if (request === undefined) return;

    const { name: node, endpoint } = request.to;
    this.waiting.delete(endpoint.text);
    if (rest.length > 0) this.waiting.set(endpoint.text, rest);
    this.pace.sent(request, now);

    const exchange: SentRequest = { request, sentAt: now, result: "silent" };
    this.exchanges.push(exchange);
    this.sentCount += 1;

    const seqNo = this.random.uint32();
    const open = { exchange, startMs: this.stopwatch.ms };
    if (request.kind === "list" || request.kind === "tcp") {
      const stream = this.transport.dial(endpoint, out);
      const pending = new PendingAnswer(stream, endpoint, this.security, NEVER);
      this.streams.set(stream, { ...open, pending, seqNo });
      return;
    }

    this.pings.set(seqNo, open);
    this.useKeyOf(endpoint);
    if (request.kind === "indirect") {
      const { name, endpoint: target } = request.target;
      this.transport.send({ kind: "indirectPing", seqNo, node: name, target }, endpoint, out);
    } else {
      const padding = request.kind === "paddedUdp" ? { padding: this.random } : {};
      this.transport.send({ kind: "ping", seqNo, node, ...padding }, endpoint, out);
    }
  }

  private useKeyOf({ text }: Endpoint): void {
    const key = this.keyAt.get(text) ?? this.usualKey ?? this.keys[0];
    if (key !== undefined) this.security.keyring?.use(key);
  }

  private handlePacket(now: Instant, bytes: Uint8Array): void {
    if (!this.allowance.take(now)) {
      this.droppedAt = now;
      return;
    }

    const opened = openPacket(bytes, this.security);
    const messages = opened.ok ? opened.value.messages : [];
    for (const message of messages) {
      if (message.kind !== "ackResp" && message.kind !== "nackResp") continue;
      const open = this.pings.get(message.seqNo);
      if (open === undefined) continue;
      this.pings.delete(message.seqNo);
      this.allowance.giveBack();

      const { exchange } = open;
      exchange.result = message.kind === "ackResp" ? "answered" : "notReached";
      exchange.rttMs = this.waitedMs(open);
      this.pace.ended(exchange, exchange.rttMs);
      this.pace.heard(messages, now);
    }
  }

  private writeRequest(stream: StreamId, out: Outbox<unknown>): void {
    const open = this.streams.get(stream);
    if (open === undefined) return;
    const { kind, to } = open.exchange.request;
    this.useKeyOf(to.endpoint);
    if (kind === "list") this.transport.ask(stream, out);
    else this.transport.pingOver(stream, { seqNo: open.seqNo, node: to.name }, out);
  }

  private handleData(stream: StreamId, bytes: Uint8Array, out: Outbox<unknown>): void {
    const open = this.streams.get(stream);
    const plain = open?.pending.push(bytes);
    if (open === undefined || plain === undefined) return;

    out.close(stream);
    this.streams.delete(stream);

    const { exchange, pending } = open;
    const address = pending.endpoint.text;
    const hasKey = this.keys.length > 0;
    const encryption = pending.framing.find((wrapper) => wrapper.layer === "encryption");
    const key = encryption === undefined ? undefined : this.security.keyring?.all[encryption.keyIndex];

    exchange.result = "answered";
    if (!plain.ok) exchange.problem = wireProblem(address, plain.error, pending.head, hasKey);
    else if (!acceptAnswer(open, plain.value, this.tags))
      exchange.problem = noState(address, plain.value, hasKey);
    this.pace.ended(exchange, this.waitedMs(open));

    if (key === undefined) {
      if (exchange.problem !== undefined && isAboutKey(exchange.problem)) exchange.key = UNKNOWN_KEY;
      else if (exchange.problem === undefined) exchange.key = NO_KEY;
      return;
    }

    // A member that can't decrypt a request encrypts its error with its own key, so that key gets one try.
    const isFirstAnswer = !this.keyAt.has(address);
    this.keyAt.set(address, key);
    this.usualKey ??= key;
    exchange.key = this.keys.indexOf(key);
    if (exchange.problem !== undefined && isFirstAnswer) {
      this.exchanges.splice(this.exchanges.indexOf(exchange), 1);
      this.add([exchange.request]);
    }
  }

  private handleEnd(stream: StreamId, reason: StreamEnd): void {
    const open = this.streams.get(stream);
    if (open === undefined) return;
    this.streams.delete(stream);
    open.exchange.result = reason === "refused" ? "refused" : "silent";
    open.exchange.problem = open.pending.problemAtEnd(reason, this.keys.length > 0, false);
    this.pace.ended(open.exchange, this.waitedMs(open));
  }

  private waitedMs({ startMs }: OpenRequest): number {
    return this.stopwatch.ms - startMs;
  }
}

/** Returns whether the message is the answer that the request asked for, and keeps it if it is a list. */
function acceptAnswer(
  { exchange, pending, seqNo }: OpenStream,
  plain: Uint8Array,
  tags: DecodedTags,
): boolean {
  if (exchange.request.kind === "tcp") {
    const message = decodeStreamMessage(plain);
    return message.ok && message.value.kind === "ackResp" && message.value.seqNo === seqNo;
  }
  const rows = plain[0] === MESSAGE_TYPE.pushPull ? decodePushPullColumns(plain) : undefined;
  if (rows?.ok === true) exchange.list = readMemberList(rows.value, pending.endpoint.text, tags);
  return rows?.ok === true;
}
