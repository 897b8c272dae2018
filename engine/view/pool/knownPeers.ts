/** Who is and was in a pool that forgets its dead. It is plain JSON, and is stored for the pool's next watch. */
import type { Address } from "../../base/address.ts";

export interface KnownPeers {
  readonly running: readonly KnownPeer[];
  /** The earliest first. */
  readonly losses: readonly Loss[];
  /** When each peer joined that hasn't taken another's place, by `ip:port`. */
  readonly newcomers: readonly (readonly [address: string, joinedAtMs: number])[];
}

export interface KnownPeer extends Address {
  readonly name: string;
  /** How it has gone, if its last entry says so. */
  readonly state?: "failed" | "left";
  /** It is of a pool that has merged with this one. */
  readonly isStranger?: true;
  /** Its crash would look like a scale-down. A ring keeps a crashed instance, and Kubernetes its pod. */
  readonly leavesNoTrace?: true;
}

export interface Loss {
  /** As it was last listed. */
  readonly peer: KnownPeer;
  readonly sinceMs: number;
  /** Once set, it stays, also if the address leaves DNS. */
  readonly isGone: boolean;
}
