/**
 * One address and no option: a federation of real Consul goes through eight troubles, and is asked by a server's URL, a
 * client's URL, and a gossip address. `out/results/one-address-*.md` has the table of exit codes and times.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { User } from "../promises/user.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { serversAt, startCluster, stopAll } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { PROTECTIONS, Security } from "../support/agents/secured.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { labObstacle } from "./lab.ts";

const obstacle = labObstacle(["consul"], ["nft", "curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

describe.skipIf(isSkipped).concurrent.each([
  { mode: "plain", without: PROTECTIONS, nets: [1, 2, 3] },
  { mode: "secured", without: [], nets: [4, 5, 6] },
])("$mode", ({ mode, without, nets }) => {
  const [home = "", far = "", other = ""] = nets.map((net) => `${LOOPBACK}.${net}`);
  const user = new User();
  const security = new Security({
    product: "consul",
    folder: user.folder,
    datacenters: ["dc1", "dc2"],
    without,
  });
  const withData = (each: AgentOptions): AgentOptions => ({
    ...each,
    folder: path.join(user.folder, each.name),
  });
  const servers = [
    ...serversAt(home, 3).map((each) => ({ ...each, datacenter: "dc1" })),
    ...serversAt(far, 3, "far").map((each) => ({ ...each, datacenter: "dc2", joinWan: `${home}.1` })),
  ].map(withData);
  const clients = [1, 2].map((at) =>
    withData({ name: `web-${at}`, ip: `${home}.1${at}`, datacenter: "dc1", join: `${home}.1` }),
  );
  const agents = new Map<string, RunningAgent>();
  const rows: string[] = [];
  const table = `one_address_${LOOPBACK.replace(".", "_")}_${mode}`;

  const start = async (...all: readonly AgentOptions[]): Promise<void> => {
    for (const each of all) agents.set(each.name, await startAgent("consul", { ...each, security }));
  };
  const restart = (...names: string[]) =>
    start(...[...servers, ...clients].filter(({ name }) => names.includes(name)));
  const kill = (...names: string[]) => stopAll(names.flatMap((name) => agents.get(name) ?? []));
  const nft = (rule: string): void =>
    void execFileSync("nft", [
      `add table inet ${table}; add chain inet ${table} in { type filter hook input priority 0; }; add rule inet ${table} in ${rule}`,
    ]);
  const unblock = (): void =>
    void execFileSync("nft", [`add table inet ${table}; delete table inet ${table}`]);

  const untilListed = (isWan: boolean, isAlive: boolean, ...names: string[]) =>
    eventually(
      `${names.join()} listed as ${isAlive ? "alive" : "gone"}`,
      async () => {
        const listed = (await agents.get("srv-1")?.members(isWan)) ?? [];
        return names.every((name) =>
          listed.some((each) => each.name === name && (each.status === "alive") === isAlive),
        );
      },
      200_000,
    );
  const untilLeaderless = () =>
    eventually(
      "no leader",
      async () => (await security.ask({ ip: `${home}.1` }, "/v1/status/leader")).body.trim() === '""',
    );

  async function check(line: string, variables: Record<string, string>) {
    const startedAt = performance.now();
    const { code, out, err } = await user.run(`lanekeeper check-pool ${line}`, variables);
    return { code, said: err + out, seconds: ((performance.now() - startedAt) / 1_000).toFixed(1) };
  }
  const checkAll = () =>
    Promise.all([
      check("", security.variables(`${home}.1`)),
      check("", security.clientVariables(`${home}.11`)),
      check(`${home}.11:8301${security.has("key") ? " --key-file gossip.key" : ""}`, {}),
    ]);
  const note = (scene: string, answers: Awaited<ReturnType<typeof checkAll>>): void => {
    rows.push(`| ${scene} | ${answers.map(({ code, seconds }) => `${code} in ${seconds} s`).join(" | ")} |`);
    const said = answers.map((each) => each.said).join("\n");
    writeFileSync(`out/results/one-address-${mode}.txt`, `== ${scene}\n${said}\n`, { flag: "a" });
  };

  /** Servers with TLS tell a gossip address nothing, so there it can't tell. */
  async function expectHealthy(scene: string): Promise<void> {
    const wanted = [0, 0, security.has("tls") ? 2 : 0];
    let answers = await checkAll();
    const isWell = async () => (answers = await checkAll()).every(({ code }, at) => code === wanted[at]);
    await eventually(() => answers.map(({ said }) => said).join("\n"), isWell, 300_000);
    note(scene, answers);
  }

  async function expectTrouble(scene: string): Promise<void> {
    const answers = await checkAll();
    note(scene, answers);
    for (const { code, said } of answers) {
      expect([1, 2], `${scene}: ${said}`).toContain(code);
      expect(said, scene).toMatch(/^\[(FAIL|WARN| \?\? )\] /m);
    }
  }

  beforeAll(async () => {
    mkdirSync("out/results", { recursive: true });
    writeFileSync(`out/results/one-address-${mode}.txt`, "");
    writeFileSync(path.join(user.folder, "gossip.key"), security.gossipKey);
    for (const agent of await startCluster(security, servers, clients)) agents.set(agent.name, agent);
  });

  afterAll(async () => {
    const head = "| scene | a server's URL | a client's URL | a gossip address |\n| - | - | - | - |";
    writeFileSync(`out/results/one-address-${mode}.md`, `${head}\n${rows.join("\n")}\n`);
    unblock();
    await stopAll(agents.values());
    await user.leave();
  });

  it("exits with 0 only while the cluster is well", { timeout: 1_800_000 }, async () => {
    await expectHealthy("healthy");

    await kill("web-2");
    await untilListed(false, false, "web-2");
    await expectTrouble("a dead client");
    await restart("web-2");

    await kill("srv-3");
    await untilListed(false, false, "srv-3");
    await expectTrouble("a dead server");
    await kill("srv-2");
    await untilLeaderless();
    await expectTrouble("a lost quorum");
    await restart("srv-2", "srv-3");
    await expectHealthy("after the restarts");

    nft(`ip saddr ${home}.1-${home}.3 ip daddr ${home}.1-${home}.3 tcp dport 8300 drop`);
    await untilLeaderless();
    await expectTrouble("no leader");
    unblock();
    await expectHealthy("with a leader again");

    await kill("far-2", "far-3");
    await untilListed(true, false, "far-2.dc2", "far-3.dc2");
    await expectTrouble("a lost quorum in dc2");
    await kill("far-1");
    await untilListed(true, false, "far-1.dc2");
    await expectTrouble("dc2 is down");
    await restart("far-1", "far-2", "far-3");
    await expectHealthy("with dc2 back");

    nft(`ip saddr ${far}.0/24 ip daddr ${home}.0/24 drop`);
    nft(`ip saddr ${home}.0/24 ip daddr ${far}.0/24 drop`);
    // Only the URLs show this cut: on loopback, the WAN pool's pings over TCP come from 127.0.0.1, and get through.
    const [ofServer, ofClient] = await checkAll();
    for (const { code, said } of [ofServer, ofClient]) expect(code, said).toBe(1);
    rows.push(
      `| a link that was just cut | ${[ofServer, ofClient].map((each) => `${each.code} in ${each.seconds} s`).join(" | ")} | |`,
    );
    unblock();

    await start({ ...serversAt(home, 3)[0], name: "srv-4", ip: `${home}.4`, datacenter: "dc1" });
    await untilListed(false, true, "srv-4");
    await agents.get("srv-3")?.command("leave");
    await agents.get("srv-1")?.command("force-leave", "-prune", "srv-3");
    await expectHealthy("after a replacement");

    await start(...serversAt(other, 3, "stage").map((each) => ({ ...each, datacenter: "dc1" })));
    await eventually("a second leader", async () =>
      /8300/.test((await security.ask({ ip: `${other}.1` }, "/v1/status/leader")).body),
    );
    await agents.get("srv-1")?.command("join", `${other}.1`);
    await untilListed(false, true, "stage-1", "stage-2", "stage-3");
    await eventually("the client to hear of it", async () =>
      (await agents.get("web-1")?.members())?.some(({ name }) => name === "stage-1"),
    );
    await expectTrouble("a merge");
  });
});
