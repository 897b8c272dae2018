import { describe, expect, it, vi } from "vitest";
import { parseGossipKey, PoolSecrets } from "../../../extension/pools/secrets.ts";
import { Memento, Secrets } from "../../support/vscode/editor.ts";

it.each([16, 24, 32])("reads a base64 key of %i bytes", (size) => {
  const text = Buffer.alloc(size, 7).toString("base64");
  expect(parseGossipKey(` ${text}\n`)).toEqual({ ok: true, value: new Uint8Array(size).fill(7) });
});

it("reads a key with the quotes and the setting that it was copied with", () => {
  const text = Buffer.alloc(32, 7).toString("base64");
  expect(parseGossipKey(`encrypt = "${text}"`)).toEqual({ ok: true, value: new Uint8Array(32).fill(7) });
});

it("keeps every key of a pasted keyring, in its order", async () => {
  const keys = [7, 8].map((byte) => new Uint8Array(32).fill(byte));
  const secrets = new PoolSecrets(new Secrets(), new Memento(), "file:///ops");
  await secrets.store("p", JSON.stringify(keys.map((key) => Buffer.from(key).toString("base64"))));
  expect(await secrets.keys("p")).toEqual(keys);
});

it.each(["", "not base64!", "c2hvcnQ="])("refuses %j without repeating it", (text) => {
  const key = parseGossipKey(text);
  expect(key.ok).toBe(false);
  if (!key.ok && text !== "") expect(key.error).not.toContain(text);
});

describe("the secrets of workspaces that have the same address", () => {
  const POOL = "api/lan/http://127.0.0.1:8500";
  const BEFORE = { [`lanekeeper.token.${POOL}`]: "old", [`lanekeeper.tokenChoice.${POOL}`]: "environment" };

  /** Doesn't wait for the migration, as the extension doesn't. */
  function open(storage: Secrets, state: Memento, workspace: string, listed: string[] = []): PoolSecrets {
    const secrets = new PoolSecrets(storage, state, workspace);
    secrets.migrate(() => listed).catch(() => undefined);
    return secrets;
  }

  async function tokenIn(secrets: PoolSecrets): Promise<string | undefined> {
    const token = await secrets.token(POOL);
    return token && new TextDecoder().decode(token);
  }

  it.each([
    ["two folders", "file:///production", "file:///staging"],
    ["one folder on two remote hosts", "file:///srv/ops", "file:///srv/ops"],
    ["two windows without a folder", "", ""],
  ])("stay apart in %s", async (_what, one, other) => {
    const [storage, state] = [new Secrets(), new Memento()];
    await open(storage, state, one).storeToken(POOL, "production");

    const staging = open(storage, new Memento(), other, [POOL]);
    expect(await staging.isSettled(POOL)).toBe(false);
    await staging.storeToken(POOL, "staging");
    await staging.forget(POOL);

    expect(await tokenIn(open(storage, state, one))).toBe("production");
  });

  it("migrate to each that lists the pool, also after another has removed it", async () => {
    const [storage, state] = [new Secrets(BEFORE), new Memento()];
    const first = open(storage, state, "file:///a", [POOL]);
    expect([await tokenIn(first), await first.prefersEnvironment(POOL)]).toEqual(["old", true]);
    await first.forget(POOL);

    expect(await tokenIn(open(storage, new Memento(), "file:///b", [POOL]))).toBe("old");
    expect(await tokenIn(open(storage, state, "file:///a", [POOL]))).toBeUndefined();
  });

  it("don't migrate once the user has had them forgotten", async () => {
    const storage = new Secrets(BEFORE);
    await open(storage, new Memento(), "file:///a", [POOL]).forgetWithOriginals(POOL);
    expect(await tokenIn(open(storage, new Memento(), "file:///b", [POOL]))).toBeUndefined();
  });

  it("don't migrate to one that lists the pool only later", async () => {
    const [storage, state] = [new Secrets(BEFORE), new Memento()];
    expect(await tokenIn(open(storage, state, "file:///a"))).toBeUndefined();
    expect(await tokenIn(open(storage, state, "file:///a", [POOL]))).toBeUndefined();
  });

  it("migrate in the next window if the storage has failed", async () => {
    const [storage, state] = [new Secrets(BEFORE), new Memento()];
    vi.spyOn(storage, "store").mockRejectedValueOnce(new Error("locked"));
    await expect(tokenIn(open(storage, state, "file:///a", [POOL]))).rejects.toThrow("locked");
    expect(await tokenIn(open(storage, state, "file:///a", [POOL]))).toBe("old");
  });

  it("are copied when a workspace is saved as another", async () => {
    const [storage, state] = [new Secrets(), new Memento()];
    const folder = open(storage, state, "file:///a");
    await folder.storeToken(POOL, "production");

    const copied = new Memento(Object.fromEntries(state.keys().map((key) => [key, state.get(key)])));
    const saved = open(storage, copied, "file:///a.code-workspace", [POOL]);
    expect(await tokenIn(saved)).toBe("production");
    await saved.forget(POOL);
    expect(await tokenIn(folder)).toBe("production");
  });
});
