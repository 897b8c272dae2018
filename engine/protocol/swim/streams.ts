/**
 * The byte streams of a node: one message each way, then closed. Reads, counts and times out the streams; the
 * `Conversation` of each one decides what is said.
 * Source: memberlist net.go handleConn, readStream, rawSendMsgStream.
 */
import type { Address } from "../../base/address.ts";
import type { Outbox, StreamEnd, StreamId } from "../../base/machine.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { WireError } from "../wire/error.ts";
import type { StreamMessage } from "../wire/messages.ts";
import type { PacketSecurity } from "../wire/packet.ts";
import { StreamReader } from "../wire/stream.ts";
import type { SwimCodec } from "./codec.ts";
import type { SwimConfig } from "./config.ts";
import type { SwimEvent } from "./events.ts";
import { sealingOf } from "./packets.ts";
import type { Sleeper } from "./timers.ts";

type Out = Outbox<SwimEvent>;

/** One end of a stream. */
export interface OpenStream {
  readonly id: StreamId;
  readonly peer: Address;
  /** Whether we opened it. */
  readonly dialed: boolean;
}

/** The handler of one stream. The stream is closed after `handle` and after `failed`. */
export interface Conversation {
  /** The stream that we dialed is open and can be written to. */
  opened?(now: Instant, stream: OpenStream, out: Out): void;
  handle(now: Instant, stream: OpenStream, message: StreamMessage, out: Out): void;
  /** The stream could not be read, has ended, or timed out. */
  failed(now: Instant, stream: OpenStream, problem: WireError | StreamEnd, out: Out): void;
}

interface Entry extends OpenStream {
  readonly conversation: Conversation;
  /**
   * Set only while a message is incomplete, so that an old entry doesn't keep the whole message in memory.
   */
  reader?: StreamReader;
  /** Chosen by the caller for streams that we dial; the TCP timeout for the others. */
  readonly timeoutMs: number;
  dueAt: Instant;
}

/**
 * The most streams from others that are open at once; more are closed unread. Source: net.go,
 * maxPushPullRequests.
 */
const INBOUND_MAX = 128;

export class Streams implements Sleeper {
  deadline: Instant = NEVER;
  private readonly open = new Map<StreamId, Entry>();
  private inbound = 0;

  constructor(
    private readonly config: SwimConfig,
    private readonly security: PacketSecurity,
    /** Answers on the streams that others open. */
    private readonly server: Conversation,
    private readonly codec: SwimCodec,
  ) {}

  /** Opens a stream; `timeoutMs` limits the dialing, and then again what follows. */
  dial(now: Instant, to: Address, timeoutMs: number, conversation: Conversation, out: Out): StreamId {
    const id = out.dial(to);
    this.add({ id, peer: to, dialed: true, conversation, timeoutMs, dueAt: now + timeoutMs });
    return id;
  }

  write(stream: OpenStream, message: StreamMessage, out: Out): void {
    const sealing = { ...sealingOf(this.config, this.security, false), dialed: stream.dialed };
    const bytes = this.codec.sealStream(message, sealing);
    out.write(stream.id, bytes);
  }

  opened(now: Instant, id: StreamId, peer: Address, dialed: boolean, out: Out): void {
    if (!dialed) return this.accept(now, id, peer, out);

    // The dial may have timed out, or been dropped, before the connection came about.
    const entry = this.open.get(id);
    if (entry === undefined) return out.close(id);

    entry.dueAt = now + entry.timeoutMs;
    this.findDeadline();
    entry.conversation.opened?.(now, entry, out);
  }

  data(now: Instant, id: StreamId, bytes: Uint8Array, out: Out): void {
    // A stream carries one message. Bytes may still follow it, or arrive after a timeout.
    const entry = this.open.get(id);
    if (entry === undefined) return;

    // TCP may deliver a message in pieces.
    const reader = entry.reader ?? new StreamReader({ ...this.security, dialed: entry.dialed });
    const answer = this.codec.readStream(bytes, reader, this.security);
    if (answer === undefined) {
      entry.reader = reader;
      return;
    }

    this.remove(entry);
    if (answer.ok) {
      entry.conversation.handle(now, entry, answer.value, out);
    } else entry.conversation.failed(now, entry, answer.error, out);
    out.close(id);
  }

  closed(now: Instant, id: StreamId, reason: StreamEnd, out: Out): void {
    const entry = this.open.get(id);
    if (entry === undefined) return;
    this.remove(entry);
    entry.conversation.failed(now, entry, reason, out);
  }

  /** Closes a stream whose answer is no longer needed. */
  drop(id: StreamId, out: Out): void {
    const entry = this.open.get(id);
    if (entry === undefined) return;
    this.remove(entry);
    out.close(id);
  }

  due(now: Instant, out: Out): void {
    for (const entry of [...this.open.values()]) {
      if (entry.dueAt > now) continue;
      this.remove(entry);
      out.close(entry.id);
      entry.conversation.failed(now, entry, "timeout", out);
    }
  }

  closeAll(out: Out): void {
    for (const id of this.open.keys()) this.drop(id, out);
  }

  private accept(now: Instant, id: StreamId, peer: Address, out: Out): void {
    // Each open stream may hold a whole table in memory.
    if (this.inbound >= INBOUND_MAX) return out.close(id);

    const timeoutMs = this.config.tcpTimeoutMs;
    const entry = { id, peer, dialed: false, conversation: this.server, timeoutMs, dueAt: now + timeoutMs };
    this.add(entry);
  }

  private add(entry: Entry): void {
    this.open.set(entry.id, entry);
    if (!entry.dialed) this.inbound += 1;
    this.findDeadline();
  }

  private remove(entry: Entry): void {
    this.open.delete(entry.id);
    if (!entry.dialed) this.inbound -= 1;
    this.findDeadline();
  }

  private findDeadline(): void {
    this.deadline = NEVER;
    for (const { dueAt } of this.open.values()) this.deadline = Math.min(this.deadline, dueAt);
  }
}
