/** Members whose identity or address is wrong, on real agents. `UPDATE=1` captures the answers that CI replays. */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { User } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { withCapture } from "../support/agents/captured.ts";
import { serversAt } from "../support/agents/cluster.ts";
import type { HttpAnswer } from "../support/agents/curl.ts";
import { captureOf, exitCodeOf, IDENTITY_SCENES, type IdentityScene } from "../support/agents/identities.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";

const isSkipped = skip("interop", findAgent("consul") !== undefined, "consul is not here");
/** For so long, the pool gives a failed member's name to no other address. Source: consul config.go, DeadNodeReclaimTime. */
const NAME_HELD_MS = 30_000;
const user = new User();
afterAll(() => user.leave());

async function start(options: AgentOptions): Promise<RunningAgent> {
  const agent = await startAgent("consul", { datacenter: "harbour", ...options });
  onTestFinished(() => agent.stop());
  return agent;
}

function until(agent: RunningAgent, route: string, wanted: RegExp): Promise<unknown> {
  return eventually(`${wanted} in ${route}`, async () =>
    wanted.test(JSON.stringify(await agent.read(route).catch(() => ""))),
  );
}

/** Checks the agents' URLs, and returns the report. */
async function check(scene: IdentityScene, ...agents: readonly RunningAgent[]): Promise<string> {
  const captures = agents.map((): Record<string, HttpAnswer> => ({}));
  const run = (urls: readonly string[]): ReturnType<User["run"]> => {
    const next = agents[urls.length];
    return next === undefined
      ? user.run(`lanekeeper check-pool --no-ask-servers ${urls.join(" ")}`)
      : withCapture(next.http, captures[urls.length] ?? {}, (url) => run([...urls, url]));
  };

  const { code, out, err } = await run([]);
  expect([code, out], err).toEqual([exitCodeOf(scene), expect.stringMatching(IDENTITY_SCENES[scene])]);
  if (process.env["UPDATE"] === "1") writeFileSync(captureOf(scene), portable(captures));
  return out;
}

/** Without the agent's settings, which have this machine's paths. */
function portable(captures: readonly Record<string, HttpAnswer>[]): string {
  const withoutSettings = (route: string, answer: HttpAnswer): unknown =>
    route === "/v1/agent/self"
      ? { ...answer, body: JSON.stringify({ ...JSON.parse(answer.body), DebugConfig: undefined }) }
      : answer;
  return `${JSON.stringify(captures, withoutSettings, 2).replaceAll(`${LOOPBACK}.`, "127.77.")}\n`;
}

function commandIn(report: string, program: string): string {
  return new RegExp(`^ +(${program} .*)`, "m").exec(report)?.[1] ?? "";
}

describe.skipIf(isSkipped)("the printed step cures", () => {
  it("a client that was rebuilt before it was missed", async () => {
    const server = await start({ name: "quay-1", ip: `${LOOPBACK}.1.1`, server: true });
    const client = { name: "crane-1", ip: `${LOOPBACK}.1.11`, join: `${LOOPBACK}.1.1` };
    const old = await start(client);
    await until(server, "/v1/health/node/crane-1", /passing/);
    await old.stop();
    const rebuilt = await start({ ...client, extra: { service: { name: "till", port: 80 } } });
    await eventually("the refusal", () => Promise.resolve(rebuilt.log().includes("is reserved by node")));

    const report = await check("rebuilt-client", server);
    // The shell's variables may be those of another cluster with the same names.
    const other = await start({ name: "crane-1", ip: `${LOOPBACK}.1.2`, server: true });
    await until(other, "/v1/health/node/crane-1", /passing/);
    const node = await other.read("/v1/catalog/nodes");
    const astray = await user.run(commandIn(report, "curl"), { CONSUL_HTTP_ADDR: other.http });
    expect(astray.out).toContain("doesn't exist");
    expect(await other.read("/v1/catalog/nodes")).toMatchObject(
      (node as { CreateIndex: number }[]).map(({ CreateIndex }) => ({ CreateIndex })),
    );

    await user.run(commandIn(report, "curl"), { CONSUL_HTTP_ADDR: server.http });
    await until(server, "/v1/catalog/services", /till/);
    expect(await user.run(`lanekeeper check-pool ${server.http}`)).toMatchObject({ code: 0 });
  });

  it("a client that came back at a new address before it was missed", async () => {
    const server = await start({ name: "quay-1", ip: `${LOOPBACK}.5.1`, server: true });
    const client = { name: "crane-1", join: `${LOOPBACK}.5.1`, folder: path.join(user.folder, "moved") };
    const old = await start({ ...client, ip: `${LOOPBACK}.5.11` });
    await until(server, "/v1/health/node/crane-1", /passing/);
    await old.stop();
    const moved = await start({ ...client, ip: `${LOOPBACK}.5.12` });
    await until(server, "/v1/health/node/crane-1", /critical/);
    await until(server, "/v1/catalog/node/crane-1", /\.5\.12"/);

    await check("moved-client", server);
    await check("moved-client-itself", moved);
    const bulk = await user.run(`lanekeeper force-leave --failed ${server.http}`);
    expect(bulk.out + bulk.err).toMatch(/^(?![^]*consul force-leave)[^]*part of an open problem/);

    await sleep(NAME_HELD_MS);
    await moved.stop();
    const restarted = await start({ ...client, ip: `${LOOPBACK}.5.12` });
    await until(server, "/v1/health/node/crane-1", /passing/);
    for (const { http } of [server, restarted])
      expect(await user.run(`lanekeeper check-pool ${http}`)).toMatchObject({ code: 0 });
  });

  it("a second host with a client's name", async () => {
    const server = await start({ name: "quay-1", ip: `${LOOPBACK}.6.1`, server: true });
    const client = { name: "crane-1", join: `${LOOPBACK}.6.1` };
    await start({ ...client, ip: `${LOOPBACK}.6.11` });
    await until(server, "/v1/health/node/crane-1", /passing/);
    const second = await start({ ...client, ip: `${LOOPBACK}.6.12` });
    await eventually("the refusal", () => Promise.resolve(second.log().includes("is reserved by node")));

    await check("second-namesake", second);
    await second.stop();
    const renamed = await start({ ...client, name: "crane-2", ip: `${LOOPBACK}.6.12` });
    await until(server, "/v1/health/node/crane-2", /passing/);
    expect(await user.run(`lanekeeper check-pool ${renamed.http}`)).toMatchObject({ code: 0 });
  });

  it("a server that was renamed", async () => {
    const extra = { autopilot: { cleanup_dead_servers: false } };
    const options = serversAt(`${LOOPBACK}.2`, 3, "quay").map((each) => ({
      ...each,
      extra,
      folder: path.join(user.folder, each.name),
    }));
    const [first, , third] = (await Promise.all(options.map(start))) as [RunningAgent, unknown, RunningAgent];
    await until(first, "/v1/operator/autopilot/health", /"FailureTolerance":1/);
    await third.stop();
    const renamed = { ...(options[2] as AgentOptions), name: "pier-3" };
    const successor = await start(renamed);
    for (const query of ["", "?wan=1"]) await until(first, `/v1/agent/members${query}`, /"Status":4/);

    const report = await check("renamed-server", first);
    const { out } = await user.run(`lanekeeper force-leave quay-3 ${first.http}`);
    expect(out.trim()).toBe(commandIn(report, "consul"));

    await first.command(...out.trim().split(" ").slice(1));
    await successor.stop();
    await start(renamed);
    await eventually(
      "an all-clear",
      async () => (await user.run(`lanekeeper check-pool ${first.http}`)).code === 0,
    );
  });

  it("a client whose only server was replaced", async () => {
    const old = await start({ name: "quay-a", ip: `${LOOPBACK}.3.1`, server: true });
    const client = await start({ name: "crane-1", ip: `${LOOPBACK}.3.11`, join: `${LOOPBACK}.3.1` });
    await until(old, "/v1/health/node/crane-1", /passing/);
    await old.stop();
    const server = await start({ name: "quay-b", ip: `${LOOPBACK}.3.2`, server: true });
    await until(client, "/v1/agent/members", /"Status":4/);
    await until(server, "/v1/status/leader", /8300/);

    const report = await check("replaced-server", client, server);
    const join = commandIn(report.slice(report.indexOf("If quay-b replaces quay-a")), "consul");
    expect(await user.run(`lanekeeper check-join ${client.http} ${server.http}`)).toMatchObject({
      code: 1,
      out: expect.stringContaining(join),
    });
    await client.command(...join.split(" ").slice(1));
    await until(server, "/v1/health/node/crane-1", /passing/);
  });
});

it.skipIf(isSkipped)("a refused connection to another datacenter is quoted before any rules", async () => {
  const wanIp = `${LOOPBACK}.4.101`;
  const extra = { serf_wan: wanIp, advertise_addr_wan: wanIp };
  await start({ name: "quay-1", ip: `${LOOPBACK}.4.1`, server: true, extra });
  const far = await start({
    name: "mill-1",
    ip: `${LOOPBACK}.4.2`,
    server: true,
    datacenter: "moor",
    joinWan: wanIp,
  });
  await until(far, "/v1/catalog/datacenters", /harbour/);
  await until(far, "/v1/status/leader", /8300/);
  await check("refused-port", far);
});
