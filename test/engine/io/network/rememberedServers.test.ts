import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { attachElsewhere } from "../../../../engine/io/network/rememberedServers.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { StandInCluster } from "../../../support/standInCluster.ts";

const ID = "aaaaaaaa-2222-3333-4444-555555555555";

it("a watch that moves on takes the token that its file has now", async () => {
  const fra = new StandInCluster("fra", `${LOOPBACK}.1`);
  fra.meshId = `${ID}.consul`;
  const other = await fra.serve("fra-2");
  const seed = { host: fra.agent("fra-1").ip, port: Number(new URL(other).port) };

  const folder = mkdtempSync(path.join(tmpdir(), "lk-rotated-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const tokenFile = path.join(folder, "token");
  writeFileSync(tokenFile, `${fra.token}\n`);
  const token = new TextEncoder().encode("rotated-away");

  const moved = await attachElsewhere({
    ...{ poolId: "p", poolName: "p", kind: "consul", plane: "lan", environment: "unknown", seed },
    ...{ label: "", keys: [], confirmedCidrs: [], intervalMs: 5_000 },
    api: { kind: "consulHttp", url: `http://${seed.host}:${seed.port}`, tls: {}, token, tokenFile },
    memory: {
      members: [],
      peerIps: fra.agents.map(({ ip }) => ip),
      cluster: { product: "consul", id: [ID] },
    },
  });
  await moved?.reader.detach();

  expect(moved?.address.api).toMatchObject({ url: other });
  expect([...fra.tokens]).toEqual([fra.token]);
});
