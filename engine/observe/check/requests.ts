/** Sends the requests of a check within its budget, and matches the answers to them. */
import { addTo } from "../../base/collections.ts";
import type { Input, Outbox, StreamEnd, StreamId } from "../../base/machine.ts";
import type { Random } from "../../base/random.ts";
import type { Secret } from "../../base/secret.ts";
import { earliest, NEVER, type Instant } from "../../base/time.ts";
import { MESSAGE_TYPE } from "../../protocol/wire/messages.ts";
import { openPacket, type PacketSecurity } from "../../protocol/wire/packet.ts";
import { decodePushPullColumns } from "../../protocol/wire/pushPullColumns.ts";
import { decodeStreamMessage } from "../../protocol/wire/streamMessage.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { MemberPaces, ReadingAllowance } from "../client/guest/budget.ts";
import type { Endpoint, GuestTransport } from "../client/guest/guestTransport.ts";
import { isAboutKey, wireProblem } from "../client/connection/problems.ts";
import { noState, PendingAnswer } from "../client/guest/pendingAnswer.ts";
import { readMemberList, type LiveMemberList } from "../client/members/memberList.ts";

export const REQUESTS_PER_SECOND = 50;
/** Each answer over UDP carries gossip, and uses up one of the member's retransmits for it. */
export const REQUESTS_PER_MEMBER_SECOND = 4;
/** Longer than the probe timeout on a WAN, so that late acks and all nacks arrive. */
const ANSWER_TIMEOUT_MS = 5_000;
/** For a list that has begun to arrive. Source: memberlist config.go, TCPTimeout. */
const LIST_TIMEOUT_MS = 10_000;
/** Stands for a gossip key that the user didn't give, or for no encryption where we expected it. */
const UNKNOWN_KEY = -1;
/** Stands for a usable answer that wasn't encrypted. */
const NO_KEY = -2;

/** A member that may be contacted. The name is "" for an address that the user gave. */
export interface Peer {
  readonly name: string;
  readonly endpoint: Endpoint;
}

export type Request =
  | { readonly kind: "tcp" | "udp" | "paddedUdp"; readonly to: Peer }
  /**
   * With `againAt`, the list was read before, and the request waits until then. With `isOfInstance`, `to` is an
   * instance of a ring that no list has.
   */
  | { readonly kind: "list"; readonly to: Peer; readonly againAt?: Instant; readonly isOfInstance?: true }
  /** Asks `to` to ping `target` over UDP. */
  | { readonly kind: "indirect"; readonly to: Peer; readonly target: Peer };

/** A request that was sent, and what came back so far. */
export interface SentRequest {
  readonly request: Request;
  readonly sentAt: Instant;
  /** `notReached` is the nack to an indirect ping. `answered` includes answers that we can't use. */
  result: "silent" | "refused" | "answered" | "notReached";
  rttMs?: number;
  list?: LiveMemberList;
  /** The position of the answer's gossip key among the user's keys, `UNKNOWN_KEY` or `NO_KEY`. */
  key?: number;
  problem?: PoolProblem;
}

interface OpenStream {
  readonly exchange: SentRequest;
  readonly pending: PendingAnswer;
  readonly seqNo: number;
}

export class Requests {
  /** In the order in which they were sent. */
  readonly exchanges: SentRequest[] = [];
  sentCount = 0;
  /** By address. Members take turns, so the first one has waited longest. */
  private readonly waiting = new Map<string, Request[]>();
  private readonly pings = new Map<number, SentRequest>();
  private readonly streams = new Map<StreamId, OpenStream>();
  private readonly paces = new MemberPaces(1_000 / REQUESTS_PER_MEMBER_SECOND);
  private readonly allowance = new ReadingAllowance();
  private nextSendAt: Instant = 0;
  private readonly keys: readonly Secret[];
  /** The key that each address last answered with. A member that missed a rotation needs the old one. */
  private readonly keyAt = new Map<string, Secret>();
  /** For an address that hasn't answered yet: the key of the first answer. */
  private usualKey: Secret | undefined;

  constructor(
    private readonly transport: GuestTransport,
    private readonly security: PacketSecurity,
    private readonly random: Random,
  ) {
    this.keys = [...(security.keyring?.all ?? [])];
  }

  get isIdle(): boolean {
    return this.waiting.size + this.pings.size + this.streams.size === 0;
  }

  get deadline(): Instant {
    const [next] = this.waiting.values();
    const [oldest] = this.pings.values();
    let at = next?.[0] === undefined ? NEVER : this.sendAt(next[0]);
    if (oldest !== undefined) at = earliest(at, oldest.sentAt + ANSWER_TIMEOUT_MS);
    for (const open of this.streams.values()) at = earliest(at, dueAt(open));
    return at;
  }

  /** Requests to one member are sent in this order. */
  add(requests: readonly Request[]): void {
    for (const request of requests) addTo(this.waiting, request.to.endpoint.text, request);
  }

  /** Gives up all requests. Those in progress are forgotten, because they might still have been answered. */
  abandon(out: Outbox<unknown>): void {
    const open = [...this.pings.values(), ...[...this.streams.values()].map(({ exchange }) => exchange)];
    for (const exchange of open) this.exchanges.splice(this.exchanges.indexOf(exchange), 1);
    for (const stream of this.streams.keys()) out.close(stream);
    for (const map of [this.waiting, this.pings, this.streams]) map.clear();
  }

  step(now: Instant, input: Input<unknown>, out: Outbox<unknown>): void {
    if (input.kind === "datagram") this.handlePacket(now, input.bytes);
    else if (input.kind === "streamOpened") this.writeRequest(input.stream, out);
    else if (input.kind === "streamData") this.handleData(input.stream, input.bytes, out);
    else if (input.kind === "streamClosed") this.handleEnd(input.stream, input.reason);
    for (const [seqNo, { sentAt }] of this.pings)
      if (now >= sentAt + ANSWER_TIMEOUT_MS) this.pings.delete(seqNo);
    for (const [stream, open] of this.streams) {
      if (now < dueAt(open)) continue;
      out.close(stream);
      this.handleEnd(stream, "timeout");
    }
    this.sendNext(now, out);
  }

  private sendAt(request: Request): Instant {
    const againAt = request.kind === "list" ? request.againAt : undefined;
    return Math.max(this.nextSendAt, this.paces.freeAt(request.to.endpoint.text), againAt ?? 0);
  }

  private sendNext(now: Instant, out: Outbox<unknown>): void {
    const [next] = this.waiting;
    if (next === undefined) return;
    const [address, queue] = next;
    const [request, ...rest] = queue;
    if (request === undefined || now < this.sendAt(request) || !this.paces.take(address, now)) return;

    this.waiting.delete(address);
    if (rest.length > 0) this.waiting.set(address, rest);
    this.nextSendAt = now + 1_000 / REQUESTS_PER_SECOND;

    const exchange: SentRequest = { request, sentAt: now, result: "silent" };
    this.exchanges.push(exchange);
    this.sentCount += 1;

    const seqNo = this.random.uint32();
    const { name: node, endpoint } = request.to;
    if (request.kind === "list" || request.kind === "tcp") {
      const stream = this.transport.dial(endpoint, out);
      const pending = new PendingAnswer(stream, endpoint, this.security, now + ANSWER_TIMEOUT_MS);
      this.streams.set(stream, { exchange, pending, seqNo });
      return;
    }

    this.pings.set(seqNo, exchange);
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
    const opened = this.allowance.take(now) ? openPacket(bytes, this.security) : undefined;
    for (const message of opened?.ok === true ? opened.value.messages : []) {
      if (message.kind !== "ackResp" && message.kind !== "nackResp") continue;
      const exchange = this.pings.get(message.seqNo);
      if (exchange === undefined) continue;
      this.pings.delete(message.seqNo);
      exchange.result = message.kind === "ackResp" ? "answered" : "notReached";
      exchange.rttMs = now - exchange.sentAt;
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
    else if (!acceptAnswer(open, plain.value)) exchange.problem = noState(address, plain.value, hasKey);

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
  }
}

function dueAt({ exchange, pending }: OpenStream): Instant {
  return pending.head.length > 0 ? exchange.sentAt + LIST_TIMEOUT_MS : pending.dueAt;
}

/** Returns whether the message is the answer that the request asked for, and keeps it if it is a list. */
function acceptAnswer({ exchange, pending, seqNo }: OpenStream, plain: Uint8Array): boolean {
  if (exchange.request.kind === "tcp") {
    const message = decodeStreamMessage(plain);
    return message.ok && message.value.kind === "ackResp" && message.value.seqNo === seqNo;
  }
  const rows = plain[0] === MESSAGE_TYPE.pushPull ? decodePushPullColumns(plain) : undefined;
  if (rows?.ok === true) exchange.list = readMemberList(rows.value, pending.endpoint.text);
  return rows?.ok === true;
}
