/** Real servers at their default timings and with ACLs, seen from one gossip address and without a token. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { ACTS } from "../scenes/acts.ts";
import { assess } from "../scenes/answer.ts";
import { Cluster, OPERATOR, type Agent } from "../scenes/cluster.ts";
import type { Scene } from "../scenes/scene.ts";
import { awaitGossip, awaitStart, settle } from "../scenes/truth.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";

const obstacle = labObstacle(["consul", "nomad"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");
const CLI = path.resolve("dist/lanekeeper.cjs");
/** Autopilot gives a new server its vote after 10 s. */
const PROMOTION_MS = 25_000;

const RAFT = "/v1/operator/raft/configuration";

let labs = 0;

async function start(
  product: Scene["product"],
  size: number,
  settings: Scene["settings"] = ["acls"],
): Promise<Cluster> {
  const planned = (site: Agent["site"], length: number): Scene["agents"] =>
    Array.from({ length }, (_, at) => ({ name: `${site}-${at + 1}`, site, isServer: true }));
  const agents = [...planned("own", size), ...planned("remote", settings.includes("federation") ? 3 : 0)];
  labs += 1;
  const cluster = new Cluster({ seed: labs, product, settings, bootstrapExpect: size, agents, acts: [] });
  onTestFinished(() => cluster.lab.remove());
  await cluster.build();
  await awaitStart(cluster);
  return cluster;
}

function wordsFor(cluster: Cluster, command: string): string[] {
  return [CLI, command, cluster.gossipAddress(cluster.witness), "--cidr", "10.77.0.0/16"];
}

function run(cluster: Cluster, command: string, ...more: string[]) {
  return cluster.lab.exec(OPERATOR, process.execPath, [...wordsFor(cluster, command), ...more]);
}

/** Returns all that `observe` has printed so far. */
async function watch(cluster: Cluster, ...more: string[]): Promise<() => string> {
  cluster.lab.start(OPERATOR, "observer", process.execPath, [...wordsFor(cluster, "observe"), ...more]);
  const printed = (): string => cluster.lab.log("observer");
  await eventually("the first list", () => Promise.resolve(printed().includes(cluster.witness.name)));
  return printed;
}

async function write(cluster: Cluster, prefix: string): Promise<string[]> {
  const routes = Array.from({ length: 20 }, (_, at) => `${cluster.product.raft?.writeRoute}/${prefix}${at}`);
  const server = cluster.runningServers.at(-1) as Agent;
  for (const route of routes)
    await eventually(
      route,
      async () => (await cluster.http(server, route, { body: { Items: { a: "b" } } })).status === 200,
    );
  return routes;
}

/** Runs each printed script on the hosts that its heading names. Only systemd is stood in for. */
async function recoverAsPrinted(cluster: Cluster, printing = run(cluster, "peers-json")): Promise<void> {
  const { code, stdout, stderr } = await printing;
  expect([code, stderr]).toEqual([0, ""]);
  for (const step of stdout.split("\n\n")) {
    const [heading = "", ...lines] = step.split("\n");
    const hosts = cluster.agents.filter(({ name }) => heading.includes(name));
    const script = lines.filter((line) => line.startsWith("    ") && !line.includes("systemctl")).join("\n");
    if (step.includes("systemctl stop")) await cluster.stop(hosts, "SIGTERM");
    for (const { host, name } of hosts)
      expect(
        await cluster.lab.exec(host, "sh", ["-ec", script], { DATA_DIR: cluster.file(name, "data") }),
      ).toMatchObject({ code: 0 });
    if (step.includes("systemctl start")) await cluster.start(hosts);
  }
}

async function expectKept(cluster: Cluster, routes: readonly string[]): Promise<void> {
  await write(cluster, "after");
  for (const server of cluster.runningServers)
    for (const route of routes)
      await eventually(
        `${route} on ${server.name}`,
        async () => (await cluster.http(server, `${route}?stale`)).status === 200,
      );
}

describe.skipIf(isSkipped).each(["consul", "nomad"] as const)("%s", (product) => {
  it("shows a lost leader within 5 s of the survivor's word, and recovers one of three", async () => {
    const cluster = await start(product, 3);
    const routes = await write(cluster, "before");
    const printed = await watch(cluster);
    expect((await run(cluster, "peers-json")).stderr).toContain("nothing to recover");
    await ACTS.cutOff(cluster, cluster.agents.slice(1));
    while ((await cluster.json(cluster.witness, "/v1/status/leader?stale")) !== "") await pause(100);
    const saidAtMs = Date.now();
    // The sentence depends on whether gossip already shows the others as failed.
    const noLeader = /knows a leader in|There is no leader in|has lost its quorum/;
    await eventually(printed, () => Promise.resolve(noLeader.test(printed())), 5_000);
    console.log(`${product}: shown after ${Date.now() - saidAtMs} ms`);
    await cluster.stop(cluster.agents.slice(1));
    await awaitGossip(cluster);
    await recoverAsPrinted(cluster);
    await expectKept(cluster, routes);
  });

  it("recovers two of five with the longer log, although the shorter starts first", async () => {
    const cluster = await start(product, 5);
    await ACTS.blockRpc(cluster, [cluster.witness]);
    await settle(cluster);
    const routes = await write(cluster, "before");
    await pause(1_000);
    await cluster.stop(cluster.agents.slice(2));
    await awaitGossip(cluster);
    await pause(10_000);
    expect((await run(cluster, "peers-json")).stderr).toContain("an answer is missing among own-1");
    await ACTS.unblock(cluster, [cluster.witness]);
    await recoverAsPrinted(cluster);
    await expectKept(cluster, routes);
  });

  it("recovers servers at new addresses only if they don't do that themselves", async () => {
    const cluster = await start(product, 3);
    const routes = await write(cluster, "before");
    await ACTS.move(cluster, cluster.agents);
    // A server that has restarted knows no token until there is a leader.
    await eventually("all to join", async () =>
      (await run(cluster, "observe", "--once")).stdout.includes("3 alive"),
    );
    if (product === "nomad") await recoverAsPrinted(cluster);
    else expect((await run(cluster, "peers-json")).code).toBe(1);
    await expectKept(cluster, routes);
    await pause(PROMOTION_MS);
    // Consul may lose its first leader after a move, and elect another. Until then, "can't tell" (5) is right.
    const { code, stdout } = await eventually("a verdict", async () => {
      const observed = await run(cluster, "observe", "--once", "--alarm-on", "trouble");
      return observed.code !== 5 && observed;
    });
    expect(code, stdout).toBe(0);
  });

  it("corrects a peers.json that had addresses for IDs, but only if every server was read", async () => {
    const cluster = await start(product, 3, []);
    const routes = await write(cluster, "before");
    const addresses = (await cluster.json<string[]>(cluster.witness, "/v1/status/peers")) ?? [];
    await cluster.stop(cluster.agents);
    for (const { name } of cluster.agents)
      writeFileSync(
        cluster.file(name, "data", product === "nomad" ? "server" : "", "raft/peers.json"),
        JSON.stringify(addresses.map((address) => ({ id: address, address }))),
      );
    await cluster.start(cluster.agents);
    await awaitGossip(cluster);
    const byApi = (servers: readonly Agent[]) =>
      cluster.lab.exec(OPERATOR, process.execPath, [
        CLI,
        "peers-json",
        ...servers.map((server) => cluster.url(server)),
      ]);
    expect((await run(cluster, "peers-json")).stderr).toContain("node IDs weren't checked");
    const two = cluster.agents.slice(1);
    await cluster.lab.block(
      cluster.witness.host,
      "reject",
      `ip saddr ${cluster.lab.ip(OPERATOR)} ip protocol tcp`,
    );
    expect((await byApi(two)).stderr).toContain("an answer is missing among own-1");
    await cluster.lab.unblock(cluster.witness.host);
    await recoverAsPrinted(cluster, byApi(two));
    await expectKept(cluster, routes);
    expect((await byApi(cluster.agents)).stderr).toContain("nothing to recover");
  });

  it("raises no finding while a federation restarts, one server at a time", async () => {
    const cluster = await start(product, 3, ["federation"]);
    await pause(PROMOTION_MS);
    const printed = await watch(cluster, "--federation");
    for (const server of cluster.agents) {
      // A Nomad leader that is back at once is often elected again, and then there is no new leader to print.
      await cluster.stop([server], "SIGTERM");
      await settle(cluster);
      await cluster.start([server]);
      await settle(cluster);
      await pause(15_000);
      // Autopilot may have removed it. Stopping the next one before it votes again would be a real outage.
      await eventually(`${server.name} to vote`, async () => {
        const raft = await cluster.json<{ Servers: { Voter: boolean }[] }>(server, RAFT);
        return raft?.Servers.filter(({ Voter }) => Voter).length === 3;
      });
    }
    await pause(PROMOTION_MS);
    expect(printed().match(/ leads |OK \] Leader /g)?.length, printed()).toBeGreaterThan(1);
    expect(printed()).not.toMatch(/healthFound|mixFound/);
  });

  it("claims nothing of servers that require TLS, and tries at most one of them", async () => {
    const cluster = await start(product, 3, ["tls"]);
    const { code, stdout } = await run(cluster, "check-pool", "--format", "json");
    expect([code, assess({ sources: ["check"], json: stdout }).unchecked[0]]).toEqual([2, "raft"]);
    const refusals = cluster.agents.map(
      ({ name }) => cluster.lab.log(name).match(/non-TLS connection/gi)?.length ?? 0,
    );
    expect(refusals.sort((a, b) => a - b)).toEqual(product === "consul" ? [0, 0, 0] : [0, 0, 1]);
  });
});
