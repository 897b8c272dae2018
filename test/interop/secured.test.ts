/**
 * The secured clusters of the tests are really closed, and their reading token is enough for a check. With Consul 1.21 or later,
 * its answers are also held against those that CI replays, which `UPDATE=1` captures anew.
 */
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { User } from "../promises/user.ts";
import { eventually, findAgent, isConsulFrom, skip } from "../support/agents/agents.ts";
import type { CapturedApi } from "../support/agents/captured.ts";
import { startCluster } from "../support/agents/cluster.ts";
import { curl, type HttpAnswer } from "../support/agents/curl.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { makeConsulToken, Security } from "../support/agents/secured.ts";
import type { RunningAgent } from "../support/agents/start.ts";

const lacksConsul = skip("interop", findAgent("consul") !== undefined, "consul is not here");
const lacksNomad = skip("interop", findAgent("nomad") !== undefined, "nomad is not here");

const ROUTES = [
  "/v1/agent/members",
  "/v1/agent/members?wan=1",
  "/v1/agent/self",
  "/v1/status/leader?stale",
  "/v1/status/peers?stale",
  "/v1/operator/raft/configuration?stale",
  "/v1/operator/autopilot/health",
];

const user = new User();
const consul = new Security({
  product: "consul",
  folder: path.join(user.folder, "consul"),
  datacenters: ["dc1", "dc2"],
});
const agents = new Map<string, RunningAgent>();

afterAll(async () => {
  await Promise.all([...agents.values()].map((agent) => agent.stop()));
  await user.leave();
});

describe.skipIf(lacksConsul)("two secured datacenters of Consul", () => {
  const security = consul;
  const api = { ip: `${LOOPBACK}.1.1` };
  const client = { name: "cli", ip: `${LOOPBACK}.1.2`, datacenter: "dc1", join: api.ip };

  beforeAll(async () => {
    const servers = [
      { name: "srv", ip: api.ip },
      { name: "far", ip: `${LOOPBACK}.2.1`, datacenter: "dc2", joinWan: api.ip },
    ];
    for (const agent of await startCluster(security, servers, [client])) agents.set(agent.name, agent);
    for (const isWan of [false, true])
      await eventually("two members", async () => (await agents.get("srv")?.members(isWan))?.length === 2);
    await eventually("a leader of dc2", async () =>
      /:8300"/.test((await security.ask(api, "/v1/status/leader?dc=dc2")).body),
    );
  });

  itIsClosed(security, api.ip, 8301);

  it("tell who leads the other datacenter", async () => {
    expect((await user.run("lanekeeper check-pool", security.variables(api.ip))).out).toContain("led by far");
  });

  it("have no plain API, and take no write with the reading token", async () => {
    expect((await curl(`http://${api.ip}:8500/v1/status/leader`, {})).status).toBe(0);
    const write = await security.ask(api, "/v1/kv/key", { token: security.readingToken, body: {} });
    expect(write.status).toBe(403);
  });

  it("give a client its certificate from Connect", async () => {
    const statusWith = async (authority: string): Promise<number> => {
      const identity = security.curlWords().filter((word) => word !== "--insecure");
      const words = [...identity, "--cacert", security.file(authority), "--connect-to", `::${client.ip}:`];
      return (await curl(`${security.url("localhost")}/v1/status/leader`, { words })).status;
    };
    await eventually("the client's answer", async () => (await statusWith("ca-and-connect.pem")) === 200);
    expect(await statusWith("ca.pem")).toBe(0);
  });

  if (!lacksConsul && isConsulFrom(1, 21))
    it("answer each token as in the captures, once dc2 has failed", async () => {
      agents.get("far")?.signal("SIGKILL");
      await eventually("dc2 to fail", async () =>
        (await agents.get("srv")?.members(true))?.some(({ status }) => status === "failed"),
      );
      const tokens = {
        reading: security.readingToken,
        "one-node": await makeConsulToken(security, api, 'node "srv" { policy = "read" }'),
        "all-nodes": await makeConsulToken(security, api, 'node_prefix "" { policy = "read" }'),
        unknown: randomUUID(),
        none: "",
      };

      for (const [name, token] of Object.entries(tokens)) {
        const answers: Record<string, HttpAnswer> = {};
        for (const route of ROUTES) answers[route] = await security.ask(api, route, { token });

        const file = `test/fixtures/consul-2.0/${name}.json`;
        if (process.env["UPDATE"] === "1") writeFileSync(file, portable(answers));
        expect(outline(answers), name).toEqual(
          outline(JSON.parse(readFileSync(file, "utf8")) as CapturedApi),
        );
      }
    });
});

describe.skipIf(lacksNomad)("secured servers of Nomad", () => {
  const security = new Security({ product: "nomad", folder: path.join(user.folder, "nomad") });
  const ip = `${LOOPBACK}.3.1`;

  beforeAll(async () => {
    for (const agent of await startCluster(security, [{ name: "n-1", ip }])) agents.set(agent.name, agent);
  });

  itIsClosed(security, ip, 4648);

  it("give no all-clear for a region that they don't have", async () => {
    const { code, out } = await user.run("lanekeeper check-pool", {
      ...security.variables(ip),
      NOMAD_REGION: "west",
    });
    expect([code, out]).toEqual([2, expect.stringContaining("No path to region")]);
  });

  it.skipIf(lacksConsul)(
    "are checked beside Consul, each with its own token; other commands don't choose",
    async () => {
      const both = { ...security.variables(ip), ...consul.variables(`${LOOPBACK}.1.1`) };
      const { out } = await user.run("lanekeeper check-pool", both);
      expect(out).toMatch(/Leader +srv\n.*Leader +n-1\n/s);

      for (const words of ["peers-json", "force-leave n-1", "unmix plan --a x --b y -o unmix"])
        expect(await user.run(`lanekeeper ${words}`, both)).toMatchObject({
          code: 2,
          err: expect.stringContaining("both"),
        });
    },
  );
});

function itIsClosed(security: Security, ip: string, gossipPort: number): void {
  it("refuse whoever lacks the certificate, a token, or the gossip key", async () => {
    expect((await curl(`${security.url(ip)}/v1/status/leader`, { words: ["--insecure"] })).status).toBe(0);
    expect((await security.ask({ ip }, "/v1/agent/self", { token: "" })).status).toBe(403);
    expect((await user.run(`lanekeeper observe ${ip}:${gossipPort} --once`)).err).toContain("encrypted");
  });

  it("are well, to a check with the usual variables and the reading token", async () => {
    const { code, out, err } = await user.run("lanekeeper check-pool", security.variables(ip));
    expect(code, err + out).toBe(0);
  });
}

/** What stays the same from run to run. */
function outline(answers: CapturedApi): unknown[] {
  return Object.entries(answers).map(([route, { status, headers }]) => [
    route,
    status,
    headers?.["x-consul-results-filtered-by-acls"],
  ]);
}

function portable(answers: CapturedApi): string {
  const text = `${JSON.stringify(answers, undefined, 2)}\n`;
  return text
    .replaceAll(`${LOOPBACK}.`, "127.77.")
    .replace(new RegExp(`${tmpdir()}/[\\w/-]+(?=/\\w+\\.pem)`, "g"), "/etc/consul.d")
    .replace(new RegExp(`${tmpdir()}/[\\w-]+`, "g"), "/opt/consul");
}
