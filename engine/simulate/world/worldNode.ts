/**
 * One machine in a simulation, with its outbox, its timer and its faults. A blocked node keeps running, but
 * packets from and to it are queued, as in Lifeguard's experiments.
 */
import type { Address } from "../../base/address.ts";
import type { Input, Machine, Outbox, StreamId } from "../../base/machine.ts";
import type { Instant } from "../../base/time.ts";
import { noTraffic } from "../../protocol/wire/traffic.ts";
import type { NetworkEnd } from "./network.ts";
import type { ScheduledEvent } from "./queue.ts";

/** What comes from the network. */
export type Inbox<C> = Exclude<Input<C>, { kind: "deadline" } | { kind: "command" }>;

/** The world as a node sees it. */
export interface NodeWorld<C, E> {
  readonly now: Instant;
  plan(at: Instant, item: ScheduledEvent): void;
  sent(from: WorldNode<C, E>, to: Address, bytes: Uint8Array): void;
  dialed(from: WorldNode<C, E>, to: Address, stream: StreamId): void;
  wrote(from: WorldNode<C, E>, stream: StreamId, bytes: Uint8Array): void;
  closed(from: WorldNode<C, E>, stream: StreamId): void;
  notify(node: WorldNode<C, E>, event: E): void;
}

/** The most inputs that are queued for a blocked node; further ones are lost. */
const INBOX_MAX = 20_000;
/**
 * How much of its backlog a node reads before others get their turn. With this number, the false positives of
 * Lifeguard's experiments are those of the real code, where the Go scheduler lets a reader go on for a while.
 */
const BACKLOG_AT_ONCE = 24;

export class WorldNode<C, E> implements Outbox<E>, NetworkEnd, ScheduledEvent {
  /** False once killed: the node neither sends nor receives nor runs any more. */
  isRunning = true;
  isBlocked = false;
  /** A muted node loses all packets in both directions and accepts no streams, but can still dial others. */
  isMuted = false;
  readonly traffic = noTraffic();
  /** Receives the node's events before the world's listeners do. */
  onEvent: ((event: E) => void) | undefined;
  private alarmAt: Instant = Infinity;
  private nextStream: StreamId = 1;
  /** How many inputs at the end of `inbox` wait for delivery. */
  private backlog = 0;
  private readonly inbox: Inbox<C>[] = [];
  private readonly outbox: (() => void)[] = [];

  constructor(
    private readonly world: NodeWorld<C, E>,
    readonly index: number,
    readonly name: string,
    readonly zone: string,
    readonly address: Address,
    readonly machine: Machine<C, E>,
  ) {}

  /** Steps the machine without an input: to begin, or because something outside has changed its deadline. */
  wakeAt(at: Instant): void {
    this.world.plan(at, { happen: () => this.step({ kind: "deadline" }) });
  }

  command(command: C): void {
    this.step({ kind: "command", command });
  }

  receive(input: Inbox<C>): void {
    if (!this.isRunning) return;
    if (input.kind === "datagram") {
      this.traffic.packetsIn += 1;
      this.traffic.bytesIn += input.bytes.length;
    }
    if (!this.isBlocked && !this.hasBacklog) return this.step(input);
    if (this.inbox.length >= INBOX_MAX) return;
    this.inbox.push(input);
    this.backlog += 1;
  }

  kill(): void {
    this.isRunning = false;
  }

  mute(): void {
    this.isMuted = true;
  }

  block(): void {
    this.isBlocked = true;
  }

  /** Sends the queued packets, resumes the node's loops, and delivers its backlog in batches. */
  unblock(): void {
    this.isBlocked = false;
    for (const send of this.outbox.splice(0)) send();
    this.step({ kind: "deadline" });
    this.continueDelivery();
  }

  /** Whether something that arrived still waits for delivery. */
  get hasBacklog(): boolean {
    return this.backlog > 0;
  }

  /** Delivers a part of the backlog. What other nodes do comes in between, and new arrivals go to the end. */
  private deliverSome(): void {
    for (let read = 0; read < BACKLOG_AT_ONCE && this.hasBacklog; read += 1) {
      const input = this.inbox[this.inbox.length - this.backlog];
      this.backlog -= 1;
      if (input !== undefined) this.step(input);
    }
    if (this.hasBacklog) return this.continueDelivery();
    this.inbox.length = 0;
  }

  private continueDelivery(): void {
    this.world.plan(this.world.now, {
      happen: () => {
        if (!this.isBlocked) this.deliverSome();
      },
    });
  }

  nextStreamId(): StreamId {
    const id = this.nextStream;
    this.nextStream += 1;
    return id;
  }

  /** Fires the timer. The machine may have moved its deadline since the timer was set. */
  happen(): void {
    if (this.alarmAt <= this.world.now) this.alarmAt = Infinity;
    if (!this.isRunning) return;
    if (this.machine.deadline <= this.world.now) this.step({ kind: "deadline" });
    else this.setAlarm();
  }

  send(to: Address, bytes: Uint8Array): void {
    if (this.isBlocked) this.outbox.push(() => this.world.sent(this, to, bytes));
    else this.world.sent(this, to, bytes);
  }

  dial(to: Address): StreamId {
    const stream = this.nextStreamId();
    this.pass(() => this.world.dialed(this, to, stream));
    return stream;
  }

  write(stream: StreamId, bytes: Uint8Array): void {
    this.pass(() => this.world.wrote(this, stream, bytes));
  }

  close(stream: StreamId): void {
    this.pass(() => this.world.closed(this, stream));
  }

  event(event: E): void {
    this.onEvent?.(event);
    this.world.notify(this, event);
  }

  private pass(action: () => void): void {
    if (this.isBlocked) this.outbox.push(action);
    else action();
  }

  private step(input: Input<C>): void {
    if (!this.isRunning) return;
    this.machine.step(this.world.now, input, this);
    this.setAlarm();
  }

  /** One timer is enough: when it fires, it is set again for a later deadline. */
  private setAlarm(): void {
    const { deadline } = this.machine;
    if (deadline >= this.alarmAt) return;
    this.alarmAt = deadline;
    this.world.plan(deadline, this);
  }
}
