/**
 * Captured gossip traffic for the dashboard to display: decoded packets and streams, such as a `ping` from
 * 10.1.0.4:8301 to 10.1.0.5:8301. The dashboard (the "reader") polls with a `WireRequest`, and gets the messages since
 * its last request. Messages are captured only while it keeps polling.
 */
import type { JsonObject } from "../../base/json.ts";

export type { Json, JsonObject } from "../../base/json.ts";

/**
 * One datagram, or everything that one side sent over a stream. Its texts are untrusted; long ones are
 * truncated.
 */
export interface WireMessage {
  /** The number of this message, from 1. */
  readonly number: number;
  /** ms since 1970, with fractions. */
  readonly atMs: number;
  /** `ip:port`; "" for Lanekeeper itself if it hasn't joined, and so has no address in the pool. */
  readonly from: string;
  readonly to: string;
  readonly protocol: "udp" | "tcp";
  readonly sizeBytes: number;
  /** The wrappers, outermost first, each with its `layer`, such as `encryption`. */
  readonly framing: readonly JsonObject[];
  /** The messages in it: `type`, and fields as the protocol names them. */
  readonly parts: readonly WirePart[];
  /** Why it could not be read; "" when it was. */
  readonly problem: string;
}

export type WirePart = JsonObject & { readonly type: string };

export interface WireRequest {
  /** The number of the last message that the reader has; if absent, it wants only messages from now on. */
  readonly after?: number;
  /** `ip:port` of a member: only messages that it sends or receives. */
  readonly only?: string;
}

export type WireAnswer =
  | {
      readonly kind: "known";
      /** The number to pass as `after` in the next request. */
      readonly latest: number;
      /** How many more messages there were, which were not decoded. */
      readonly leftOut: number;
      /** Oldest first. */
      readonly messages: readonly WireMessage[];
    }
  /** Why there are no messages, as a sentence. */
  | { readonly kind: "unknown"; readonly reason: string };

/** A reader that has not asked for this long, ms, is gone, and we stop keeping messages for it. */
export const WIRE_PATIENCE_MS = 5_000;
