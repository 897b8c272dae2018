/** One client's URL reads a secured federation, across that client's restart. A stranger in the WAN pool gets no token. */
import { appendFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, isConsulFrom, skip } from "../support/agents/agents.ts";
import { startCluster } from "../support/agents/cluster.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { Security } from "../support/agents/secured.ts";
import { startAgent } from "../support/agents/start.ts";
import { Lab, labObstacle } from "./lab.ts";

const obstacle = labObstacle(["consul"], ["nft", "curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const CLI = path.resolve("dist/lanekeeper.cjs");
const SERVERS = { fra: ["a1"], ams: ["b1", "b2", "b3"] };
const CLIENTS = { fra: ["a2", "a3", "a4"], ams: ["b4"] };
const ASKED = "a2";
const STRANGER = "b9";

describe.skipIf(isSkipped)("through one client of a secured federation", { timeout: 900_000 }, () => {
  let lab: Lab;
  let security: Security;

  function optionsOf(host: string): AgentOptions {
    const datacenter = host.startsWith("a") ? "fra" : "ams";
    const join = SERVERS[datacenter].map((server) => lab.ip(server));
    const server = SERVERS[datacenter].includes(host) && {
      server: true,
      bootstrapExpect: join.length,
      joinWan: lab.ip("a1"),
    };
    return { ...lab.place(host), datacenter, join, security, hasDefaults: true, ...server };
  }

  function variables(): Record<string, string> {
    return { ...security.localVariables("client"), CONSUL_HTTP_TOKEN: security.readingToken };
  }

  function note(text: string): void {
    const file = process.env["LK_TRANSCRIPT"];
    if (file !== undefined) appendFileSync(file, `${text}\n`);
  }

  async function check(...flags: string[]): Promise<{ code: number; text: string }> {
    const { code, stdout, stderr } = await lab.exec(
      ASKED,
      process.execPath,
      [CLI, "check-pool", ...flags],
      variables(),
    );
    note(`$ check-pool ${flags.join(" ")}\n${stderr}${stdout}exit ${code}\n`);
    return { code, text: stdout.replace(/\s+/g, " ") };
  }

  async function untilCheck(...wanted: RegExp[]): Promise<string> {
    let last = "";
    return eventually(
      () => `${wanted.join(" and ")} in ${last}`,
      async () => {
        await pause(5_000);
        last = (await check()).text;
        return wanted.every((each) => each.test(last)) && last;
      },
      180_000,
    );
  }

  async function untilWatcher(wanted: RegExp): Promise<void> {
    await eventually(
      () => `${wanted} in ${lab.log("watcher")}`,
      () => Promise.resolve(wanted.test(lab.log("watcher"))),
      180_000,
    );
  }

  beforeAll(async () => {
    lab = new Lab("lkwf");
    security = new Security({ product: "consul", folder: lab.folder, datacenters: ["fra", "ams", "lab"] });
    const [servers = [], clients = []] = [SERVERS, CLIENTS].map((each) => Object.values(each).flat());
    await lab.build([...servers, ...clients, STRANGER]);
    await startCluster(security, servers.map(optionsOf), clients.map(optionsOf));
    await untilCheck(/^\[ OK \]/, /ams +3 of 3 servers, can lose 1, led by b\d/);
  }, 600_000);
  afterAll(() => lab.remove());

  it("names the dead of both datacenters, also after the client has forgotten them", async () => {
    const words = Object.entries(variables()).map((each) => each.join("="));
    const watch = [process.execPath, CLI, "observe", security.url("127.0.0.1"), "--federation"];
    lab.start(ASKED, "watcher", "env", [...words, ...watch]);
    await untilWatcher(/Merges/);

    for (const host of ["a3", "a4", "b4", "b3"]) await lab.stop(host, "SIGKILL");
    // The check shares the watcher's list of servers, so it knows which one is missing.
    const dead = [/a3 and a4 failed/, /Failed clients: b4/, /Server b3 is down, and ams can't lose another/];
    await untilCheck(...dead);
    await untilWatcher(/Server b3 (\S+ )?is down, and ams/);

    await lab.stop(ASKED, "SIGKILL");
    await startAgent("consul", optionsOf(ASKED));
    expect((await untilCheck(...dead)).match(/may fail/g)).toHaveLength(1);
    await pause(45_000);
    expect(lab.log("watcher")).not.toContain("Over: ");

    await startAgent("consul", optionsOf("b3"));
    await untilWatcher(/Over: .*b3/);
    note(lab.log("watcher"));
    await lab.stop("watcher");
  });

  it("counts another datacenter's failed clients only with --federation", async () => {
    await untilCheck(/can lose 1/);
    const accepted = ["--accept", "leftovers=2"];
    expect(await check(...accepted)).toMatchObject({
      code: 0,
      text: expect.stringContaining("Failed clients: b4") as string,
    });
    expect((await check(...accepted, "--federation")).code).toBe(2);
    expect((await check("--accept", "leftovers=3", "--federation", "--verbose")).code).toBe(0);
  });

  it("sends no token to a stranger's datacenter", async (context) => {
    const own = new Security({
      product: "consul",
      folder: lab.folder,
      datacenters: ["lab"],
      gossipKey: security.gossipKey,
    });
    const extra = { log_level: "trace" };
    const [stranger] = await startCluster(own, [
      { ...lab.place(STRANGER), bootstrapExpect: 1, joinWan: lab.ip("a1"), extra },
    ]);
    // With our token, it would answer.
    const rights = ["-policy-name", "global-management"];
    await stranger?.command("acl", "token", "create", "-secret", security.readingToken, ...rights);
    await untilCheck(/Not checked: .*lab \(it needs a token, and its service mesh is another one\)/);

    expect((await check("--accept", "leftovers=2", "--fail-on", "error")).code).toBe(0);

    context.skip(!isConsulFrom(1, 21), "Debian's Consul doesn't log the requests that it serves");
    const calls = lab.log(STRANGER);
    expect(calls).toContain("ConnectCA.Roots");
    expect(calls).not.toContain("Health.ChecksInState");
  });
});
