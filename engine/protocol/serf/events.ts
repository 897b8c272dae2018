/** The commands and events of a Serf node, under upstream's names where it has them. */
import type { Address } from "../../base/address.ts";
import type { ExchangeFailure, SwimEvent } from "../swim/events.ts";
import type { VivaldiCoordinate } from "./coordinate.ts";
import type { SerfMemberEvent } from "./members.ts";
import type { MergeRefusal } from "./mergeGuard.ts";
import type { Query, UserEvent } from "./messages.ts";
import type { Tags } from "./tags.ts";
import type { Instant } from "../../base/time.ts";
import type { GossipQueue } from "./gossipQueues.ts";

export type SerfCommand =
  /**
   * Joins through each address; answered by `joinFinished`. With a guard, we first read the other side's
   * table, and send nothing of ours if the guard refuses it. `ignoreOld` drops user events from before the
   * join, as Consul does.
   */
  | {
      readonly kind: "join";
      readonly join: number;
      readonly addresses: readonly Address[];
      readonly ignoreOld?: boolean;
    }
  /** Leaves for good; answered by `left`. */
  | { readonly kind: "leave" }
  /** Marks a failed member as left; `prune` also removes it at once. Answered by `forceLeaveFinished`. */
  | { readonly kind: "forceLeave"; readonly node: string; readonly prune: boolean }
  | { readonly kind: "setTags"; readonly tags: Tags }
  /**
   * Isolates this node from a pool that turned out to be the wrong one: it no longer begins or answers a
   * push/pull, relays or forwards anything, and then leaves. Answered by `left`.
   */
  | { readonly kind: "withdraw" }
  /** One direct ping; answered by swim's `pingFinished`. */
  | { readonly kind: "ping"; readonly node: string; readonly address: Address }
  /**
   * Compares our keys with those of the member at `address`, also before a join; `keysChecked` follows if it answers.
   * `queryTime` is the pool's clock of queries, which we don't have before a join.
   */
  | { readonly kind: "checkKeys"; readonly address: Address; readonly queryTime: number }
  /** Stops at once, without announcing it. */
  | { readonly kind: "shutdown" };

export type SerfEvent =
  | SerfMemberEvent
  | ({ readonly kind: "userEvent" } & UserEvent)
  /** A query from another member. No application here answers it. */
  | ({ readonly kind: "query" } & Query)
  | {
      readonly kind: "joinFinished";
      readonly join: number;
      readonly reached: number;
      readonly failures: readonly ExchangeFailure[];
    }
  /**
   * The guard kept members out. `isJoin`: it refused a whole table at a join, not a single member's alive
   * message.
   */
  | { readonly kind: "mergeRefused"; readonly refusal: MergeRefusal; readonly isJoin: boolean }
  | { readonly kind: "forceLeaveFinished"; readonly node: string; readonly isSpread: boolean }
  | {
      readonly kind: "coordinateHeard";
      readonly name: string;
      readonly coordinate: VivaldiCoordinate;
      readonly rttMs: number;
    }
  /** Two addresses claim our name, and the pool has voted. */
  | {
      readonly kind: "nameVoteFinished";
      readonly isWon: boolean;
      readonly forUs: number;
      readonly answers: number;
    }
  /** How many of that member's keys we don't have. */
  | { readonly kind: "keysChecked"; readonly lacking: number }
  | { readonly kind: "left"; readonly isSpread: boolean }
  /** A command that could not be carried out, and why. */
  | { readonly kind: "commandRefused"; readonly command: SerfCommand["kind"]; readonly reason: string }
  /** A message from the network that was dropped. */
  | { readonly kind: "messageDropped"; readonly reason: string }
  /** What happens below Serf: suspicion, refutation, awareness, probes. */
  | { readonly kind: "swim"; readonly event: SwimEvent };

/**
 * What the parts of a Serf node may do during a step: know the time, report events, send and spread messages.
 */
export interface StepContext {
  readonly now: Instant;
  /** Emits an event to the layer above. */
  event(event: SerfEvent): void;
  /** Sends a Serf message directly to an address, if `mayReach` allows it. */
  send(to: Address, payload: Uint8Array): void;
  /** Spreads a Serf message by gossip; calls `onFinished` when it has been sent its full number of times. */
  spread(queue: GossipQueue, message: Uint8Array, onFinished?: () => void): void;
}
