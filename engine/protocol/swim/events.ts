/**
 * The commands and events of a swim node, under upstream's names; the first three events are memberlist's
 * own.
 */
import type { Address } from "../../base/address.ts";
import type { Instant } from "../../base/time.ts";
import type { WireError } from "../wire/error.ts";
import type { SwimMember } from "./members.ts";

export type SwimCommand =
  /**
   * Push/pull with each address in turn, as Join does; answered by `joinFinished`. With `lookFirst`, we first
   * read the other side's table without sending ours, and `notifyMerge` decides whether to go on.
   */
  | {
      readonly kind: "join";
      readonly join: number;
      readonly addresses: readonly Address[];
      readonly lookFirst?: boolean;
    }
  /**
   * Announces that we leave, and keeps running to spread this; answered by `leaveFinished`, at the latest
   * after `timeoutMs`.
   */
  | { readonly kind: "leave"; readonly timeoutMs: number }
  /** Asks the delegate for new meta and spreads it; answered by `updateFinished`. */
  | { readonly kind: "updateNode"; readonly timeoutMs: number }
  /** One direct ping outside of the probe rounds; answered by `pingFinished`. */
  | { readonly kind: "ping"; readonly name: string; readonly address: Address }
  /** Stops at once without announcing it; the others will detect a failure. */
  | { readonly kind: "shutdown" };

/** How a probe round ended. */
export type ProbeOutcome = "acked" | "ackedLate" | "tcpOnly" | "failed";

/** The kind of message about us that we had to refute. */
export type AccusationKind = "suspect" | "dead" | "alive";

export type SwimEvent =
  /** A member is alive that was unknown, dead or left before. Upstream's NotifyJoin. */
  | { readonly kind: "memberJoined"; readonly member: SwimMember }
  /** A member died, or left on purpose (`member.state`). Upstream's NotifyLeave. */
  | { readonly kind: "memberDead"; readonly member: SwimMember; readonly from: string }
  /** A member's meta changed. Upstream's NotifyUpdate. */
  | { readonly kind: "memberUpdated"; readonly member: SwimMember }
  /** A member became suspect. It is dead at `until`, or earlier with more accusers, unless it refutes. */
  | {
      readonly kind: "memberSuspected";
      readonly name: string;
      readonly from: string;
      readonly incarnation: number;
      /** How many more accusers we wait for after the first; 0 when the pool is too small. */
      readonly confirmationsExpected: number;
      readonly until: Instant;
    }
  | {
      readonly kind: "suspicionConfirmed";
      readonly name: string;
      readonly from: string;
      readonly confirmations: number;
      readonly until: Instant;
    }
  /** A suspect refuted: it is alive with a higher incarnation. */
  | { readonly kind: "memberRefuted"; readonly name: string; readonly incarnation: number }
  /** A member was removed from the table, some time after it died or left. */
  | { readonly kind: "memberReaped"; readonly name: string }
  /** We refuted a message about us. `from` is empty when the message names nobody. */
  | {
      readonly kind: "refuted";
      readonly accusation: AccusationKind;
      readonly from: string;
      readonly incarnation: number;
    }
  | { readonly kind: "addressConflict"; readonly existing: SwimMember; readonly other: Address }
  | { readonly kind: "aliveRefused"; readonly name: string; readonly reason: string }
  | { readonly kind: "awarenessChanged"; readonly score: number }
  | { readonly kind: "probeFinished"; readonly target: string; readonly outcome: ProbeOutcome }
  | {
      readonly kind: "joinFinished";
      readonly join: number;
      readonly reached: number;
      readonly failures: readonly ExchangeFailure[];
    }
  /** `isSpread` says whether the announcement was sent its full number of times before the timeout. */
  | { readonly kind: "leaveFinished"; readonly isSpread: boolean }
  | { readonly kind: "updateFinished"; readonly isSpread: boolean }
  | { readonly kind: "pingFinished"; readonly name: string; readonly rttMs: number | undefined }
  /** A push/pull that we began (`isOurs`) or answered has been merged. */
  | {
      readonly kind: "pushPullMerged";
      readonly peer: Address;
      readonly join: boolean;
      readonly isOurs: boolean;
    }
  | {
      readonly kind: "pushPullFailed";
      readonly failure: ExchangeFailure;
      readonly isOurs: boolean;
      readonly isTimeout: boolean;
    }
  | { readonly kind: "packetDropped"; readonly from: Address; readonly reason: WireError | PacketProblem };

/** Why a push/pull failed, as text for users. */
export interface ExchangeFailure {
  readonly peer: Address;
  readonly reason: string;
}

/** A problem with a packet that could be decoded. */
export interface PacketProblem {
  readonly kind: "unexpectedNode" | "handoffQueueFull" | "notAllowed" | "truncatedCompound";
  readonly message: string;
}
