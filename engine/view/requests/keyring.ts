/** Which gossip keys the members of a pool have, by fingerprint, and how far a rotation has come. */
import { msg, type Message } from "../../base/message.ts";

export interface KeyringReport {
  /** Datacenter, with its partition or segment; or `WAN`. */
  readonly pool: string;
  readonly members: number;
  /** How many members have each key, and how many encrypt with it. Older agents don't report the latter. */
  readonly keys: readonly {
    readonly fingerprint: string;
    readonly installed: number;
    readonly primary?: number;
  }[];
}

export type KeyringAnswer =
  | { readonly kind: "known"; readonly keyrings: readonly KeyringReport[] }
  | { readonly kind: "unknown"; readonly reason: Message };

export const NO_KEYRING: KeyringAnswer = {
  kind: "unknown",
  reason: msg`Gossip keys are read only through Consul's HTTP API.`,
};

/**
 * A rotation installs a key on all members, makes it the primary one on all, and then removes the old one.
 */
export type Rotation = "none" | "partlyInstalled" | "installed" | "partlyPrimary" | "onePrimary";

export function rotationOf({ keys, members }: KeyringReport): Rotation {
  if (keys.some(({ installed }) => installed < members)) return "partlyInstalled";
  if (keys.length === 1) return "none";
  if (keys.some(({ primary }) => primary === undefined)) return "installed";
  return keys.some(({ primary }) => primary === members) ? "onePrimary" : "partlyPrimary";
}
