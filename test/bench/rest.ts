/** What `lanekeeper dashboard --all` takes while nothing happens. With BENCH_BEFORE, that build runs at the same time. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { cpuS } from "./processCpu.ts";
import { report } from "./rows.ts";
import { serveCluster } from "./standIn.ts";

/** A new watch examines its pools more often, until their members' ages have settled. */
const WARM_S = Number(process.argv[2] ?? 120);
const MEASURED_S = Number(process.argv[3] ?? 60);
const earlier = process.env["BENCH_BEFORE"];
const home = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
const clustersFile = path.join(home, "clusters.yaml");
let served = 0;

for (const [clusters, members, way] of [
  [20, 500, "also by gossip"],
  [200, 50, "by URL"],
] as const) {
  const started: Awaited<ReturnType<typeof startCluster>>[] = [];
  for (let at = 0; at < clusters; at += 1)
    started.push(await startCluster(members, way === "also by gossip"));
  writeFileSync(clustersFile, started.map(({ entry }) => entry).join("\n"));

  const [now = NaN, before] = await Promise.all(["dist", ...(earlier ? [earlier] : [])].map(shareOfCore));
  report({
    what: `at rest: ${clusters} clusters of ${members} members, ${way}`,
    measured: `${(100 * now).toFixed(1)} % of a core`,
    beside: before ? `${(now / before).toFixed(2)} × the release before, ${(100 * before).toFixed(1)} %` : "",
  });
  // Each member takes a descriptor.
  for (const { stopPings } of started) stopPings();
}
rmSync(home, { recursive: true });
process.exit();

async function startCluster(members: number, hasGossip: boolean) {
  served += 1;
  const { cluster, network, stopPings } = await serveCluster(served, members);
  writeFileSync(path.join(home, cluster.datacenter), cluster.token);
  const gossip = hasGossip ? `, "${network}.0.1:8301"], cidr: [${network}.0.0/16` : "";
  const addresses = `["http://${network}.0.1:8500"${gossip}]`;
  return { entry: `c${served}: { addresses: ${addresses}, token-file: ${cluster.datacenter} }`, stopPings };
}

async function shareOfCore(dist: string, at: number): Promise<number> {
  const state = mkdtempSync(path.join(home, "state-"));
  const words = [
    "--clusters-file",
    clustersFile,
    "--state-dir",
    state,
    "--listen",
    `127.0.0.1:${9460 + 2 * at}`,
  ];
  const child = spawn(process.execPath, [`${dist}/lanekeeper.cjs`, "dashboard", "--all", ...words], {
    stdio: "ignore",
  });
  await sleep(1_000 * WARM_S);

  const [startS, startMs] = [cpuS(child.pid), performance.now()];
  await sleep(1_000 * MEASURED_S);
  const share = (1_000 * (cpuS(child.pid) - startS)) / (performance.now() - startMs);
  child.kill();
  await once(child, "close");
  return share;
}
