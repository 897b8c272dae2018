/**
 * All that swim may ask of the layer above, under upstream's names. Each call must return at once and must
 * not step the node that calls. Events that need no answer are reported as `SwimEvent`, in the order in which
 * they happened. Source: memberlist delegate.go, alive_delegate.go, merge_delegate.go, conflict_delegate.go,
 * ping_delegate.go.
 */
import type { Address } from "../../base/address.ts";
import { EMPTY_BYTES } from "../../base/bytes.ts";
import type { ReceivedAlive, PushPullNode } from "../wire/messages.ts";
import type { SwimMember } from "./members.ts";

export interface SwimDelegate {
  /** Our own meta, at most `limitBytes` long; asked at the start and on `updateNode`. */
  nodeMeta(limitBytes: number): Uint8Array;
  /**
   * A message of the layer above arrived: by gossip, directly, or over a stream. `payload` is without type 8.
   */
  notifyMsg(payload: Uint8Array, from: Address): void;
  /**
   * Messages of the layer above to send along in a packet, without their type 8. Each costs its length plus
   * `overheadBytes`; all of them together stay within `limitBytes`.
   */
  getBroadcasts(overheadBytes: number, limitBytes: number): Uint8Array[];
  /**
   * Whether `getBroadcasts` has any messages. If it has none and swim has none either, the node skips its
   * gossip rounds.
   */
  hasBroadcasts(): boolean;
  /** State to send along with our table in a push/pull; empty for none. */
  localState(join: boolean): Uint8Array;
  /** The other side's `localState`, after its table was merged; not called when it is empty. */
  mergeRemoteState(state: Uint8Array, join: boolean): void;
  /** Why the members of the other side must not be merged into ours at a join; undefined if they may. */
  notifyMerge(members: readonly PushPullNode[]): string | undefined;
  /** Why an alive message must be ignored; undefined if it may be believed. */
  notifyAlive(alive: ReceivedAlive): string | undefined;
  /** Two addresses claim one name; the table keeps the existing one. */
  notifyConflict(existing: SwimMember, other: ReceivedAlive): void;
  /** Sent along in our acks to direct pings; Serf puts a coordinate here. */
  ackPayload(): Uint8Array;
  /** A direct ping was acknowledged in time. `payload` is the other side's `ackPayload`. */
  notifyPingComplete(member: SwimMember, rttMs: number, payload: Uint8Array): void;
}

/** For a node with no layer above: accepts everything and sends nothing. */
export const SILENT_DELEGATE: SwimDelegate = {
  nodeMeta: () => EMPTY_BYTES,
  notifyMsg: () => undefined,
  getBroadcasts: () => [],
  hasBroadcasts: () => false,
  localState: () => EMPTY_BYTES,
  mergeRemoteState: () => undefined,
  notifyMerge: () => undefined,
  notifyAlive: () => undefined,
  notifyConflict: () => undefined,
  ackPayload: () => EMPTY_BYTES,
  notifyPingComplete: () => undefined,
};

/**
 * How blocked sending slows a node down. In memberlist, a goroutine stops while its send is blocked: the
 * probe loop in its ping, gossip in its packet, push/pull in its dialing; each then continues from there.
 * Packets are received in one goroutine and handled in another: while more packets wait, gossip piles up, and
 * the newest is handled first. Real sockets never block us; the simulator does, because Lifeguard's
 * experiments did.
 */
export interface Uplink {
  /** Sending is blocked for now. */
  readonly isBlocked: boolean;
  /** More packets have arrived than were delivered to this node. */
  readonly hasBacklog: boolean;
}

export const OPEN_UPLINK: Uplink = { isBlocked: false, hasBacklog: false };
