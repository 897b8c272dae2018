/** `lanekeeper check-pool` against six real Serf agents, with troubles that observing alone doesn't show. */
import { describe, expect, it, type TestContext } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import { SerfLab } from "./serfLab.ts";
import { lanekeeper } from "./verify.ts";

const HOSTS = ["a1", "a2", "a3", "a4", "a5", "a6"];
const [OLD_KEY, NEW_KEY] = [1, 2].map((byte) => Buffer.alloc(16, byte).toString("base64")) as [
  string,
  string,
];
const obstacle = labObstacle(["serf"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

interface Checked {
  readonly code: number;
  readonly causes: readonly string[];
  readonly pairsTried: number;
  readonly stdout: string;
}

let pools = 0;

async function startPool({ onTestFinished }: TestContext, args: readonly string[] = []): Promise<SerfLab> {
  const pool = new SerfLab(`lkcp${(pools += 1)}`);
  onTestFinished(() => pool.lab.remove());
  await pool.startPools(HOSTS, { args });
  return pool;
}

/** Runs the command on the router, which no rule is about. With all addresses it needs no `--cidr`, and so is quick. */
async function check(
  pool: SerfLab,
  hosts: readonly string[],
  args: readonly string[] = [],
): Promise<Checked> {
  const ranges = hosts === HOSTS ? [] : ["--cidr", "10.77.1.0/24"];
  const words = [...hosts.map((host) => pool.address(host)), ...ranges, "--format", "json"];
  const { code, stdout, stderr } = await lanekeeper(pool, "check-pool", ...words, ...args);
  expect(stderr).toMatch(hosts === HOSTS ? /^[^\n]* are in one pool, [^\n]*\n$/ : /^$/);
  const { findings, pairsTried, cost } = JSON.parse(stdout) as {
    findings: { kind: string; members: string[] }[];
    pairsTried: number;
    cost: { durationMs: number };
  };
  expect(cost.durationMs).toBeLessThan(60_000);
  return {
    code,
    causes: findings.map(({ kind, members }) => [kind, ...members].join(" ")),
    pairsTried,
    stdout,
  };
}

describe.skipIf(isSkipped).concurrent("check-pool with real agents", { timeout: 300_000 }, () => {
  // Gossip keeps the addresses of failed members for only 30 s, so this runs before the others take the CPU.
  it("finds a split by asking the members that are listed as failed", { concurrent: false }, async (test) => {
    const pool = await startPool(test);
    const [near, far] = [HOSTS.slice(0, 3), HOSTS.slice(3)];
    const from = (hosts: string[]): string =>
      `ip saddr { ${hosts.map((host) => pool.lab.ip(host)).join(", ")} }`;
    await Promise.all(HOSTS.map((host) => pool.lab.drop(host, from(near.includes(host) ? far : near))));
    await pool.everywhere(HOSTS, "two halves", (host) => pool.alive(host, near.includes(host) ? near : far));
    const checked = await check(pool, ["a1"]);
    expect(checked, checked.stdout).toMatchObject({ code: 1, causes: ["split"] });
  });

  it("calls a healthy pool healthy, and leaves no member and no error behind", async (test) => {
    const pool = await startPool(test);
    const checked = await check(pool, ["a1"]);
    expect(checked, checked.stdout).toMatchObject({ code: 0, causes: [], pairsTried: 30 });
    const quick = await check(pool, HOSTS);
    expect(quick, quick.stdout).toMatchObject({ code: 0, causes: [], pairsTried: 30 });
    expect([...(await pool.statuses("a1")).keys()].sort()).toEqual(HOSTS);
    const lines = HOSTS.flatMap((host) => pool.lab.log(host).split("\n"));
    expect(lines.filter((line) => /\[(ERR|WARN)\]/.test(line) && line.includes("10.77.1.1:"))).toEqual([]);
  });

  it.for<[string, Record<string, string>]>([
    ["linkCut a3 a5", { a3: "ip saddr A5", a5: "ip saddr A3" }],
    ["largePacketsDropped a3", { a3: "udp length > 400" }],
    ["udpBlocked a3", { a3: "udp dport 7946" }],
    ["packetLoss a3", { a3: "udp dport 7946 numgen random mod 100 < 35" }],
  ])("finds %s at either pace", async ([cause, rules], test) => {
    const pool = await startPool(test);
    for (const [host, rule] of Object.entries(rules))
      await pool.lab.drop(
        host,
        rule.replace(/A\d/, (other) => pool.lab.ip(other.toLowerCase())),
      );
    for (const hosts of [HOSTS, ["a1"]]) {
      const checked = await check(pool, hosts);
      expect(checked, checked.stdout).toMatchObject({ code: 1, causes: [cause] });
    }
  });

  it("finds the member that missed a new key", async (test) => {
    const pool = await startPool(test, [`-encrypt=${OLD_KEY}`]);
    const others = HOSTS.filter((host) => host !== "a3");
    await pool.lab.stop("a3");
    await pool.everywhere(others, "a3 to fail", (host) => pool.alive(host, others));
    // Each is a query by gossip, which may miss a member.
    for (const flag of ["-install", "-use"])
      await eventually(
        `keys ${flag}`,
        async () => (await pool.serf("a1", "keys", `${flag}=${NEW_KEY}`)).code === 0,
      );
    await pool.start("a3", { args: [`-encrypt=${OLD_KEY}`] });
    await pool.everywhere(["a3"], "a3 to run", (host) => pool.alive(host, ["a3"]));
    const keyFile = pool.lab.write("rt", "keys.txt", `${NEW_KEY}\n${OLD_KEY}\n`);
    const checked = await check(pool, ["a1", "a3"], ["--key-file", keyFile]);
    expect(checked, checked.stdout).toMatchObject({ code: 1, causes: ["missingKey a3"] });
    for (const key of [OLD_KEY, NEW_KEY]) expect(checked.stdout).not.toContain(key);
  });
});
