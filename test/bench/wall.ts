/** How long a browser waits for the first page of 200 clusters of 50 members, from the request until all are painted. */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { chromium } from "playwright-core";
import { PageClient, startDashboard } from "../support/dashboard.ts";
import { StandInCluster } from "../support/standInCluster.ts";
import { CHROMIUM, CHROMIUM_FLAGS } from "../support/vscode/workbench.ts";
import { report } from "./rows.ts";

const CLUSTERS = 200;
const MEMBERS = 50;
const RUNS = 5;
const AIM_MS = 1_000;
/** After this time, the service has to make every card anew. */
const PAUSE_MS = 11_000;

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
const file = path.join(folder, "clusters.yaml");
const entries = await Promise.all(Array.from({ length: CLUSTERS }, (_, at) => startCluster(at + 1)));
writeFileSync(file, entries.join("\n"));

const running = await startDashboard(["--all", "--clusters-file", file, "--state-dir", folder]);
const browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
const times = { first: [] as number[], again: [] as number[] };
try {
  // A cluster's page gets the rows too, but makes no other card.
  const client = await PageClient.open(running, "c1");
  while ((await client.rows()).filter(({ members }) => members === MEMBERS).length < CLUSTERS)
    await sleep(1_000);

  for (let run = 0; run < RUNS; run += 1) {
    const context = await browser.newContext({ viewport: { width: 1920, height: 1080 } });
    for (const ofVisit of [times.first, times.again]) {
      const tab = await context.newPage();
      await sleep(ofVisit === times.first ? PAUSE_MS : 0);
      await tab.goto(`${running.url}#login=${running.secret}`, { waitUntil: "commit" });
      ofVisit.push(await tab.evaluate(untilPainted, CLUSTERS));
      await tab.close();
    }
    await context.close();
  }
} finally {
  await browser.close();
  running.child.kill();
  await once(running.child, "close");
  rmSync(folder, { recursive: true });
}

const median = (all: number[]): number =>
  Math.round(all.toSorted((a, b) => a - b)[Math.floor(RUNS / 2)] ?? NaN);
report({
  what: `show the first page of ${CLUSTERS} clusters, with nothing cached`,
  measured: `${median(times.first)} ms`,
  beside: `the next visit: ${median(times.again)} ms`,
});
process.exit(Number(median(times.first) > AIM_MS));

/** Runs in the page. */
async function untilPainted(count: number): Promise<number> {
  while (document.querySelectorAll(".cluster .day").length < count) await new Promise(requestAnimationFrame);
  await new Promise((resolve) => setTimeout(resolve));
  return performance.now();
}

/** Returns its entry. */
async function startCluster(number: number): Promise<string> {
  const network = `127.100.${number}`;
  const cluster = new StandInCluster(`dc${number}`, network);
  const { agents, datacenter } = cluster;
  while (agents.length < MEMBERS)
    agents.push({
      name: `web-${number}-${agents.length}`,
      ip: `${network}.${agents.length + 1}`,
      datacenter,
      status: "alive",
    });

  const server = createServer(cluster.answer.bind(cluster, cluster.agent(`${datacenter}-1`)));
  await once(server.listen(8500, `${network}.1`), "listening");
  writeFileSync(path.join(folder, datacenter), cluster.token);
  return `c${number}: { addresses: ["http://${network}.1:8500"], token-file: ${datacenter}, ask-servers: false }`;
}
