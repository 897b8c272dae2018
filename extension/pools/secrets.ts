/**
 * Stores gossip keys and tokens in VS Code's SecretStorage, by pool id. Only that pool's worker gets them. A
 * key is never shown, logged or sent to a page; users see its fingerprint. Each secret's format version is
 * stored next to it, and defaults to 1.
 */
import type * as vscode from "vscode";
import { fail, keysIn, ok, type Result } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { newerText } from "../workbench/storedState.ts";

const VERSION = 1;
type Kind = "gossipKey" | "token";

export class PoolSecrets {
  constructor(private readonly storage: vscode.SecretStorage) {}

  /** The keys of a pool, the primary first; empty when there is none. */
  async keys(poolId: string): Promise<Uint8Array[]> {
    const stored = await this.read("gossipKey", poolId);
    const keys = (stored ?? "").split("\n").map((line) => parseGossipKey(line));
    return keys.flatMap((key) => (key.ok ? [key.value] : []));
  }

  /**
   * Whether the user was asked for this pool's secrets before; the answer may have been that there are none.
   */
  async isSettled(poolId: string): Promise<boolean> {
    const stored = await Promise.all(KINDS.map((kind) => this.storage.get(entryOf(kind, poolId))));
    return stored.some((secret) => secret !== undefined);
  }

  /** Keeps one base64 key, replacing what was there; "" for a pool without one. */
  async store(poolId: string, base64: string): Promise<void> {
    await this.write("gossipKey", poolId, base64.trim());
  }

  /** The ACL token or RPC auth key of a pool that is seen through an agent's API, as UTF-8. */
  async token(poolId: string): Promise<Uint8Array | undefined> {
    const stored = await this.read("token", poolId);
    return stored ? new TextEncoder().encode(stored) : undefined;
  }

  async storeToken(poolId: string, token: string): Promise<void> {
    await this.write("token", poolId, token.trim());
    await this.storage.delete(choiceEntryOf(poolId));
  }

  /** Puts the environment's token first, until another is stored. The stored one stays for windows without variables. */
  async preferEnvironment(poolId: string): Promise<void> {
    await this.storage.store(choiceEntryOf(poolId), "environment");
  }

  async prefersEnvironment(poolId: string): Promise<boolean> {
    return (await this.storage.get(choiceEntryOf(poolId))) !== undefined;
  }

  /** Deletes secrets of any version, because the user wants them gone. */
  async forget(poolId: string): Promise<void> {
    await this.storage.delete(choiceEntryOf(poolId));
    for (const kind of KINDS) {
      await this.storage.delete(entryOf(kind, poolId));
      await this.storage.delete(versionEntryOf(kind, poolId));
    }
  }

  /** Throws if a newer release stored the secret. */
  private async read(kind: Kind, poolId: string): Promise<string | undefined> {
    const version = await this.storage.get(versionEntryOf(kind, poolId));
    if (Number(version ?? VERSION) > VERSION) throw new Error(newerText(TITLES[kind]));
    return this.storage.get(entryOf(kind, poolId));
  }

  private async write(kind: Kind, poolId: string, secret: string): Promise<void> {
    // Throws rather than overwrite the secret of a newer release.
    await this.read(kind, poolId);
    await this.storage.store(entryOf(kind, poolId), secret);
    await this.storage.store(versionEntryOf(kind, poolId), String(VERSION));
  }
}

const KINDS: readonly Kind[] = ["gossipKey", "token"];
const TITLES: Readonly<Record<Kind, string>> = {
  gossipKey: t`the pool's gossip key`,
  token: t`the pool's token`,
};

function entryOf(kind: Kind, poolId: string): string {
  return `lanekeeper.${kind}.${poolId}`;
}

function choiceEntryOf(poolId: string): string {
  return `lanekeeper.tokenChoice.${poolId}`;
}

function versionEntryOf(kind: Kind, poolId: string): string {
  return `lanekeeper.${kind}Version.${poolId}`;
}

/** Sizes of AES-128, 192 and 256 keys, bytes. */
const KEY_SIZES_BYTES: readonly number[] = [16, 24, 32];

/** Parses a base64 key, which may be quoted or pasted with its setting. The error never repeats the input. */
export function parseGossipKey(text: string): Result<Uint8Array, string> {
  const trimmed = keysIn(text)[0] ?? text.trim();
  const isBase64 = /^[A-Za-z0-9+/]+={0,2}$/.test(trimmed) && trimmed.length % 4 === 0;
  if (!isBase64)
    return fail(
      t`Invalid gossip key. Enter a base64 key, as printed by \`consul keygen\` or \`serf keygen\`.`,
    );
  const bytes = new Uint8Array(Buffer.from(trimmed, "base64"));
  if (KEY_SIZES_BYTES.includes(bytes.length)) return ok(bytes);
  return fail(t`Invalid gossip key. It needs 16, 24, or 32 bytes, but this one has ${bytes.length}.`);
}

export function keyProblem(text: string): string | undefined {
  const key = parseGossipKey(text);
  return key.ok ? undefined : key.error;
}

export function tokenProblem(text: string): string | undefined {
  return /^[\x21-\x7e]+$/.test(text.trim())
    ? undefined
    : t`Invalid token. Use only letters, digits, and dashes.`;
}
