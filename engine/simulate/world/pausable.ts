/** Wraps a machine so that it can be paused or given a slow clock, on sockets and in simulated time. */
import type { Input, Machine, Outbox } from "../../base/machine.ts";
import { NEVER, type Instant } from "../../base/time.ts";

/** Datagrams that wait for a stopped machine; a socket's buffer of 208 KiB holds about as many small packets. */
const WAITING_MAX = 256;

/** After `setPaused` and `setRate`, the caller must step the machine with `deadline`. */
export class Pausable<C, E> implements Machine<C, E> {
  private isPaused = false;
  private readonly waiting: Input<C>[] = [];
  /** Seconds that pass on the wrapped machine's clock per second of the outside clock. */
  private rate = 1;
  /** The same moment on the clock outside and on the machine's own. */
  private outside: Instant = 0;
  private inside: Instant = 0;

  constructor(private readonly inner: Machine<C, E>) {}

  get deadline(): Instant {
    if (this.isPaused) return NEVER;
    return this.waiting.length > 0 ? 0 : this.dueAt;
  }

  /** As by SIGSTOP: no timer fires, and input waits. */
  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
  }

  /** From `now` on, periods, timeouts and round trips stretch. Lost time stays lost, because a monotonic clock never jumps. */
  setRate(now: Instant, rate: number): void {
    this.inside = this.insideAt(now);
    this.outside = now;
    this.rate = rate;
  }

  step(now: Instant, input: Input<C>, out: Outbox<E>): void {
    if (this.isPaused) return this.wait(input);
    if (this.waiting.length > 0) for (const waited of this.waiting.splice(0)) this.pass(now, waited, out);
    this.pass(now, input, out);
  }

  private pass(now: Instant, input: Input<C>, out: Outbox<E>): void {
    const inside = this.insideAt(now);
    // A deadline that is due outside is due inside too, despite rounding.
    this.inner.step(this.dueAt <= now ? Math.max(this.inner.deadline, inside) : inside, input, out);
  }

  /** Stream input waits without a limit, because the kernel keeps what arrives over TCP. */
  private wait(input: Input<C>): void {
    if (input.kind === "deadline") return;
    if (input.kind !== "datagram" || this.waiting.length < WAITING_MAX) this.waiting.push(input);
  }

  private get dueAt(): Instant {
    return this.outside + (this.inner.deadline - this.inside) / this.rate;
  }

  private insideAt(now: Instant): Instant {
    return this.inside + (now - this.outside) * this.rate;
  }
}
