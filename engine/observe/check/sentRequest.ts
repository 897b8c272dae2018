/** What a check asks of a member, and what came of it. */
import type { Instant } from "../../base/time.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { Endpoint } from "../client/guest/guestTransport.ts";
import type { LiveMemberList } from "../client/members/memberList.ts";

/** A member that may be contacted. The name is "" for an address that the user gave. */
export interface Peer {
  readonly name: string;
  readonly endpoint: Endpoint;
}

export type Request =
  | { readonly kind: "tcp" | "udp" | "paddedUdp"; readonly to: Peer }
  /**
   * With `againAt`, the list was read before, and the request waits until then. With `isOfInstance`, `to` is an
   * instance of a ring that no list has.
   */
  | { readonly kind: "list"; readonly to: Peer; readonly againAt?: Instant; readonly isOfInstance?: true }
  /** Asks `to` to ping `target` over UDP. */
  | { readonly kind: "indirect"; readonly to: Peer; readonly target: Peer };

/** A request that was sent, and what came back so far. */
export interface SentRequest {
  readonly request: Request;
  readonly sentAt: Instant;
  /** `notReached` is the nack to an indirect ping. `answered` includes answers that we can't use. */
  result: "silent" | "refused" | "answered" | "notReached";
  rttMs?: number;
  list?: LiveMemberList;
  /** The position of the answer's gossip key among the user's keys, or `UNKNOWN_KEY` or `NO_KEY` of `requests.ts`. */
  key?: number;
  problem?: PoolProblem;
}
