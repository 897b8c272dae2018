/** `check-pool URL` against the three commands of Consul that it stands for, and checks with pings, on an idle and healthy cluster. */
import { execFile, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request, type Server } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { findAgent } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { compareWithEarlierBuild } from "./earlierBuild.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const PAIRS = 15;
/** A check of 0.6.0 that pings takes seconds. */
const PINGED_PAIRS = 5;
const WAN_MS = 80;
/** Asking the servers and other datacenters may cost this much. */
const RATIO_MAX = 1.25;
const CONSUL = findAgent("consul") ?? "consul";
const ipOf = (agent: number): string => `${LOOPBACK}.1.${agent}`;
const url = `http://${ipOf(1)}:8500`;
const home = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
mkdirSync(path.join(home, "lanekeeper"));
writeFileSync(
  path.join(home, "lanekeeper", "clusters.yaml"),
  `prod: { addresses: ["${url}", "${ipOf(1)}:8301"], cidr: [${LOOPBACK}.0.0/16] }`,
);

/** Must not block: an agent stalls once its log's pipe is full. */
async function millisecondsOf(program: string, words: readonly string[]): Promise<number> {
  const startedAt = performance.now();
  await promisify(execFile)(program, words, {
    env: { CONSUL_HTTP_ADDR: url, XDG_CONFIG_HOME: home, XDG_STATE_HOME: home },
  });
  return performance.now() - startedAt;
}

function checkWith(dist: string, address = url): Promise<number> {
  return millisecondsOf(process.execPath, [`${dist}/lanekeeper.cjs`, "check-pool", address]);
}

/** Stands before an agent's API, at port 8599, and delays each request that the agent forwards to another datacenter. */
function slowWan(ip: string): Server {
  return createServer((asked, answer) => {
    const pass = (): void => {
      const onward = request({ host: ip, port: 8500, path: asked.url, headers: asked.headers }, (got) =>
        got.pipe(answer.writeHead(got.statusCode ?? 502, got.headers)),
      );
      asked.pipe(onward.on("error", () => answer.destroy()));
    };
    setTimeout(pass, /[?&]dc=dc[23]/.test(asked.url ?? "") ? WAN_MS : 0);
  }).listen(8599, ip);
}

const version = /v([\d.]+)/.exec(spawnSync(CONSUL, ["version"], { encoding: "utf8" }).stdout)?.[1] ?? "";
// Consul 1.8 has no `autopilot state`.
const autopilot = version.startsWith("1.8.") ? "get-config" : "state";
const commands = ["members", "operator raft list-peers", `operator autopilot ${autopilot}`];

const agents: RunningAgent[] = [];
const proxies = [1, 2, 3].map(ipOf).map(slowWan);
try {
  for (const at of [1, 2, 3, 4, 5]) {
    const role = at <= 3 && { server: true, bootstrapExpect: 3 };
    agents.push(
      await startAgent("consul", {
        name: `agent-${at}`,
        ip: ipOf(at),
        datacenter: "dc1",
        join: ipOf(1),
        ...role,
      }),
    );
  }
  await sleep(30_000);

  const pairs: { ours: number; theirs: number }[] = [];
  while (pairs.length < PAIRS) {
    const pair = {
      ours: await checkWith("dist"),
      theirs: 0,
    };
    for (const words of commands) pair.theirs += await millisecondsOf(CONSUL, words.split(" "));
    pairs.push(pair);
  }

  const ours = median(pairs.map((pair) => pair.ours));
  const theirs = median(pairs.map((pair) => pair.theirs));
  report({
    what: "`check-pool URL`, five agents",
    measured: `${ours.toFixed(0)} ms`,
    beside: `${(ours / theirs).toFixed(2)} × three commands of Consul ${version} (${theirs.toFixed(0)} ms)`,
  });

  await compareWithEarlierBuild("the same", checkWith, RATIO_MAX);

  const checkGossip = (dist: string): Promise<number> => checkWith(dist, `${ipOf(1)}:8301`);
  await compareWithEarlierBuild("`check-pool GOSSIP`", checkGossip, RATIO_MAX, PINGED_PAIRS);
  await compareWithEarlierBuild(
    "`check-pool NAME`",
    (dist) => checkWith(dist, "prod"),
    RATIO_MAX,
    PINGED_PAIRS,
  );

  for (const at of [2, 3]) {
    const place = { name: `far-${at}`, ip: `${LOOPBACK}.${at}.1`, datacenter: `dc${at}` };
    agents.push(await startAgent("consul", { ...place, server: true, bootstrapExpect: 1, joinWan: ipOf(1) }));
  }
  await sleep(30_000);
  const checkFar = (dist: string): Promise<number> => checkWith(dist, `http://${ipOf(1)}:8599`);
  await compareWithEarlierBuild(`with three datacenters at ${WAN_MS} ms`, checkFar, RATIO_MAX);
} finally {
  rmSync(home, { recursive: true });
  for (const proxy of proxies) proxy.close();
  await Promise.all(agents.map((agent) => agent.stop()));
}
