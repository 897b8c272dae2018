/**
 * Answers what swim asks of Serf: tags, broadcasts, the user state of push/pulls, who may merge, coordinates.
 * Source: serf delegate.go, event_delegate.go, merge_delegate.go, conflict_delegate.go, ping_delegate.go.
 */
import { unreachable } from "../../base/assert.ts";
import { EMPTY_BYTES, sameBytes } from "../../base/bytes.ts";
import type { SwimDelegate } from "../swim/delegate.ts";
import type { SwimMember } from "../swim/members.ts";
import type { ReceivedAlive, PushPullNode } from "../wire/messages.ts";
import type { SerfConfig } from "./config.ts";
import { decodeCoordinate, encodeCoordinate, type VivaldiClient } from "./coordinate.ts";
import type { StepContext } from "./events.ts";
import type { GossipQueue, GossipQueues } from "./gossipQueues.ts";
import { LamportClock, LamportRing, type LamportTime, type RingVerdict } from "./lamport.ts";
import type { SerfMembership } from "./membership.ts";
import { candidateOf, type IncomingMember, type MergeGuard } from "./mergeGuard.ts";
import { decodeSerfMessage, type SerfMessage, type UserEvent } from "./messages.ts";
import {
  decodeSerfPushPull,
  encodeSerfPushPull,
  type EventSlot,
  type RecentEvent,
  type SerfPushPull,
} from "./pushPullMessage.ts";
import type { Queries } from "./queries.ts";
import { encodeTags, type Tags } from "./tags.ts";

/** The parts of a Serf node that these answers need. */
export interface SerfParts extends StepContext {
  readonly options: {
    readonly name: string;
    readonly config: SerfConfig;
    readonly guard?: MergeGuard | undefined;
    readonly ignores?: (member: IncomingMember) => boolean;
  };
  readonly tags: Tags;
  readonly gossip: GossipQueues;
  readonly membership: SerfMembership;
  readonly userEvents: UserEvents;
  readonly queries: Queries;
  readonly vivaldi: VivaldiClient;
  /** Whether received messages may be passed on to others. */
  readonly maySpread: boolean;
  readonly ignoresOldEvents: boolean;
  /** Called when two addresses claim one name. */
  nameContested(name: string): void;
}

export class SerfDelegate implements SwimDelegate {
  constructor(private readonly node: SerfParts) {}

  nodeMeta(limitBytes: number): Uint8Array {
    const meta = encodeTags(this.node.tags);
    return meta.ok && meta.value.length <= limitBytes ? meta.value : EMPTY_BYTES;
  }

  notifyMsg(payload: Uint8Array): void {
    const message = decodeSerfMessage(payload);
    if (!message.ok) return this.dropped(message.error.message);
    const queue = this.handle(message.value);
    // Copy the bytes: they are a view of a packet, and the queue keeps them for longer.
    if (queue !== undefined && this.node.maySpread) this.node.spread(queue, payload.slice());
  }

  getBroadcasts(overheadBytes: number, limitBytes: number): Uint8Array[] {
    return this.node.gossip.take(overheadBytes, limitBytes);
  }

  hasBroadcasts(): boolean {
    return !this.node.gossip.isEmpty;
  }

  localState(): Uint8Array {
    const { membership, userEvents, queries } = this.node;
    const { clock, members } = membership;

    // Like its table, an observer's intents may be outdated, so it sends only its own.
    const { name, config } = this.node.options;
    const { onlyObserves } = config.swim;
    const own = new Map([[name, members.find(name)?.statusTime ?? 0]]);
    return encodeSerfPushPull({
      time: clock.time,
      statusTimes: onlyObserves ? own : members.statusTimes(),
      left: onlyObserves ? [] : members.leftNames(),
      eventTime: userEvents.clock.time,
      events: userEvents.recent(),
      queryTime: queries.clock.time,
    });
  }

  mergeRemoteState(state: Uint8Array, join: boolean): void {
    const decoded = decodeSerfPushPull(state);
    if (!decoded.ok) return this.dropped(decoded.error.message);
    this.mergeClocks(decoded.value);
    this.mergeIntents(decoded.value);
    const { userEvents } = this.node;
    if (join && this.node.ignoresOldEvents) userEvents.ignoreBefore(decoded.value.eventTime);
    for (const { time, events } of decoded.value.events)
      for (const { name, payload } of events)
        this.handle({ kind: "userEvent", time, name, payload, canCoalesce: false });
  }

  notifyMerge(members: readonly PushPullNode[]): string | undefined {
    return this.refusal(members, true);
  }

  notifyAlive(alive: ReceivedAlive): string | undefined {
    // The guard doesn't apply to this node itself, which is in the pool already.
    if (alive.node === this.node.options.name) return undefined;
    if (this.node.options.ignores?.(candidateOf(alive)) === true) return "it is ignored";
    return this.refusal([alive], false);
  }

  notifyConflict(existing: SwimMember): void {
    this.node.nameContested(existing.name);
  }

  ackPayload(): Uint8Array {
    const { config } = this.node.options;
    return config.disableCoordinates ? EMPTY_BYTES : encodeCoordinate(this.node.vivaldi.coordinate);
  }

  notifyPingComplete(member: SwimMember, rttMs: number, payload: Uint8Array): void {
    if (this.node.options.config.disableCoordinates) return;
    const received = decodeCoordinate(payload);
    if (!received.ok) return this.dropped(received.error.message);
    if (received.value === undefined) return;
    const moved = this.node.vivaldi.update(member.name, received.value, rttMs);
    if (!moved.ok) return this.dropped(`the coordinate of ${member.name}: ${moved.error}`);
    this.node.event({ kind: "coordinateHeard", name: member.name, coordinate: received.value, rttMs });
  }

  /** Handles one message; returns the queue in which to pass it on, if any. */
  private handle(message: SerfMessage): GossipQueue | undefined {
    switch (message.kind) {
      case "join":
        return this.node.membership.handleJoin(message) ? "intents" : undefined;
      case "leave":
        return this.node.membership.handleLeave(message) ? "intents" : undefined;
      case "userEvent": {
        const verdict = this.node.userEvents.handle(message);
        if (verdict === "tooOld")
          this.dropped(`received old event ${message.name} from time ${message.time}`);
        if (verdict !== "new") return undefined;
        this.node.event(message);
        return "events";
      }
      case "query":
        return this.node.queries.handle(this.node, message) ? "queries" : undefined;
      case "queryResponse":
        this.node.queries.handleResponse(this.node, message);
        return undefined;
      case "relay":
        if (this.node.maySpread) this.node.send(message, message.message);
        return undefined;
      default:
        return unreachable(message);
    }
  }

  /** Witnesses one less than the clocks received, because no message with these times has been sent yet. */
  private mergeClocks({ time, eventTime, queryTime }: SerfPushPull): void {
    const { membership, userEvents, queries } = this.node;
    if (time > 0) membership.clock.witness(time - 1);
    if (eventTime > 0) userEvents.clock.witness(eventTime - 1);
    if (queryTime > 0) queries.clock.witness(queryTime - 1);
  }

  /**
   * Takes members that left first, with a time one above their last intent, because they left after it. Then
   * takes all others as joins.
   */
  private mergeIntents({ left, statusTimes }: SerfPushPull): void {
    const gone = new Set(left);
    for (const node of gone) {
      this.node.membership.handleLeave({ node, time: (statusTimes.get(node) ?? 0) + 1, prune: false });
    }
    for (const [node, time] of statusTimes)
      if (!gone.has(node)) this.node.membership.handleJoin({ node, time });
  }

  private refusal(members: readonly (PushPullNode | ReceivedAlive)[], isJoin: boolean): string | undefined {
    const { guard, ignores } = this.node.options;
    const refusal = guard?.(members.map(candidateOf).filter((member) => ignores?.(member) !== true));
    if (refusal !== undefined) this.node.event({ kind: "mergeRefused", refusal, isJoin });
    return refusal?.reason;
  }

  private dropped(reason: string): void {
    this.node.event({ kind: "messageDropped", reason });
  }
}

// User events: their clock, and a ring of recent ones. Source: serf serf.go, UserEvent and handleUserEvent.

export class UserEvents {
  readonly clock = new LamportClock();
  private readonly ring = new LamportRing<RecentEvent>(
    (a, b) => a.name === b.name && sameBytes(a.payload, b.payload),
  );

  /** From now on, ignores events from before `time`. */
  ignoreBefore(time: LamportTime): void {
    this.ring.minimumTime = Math.max(this.ring.minimumTime, time);
  }

  /** Records an event that arrived; tells whether it is new. */
  handle({ time, name, payload }: UserEvent): RingVerdict {
    this.clock.witness(time);
    // Copy the payload: it is a view of a packet, which would otherwise stay in memory with the ring.
    return this.ring.accept(this.clock.time, time, { name, payload: payload.slice() });
  }

  /** The ring, as a push/pull carries it. */
  recent(): EventSlot[] {
    return this.ring.filled().map(({ time, items }) => ({ time, events: items }));
  }
}
