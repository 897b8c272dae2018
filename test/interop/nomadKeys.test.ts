/** What a real Nomad server shows of its keys tells a rotation from emptied data, to a watch that was closed meanwhile. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { attachPool } from "../../engine/io/network/attach.ts";
import { KnownClusters, type KnownCluster } from "../../engine/observe/cluster/knownClusters.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { attachRequest } from "./watching.ts";

const ip = `${LOOPBACK}.1.1`;

function keysOf(server: RunningAgent): Promise<string[]> {
  return eventually("a key", async () => {
    const answer = await server.read("/.well-known/jwks.json").catch(() => ({}));
    const { keys } = answer as { keys?: { kid: string }[] | null };
    return keys?.[0] !== undefined && keys.map(({ kid }) => kid);
  });
}

/** Opens a watch on what was stored, and reads once. Returns what it stores, and whether the ID counts as changed. */
async function watchOnce(server: RunningAgent, before: readonly KnownCluster[]) {
  await keysOf(server);
  const attached = await attachPool({
    ...attachRequest({ host: ip, port: 4646, plane: "lan", key: undefined, cidrs: [] }),
    api: { kind: "consulHttp", url: server.http, tls: {} },
    watch: "alone",
  });
  if (!attached.ok) throw new Error(textOf(attached.error.message));
  const view = attached.value.snapshot();
  await attached.value.detach();

  let stored = before;
  const known = new KnownClusters(
    before,
    (all) => (stored = JSON.parse(JSON.stringify(all)) as KnownCluster[]),
  );
  const surprises = known.compare({ poolId: "test", view, nameFor: (region) => region });
  return { stored, isChanged: surprises.some(({ changed }) => changed) };
}

it.skipIf(skip("interop", findAgent("nomad") !== undefined, "nomad is not installed"))(
  "learns rotated keys, but not those of a server that has lost Raft's folder, or all its data",
  async () => {
    const folder = mkdtempSync(path.join(tmpdir(), "lk-nomad-"));
    const start = () => startAgent("nomad", { name: "srv-1", ip, bootstrapExpect: 1, folder });
    let server = await start();
    onTestFinished(async () => {
      await server.stop();
      rmSync(folder, { recursive: true });
    });
    const first = await watchOnce(server, []);

    const [old = ""] = await keysOf(server);
    await server.command("operator", "root", "keyring", "rotate", "-now");
    await server.command("operator", "root", "keyring", "remove", old);
    const rotated = await watchOnce(server, first.stored);
    expect(rotated).toMatchObject({ isChanged: false, stored: [{ id: [old, ...(await keysOf(server))] }] });

    for (const lost of ["data/server/raft", "data"]) {
      await server.stop();
      rmSync(path.join(folder, lost), { recursive: true });
      server = await start();
      for (const { stored } of [first, rotated])
        expect((await watchOnce(server, stored)).isChanged, lost).toBe(true);
    }
  },
);
