/**
 * The encryption envelope:
 *
 *     offset  size  field
 *     0       1     version: 1, or 0 with PKCS#7 padding to 16 bytes under the cipher
 *     1       12    nonce
 *     13      n     ciphertext
 *     13 + n  16    tag
 *
 * Additional data: for packets, the label; for streams, the frame's five header bytes and the label.
 * Source: memberlist security.go.
 */
import { assert } from "../../base/assert.ts";
import { bytesFromBase64 } from "../../base/bytes.ts";
import { GOSSIP_KEY } from "../../base/hideSecrets.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { Secret } from "../../base/secret.ts";
import type { WireError } from "./error.ts";

export type EncryptionVersion = 0 | 1;

/** The most bytes that encryption adds; senders reserve this many. */
export const ENCRYPTION_OVERHEAD_BYTES: Readonly<Record<EncryptionVersion, number>> = { 0: 45, 1: 29 };

const BLOCK = 16;
/** Version, nonce and tag. */
const ENVELOPE_BYTES = 29;

/** Encrypts under the primary key, which must exist. */
export function seal(
  keyring: Keyring,
  plain: Uint8Array,
  additional: Uint8Array,
  version: EncryptionVersion,
): Uint8Array {
  const key = keyring.primary;
  assert(key !== undefined, "a keyring that encrypts has a primary key");
  const sealed = keyring.aead.seal(key, version === 0 ? padded(plain) : plain, additional);
  const bytes = new Uint8Array(1 + sealed.length);
  bytes[0] = version;
  bytes.set(sealed, 1);
  return bytes;
}

/** Bytes that `seal` will return for `plainBytes`, needed before sealing a stream frame. */
export function sealedSize(plainBytes: number, version: EncryptionVersion): number {
  return ENVELOPE_BYTES + (version === 0 ? plainBytes + BLOCK - (plainBytes % BLOCK) : plainBytes);
}

/** Decrypts with the first key that fits, primary first. */
export function open(
  keyring: Keyring,
  bytes: Uint8Array,
  additional: Uint8Array,
): Result<{ plain: Uint8Array; version: EncryptionVersion; keyIndex: number }, WireError> {
  const version = bytes[0];
  if (version !== 0 && version !== 1) {
    return fail(broken("notEncrypted", `not an encryption envelope (version byte ${version ?? "missing"})`));
  }
  if (bytes.length < ENCRYPTION_OVERHEAD_BYTES[version]) {
    return fail(broken("truncated", `too small to decrypt: ${bytes.length} bytes`));
  }

  const sealed = bytes.subarray(1);
  for (const [keyIndex, key] of keyring.all.entries()) {
    const plain = keyring.aead.open(key, sealed, additional);
    if (plain === undefined) continue;
    const stripped = version === 0 ? unpadded(plain) : plain;
    if (stripped === undefined) return fail(broken("malformed", "the padding is not PKCS#7"));
    return ok({ plain: stripped, version, keyIndex });
  }

  return fail(broken("noKeyFits", `none of ${keyring.all.length} keys decrypts this`));
}

function padded(plain: Uint8Array): Uint8Array {
  const padding = BLOCK - (plain.length % BLOCK);
  const bytes = new Uint8Array(plain.length + padding).fill(padding);
  bytes.set(plain);
  return bytes;
}

function unpadded(bytes: Uint8Array): Uint8Array | undefined {
  const padding = bytes[bytes.length - 1] ?? 0;
  if (padding < 1 || padding > BLOCK || padding > bytes.length) return undefined;
  const body = bytes.subarray(0, bytes.length - padding);
  return bytes.subarray(body.length).every((byte) => byte === padding) ? body : undefined;
}

function broken(kind: WireError["kind"], message: string): WireError {
  return { kind, offset: 0, layer: "encryption", message };
}

/** AES-GCM with 12-byte nonces and 16-byte tags; draws its nonces itself. */
export interface Aead {
  /** nonce ‖ ciphertext ‖ tag. */
  seal(key: Secret, plain: Uint8Array, additional: Uint8Array): Uint8Array;
  /** The plaintext of what `seal` made, or undefined when the key or the additional data do not fit. */
  open(key: Secret, sealed: Uint8Array, additional: Uint8Array): Uint8Array | undefined;
}

/** Gossip keys in order: the first encrypts, all are tried to decrypt. Source: memberlist keyring.go. */
export class Keyring {
  private keys: Secret[];

  /** `keys` in order, the first is the primary one. */
  constructor(
    readonly aead: Aead,
    keys: readonly Secret[],
  ) {
    this.keys = [...keys];
  }

  get primary(): Secret | undefined {
    return this.keys[0];
  }

  get all(): readonly Secret[] {
    return this.keys;
  }

  add(key: Secret): void {
    if (this.indexOf(key) === -1) this.keys.push(key);
  }

  use(key: Secret): Result<undefined, string> {
    const index = this.indexOf(key);
    if (index === -1) return fail("requested key is not in the keyring");
    this.keys = [...this.keys.splice(index, 1), ...this.keys];
    return ok(undefined);
  }

  remove(key: Secret): Result<undefined, string> {
    const index = this.indexOf(key);
    if (index === 0) return fail("removing the primary key is not allowed");
    if (index > 0) this.keys.splice(index, 1);
    return ok(undefined);
  }

  private indexOf(wanted: Secret): number {
    const bytes = wanted.reveal();
    return this.keys.findIndex((key) => {
      const other = key.reveal();
      return other.length === bytes.length && other.every((byte, i) => byte === bytes[i]);
    });
  }
}

/** Parses a gossip key: standard base64 of 16, 24 or 32 bytes. The error never repeats the text. */
export function parseKey(text: string): Result<Secret, string> {
  const trimmed = text.trim();
  const decoded = bytesFromBase64(trimmed);
  if (!decoded.ok || trimmed === "") {
    return fail(
      `the gossip key is not base64 (${trimmed.length} characters); make one with "consul keygen" or "serf keygen"`,
    );
  }
  const bytes = decoded.value;
  if (bytes.length !== 16 && bytes.length !== 24 && bytes.length !== 32) {
    return fail(`the gossip key has ${bytes.length} bytes; key size must be 16, 24 or 32 bytes`);
  }
  return ok(new Secret(bytes));
}

/** A key may begin with `//` too. */
const COMMENT = /^(?:#|\/\/(?![\w+/]{20}))/;

/**
 * Reads a key file: one key per line, the primary one first; blank lines and comments are skipped. It
 * also accepts pasted text that contains keys: a config setting, an agent's keyring, or the output of `consul
 * keyring -list`.
 */
export function parseKeyFile(text: string): Result<Secret[], string> {
  const lines = text.split(/\r?\n/).map((line) => line.trim());
  const filled = lines.flatMap((line, index) =>
    line === "" || COMMENT.test(line) ? [] : [{ line, number: index + 1 }],
  );
  const hasOnlyKeys = filled.every(({ line }) => /^[\w+/=-]+$/.test(line));
  const uncommented = filled.map(({ line }) => line).join("\n");
  const pasted = hasOnlyKeys ? [] : keysIn(uncommented).map((line) => ({ line, number: 1 }));
  const keys: Secret[] = [];
  for (const { line, number } of pasted.length > 0 ? pasted : filled) {
    const key = parseKey(line);
    if (!key.ok) return fail(`line ${number}: ${key.error}`);
    keys.push(key.value);
  }
  return keys.length > 0 ? ok(keys) : fail("the key file holds no key; write one base64 key a line");
}

/** Every distinct text that has the form of a key. */
export function keysIn(text: string): string[] {
  return [...new Set(text.match(GOSSIP_KEY))];
}
