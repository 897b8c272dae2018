/**
 * A discrete-event simulation of many machines on one network. The machines are the same ones that run on
 * sockets. The same machines and seed give the same run.
 */
import { formatAddress, type Address } from "../../base/address.ts";
import { assert } from "../../base/assert.ts";
import type { Machine, StreamId } from "../../base/machine.ts";
import type { Instant } from "../../base/time.ts";
import { Connection } from "./connection.ts";
import type { Delivery, Network } from "./network.ts";
import { EventQueue, type ScheduledEvent } from "./queue.ts";
import { WorldNode, type NodeWorld } from "./worldNode.ts";

/** Observes a world and never interferes. */
export interface WorldListener<C, E> {
  onEvent?(now: Instant, node: WorldNode<C, E>, event: E): void;
  /** `to` is undefined when no node has the address. */
  onPacket?(
    now: Instant,
    from: WorldNode<C, E>,
    to: WorldNode<C, E> | undefined,
    bytes: Uint8Array,
    fate: Delivery,
  ): void;
  onStreamData?(bytes: Uint8Array): void;
}

/** All traffic so far. */
export interface WorldTraffic {
  packets: number;
  packetBytes: number;
  streams: number;
}

const NOWHERE: Delivery = { kind: "lost", why: "partition" };

export class World<C, E> implements NodeWorld<C, E> {
  /** Nodes by index, without those that were removed. */
  readonly nodes = new Map<number, WorldNode<C, E>>();
  private added = 0;
  readonly traffic: WorldTraffic = { packets: 0, packetBytes: 0, streams: 0 };
  private readonly queue = new EventQueue();
  private readonly listeners: WorldListener<C, E>[] = [];
  private readonly byPort = new Map<number, Map<string, WorldNode<C, E>>>();
  private readonly connections = new WeakMap<WorldNode<C, E>, Map<StreamId, Connection<C, E>>>();

  constructor(readonly network: Network) {}

  get now(): Instant {
    return this.queue.now;
  }

  /** Adds a machine that starts `at`, by default now. */
  add(
    { name, address, zone = "" }: { name: string; address: Address; zone?: string },
    machine: Machine<C, E>,
    at: Instant = this.now,
  ): WorldNode<C, E> {
    assert(this.nodeAt(address) === undefined, `nobody else lives at ${formatAddress(address)}`);
    const node = new WorldNode(this, this.added, name, zone, address, machine);
    this.added += 1;
    this.nodes.set(node.index, node);
    const byIp = this.byPort.get(address.port) ?? new Map<string, WorldNode<C, E>>();
    this.byPort.set(address.port, byIp.set(address.ip, node));
    node.wakeAt(at);
    return node;
  }

  /** Kills a node and frees its address for another one. */
  remove(node: WorldNode<C, E>): void {
    node.kill();
    if (this.nodes.delete(node.index)) this.byPort.get(node.address.port)?.delete(node.address.ip);
  }

  watch(listener: WorldListener<C, E>): void {
    this.listeners.push(listener);
  }

  /** Plans an action from outside, such as a fault. */
  at(at: Instant, action: () => void): void {
    this.plan(at, { happen: action });
  }

  /** Calls `action` after `ms`, and returns a function that cancels it. */
  after(ms: number, action: () => void): () => void {
    let isWanted = true;
    this.at(this.now + ms, () => isWanted && action());
    return () => (isWanted = false);
  }

  runFor(ms: number, isDone?: () => boolean): void {
    this.run(this.now + ms, isDone);
  }

  /** Runs until the instant `until`, or until `isDone` returns true (asked after every event). */
  run(until: Instant, isDone?: () => boolean): void {
    const { queue } = this;
    while (queue.nextAt <= until) {
      queue.take()?.happen();
      if (isDone?.() === true) return;
    }
    queue.now = Math.max(queue.now, until);
  }

  plan(at: Instant, item: ScheduledEvent): void {
    this.queue.plan(at, item);
  }

  nodeAt({ ip, port }: Address): WorldNode<C, E> | undefined {
    return this.byPort.get(port)?.get(ip);
  }

  sent(from: WorldNode<C, E>, address: Address, bytes: Uint8Array): void {
    const to = this.nodeAt(address);
    const isLost = to === undefined || from.isMuted || to.isMuted;
    const fate = isLost ? NOWHERE : this.network.packet(from, to, bytes.length);
    this.traffic.packets += 1;
    this.traffic.packetBytes += bytes.length;
    from.traffic.packetsOut += 1;
    from.traffic.bytesOut += bytes.length;
    for (const listener of this.listeners) listener.onPacket?.(this.now, from, to, bytes, fate);
    if (to === undefined || fate.kind === "lost") return;
    const packet = new Packet(to, from, bytes);
    this.plan(this.now + fate.afterMs, packet);
    if (fate.copyAfterMs !== undefined) this.plan(this.now + fate.copyAfterMs, packet);
  }

  dialed(from: WorldNode<C, E>, address: Address, stream: StreamId): void {
    const to = this.nodeAt(address);
    if (to === undefined) {
      const refused = { kind: "streamClosed", stream, reason: "refused" } as const;
      return this.plan(this.now, { happen: () => from.receive(refused) });
    }

    this.traffic.streams += 1;
    from.traffic.streamsOut += 1;
    if (to.isMuted) return;

    const accepted = to.nextStreamId();
    const connection = new Connection(
      this.queue,
      this.network,
      { node: from, stream, arrivedUntil: 0 },
      { node: to, stream: accepted, arrivedUntil: 0 },
      (end) => this.streamsOf(end.node).delete(end.stream),
    );
    this.streamsOf(from).set(stream, connection);
    this.streamsOf(to).set(accepted, connection);
    connection.open();
  }

  wrote(from: WorldNode<C, E>, stream: StreamId, bytes: Uint8Array): void {
    for (const listener of this.listeners) listener.onStreamData?.(bytes);
    this.streamsOf(from).get(stream)?.write(from, bytes);
  }

  closed(from: WorldNode<C, E>, stream: StreamId): void {
    this.streamsOf(from).get(stream)?.close(from);
    this.streamsOf(from).delete(stream);
  }

  notify(node: WorldNode<C, E>, event: E): void {
    for (const listener of this.listeners) listener.onEvent?.(this.now, node, event);
  }

  private streamsOf(node: WorldNode<C, E>): Map<StreamId, Connection<C, E>> {
    const known = this.connections.get(node);
    if (known !== undefined) return known;
    const streams = new Map<StreamId, Connection<C, E>>();
    this.connections.set(node, streams);
    return streams;
  }
}

class Packet<C, E> implements ScheduledEvent {
  constructor(
    private readonly to: WorldNode<C, E>,
    private readonly from: WorldNode<C, E>,
    private readonly bytes: Uint8Array,
  ) {}

  happen(): void {
    this.to.receive({ kind: "datagram", from: this.from.address, bytes: this.bytes });
  }
}
