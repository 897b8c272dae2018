/** Faults of one machine, each a wrapper around it: stopped, with a slow clock, or behind a faulty network. */
import type { Address } from "../base/address.ts";
import type { Input, Machine, Outbox, StreamId } from "../base/machine.ts";
import { NEVER, type Instant } from "../base/time.ts";
import type { Fate, Network, NetworkEnd } from "../simulator/network.ts";

/** Datagrams that wait for a stopped machine; a socket's buffer of 208 KiB holds about as many small packets. */
const WAITING_MAX = 256;

/** A machine that can be stopped as by SIGSTOP: no timer fires, and input waits, up to a limit as in a socket buffer. */
export class Pausable<C, E> implements Machine<C, E> {
  private isPaused = false;
  private readonly waiting: Input<C>[] = [];

  constructor(private readonly inner: Machine<C, E>) {}

  get deadline(): Instant {
    if (this.isPaused) return NEVER;
    return this.waiting.length > 0 ? 0 : this.inner.deadline;
  }

  /** After `false`, the caller must step the machine with `deadline`. */
  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
  }

  step(now: Instant, input: Input<C>, out: Outbox<E>): void {
    if (this.isPaused) return this.wait(input);
    if (this.waiting.length > 0)
      for (const waited of this.waiting.splice(0)) this.inner.step(now, waited, out);
    this.inner.step(now, input, out);
  }

  /** Stream input waits without a limit, because the kernel keeps what arrives over TCP. */
  private wait(input: Input<C>): void {
    if (input.kind === "deadline") return;
    if (input.kind !== "datagram" || this.waiting.length < WAITING_MAX) this.waiting.push(input);
  }
}

/** Gives a machine its own clock. If it runs slower than the runtime's, its periods, timeouts and round trips stretch. */
export class OwnClock<C, E> implements Machine<C, E> {
  /** Seconds that pass inside in each second outside. */
  private rate = 1;
  /** The same moment on the runtime's clock and on this one. */
  private outside: Instant = 0;
  private inside: Instant = 0;

  constructor(private readonly inner: Machine<C, E>) {}

  get deadline(): Instant {
    return this.outside + (this.inner.deadline - this.inside) / this.rate;
  }

  /** Changes the rate from `now` on. Lost time stays lost, because a monotonic clock never jumps. */
  setRate(now: Instant, rate: number): void {
    this.inside = this.insideAt(now);
    this.outside = now;
    this.rate = rate;
  }

  step(now: Instant, input: Input<C>, out: Outbox<E>): void {
    // A deadline that is due outside is due inside too, despite rounding.
    const isDue = this.deadline <= now;
    this.inner.step(
      isDue ? Math.max(this.inner.deadline, this.insideAt(now)) : this.insideAt(now),
      input,
      out,
    );
  }

  private insideAt(now: Instant): Instant {
    return this.inside + (now - this.outside) * this.rate;
  }
}

export interface GateSurroundings {
  readonly network: Network;
  /** The member at an address; a stranger is a real agent. */
  endAt(address: Address): { readonly end: NetworkEnd; readonly isStranger: boolean };
  later(ms: number, action: () => void): void;
}

/**
 * Applies network faults to a member that runs on sockets, with the same `simulator/network.ts` as in virtual time.
 * Streams are checked when they are dialed: a cut in either direction keeps them from opening, because TCP needs both.
 * Packets from real agents are checked when they arrive.
 */
export class Gate<C, E> implements Machine<C, E>, Outbox<E> {
  private out: Outbox<E> | undefined;
  /** Counts streams that a cut kept from opening. Their ids are negative, because the host never heard of them. */
  private deadStreams = 0;
  private readonly dialedTo = new Map<StreamId, NetworkEnd>();

  constructor(
    private readonly self: NetworkEnd,
    private readonly inner: Machine<C, E>,
    private readonly around: GateSurroundings,
  ) {}

  get deadline(): Instant {
    return this.inner.deadline;
  }

  /** On sockets a driver uses one outbox all its life, so that delayed packets can still go into it. */
  step(now: Instant, input: Input<C>, out: Outbox<E>): void {
    this.out = out;
    if (input.kind === "datagram" && !this.around.network.isUndisturbed && this.isKeptOut(input.from)) return;
    if (input.kind === "streamClosed") this.dialedTo.delete(input.stream);
    this.inner.step(now, input, this);
  }

  send(to: Address, bytes: Uint8Array): void {
    const { network } = this.around;
    if (network.isUndisturbed) return this.out?.send(to, bytes);
    this.deliver(network.packet(this.self, this.around.endAt(to).end), () => this.out?.send(to, bytes));
  }

  dial(to: Address): StreamId {
    const { network } = this.around;
    if (network.isUndisturbed) return this.open(to);
    const { end } = this.around.endAt(to);
    if (!network.isCut(this.self, end) && !network.isCut(end, this.self)) {
      const stream = this.open(to);
      this.dialedTo.set(stream, end);
      return stream;
    }
    this.deadStreams += 1;
    return -this.deadStreams;
  }

  write(stream: StreamId, bytes: Uint8Array): void {
    const to = this.dialedTo.get(stream);
    if (to === undefined || this.around.network.isUndisturbed) return this.out?.write(stream, bytes);
    // TCP sends lost pieces again: loss only delays a stream, and a cut silences it.
    const delayMs = this.around.network.streamDelayMs(this.self, to);
    if (delayMs !== undefined) this.after(delayMs, () => this.out?.write(stream, bytes));
  }

  close(stream: StreamId): void {
    this.dialedTo.delete(stream);
    this.out?.close(stream);
  }

  event(event: E): void {
    this.out?.event(event);
  }

  private open(to: Address): StreamId {
    return this.out?.dial(to) ?? -1;
  }

  /** Packets of our own members were already checked when they were sent. */
  private isKeptOut(from: Address): boolean {
    const { end, isStranger } = this.around.endAt(from);
    return isStranger && this.around.network.packet(end, this.self).kind === "lost";
  }

  private deliver(fate: Fate, pass: () => void): void {
    if (fate.kind === "lost") return;
    this.after(fate.afterMs, pass);
    if (fate.copyAfterMs !== undefined) this.after(fate.copyAfterMs, pass);
  }

  private after(ms: number, action: () => void): void {
    if (ms <= 0) action();
    else this.around.later(ms, action);
  }
}
