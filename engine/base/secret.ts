/**
 * Keeps gossip keys and tokens out of all output: a wrapper for their bytes, and fingerprints to show
 * instead.
 */
import { sha256 } from "@noble/hashes/sha2.js";
import { concatBytes } from "./bytes.ts";

/** The token in a text as users save or paste it, such as `"7d1c…"` with the quotes that `jq .SecretID` prints. */
export function tokenIn(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/, "$2");
}

/** A gossip key or token that cannot be printed by accident: as text or JSON it is always `•••`. */
export class Secret {
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes.slice();
  }

  /** The bytes themselves, for a cipher or a request header and for nothing else. */
  reveal(): Uint8Array {
    return this.#bytes;
  }

  get sizeBytes(): number {
    return this.#bytes.length;
  }

  toString(): string {
    return "•••";
  }

  toJSON(): string {
    return "•••";
  }
}

/**
 * Without a salt, a fingerprint could be matched with a plain SHA-256 of the key that is published elsewhere.
 */
const SALT = new TextEncoder().encode("lanekeeper gossip key\0");
const SHOWN_BYTES = 4;

/** The first four bytes of a salted SHA-256, such as `4f:9a:01:c7`: tells keys apart, reveals none. */
export function keyFingerprint(key: Uint8Array): string {
  const digest = sha256(concatBytes([SALT, key])).subarray(0, SHOWN_BYTES);
  return Array.from(digest, (byte) => byte.toString(16).padStart(2, "0")).join(":");
}
