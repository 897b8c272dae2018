/** Outages of real Consul, Nomad and Alertmanager, as `observe` sees them happen, and as a later look finds them. */
import { appendFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { describe, it, type TestContext } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { startAgent } from "../support/agents/start.ts";
import { ConsulLab } from "./consulLab.ts";
import { Lab, labObstacle } from "./lab.ts";
import { NomadLab } from "./nomadLab.ts";

const obstacle = labObstacle(["consul", "nomad", "alertmanager"], ["nft"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const CLI = path.resolve("dist/lanekeeper.cjs");
const OBSERVER = "a9";
const SERVERS = ["a1", "a2", "b1"];
const AGENTS = [...SERVERS, "a3", "a4", "b2"];
const [KEY = "", NEW_KEY = ""] = [1, 2].map((byte) => Buffer.alloc(32, byte).toString("base64"));
const ALL = "iifname eth0";

interface Pool {
  readonly lab: Lab;
  /** What `observe` and `check-pool` need to read it. */
  readonly words: readonly string[];
  start(host: string): Promise<void>;
}

async function consulPool(
  name: string,
  { onTestFinished }: TestContext,
): Promise<Pool & { consul: ConsulLab }> {
  const consul = new ConsulLab(`lko-${name}`);
  const { lab } = consul;
  onTestFinished(() => consul.remove());
  await lab.build([...AGENTS, OBSERVER]);
  const extra = { encrypt: KEY, retry_join: SERVERS.map((host) => lab.ip(host)), retry_interval: "1s" };
  const start = (host: string): Promise<void> =>
    consul.start(host, { datacenter: "dc1", ...(SERVERS.includes(host) && { bootstrapExpect: 3 }), extra });
  for (const host of AGENTS) await start(host);
  await consul.everywhere(AGENTS, Object.fromEntries(AGENTS.map((host) => [host, "alive"])));
  await eventually("a leader", async () => (await consul.consul("a1", "kv", "put", "a", "b")).code === 0);
  const words = [`${lab.ip("a1")}:8301`, `--key-file=${lab.write(OBSERVER, "keys", KEY)}`];
  return { lab, consul, words, start };
}

async function nomadPool(name: string, { onTestFinished }: TestContext): Promise<Pool> {
  const nomad = new NomadLab(`lko-${name}`);
  const { lab } = nomad;
  onTestFinished(() => lab.remove());
  await lab.build([...SERVERS, OBSERVER]);
  const start = (host: string): Promise<void> =>
    nomad.start(host, { datacenter: "eu", bootstrapExpect: 3, join: [lab.ip("a1")] });
  for (const host of SERVERS) await start(host);
  await eventually("a leader", () => nomad.put("a1", "own"));
  return { lab, words: [`${lab.ip("a1")}:4648`], start };
}

async function alertmanagers(name: string, { onTestFinished }: TestContext): Promise<Pool> {
  const lab = new Lab(`lko-${name}`);
  onTestFinished(() => lab.remove());
  await lab.build([...SERVERS, OBSERVER]);
  const start = async (host: string): Promise<void> => {
    const join = SERVERS.map((peer) => lab.ip(peer));
    await startAgent("alertmanager", { ...lab.place(host), apiIp: "0.0.0.0", join });
    await pause(3_000);
  };
  for (const host of SERVERS) await start(host);
  await pause(20_000);
  return { lab, words: [`${lab.ip("a1")}:9094`], start };
}

/** Two datacenters, as their WAN pool shows them. */
async function federation(name: string, { onTestFinished }: TestContext): Promise<Pool> {
  const consul = new ConsulLab(`lko-${name}`);
  const { lab } = consul;
  onTestFinished(() => consul.remove());
  const servers = ["a1", "a2", "a3", "b1", "b2", "b3"];
  await lab.build([...servers, OBSERVER]);
  const seed = `${lab.ip("a1")}:8302`;
  const datacenterOf = (host: string): string => (host < "b" ? "east" : "west");
  const start = (host: string): Promise<void> =>
    consul.start(host, {
      datacenter: datacenterOf(host),
      bootstrapExpect: 3,
      extra: { retry_join_wan: [seed], retry_join: [lab.ip(`${host[0]}1`)] },
    });
  for (const host of servers) await start(host);
  const alive = Object.fromEntries(servers.map((host) => [`${host}.${datacenterOf(host)}`, "alive"]));
  await consul.everywhere(servers, alive, ["-wan"]);
  return { lab, words: [seed, "--plane=wan"], start };
}

function note(...texts: readonly string[]): void {
  const file = process.env["LK_TRANSCRIPT"];
  if (file !== undefined) appendFileSync(file, `${texts.join("\n")}\n`);
}

/** Starts `observe`. The result gives the ids of the findings that it has printed. */
async function observe({ lab, words }: Pool): Promise<() => string[]> {
  const command = [CLI, "observe", ...words, "--cidr=10.77.0.0/16", "--format=json"];
  lab.start(OBSERVER, "observe", process.execPath, command);
  await eventually("the first list", () => Promise.resolve(lab.log("observe").includes('"members"')), 60_000);
  await pause(15_000);
  return () =>
    lab
      .log("observe")
      .split("\n")
      .slice(0, -1)
      .filter((line) => line.startsWith("{"))
      .flatMap((line) => {
        const { finding, findings = [] } = JSON.parse(line) as Partial<{
          finding: { id: string };
          findings: { id: string }[];
        }>;
        return [...findings, ...(finding === undefined ? [] : [finding])].map(({ id }) => id);
      });
}

/** Restarts an agent again and again, until `isOver`. */
async function crash(pool: Pool, host: string, downMs: number, isOver: () => boolean): Promise<void> {
  while (!isOver()) {
    await pool.lab.stop(host);
    await pause(downMs);
    if (isOver()) return;
    await pool.start(host);
    await pause(8_000);
  }
}

interface Scene {
  readonly pool: (name: string, context: TestContext) => Promise<Pool>;
  readonly begin: (pool: Pool, isOver: () => boolean) => unknown;
  /** The finding that `observe` ends with, and those that may come before it. */
  readonly finds: string;
  readonly onTheWay?: RegExp;
  /** What the marked lines of `check-pool` say a minute later, and whether `observe --once` then exits with 4. */
  readonly checked?: RegExp;
  readonly isTrouble?: true;
}

const stop =
  (...hosts: string[]) =>
  ({ lab }: Pool) =>
    Promise.all(hosts.map((host) => lab.stop(host)));

const SCENES: Readonly<Record<string, Scene>> = {
  dead: {
    pool: consulPool,
    begin: stop("a2"),
    finds: "serversDown:a2",
    checked: /a2.* is down/,
    isTrouble: true,
  },
  hung: {
    pool: consulPool,
    begin: ({ lab }) => lab.signal("a2", "SIGSTOP"),
    finds: "serversDown:a2",
    checked: /a2.* is down/,
    isTrouble: true,
  },
  quorum: {
    pool: consulPool,
    begin: stop("a2", "b1"),
    finds: "quorumLost:a2,b1",
    checked: /dc1 has (lost its quorum|no leader), so writes fail: a2 and b1 are down/,
    isTrouble: true,
  },
  zone: {
    pool: consulPool,
    begin: ({ lab }) => Promise.all(["b1", "b2"].map((host) => lab.drop(host, ALL, "oifname eth0"))),
    finds: "networkDown:10.77.2.0/24",
    checked: /Server b1 is down|10\.77\.2\.0\/24/,
    isTrouble: true,
  },
  seed: {
    pool: consulPool,
    begin: ({ lab }) =>
      lab.drop(
        "a1",
        `${ALL} ip saddr != ${lab.ip(OBSERVER)}`,
        `oifname eth0 ip daddr != ${lab.ip(OBSERVER)}`,
      ),
    finds: "cutOff:a1",
    onTheWay: /^((split|quorumLost|serversDown|networkDown):|notFollowing:a1$)/,
    checked: /a1 .*cut off/,
  },
  udp: {
    pool: consulPool,
    begin: ({ lab }) => Promise.all(AGENTS.map((host) => lab.drop(host, "udp dport 8301"))),
    finds: "udpBlocked:",
    checked: /closed on all members, or between this machine/,
  },
  loop: {
    pool: consulPool,
    begin: (pool, isOver) => crash(pool, "a3", 15_000, isOver),
    finds: "crashLoop:a3",
  },
  nomad: {
    pool: nomadPool,
    begin: stop("a2"),
    finds: "serversDown:a2",
    checked: /a2.* is down/,
    isTrouble: true,
  },
  nomadAll: {
    pool: nomadPool,
    begin: stop("a2", "b1"),
    finds: "quorumLost:a2,b1",
    // The survivor misses its leader a minute before gossip has both others as failed.
    onTheWay: /^(serversDown|noLeader):/,
    checked: /eu has (lost its quorum|no leader), so writes fail: a2 and b1 are down/,
    isTrouble: true,
  },
  amLoop: {
    pool: alertmanagers,
    begin: (pool, isOver) => crash(pool, "a2", 3_000, isOver),
    finds: "crashLoop:10.77.1.12:9094",
    onTheWay: /^crashLoop:/,
  },
  amDead: { pool: alertmanagers, begin: stop("a2"), finds: "vanished:10.77.1.12:9094" },
  wan: {
    pool: federation,
    begin: ({ lab }) =>
      Promise.all(
        ["b1", "b2", "b3"].map((host) =>
          lab.drop(host, "ip saddr 10.77.1.0/24 meta l4proto { tcp, udp } th dport 8302"),
        ),
      ),
    finds: "wanUnreachable:b1.west,b2.west,b3.west",
    // The pool suspects the servers one by one.
    onTheWay: /^wanUnreachable:b\d\.west(,b\d\.west)?$/,
    checked: /west/,
  },
};

describe.skipIf(isSkipped).concurrent("an outage", { timeout: 600_000 }, () => {
  it.for(Object.entries(SCENES))("%s", async ([name, scene], context) => {
    const { expect } = context;
    const pool = await scene.pool(name, context);
    const { lab, words } = pool;
    const found = await observe(pool);
    expect(found()).toEqual([]);
    const startedMs = Date.now();
    const isOver = (): boolean => found().includes(scene.finds) || Date.now() - startedMs > 240_000;
    await scene.begin(pool, isOver);
    while (!isOver()) await pause(500);
    note(`== ${name}: ${found().join(" ")} after ${Math.round((Date.now() - startedMs) / 1_000)} s`);
    expect(
      found().filter((id) => id === scene.finds || scene.onTheWay?.test(id) !== true),
      lab.log("observe"),
    ).toEqual([scene.finds]);
    if (scene.checked === undefined) return;
    await pause(Math.max(0, startedMs + 75_000 - Date.now()));
    const run = (...command: string[]) => lab.exec(OBSERVER, process.execPath, [CLI, ...command, ...words]);
    const checked = await run("check-pool", "--cidr=10.77.0.0/16");
    const once = await run("observe", "--once", "--alarm-on=trouble");
    note(`-- ${name}: ${found().join(" ")}`, checked.stdout, once.stdout, `exit ${once.code}`);
    expect(checked.stdout).toMatch(scene.isTrouble ? /^\[FAIL\]/ : /^\[(FAIL|WARN)\]/);
    expect(checked.stdout.match(/^(\[(FAIL|WARN).*(\n  \S.*)?|Also.*)/gm)?.join("\n")).toMatch(scene.checked);
    expect(checked.code).not.toBe(0);
    if (scene.isTrouble) expect(once.code, once.stdout).toBe(4);
  });

  it("key", async (context) => {
    const pool = await consulPool("key", context);
    const { lab, consul } = pool;
    await lab.stop("a3");
    await consul.everywhere(["a1"], { a3: "failed" });
    // On a busy machine, a member that runs can miss the query too.
    const all = AGENTS.length - 1;
    await eventually("the new key on all others", async () => {
      await consul.consul("a1", "keyring", `-install=${NEW_KEY}`);
      return (await consul.consul("a1", "keyring", "-list")).stdout.includes(`${NEW_KEY} [${all}/${all}]`);
    });
    await eventually(
      "all others to use it",
      async () => (await consul.consul("a1", "keyring", `-use=${NEW_KEY}`)).code === 0,
    );
    await pool.start("a3");
    lab.write(OBSERVER, "keys", NEW_KEY);
    const found = await observe(pool);
    await eventually("a finding", () => Promise.resolve(found().length > 0), 180_000);
    await pause(20_000);
    note(`== key: ${found().join(" ")}`);
    context.expect(found(), lab.log("observe")).toEqual(["missingKey:a3"]);
  });
});
