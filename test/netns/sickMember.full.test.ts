/**
 * Everyday troubles of real agents, and what `observe` says when it arrives after they began. All scenes run
 * side by side. `LK_HEALTH_AGENTS` sets the number of Serf agents in each.
 */
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { describe, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { ConsulLab } from "./consulLab.ts";
import { labObstacle, type Lab } from "./lab.ts";
import { SerfLab } from "./serfLab.ts";

const obstacle = labObstacle(["serf", "consul"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const AGENTS = Number(process.env["LK_HEALTH_AGENTS"] ?? 6);
const HOSTS = Array.from({ length: AGENTS }, (_, at) => `a${at + 1}`);
const [SICK, OBSERVER] = [`a${AGENTS - 1}`, "b1"];
const CLI = path.resolve("dist/lanekeeper.cjs");

/** The ids of the findings that `observe` prints until `wanted` appears or `limitMs` have passed. */
async function observe(
  lab: Lab,
  words: readonly string[],
  wanted: string,
  limitMs: number,
): Promise<string[]> {
  lab.start(OBSERVER, "observe", process.execPath, [
    CLI,
    "observe",
    ...words,
    "--cidr=10.77.1.0/24",
    "--format=json",
  ]);
  await eventually("the first list", () => Promise.resolve(lab.log("observe").includes('"members"')), 60_000);
  const found = (): string[] =>
    lab
      .log("observe")
      .split("\n")
      .slice(0, -1)
      .filter((line) => line.startsWith("{"))
      .flatMap((line) => (JSON.parse(line) as { finding?: { id?: string; kind: string } }).finding ?? [])
      .map(({ id, kind }) => id ?? kind);
  const startedMs = Date.now();
  while (!found().includes(wanted) && Date.now() - startedMs < limitMs) await pause(500);
  console.log(
    `${wanted || "healthy"}: ${found().join(" ")} after ${Math.round((Date.now() - startedMs) / 1_000)} s`,
  );
  if (wanted !== "" && found().join() !== wanted) console.log(lab.log("observe").slice(-8_000));
  return found();
}

const LOSS = "iifname eth0 numgen random mod 100 < 30";

const SCENES: Readonly<Record<string, (serf: SerfLab) => Promise<void>>> = {
  udpBlocked: ({ lab }) => lab.drop(SICK, "udp dport 7946"),
  tcpBlocked: ({ lab }) => lab.drop(SICK, "tcp dport 7946"),
  packetLoss: ({ lab }) => lab.drop(SICK, LOSS, LOSS.replace("iif", "oif")),
  slowMember: async ({ lab }) => {
    const { stdout } = await lab.exec(OBSERVER, "ip", ["netns", "pids", lab.namespace(SICK)]);
    const agent = stdout.trim().split("\n").join(" ");
    lab.start(OBSERVER, "pauses", "sh", [
      "-c",
      `while kill -STOP ${agent}; do sleep 3; kill -CONT ${agent}; sleep 2; done`,
    ]);
  },
};

describe.skipIf(isSkipped).concurrent("observe, arriving after a trouble began", { timeout: 400_000 }, () => {
  it.for(Object.entries(SCENES))(
    "names the member and %s within a minute",
    async ([kind, begin], { expect, onTestFinished }) => {
      const serf = new SerfLab(`lkh-${kind}`);
      onTestFinished(() => serf.lab.remove());
      await serf.startPools(HOSTS);
      await serf.lab.addHosts([OBSERVER]);
      await begin(serf);
      await pause(10_000);
      const found = await observe(serf.lab, [serf.address("a1")], `${kind}:${SICK}`, 60_000);
      expect(found.at(-1)).toBe(`${kind}:${SICK}`);
      expect(found.filter((id) => !id.endsWith(`:${SICK}`))).toEqual([]);
    },
  );

  it("names a member that advertises an address that no host has", async ({ expect, onTestFinished }) => {
    const serf = new SerfLab("lkh-address");
    onTestFinished(() => serf.lab.remove());
    await serf.startPools(HOSTS.filter((host) => host !== SICK));
    await serf.lab.addHosts([OBSERVER, SICK]);
    await serf.start(SICK, { args: ["-advertise=10.77.1.99:7946", `-join=${serf.address("a1")}`] });
    await pause(20_000);
    const wanted = `unreachableAddress:${SICK}`;
    // Its first lasting sign of life is a refutation at its second push/pull, up to 90 s after its start.
    expect(await observe(serf.lab, [serf.address("a1")], wanted, 120_000)).toEqual([wanted]);
  });

  it("finds nothing in a healthy pool, and two pools that look like one", async ({
    expect,
    onTestFinished,
  }) => {
    const serf = new SerfLab("lkh-halves");
    onTestFinished(() => serf.lab.remove());
    await serf.startPools(HOSTS.filter((host) => host !== SICK));
    await serf.lab.addHosts([OBSERVER, SICK]);
    await serf.start(SICK);
    await pause(5_000);
    expect(await observe(serf.lab, [serf.address("a1"), serf.address(SICK)], "", 60_000)).toEqual([
      "notJoined",
    ]);
  });

  it("names a Consul server whose WAN port is closed", async ({ expect, onTestFinished }) => {
    const consul = new ConsulLab("lkh-wan");
    onTestFinished(() => consul.remove());
    const servers = ["a1", "a2", "a3", "a4", "a5", "a6"];
    await consul.lab.build([...servers, OBSERVER]);
    const seed = `${consul.lab.ip("a1")}:8302`;
    for (const host of servers)
      await consul.start(host, {
        datacenter: host < "a4" ? "east" : "west",
        bootstrapExpect: 3,
        extra: { retry_join_wan: [seed], retry_join: [consul.lab.ip(host < "a4" ? "a1" : "a4")] },
      });
    await pause(10_000);
    await consul.lab.drop("a6", "meta l4proto { tcp, udp } th dport 8302");
    await pause(10_000);
    const wanted = "wanUnreachable:a6.west";
    expect(await observe(consul.lab, [seed, "--plane=wan"], wanted, 60_000)).toEqual([wanted]);
  });
});
