/**
 * Stores gossip keys and tokens in VS Code's SecretStorage, by workspace and pool id. Only that pool's worker gets them. A
 * key is never shown, logged or sent to a page; users see its fingerprint. Each secret's format version is
 * stored next to it, and defaults to 1.
 *
 * All windows share one SecretStorage, but one address may lead to another cluster in each of them. So the names of a
 * workspace's secrets have a random prefix, which is kept beside its pools. A path wouldn't do: a window may have no
 * folder, and two remote hosts may have the same one.
 */
import { randomUUID } from "node:crypto";
import type * as vscode from "vscode";
import { fail, keysIn, ok, type Result } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { newerText } from "../workbench/storedState.ts";

const VERSION = 1;
type Kind = "gossipKey" | "token";
const FIELDS = ["gossipKey", "gossipKeyVersion", "token", "tokenVersion", "tokenChoice"] as const;
type Field = (typeof FIELDS)[number];

/** Workspace state entry with the `Owner`. */
const OWNER = "lanekeeper.secretOwner";
/** The prefix of the secrets that releases up to 0.5.0 stored for all workspaces. */
const SHARED = "";

interface Owner {
  readonly prefix: string;
  /** The URI of the workspace's file or folder; "" for none. VS Code copies the state when a workspace is saved as another. */
  readonly workspace: string;
}

export class PoolSecrets {
  private readonly before: Owner | undefined;
  private readonly owner: Owner;
  private migrated = Promise.resolve();

  constructor(
    private readonly storage: vscode.SecretStorage,
    private readonly memento: vscode.Memento,
    workspace: string,
  ) {
    this.before = memento.get<Owner>(OWNER);
    this.owner =
      this.before?.workspace === workspace ? this.before : { prefix: `${randomUUID()}/`, workspace };
  }

  /**
   * When a workspace is first opened, copies the secrets of the pools that it already lists. The originals stay, because
   * workspaces that haven't been opened yet may list them too. All other methods wait for this.
   */
  migrate(listedIds: () => readonly string[]): Promise<void> {
    if (this.owner !== this.before) this.migrated = this.copy(new Set(listedIds()));
    return this.migrated;
  }

  /** The keys of a pool, the primary first; empty when there is none. */
  async keys(poolId: string): Promise<Uint8Array[]> {
    const stored = await this.read("gossipKey", poolId);
    const keys = (stored ?? "")
      .split("\n")
      .flatMap((line) => (keysIn(line).length > 1 ? keysIn(line) : line))
      .map((text) => parseGossipKey(text));
    return keys.flatMap((key) => (key.ok ? [key.value] : []));
  }

  /**
   * Whether the user was asked for this pool's secrets before; the answer may have been that there are none.
   */
  async isSettled(poolId: string): Promise<boolean> {
    const stored = await Promise.all(KINDS.map((kind) => this.get(kind, poolId)));
    return stored.some((secret) => secret !== undefined);
  }

  /** Keeps a text with one or more base64 keys, replacing what was there; "" for a pool without one. */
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
    await this.storage.delete(await this.entry("tokenChoice", poolId));
  }

  /** Puts the environment's token first, until another is stored. The stored one stays for windows without variables. */
  async preferEnvironment(poolId: string): Promise<void> {
    await this.storage.store(await this.entry("tokenChoice", poolId), "environment");
  }

  async prefersEnvironment(poolId: string): Promise<boolean> {
    return (await this.get("tokenChoice", poolId)) !== undefined;
  }

  /** Deletes this workspace's secrets of any version, because the user wants them gone. */
  async forget(poolId: string): Promise<void> {
    for (const field of FIELDS) await this.storage.delete(await this.entry(field, poolId));
  }

  /** Also deletes the originals that `migrate` has left. A workspace that hasn't been opened since then asks for them again. */
  async forgetWithOriginals(id: string): Promise<void> {
    await this.forget(id);
    for (const field of FIELDS) await this.storage.delete(entryOf(field, SHARED, id));
  }

  /** Throws if a newer release stored the secret. */
  private async read(kind: Kind, poolId: string): Promise<string | undefined> {
    const version = await this.get(`${kind}Version`, poolId);
    if (Number(version ?? VERSION) > VERSION) throw new Error(newerText(TITLES[kind]));
    return this.get(kind, poolId);
  }

  private async write(kind: Kind, poolId: string, secret: string): Promise<void> {
    // Throws rather than overwrite the secret of a newer release.
    await this.read(kind, poolId);
    await this.storage.store(await this.entry(kind, poolId), secret);
    await this.storage.store(await this.entry(`${kind}Version`, poolId), String(VERSION));
  }

  private async get(field: Field, poolId: string): Promise<string | undefined> {
    return this.storage.get(await this.entry(field, poolId));
  }

  private async entry(field: Field, poolId: string): Promise<string> {
    await this.migrated;
    return entryOf(field, this.owner.prefix, poolId);
  }

  private async copy(poolIds: ReadonlySet<string>): Promise<void> {
    for (const poolId of poolIds)
      for (const field of FIELDS) {
        const value = await this.storage.get(entryOf(field, this.before?.prefix ?? SHARED, poolId));
        if (value !== undefined) await this.storage.store(entryOf(field, this.owner.prefix, poolId), value);
      }

    // Last, so that a copy which fails is repeated in the next window.
    await this.memento.update(OWNER, this.owner);
  }
}

const KINDS: readonly Kind[] = ["gossipKey", "token"];
const TITLES: Readonly<Record<Kind, string>> = {
  gossipKey: t`the pool's gossip key`,
  token: t`the pool's token`,
};

function entryOf(field: Field, prefix: string, poolId: string): string {
  return `lanekeeper.${field}.${prefix}${poolId}`;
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
