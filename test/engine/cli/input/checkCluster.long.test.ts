import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { assert, expect, it, onTestFinished } from "vitest";
import { STEADY_PER_SECOND } from "../../../../engine/observe/check/pace.ts";
import { clustersFolder, findStoredCluster } from "../../../../engine/service/state/folderIndex.ts";
import { startLocalCluster } from "../../../../engine/simulate/testCluster/localCluster.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { runInProcess } from "../../../support/inProcess.ts";
import { specOf } from "../../simulate/testCluster/clusters.ts";

it("pings all members at the steady pace if the watcher's journal can't be read", async () => {
  const range = `${LOOPBACK}.16.0/20`;
  const datacenters = [{ name: "dc1", servers: 0, clients: 5 }];
  const spec = specOf({ runs: "sockets", addressRange: range, product: "serf", datacenters });
  const local = await startLocalCluster(spec, {});
  assert(local.ok);
  onTestFinished(() => local.value.end());

  const home = mkdtempSync(path.join(tmpdir(), "lanekeeper-check-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const file = path.join(home, "clusters.yaml");
  const address = local.value.cluster.agents[0]?.status.address;
  writeFileSync(file, `prod: { addresses: ["${address}"], cidr: [${range}] }`);
  const check = () =>
    runInProcess("check-pool", "prod", "--clusters-file", file, "--state-dir", home, "--verbose");

  const quick = await check();
  expect(quick.stderr).not.toContain("steady pace");
  expect(quick.stdout).toMatch(/whether\s+members\s+pause/);

  const { folder } = findStoredCluster(clustersFolder(home), "prod", []);
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, "history"), "a file is in the way");

  const startMs = performance.now();
  const steady = await check();
  const requests = Number(/Sent (\d+) requests/.exec(steady.stdout)?.[1]);
  expect(performance.now() - startMs).toBeGreaterThan((1_000 * (requests - 1)) / STEADY_PER_SECOND);
  expect(steady.stderr).toMatch(/cannot read .*history.*So this check pings all members at the steady pace/s);
  expect(steady.stdout).not.toMatch(/whether\s+members\s+pause/);
}, 120_000);
