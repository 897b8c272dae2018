/** What one `lanekeeper dashboard --all` takes for 20 clusters of 500 members, with 30 open pages. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { PageClient, startDashboard } from "../support/dashboard.ts";
import { cpuS } from "./processCpu.ts";
import { report } from "./rows.ts";
import { serveCluster } from "./standIn.ts";

const [CLUSTERS, MEMBERS, PAGES] = [20, 500, 30];
const WARM_S = 40;
const MEASURED_S = Number(process.argv[2] ?? 40);
/** In each cluster, a client is deployed anew this often. */
const CHANGE_S = 10;
const [CORE_MAX, MB_MAX] = [0.25, 400];

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
const entries: string[] = [];
for (let at = 1; at <= CLUSTERS; at += 1) entries.push(await startCluster(at));
writeFileSync(path.join(folder, "clusters.yaml"), entries.join("\n"));

const running = await startDashboard([
  "--all",
  "--clusters-file",
  `${folder}/clusters.yaml`,
  "--state-dir",
  folder,
]);
await sleep(1_000 * WARM_S);
const alone = await measure();

// A third of them are first pages.
const pages = await Promise.all(
  Array.from({ length: PAGES }, (_, at) =>
    PageClient.open(running, at < CLUSTERS ? `c${at + 1}` : undefined),
  ),
);
for (const [at, page] of pages.entries()) void keepOpen(page, (1_000 * at) / PAGES);
const withPages = await measure();

const rows = await (await PageClient.open(running)).rows();
running.child.kill();
await once(running.child, "close");
rmSync(folder, { recursive: true });
report({
  what: `serve ${CLUSTERS} clusters of ${MEMBERS} members to ${PAGES} pages`,
  measured: `${(100 * withPages.core).toFixed(1)} % of a core, ${withPages.mb.toFixed(0)} MB`,
  beside: `without pages: ${(100 * alone.core).toFixed(1)} %, ${alone.mb.toFixed(0)} MB`,
});
// On a busy machine, the stand-ins answer late, and a row may rightly say so.
const unread = rows.find(({ members, tone }) => members !== MEMBERS || tone === "silent");
if (unread !== undefined) throw new Error(`${unread.name}: ${unread.headline}`);

process.exit(Number(withPages.core > CORE_MAX || withPages.mb > MB_MAX));

/** The memory is the most that was resident since the start. */
async function measure(): Promise<{ core: number; mb: number }> {
  const { pid } = running.child;
  const [startS, startMs] = [cpuS(pid), performance.now()];
  await sleep(1_000 * MEASURED_S);
  const core = (1_000 * (cpuS(pid) - startS)) / (performance.now() - startMs);
  return {
    core,
    mb: (1_024 * Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1])) / 1e6,
  };
}

async function keepOpen(page: PageClient, delayMs: number): Promise<void> {
  await sleep(delayMs);
  while (!running.child.killed) {
    await page.updates().catch((error: unknown) => {
      if (!running.child.killed) throw error;
    });
    await sleep(1_000);
  }
}

/** Returns its entry. */
async function startCluster(number: number): Promise<string> {
  const { cluster, network, renew } = await serveCluster(number, MEMBERS);
  const { agents, datacenter } = cluster;
  let round = 0;
  setInterval(() => {
    round += 1;
    Object.assign(agents.at(-round) ?? {}, { tags: { release: String(round) } });
    renew();
  }, 1_000 * CHANGE_S);

  writeFileSync(path.join(folder, datacenter), cluster.token);
  const addresses = `["http://${network}.0.1:8500", "${network}.0.1:8301"]`;
  return `c${number}: { addresses: ${addresses}, cidr: [${network}.0.0/16], token-file: ${datacenter} }`;
}
