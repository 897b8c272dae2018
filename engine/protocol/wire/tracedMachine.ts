/**
 * Wraps a machine and reports all that it receives and sends. Without a listener this costs one extra call
 * per step.
 */
import type { Address } from "../../base/address.ts";
import { concatBytes } from "../../base/bytes.ts";
import type { Input, Machine, Outbox, StreamId } from "../../base/machine.ts";
import type { Instant } from "../../base/time.ts";

export interface WireNote {
  readonly at: Instant;
  readonly way: "in" | "out";
  readonly protocol: "udp" | "tcp";
  readonly peer: Address;
  /** For a stream: whether this machine opened it. */
  readonly isDialed: boolean;
  readonly sizeBytes: number;
  /**
   * One datagram, one message written to a stream, or all that came over a stream; undefined if that was too
   * long.
   */
  readonly bytes: Uint8Array | undefined;
}

export type WireListener = (note: WireNote) => void;

/** Longest answer over a stream whose bytes are kept. */
export const ANSWER_BYTES_MAX = 262_144;

interface OpenStream {
  readonly peer: Address;
  readonly isDialed: boolean;
  /** When the first piece came. */
  at: Instant;
  sizeBytes: number;
  pieces: Uint8Array[];
}

export class TracedMachine<C, E> implements Machine<C, E>, Outbox<E> {
  private listener: WireListener | undefined;
  private out: Outbox<E> | undefined;
  private now: Instant = 0;
  /** Streams that were opened while there was a listener. */
  private readonly streams = new Map<StreamId, OpenStream>();

  constructor(private readonly inner: Machine<C, E>) {}

  /** Calls `listener` from now on; undefined stops that. */
  listen(listener: WireListener | undefined): void {
    this.listener = listener;
    if (listener === undefined) this.streams.clear();
  }

  get deadline(): Instant {
    return this.inner.deadline;
  }

  step(now: Instant, input: Input<C>, out: Outbox<E>): void {
    if (this.listener === undefined) return this.inner.step(now, input, out);
    this.now = now;
    this.out = out;
    this.handle(input);
    this.inner.step(now, input, this);
  }

  send(to: Address, bytes: Uint8Array): void {
    this.notify("out", "udp", to, bytes);
    this.out?.send(to, bytes);
  }

  dial(to: Address): StreamId {
    return this.out?.dial(to) ?? -1;
  }

  /** Machines write each message in one call, so every call is one message. */
  write(stream: StreamId, bytes: Uint8Array): void {
    const open = this.streams.get(stream);
    if (open !== undefined) this.notify("out", "tcp", open.peer, bytes, open.isDialed);
    this.out?.write(stream, bytes);
  }

  close(stream: StreamId): void {
    this.ended(stream);
    this.out?.close(stream);
  }

  event(event: E): void {
    this.out?.event(event);
  }

  private handle(input: Input<C>): void {
    if (input.kind === "datagram") this.notify("in", "udp", input.from, input.bytes);
    else if (input.kind === "streamOpened") {
      const { stream, peer, dialed: isDialed } = input;
      this.streams.set(stream, { peer, isDialed, at: this.now, sizeBytes: 0, pieces: [] });
    } else if (input.kind === "streamData") this.handlePiece(input.stream, input.bytes);
    else if (input.kind === "streamClosed") this.ended(input.stream);
  }

  private handlePiece(stream: StreamId, bytes: Uint8Array): void {
    const open = this.streams.get(stream);
    if (open === undefined) return;
    if (open.sizeBytes === 0) open.at = this.now;
    open.sizeBytes += bytes.length;
    if (open.sizeBytes > ANSWER_BYTES_MAX) open.pieces = [];
    else open.pieces.push(bytes);
  }

  /** An answer comes in pieces; it is complete only when the stream has ended. */
  private ended(stream: StreamId): void {
    const open = this.streams.get(stream);
    this.streams.delete(stream);
    if (open === undefined || open.sizeBytes === 0) return;
    const { at, peer, isDialed, sizeBytes, pieces } = open;
    const bytes = sizeBytes > ANSWER_BYTES_MAX ? undefined : concatBytes(pieces);
    this.listener?.({ at, way: "in", protocol: "tcp", peer, isDialed, sizeBytes, bytes });
  }

  private notify(
    way: WireNote["way"],
    protocol: WireNote["protocol"],
    peer: Address,
    bytes: Uint8Array,
    isDialed = false,
  ): void {
    this.listener?.({ at: this.now, way, protocol, peer, isDialed, sizeBytes: bytes.length, bytes });
  }
}
