/**
 * One member of a Serf pool: a `SwimNode` below, and above it Serf's joins, leaves, events and queries. This
 * file turns swim's events into Serf's. `serfDelegate.ts` answers what swim asks, `membership.ts` handles
 * intents, and `queries.ts` handles queries. Source: serf serf.go, Create and the commands below it.
 */
import type { Address } from "../../base/address.ts";
import { assert, unreachable } from "../../base/assert.ts";
import type { Input, Machine, Outbox, StreamId } from "../../base/machine.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import { WIRE_CODEC } from "../swim/codec.ts";
import type { SwimCommand, SwimEvent } from "../swim/events.ts";
import { Identities } from "../swim/identities.ts";
import { SwimNode, type SwimOptions } from "../swim/node.ts";
import { Ticker } from "../swim/timers.ts";
import type { Keyring } from "../wire/encryption.ts";
import { swimConfigOf, type SerfConfig } from "./config.ts";
import type { SerfCommand, SerfEvent } from "./events.ts";
import { SerfMembership, type FarewellPhase } from "./membership.ts";
import { GossipQueues, type GossipQueue } from "./gossipQueues.ts";
import { Joins } from "./joins.ts";
import type { SerfMembers } from "./members.ts";
import type { IncomingMember, MergeGuard } from "./mergeGuard.ts";
import { Queries } from "./queries.ts";
import { SerfDelegate, UserEvents, type SerfParts } from "./serfDelegate.ts";
import { Snapshotter, type SerfSnapshot } from "./snapshot.ts";
import { encodeTags, type Tags } from "./tags.ts";
import { VivaldiClient } from "./coordinate.ts";

export interface SerfOptions extends Omit<SwimOptions, "config" | "delegate" | "uplink"> {
  readonly config: SerfConfig;
  /** At most 512 bytes when encoded. */
  readonly tags: Tags;
  /** Key queries of the pool change it. */
  readonly keyring?: Keyring | undefined;
  /**
   * Decides who may be in this pool. With a guard, a join reads the other side's table before it sends ours.
   */
  readonly guard?: MergeGuard | undefined;
  /** Members that we neither take in nor refuse: the guard doesn't see them, and we don't contact them. */
  readonly ignores?: (member: IncomingMember) => boolean;
  /**
   * Makes a guarded join send our table before it checks the other side's, as Consul does; for our own test
   * clusters.
   */
  readonly sendsFirst?: boolean;
  /**
   * Whether answers and relayed messages may go to an address, which the sender of a query chooses. If
   * absent, they may go anywhere, as upstream.
   */
  readonly mayReach?: (to: Address) => boolean;
  readonly snapshot?: SerfSnapshot | undefined;
}

export class SerfNode implements Machine<SerfCommand, SerfEvent>, SerfParts {
  readonly membership: SerfMembership;
  readonly userEvents = new UserEvents();
  readonly queries: Queries;
  readonly vivaldi: VivaldiClient;
  readonly swim: SwimNode;
  private queues: GossipQueues;
  private readonly joins: Joins;
  private readonly snapshotter: Snapshotter | undefined;
  private readonly tickers: Readonly<Record<"reap" | "reconnect" | "checkQueues", Ticker>>;
  private ownTags: Tags;
  private life: "unborn" | "running" | "stopped" = "unborn";
  /** Isolated from the pool: see the command `withdraw`. */
  private isWithdrawn = false;
  private deniedDials = 0;
  /** Something was queued for gossip. Swim may have stopped its gossip rounds, so it needs another step. */
  private hasQueuedGossip = false;
  /** Inputs for swim that wait until its current step is over. */
  private readonly pending: Input<SwimCommand>[] = [];
  private current: { readonly now: Instant; readonly out: Outbox<SerfEvent> } | undefined;
  /** When to step the node next; a new node wants its first step at once. */
  deadline: Instant = 0;
  /** The outbox that swim writes to: passes packets and streams on, and translates events. */
  private readonly swimOutbox: Outbox<SwimEvent> = {
    send: (to, bytes) => this.current?.out.send(to, bytes),
    dial: (to) => (this.isWithdrawn ? this.denyDial() : (this.current?.out.dial(to) ?? this.denyDial())),
    write: (stream, bytes) => this.current?.out.write(stream, bytes),
    close: (stream) => this.current?.out.close(stream),
    event: (event) => this.translate(event),
  };

  constructor(readonly options: SerfOptions) {
    const { config, name, address, random, keyring, label, snapshot, joinGossip } = options;
    const { identities = new Identities(), codec = WIRE_CODEC } = options;
    const { broadcastTimeoutMs } = config;
    assert(encodeTags(options.tags).ok, "a member's tags fit into 512 bytes");

    this.ownTags = options.tags;
    this.vivaldi = new VivaldiClient(random);
    this.membership = new SerfMembership(
      name,
      config,
      this,
      identities,
      () => this.commandSwim({ kind: "leave", timeoutMs: broadcastTimeoutMs }),
      (reaped) => this.vivaldi.forget(reaped),
    );
    this.queues = this.newQueues();
    this.joins = new Joins(name, random, snapshot?.state);
    this.snapshotter = snapshot && new Snapshotter(snapshot);

    this.queries = new Queries({
      name,
      config,
      random,
      keyring,
      members: this.members,
      ownTags: () => this.ownTags,
      ownAddress: () => this.address,
      memberCount: () => this.swim.memberCount,
    });
    this.restoreClocks(snapshot);

    this.swim = new SwimNode({
      name,
      address,
      config: swimConfigOf(config),
      random,
      keyring,
      label,
      identities,
      joinGossip,
      codec,
      delegate: new SerfDelegate(this),
    });

    this.tickers = {
      reap: new Ticker(config.reapIntervalMs),
      reconnect: new Ticker(config.reconnectIntervalMs),
      checkQueues: new Ticker(config.queueCheckIntervalMs),
    };
  }

  step(now: Instant, input: Input<SerfCommand>, out: Outbox<SerfEvent>): void {
    if (this.isStopped) return;
    this.current = { now, out };
    if (this.life === "unborn") this.start();
    if (input.kind === "command") this.handleCommand(input.command);
    else this.pass(input);
    this.runPending();
    if (this.ownDeadline <= now) this.due();
    this.snapshotter?.due(now, this.membership.clock.time);
    if (this.hasQueuedGossip) this.pending.push({ kind: "deadline" });
    this.runPending();
    this.current = undefined;
    this.deadline = this.isStopped ? NEVER : Math.min(this.swim.deadline, this.ownDeadline);
  }

  /** All members that Serf remembers, whatever their status. */
  get members(): SerfMembers {
    return this.membership.members;
  }

  get tags(): Tags {
    return this.ownTags;
  }

  get name(): string {
    return this.options.name;
  }

  get address(): Address {
    return this.swim.member(this.name)?.address ?? this.options.address;
  }

  private get isStopped(): boolean {
    return this.life === "stopped";
  }

  /** How far leaving has progressed. */
  get phase(): FarewellPhase {
    return this.membership.farewell.phase;
  }

  get now(): Instant {
    return this.current?.now ?? 0;
  }

  event(event: SerfEvent): void {
    this.snapshotter?.handle(this.now, event, this.membership.clock.time);
    this.current?.out.event(event);
  }

  send({ ip, port }: Address, payload: Uint8Array): void {
    if (this.options.mayReach?.({ ip, port }) === false) {
      const reason = `nothing is sent to ${ip}:${port}: it is no address of this pool`;
      return this.event({ kind: "messageDropped", reason });
    }
    if (this.current !== undefined) this.swim.sendUser({ ip, port }, payload, this.current.out);
  }

  spread(queue: GossipQueue, message: Uint8Array, onFinished?: () => void): void {
    if (queue === "intents" && this.options.joinGossip?.isMuted === true) return onFinished?.();
    this.queues.queue(queue, message, onFinished);
    this.hasQueuedGossip = true;
  }

  get gossip(): GossipQueues {
    return this.queues;
  }

  get maySpread(): boolean {
    return !this.isWithdrawn;
  }

  get ignoresOldEvents(): boolean {
    return this.joins.ignoresOld;
  }

  nameContested(name: string): void {
    const { enableNameConflictResolution } = this.options.config;
    if (name !== this.name || !enableNameConflictResolution) return;
    this.queries.voteOnName(this, () => this.shutdown());
  }

  private handleCommand(command: SerfCommand): void {
    const reason = this.carryOut(command);
    if (reason !== undefined) this.event({ kind: "commandRefused", command: command.kind, reason });
  }

  /** Carries out a command, or returns why not. */
  private carryOut(command: SerfCommand): string | undefined {
    switch (command.kind) {
      case "join":
        if (this.phase !== "staying") return "Serf can't Join after Leave or Shutdown";
        return this.commandSwim(this.joins.begin(command, this.isGuarded));
      case "leave":
        return this.leave();
      case "forceLeave":
        return this.membership.forceLeave(command.node, command.prune);
      case "setTags":
        return this.setTags(command.tags);
      case "ping":
        return this.commandSwim({ kind: "ping", name: command.node, address: command.address });
      case "checkKeys":
        this.queries.checkKeys(this, command.address, command.queryTime);
        return undefined;
      case "withdraw":
        return this.withdraw();
      case "shutdown":
        return this.shutdown();
      default:
        return unreachable(command);
    }
  }

  private leave(): string | undefined {
    if (this.phase === "staying") this.snapshotter?.leave(this.now);
    return this.membership.leave();
  }

  private setTags(tags: Tags): string | undefined {
    const encoded = encodeTags(tags);
    if (!encoded.ok) return encoded.error;
    this.ownTags = tags;
    return this.commandSwim({ kind: "updateNode", timeoutMs: this.options.config.broadcastTimeoutMs });
  }

  private withdraw(): string | undefined {
    this.isWithdrawn = true;
    this.queues = this.newQueues();
    this.pending.length = 0;
    return this.phase === "staying" ? this.leave() : undefined;
  }

  private shutdown(): undefined {
    this.commandSwim({ kind: "shutdown" });
    this.runPending();
    this.snapshotter?.flush();
    this.life = "stopped";
  }

  /** When one of Serf's own parts is due. */
  private get ownDeadline(): Instant {
    const { reap, reconnect, checkQueues } = this.tickers;
    return Math.min(
      this.membership.deadline,
      this.queries.deadline,
      this.snapshotter?.deadline ?? NEVER,
      reap.next,
      reconnect.next,
      checkQueues.next,
    );
  }

  private start(): void {
    this.life = "running";
    for (const ticker of Object.values(this.tickers)) ticker.start(this.now);
    this.stepSwim({ kind: "deadline" });
    this.commandSwim(...this.joins.rejoin(this.isGuarded));
  }

  private due(): void {
    const { now } = this;
    this.membership.due();
    this.queries.due(this);
    this.beat(now);
  }

  private beat(now: Instant): void {
    const { reap, reconnect, checkQueues } = this.tickers;
    if (now >= reap.next) {
      reap.take(now);
      this.membership.notify(...this.members.reap(now));
    }
    if (now >= reconnect.next) {
      reconnect.take(now);
      // An observer that reaches both sides of a cut must not be the one that joins them.
      const reconnects = this.phase === "staying" && !this.options.config.swim.onlyObserves;
      const failed = reconnects ? this.members.pickToReconnect(this.options.random) : undefined;
      if (failed !== undefined) this.commandSwim(this.joins.reconnect(failed, this.isGuarded));
    }
    if (now >= checkQueues.next) {
      checkQueues.take(now);
      const { minQueueDepth, maxQueueDepth } = this.options.config;
      this.queues.prune(minQueueDepth > 0 ? Math.max(minQueueDepth, 2 * this.members.size) : maxQueueDepth);
    }
  }

  private get isGuarded(): boolean {
    return this.options.guard !== undefined && this.options.sendsFirst !== true;
  }

  private commandSwim(...commands: readonly SwimCommand[]): undefined {
    for (const command of commands) this.pending.push({ kind: "command", command });
  }

  private runPending(): void {
    for (let next = this.pending.shift(); next !== undefined; next = this.pending.shift())
      this.stepSwim(next);
  }

  /** Passes an input of the host to swim; a withdrawn member accepts no streams. */
  private pass(input: Exclude<Input<SerfCommand>, { kind: "command" }>): void {
    if (this.isWithdrawn && input.kind === "streamOpened") return this.current?.out.close(input.stream);
    if (input.kind !== "deadline" || this.now >= this.swim.deadline) this.stepSwim(input);
  }

  private stepSwim(input: Input<SwimCommand>): void {
    if (this.current === undefined) return;
    this.hasQueuedGossip = false;
    this.swim.step(this.now, input, this.swimOutbox);
  }

  private denyDial(): StreamId {
    this.deniedDials += 1;
    const stream = -this.deniedDials;
    this.pending.push({ kind: "streamClosed", stream, reason: "refused" });
    return stream;
  }

  private translate(event: SwimEvent): void {
    switch (event.kind) {
      case "memberJoined":
        return this.membership.notify(this.members.joined(event.member));
      case "memberDead":
        // Serf's own event doesn't say who has declared the death.
        if (this.options.config.swim.onlyObserves) this.event({ kind: "swim", event });
        return this.membership.notify(this.members.gone(this.now, event.member.name));
      case "memberUpdated":
        return this.membership.notify(this.members.updated(event.member));
      case "joinFinished":
        return this.joinFinished(event);
      case "leaveFinished":
        return this.membership.farewell.goodbyeSpread(this.now, event.isSpread);
      default:
        return this.event({ kind: "swim", event });
    }
  }

  private joinFinished(event: Extract<SwimEvent, { kind: "joinFinished" }>): void {
    const { next, shallAnnounce } = this.joins.finished(event);
    if (shallAnnounce) this.membership.announce();
    if (next !== undefined) this.commandSwim(next);
    if (event.join >= 0) this.event(event);
  }

  private newQueues(): GossipQueues {
    return new GossipQueues(this.options.config.swim.retransmitMult, this.members);
  }

  private restoreClocks(snapshot: SerfSnapshot | undefined): void {
    if (snapshot === undefined) return;
    const { clock, eventClock, queryClock } = snapshot.state;
    this.membership.clock.witness(clock);
    this.userEvents.clock.witness(eventClock);
    this.queries.clock.witness(queryClock);
    this.userEvents.ignoreBefore(eventClock + 1);
    this.queries.ring.minimumTime = queryClock + 1;
  }
}

/**
 * Makes Serf nodes know each other from the start, because really joining a large pool takes too long. Call
 * it before the first step of any node; the nodes must share their identities.
 */
export function introduce(nodes: readonly SerfNode[]): void {
  const [first, ...others] = nodes;
  if (first === undefined) return;
  for (const { swim } of others) first.swim.introduce(swim);
  for (const member of first.swim.members()) first.members.joined(member);
  for (const { swim, members } of others) {
    swim.adopt(first.swim);
    members.copyFrom(first.members);
  }
}
