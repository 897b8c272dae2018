/** Nothing is sent in these tests. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { assert, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { wanPoolOf } from "../../../engine/observe/cluster/session.ts";
import { NamedPools } from "../../../extension/pools/namedPools.ts";
import { createAttachRequest, poolId } from "../../../extension/pools/pool.ts";

const ENTRY =
  "prod:\n  addresses: [http://10.1.0.4:8500, http://10.1.0.5:8500, 10.1.0.4:8301]\n  token-file: token.txt\n";
const TOKEN = new TextEncoder().encode("of-prod");
let named: NamedPools;

beforeEach(async () => {
  const home = mkdtempSync(path.join(tmpdir(), "lanekeeper-named-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  vi.stubEnv("XDG_CONFIG_HOME", home);
  mkdirSync(path.join(home, "lanekeeper"));
  writeFileSync(path.join(home, "lanekeeper", "token.txt"), TOKEN);

  named = new NamedPools();
  writeFileSync(named.file, `${ENTRY}bad:\n  token: x\n`);
  await named.read();
});

it("lists each entry's first URL and gossip address as one cluster, and a bad entry with its line", () => {
  expect(named.clusters.map((ways) => ways.map(({ name, host, port }) => [name, host, port]))).toEqual([
    [
      ["prod", "10.1.0.4", 8500],
      ["prod", "10.1.0.4", 8301],
    ],
  ]);
  expect(named.faults).toEqual([{ name: "bad", fault: expect.stringContaining("line 5") as unknown }]);
});

it("gives the entry's token and fallbacks to its pool, and to the WAN pool at that URL", async () => {
  const [api] = named.pools;
  assert(api !== undefined);
  for (const pool of [api, wanPoolOf(api)]) {
    const ofEntry = await named.accessOf(pool);
    assert(ofEntry !== undefined);
    const request = createAttachRequest(
      pool,
      { keys: [], token: undefined, tls: {}, ofEntry },
      { intervalMs: 5_000 },
    );
    expect(request).toMatchObject({
      api: { token: TOKEN },
      fallbacks: { addresses: [{}, { seed: { host: "10.1.0.5" } }] },
    });
  }
});

it("gives nothing to a workspace's pool at the same address, or to an address that the entry no longer has", async () => {
  const [api] = named.pools;
  assert(api !== undefined);
  expect(await named.accessOf({ ...api, id: poolId(api) })).toBeUndefined();

  writeFileSync(named.file, ENTRY.replaceAll("10.1.", "10.2."));
  expect(await named.accessOf(api)).toEqual({ keys: [] });
});
