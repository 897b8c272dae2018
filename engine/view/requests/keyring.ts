/**
 * The answer to the dashboard's request for a pool's gossip keys: how many members have each key, and how far a key
 * rotation has come. It is read from Consul's HTTP API. Keys appear only as fingerprints.
 */
import { listed, msg, type Message } from "../../base/message.ts";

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

export const KEYRING_IN_CLEAR: KeyringAnswer = {
  kind: "unknown",
  reason: msg`The keys weren't listed, because they would cross the network unencrypted. Observe the agent's HTTPS address, or run \`consul keyring -list\` on its host.`,
};

export function keyringWithheld(datacenters: readonly string[]): KeyringAnswer {
  return {
    kind: "unknown",
    reason: msg`The keys weren't listed, because Consul would pass your token on to ${listed(datacenters)}. Nothing shows that ${datacenters.length}{it is|they are} yours. If ${datacenters.length}{it is|they are}, run \`consul keyring -list\`.`,
  };
}

/**
 * A rotation installs a new key on all members, makes it the primary one on all, and then removes the old one.
 * - `none`: there is one key, and all members have it.
 * - `partlyInstalled`: some members lack a key.
 * - `installed`: all members have all of several keys, but the agents don't report which is primary.
 * - `partlyPrimary`: all members have all keys, but they don't all encrypt with the same one.
 * - `onePrimary`: all members encrypt with the same key, and another key is still installed.
 */
export type Rotation = "none" | "partlyInstalled" | "installed" | "partlyPrimary" | "onePrimary";

export function rotationOf({ keys, members }: KeyringReport): Rotation {
  if (keys.some(({ installed }) => installed < members)) return "partlyInstalled";
  if (keys.length === 1) return "none";
  if (keys.some(({ primary }) => primary === undefined)) return "installed";
  return keys.some(({ primary }) => primary === members) ? "onePrimary" : "partlyPrimary";
}
