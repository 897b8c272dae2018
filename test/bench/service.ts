/**
 * What one `lanekeeper dashboard --all` takes for 20 clusters of 500 members, with 30 open pages. The clusters are stand-ins
 * in this process, each with an API, and with a gossip port for every member. It needs Linux.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { EMPTY_BYTES } from "../../engine/base/bytes.ts";
import { encodeTags } from "../../engine/protocol/serf/tags.ts";
import { encodeMessage } from "../../engine/protocol/wire/messageCodec.ts";
import { openPacket } from "../../engine/protocol/wire/packet.ts";
import { sealStream, StreamReader } from "../../engine/protocol/wire/stream.ts";
import { PageClient, startDashboard } from "../support/dashboard.ts";
import { StandInCluster } from "../support/standInCluster.ts";
import { report } from "./rows.ts";

const [CLUSTERS, MEMBERS, PAGES] = [20, 500, 30];
const WARM_S = 40;
const MEASURED_S = Number(process.argv[2] ?? 40);
/** In each cluster, a client is deployed anew this often. */
const CHANGE_S = 10;
const [CORE_MAX, MB_MAX] = [0.25, 400];
const [LAN, WAN] = [8301, 8302];
const PLAIN = { label: "", dialed: false, compress: true };

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
/** Each cluster's answer to a push/pull, by its network and port. */
const lists = new Map<string, Uint8Array>();
const entries: string[] = [];
for (const port of [LAN, WAN]) await serveStreams(port);
for (let at = 1; at <= CLUSTERS; at += 1) entries.push(await serveCluster(at));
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
  const read = (file: string): string => readFileSync(`/proc/${running.child.pid}/${file}`, "utf8");
  const cpuS = (): number => {
    const [user = 0, system = 0] = read("stat").replace(/.*\) /, "").split(" ").slice(11).map(Number);
    return (user + system) / 100;
  };

  const [startS, startMs] = [cpuS(), performance.now()];
  await sleep(1_000 * MEASURED_S);
  const core = (1_000 * (cpuS() - startS)) / (performance.now() - startMs);
  return { core, mb: (1_024 * Number(/VmHWM:\s+(\d+)/.exec(read("status"))?.[1])) / 1e6 };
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
async function serveCluster(number: number): Promise<string> {
  const network = `127.${100 + number}`;
  const cluster = new StandInCluster(`dc${number}`, `${network}.0`);
  const { agents, datacenter } = cluster;
  for (let at = agents.length; at < MEMBERS; at += 1) {
    const ip = `${network}.${1 + Math.floor(at / 250)}.${1 + (at % 250)}`;
    agents.push({ name: `web-${number}-${at}`, ip, datacenter, status: "alive" });
  }

  for (const port of [LAN, WAN]) lists.set(`${network}:${port}`, listOf(cluster, port));
  let round = 0;
  setInterval(() => {
    round += 1;
    Object.assign(agents.at(-round) ?? {}, { tags: { release: String(round) } });
    lists.set(`${network}:${LAN}`, listOf(cluster, LAN));
  }, 1_000 * CHANGE_S);

  await Promise.all(agents.map(({ ip }) => servePings(ip, LAN)));
  for (const agent of agents.slice(0, 3)) {
    await servePings(agent.ip, WAN);
    await once(createHttpServer(cluster.answer.bind(cluster, agent)).listen(8500, agent.ip), "listening");
  }

  writeFileSync(path.join(folder, datacenter), cluster.token);
  const addresses = `["http://${network}.0.1:8500", "${network}.0.1:8301"]`;
  return `c${number}: { addresses: ${addresses}, cidr: [${network}.0.0/16], token-file: ${datacenter} }`;
}

function listOf(cluster: StandInCluster, port: number): Uint8Array {
  const agents = cluster.agents.filter(({ raft }) => port === LAN || raft !== undefined);
  const nodes = agents.map((agent) => {
    const { Name: name, Tags } = cluster.member(agent, port === WAN);
    const tags = encodeTags(Object.entries(Tags));
    const meta = tags.ok ? tags.value : EMPTY_BYTES;
    const incarnation = agent.tags === undefined ? 1 : 2;
    return {
      name,
      ip: agent.ip,
      port,
      meta,
      incarnation,
      state: "alive",
      versions: [1, 5, 2, 2, 5, 4],
    } as const;
  });
  return sealStream({ kind: "pushPull", join: false, nodes, userState: EMPTY_BYTES }, PLAIN);
}

/** One TCP listener stands for all members, since each socket takes a descriptor. The script has only loopback. */
async function serveStreams(port: number): Promise<void> {
  const server = createServer((socket) => {
    const reader = new StreamReader(PLAIN);
    socket.on("error", () => undefined);
    socket.on("data", (bytes: Buffer) => {
      const read = reader.push(bytes);
      const list = lists.get(`${socket.localAddress?.split(".", 2).join(".")}:${port}`) ?? "";
      if (read?.ok) socket.end(read.value.kind === "ping" ? sealStream(ack(read.value.seqNo), PLAIN) : list);
    });
  });
  await once(server.listen(port, "0.0.0.0"), "listening");
}

async function servePings(ip: string, port: number): Promise<void> {
  const udp = createSocket("udp4", (bytes, from) => {
    const opened = openPacket(bytes, PLAIN);
    for (const message of opened.ok ? opened.value.messages : [])
      if ("seqNo" in message) udp.send(encodeMessage(ack(message.seqNo)), from.port, from.address);
  });
  await once(udp.bind(port, ip), "listening");
}

function ack(seqNo: number) {
  return { kind: "ackResp", seqNo, payload: EMPTY_BYTES } as const;
}
