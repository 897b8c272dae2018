/** A runtime of real sockets: one driver for each node, real time, and faults applied at each node's gate. */
import { formatAddress, type Address } from "../../base/address.ts";
import type { Input, Machine, Outbox, StreamId } from "../../base/machine.ts";
import type { Instant } from "../../base/time.ts";
import { now, systemRandom, wallMs } from "../../io/clock.ts";
import { Driver } from "../../io/network/gossip/driver.ts";
import type { SerfCommand, SerfEvent } from "../../protocol/serf/events.ts";
import { SerfNode } from "../../protocol/serf/node.ts";
import { Network, type Delivery, type NetworkEnd } from "../world/network.ts";
import { Pausable } from "../world/pausable.ts";
import type { NodeTraffic } from "../../protocol/wire/traffic.ts";
import { TracedMachine, type WireListener } from "../../protocol/wire/tracedMachine.ts";
import type { NodeOptions, RunningNode, Runtime } from "./runtime.ts";

/** One turn of the event loop counts as at most this long, ms. A ping and its ack take two, and must not time out. */
const TURN_MS_MAX = 200;
/** After a turn that took longer than a probe's timeout, the machine counts as too slow for this long, ms. */
const TOO_SLOW = { turnMs: 500, forMs: 60_000 };

export class SocketRuntime implements Runtime {
  readonly random = systemRandom;
  readonly network = new Network(systemRandom);
  /** Resolves when all nodes that were started so far listen, or with the reason why one cannot. */
  allListening = Promise.resolve<NodeJS.ErrnoException | undefined>(undefined);
  private readonly timers = new Set<NodeJS.Timeout>();
  private readonly ends = new Map<string, NetworkEnd>();
  private readonly heartbeat = setInterval(() => this.nextTurn(), TURN_MS_MAX / 2).unref();
  private turnBeganAt = now();
  private stalledMs = 0;
  private wasTooSlowAt = -Infinity;

  /**
   * Stands still while the process is stalled, or busy with one turn. All members share one thread, so on a busy machine
   * their probes would time out together, and healthy members would fail.
   */
  get now(): number {
    return Math.min(now(), this.turnBeganAt + TURN_MS_MAX) - this.stalledMs;
  }

  /** Whether this machine has lately been so slow that it may be why members miss each other. */
  get isTooSlow(): boolean {
    return now() - this.wasTooSlowAt < TOO_SLOW.forMs;
  }

  private nextTurn(): void {
    const turnMs = now() - this.turnBeganAt;
    this.turnBeganAt += turnMs;
    this.stalledMs += Math.max(0, turnMs - TURN_MS_MAX);
    if (turnMs > TOO_SLOW.turnMs) this.wasTooSlowAt = this.turnBeganAt;
  }

  get wallMs(): number {
    return wallMs();
  }

  after(ms: number, action: () => void): () => void {
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      action();
    }, ms);
    this.timers.add(timer);
    return () => {
      clearTimeout(timer);
      this.timers.delete(timer);
    };
  }

  start(options: NodeOptions): RunningNode {
    this.ends.set(formatAddress(options.bind ?? options.address), options.host);
    const node = new SocketNode(options, this);
    this.allListening = Promise.all([this.allListening, node.listening]).then(([a, b]) => a ?? b);
    return node;
  }

  /** The member at an address. Real agents that joined from outside are named by their IP address. */
  endAt(address: Address): { readonly end: NetworkEnd; readonly isExternal: boolean } {
    const end = this.ends.get(formatAddress(address));
    return end === undefined
      ? { end: { name: address.ip, zone: "" }, isExternal: true }
      : { end, isExternal: false };
  }

  /** Cancels all timers of the runtime. */
  end(): void {
    clearInterval(this.heartbeat);
    for (const timer of this.timers) clearTimeout(timer);
    this.timers.clear();
  }
}

class SocketNode implements RunningNode {
  readonly node: SerfNode;
  /** Resolves when the node listens, or with the system's error. */
  readonly listening: Promise<NodeJS.ErrnoException | undefined>;
  private readonly pausable: Pausable<SerfCommand, SerfEvent>;
  /** Sits between the member and its gate, so that it also sees packets that a fault then drops. */
  private readonly wire: TracedMachine<SerfCommand, SerfEvent>;
  private readonly driver: Driver<SerfCommand, SerfEvent>;

  constructor(
    options: NodeOptions,
    private readonly runtime: SocketRuntime,
  ) {
    this.node = new SerfNode(options);
    this.pausable = new Pausable(this.node);
    this.wire = new TracedMachine(this.pausable);
    const gate = new Gate(options.host, this.wire, runtime);
    this.driver = new Driver(gate, options.onEvent, undefined, () => runtime.now);
    this.listening = this.driver.listen(options.bind ?? options.address).then(
      () => undefined,
      (error: unknown) => error as NodeJS.ErrnoException,
    );
  }

  get traffic(): NodeTraffic {
    return this.driver.traffic;
  }

  command(command: SerfCommand): void {
    void this.listening.then((problem) => problem === undefined && this.driver.command(command));
  }

  setPaused(isPaused: boolean): void {
    this.pausable.setPaused(isPaused);
    this.driver.wake();
  }

  setClockRate(rate: number): void {
    this.pausable.setRate(this.runtime.now, rate);
    this.driver.wake();
  }

  listen(listener: WireListener | undefined): void {
    this.wire.listen(listener);
  }

  stop(): void {
    this.driver.end();
  }
}

/**
 * Applies network faults to a member on sockets, with the same `Network` as in simulated time. A stream is
 * checked when it is dialed, and a partition in either direction blocks it, because TCP needs both. Packets
 * from real agents are checked when they arrive.
 */
class Gate<C, E> implements Machine<C, E>, Outbox<E> {
  private out: Outbox<E> | undefined;
  /** Counts the streams that a partition blocked. They get negative IDs, which the driver never uses. */
  private deadStreams = 0;
  private readonly dialedTo = new Map<StreamId, NetworkEnd>();
  /** Streams that the system accepted although a filter drops them. The member never sees them. */
  private readonly ignored = new Set<StreamId>();

  constructor(
    private readonly self: NetworkEnd,
    private readonly inner: Machine<C, E>,
    private readonly runtime: SocketRuntime,
  ) {}

  get deadline(): Instant {
    return this.inner.deadline;
  }

  /** A driver keeps one outbox for its whole life, so delayed packets can still be sent through it. */
  step(now: Instant, input: Input<C>, out: Outbox<E>): void {
    this.out = out;
    if (this.isDropped(input)) return;
    if (input.kind === "streamClosed") this.dialedTo.delete(input.stream);
    this.inner.step(now, input, this);
  }

  send(to: Address, bytes: Uint8Array): void {
    const { network } = this.runtime;
    if (network.isUndisturbed) return this.out?.send(to, bytes);
    this.deliver(network.packet(this.self, this.runtime.endAt(to).end, bytes.length), () =>
      this.out?.send(to, bytes),
    );
  }

  dial(to: Address): StreamId {
    const { network } = this.runtime;
    if (network.isUndisturbed) return this.open(to);
    const { end } = this.runtime.endAt(to);
    if (!network.isPartitioned(this.self, end) && !network.isPartitioned(end, this.self)) {
      const stream = this.open(to);
      this.dialedTo.set(stream, end);
      return stream;
    }
    this.deadStreams += 1;
    return -this.deadStreams;
  }

  write(stream: StreamId, bytes: Uint8Array): void {
    const to = this.dialedTo.get(stream);
    if (to === undefined || this.runtime.network.isUndisturbed) return this.out?.write(stream, bytes);
    // TCP retransmits, so loss only delays a stream, while a partition silences it.
    const delayMs = this.runtime.network.streamDelayMs(this.self, to);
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

  private isDropped(input: Input<C>): boolean {
    const { network } = this.runtime;
    switch (input.kind) {
      case "datagram": {
        if (network.isUndisturbed) return false;
        // Packets of our own members were already checked when they were sent.
        const { end, isExternal } = this.runtime.endAt(input.from);
        return isExternal && network.packet(end, this.self, input.bytes.length).kind === "lost";
      }
      case "streamOpened":
        if (!input.dialed && network.dropsIncomingTcp(this.self)) this.ignored.add(input.stream);
        return this.ignored.has(input.stream);
      case "streamData":
        return this.ignored.has(input.stream);
      case "streamClosed":
        return this.ignored.delete(input.stream);
      case "deadline":
      case "command":
        return false;
    }
  }

  private deliver(fate: Delivery, pass: () => void): void {
    if (fate.kind === "lost") return;
    this.after(fate.afterMs, pass);
    if (fate.copyAfterMs !== undefined) this.after(fate.copyAfterMs, pass);
  }

  private after(ms: number, action: () => void): void {
    if (ms <= 0) action();
    else this.runtime.after(ms, action);
  }
}
