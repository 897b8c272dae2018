/**
 * Reads a gossip key from a config, so that it can be compared and validated. The key itself is never shown.
 */
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesFromBase64, hexFromBytes } from "../../base/bytes.ts";
import { keyFingerprint } from "../../base/secret.ts";
import { t } from "../../base/message.ts";
import { memoizeByText } from "../../base/collections.ts";
import { isPlaceholderAddress } from "./placeholder.ts";
import type { Located, Scalar, SettingLocation } from "./source.ts";

export type GossipKey = LiteralKey | { readonly kind: "unknown"; readonly setting: SettingLocation };

export interface LiteralKey {
  readonly kind: "literal";
  readonly setting: SettingLocation;
  /** Short hash for people, such as `4f:9a:11:c0`. */
  readonly fingerprint: string;
  /** A hash too, equal only for equal keys. */
  readonly identity: string;
  /** Why no agent can use it, such as `decodes to 10 bytes; a key has 16, 24 or 32`. */
  readonly problem: string | undefined;
  /** Whether it is a placeholder, such as `changeme` or `REDACTED`. */
  readonly isPlaceholderWord: boolean;
  /** Whether public documentation prints it. */
  readonly isPublished: boolean;
}

/** Reads a key, as `consul keygen`, `serf keygen` and `nomad operator gossip keyring generate` print it. */
export function readGossipKey(setting: Located<Scalar> | undefined): GossipKey | undefined {
  if (setting === undefined) return undefined;
  const origin: SettingLocation = { at: setting.at, entry: setting.entry, written: setting.written };
  if (!setting.known) return { kind: "unknown", setting: origin };
  const text = String(setting.value).trim();
  if (text === "") return undefined;
  return { kind: "literal", setting: origin, ...factsOf(text) };
}

/** Many files hold the same key. */
const factsOf = memoizeByText(1_000, (text): Omit<LiteralKey, "kind" | "setting"> => {
  const decoded = bytesFromBase64(text);
  return {
    identity: hexFromBytes(sha256(new TextEncoder().encode(`lanekeeper gossip key text\0${text}`))),
    fingerprint: decoded.ok ? keyFingerprint(decoded.value) : "unreadable",
    problem: decoded.ok ? sizeProblem(decoded.value.length) : decoded.error,
    isPlaceholderWord: isPlaceholderWord(text),
    isPublished: PUBLISHED_KEYS.has(text),
  };
});

const KEY_SIZES_BYTES = new Set([16, 24, 32]);

/** Source: memberlist keyring.go, ValidateKey. */
function sizeProblem(bytes: number): string | undefined {
  return KEY_SIZES_BYTES.has(bytes)
    ? undefined
    : t`has ${bytes} bytes instead of 16, 24, or 32. Create a new one`;
}

/** Whether the text is one of the usual placeholders for a key. */
function isPlaceholderWord(text: string): boolean {
  return (
    isPlaceholderAddress(text) ||
    // A variable name, or template delimiters. No key has such characters.
    /_key$|[{}<>[\]()@%$#|]/i.test(text) ||
    /(?:^|\s)[a-z]+\s+[a-z]+(?:\s|$)/i.test(text) ||
    /redacted|change.?me|replace|insert|example|placeholder|keygen|todo|xxxx|\*\*\*|\.\.\.|^your/i.test(text)
  );
}

/**
 * Keys that are printed in public documentation, cookbooks or roles. They aren't secret, so they can be
 * listed here.
 */
const PUBLISHED_KEYS: ReadonlySet<string> = new Set([
  "cg8StVXbQJ0gPvMd9o7yrg==",
  "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=",
  "p1c6tzMpKFBA5TcHaCzJWMxxU4dTreuxBGhRE/iocA8=",
  "aPuGh+5UDskRAbkLaXRzFoSOcSM+5vAK+NEYOWHJH7w=",
  "Luj2FZWwlt8475wD1WtwUQ==",
  "X4SYOinf2pTAcAHRhpj7dA==",
  "qDOPBEr+/oUVeOFQOnVypxwDaHzLrD+lvjo5vCEBbZ0=",
  "p4T1eTQtKji/Df3VrMMLzg==",
  "9aBBNjSGurSYNUpvpjAh3Q==",
  "qNW/bw3npTuVTviwYrDoKQ==",
]);
