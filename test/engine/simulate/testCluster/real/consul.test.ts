import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, afterEach, assert, expect, it, vi } from "vitest";
import {
  agentConfig,
  agentVariables,
  findConsul,
} from "../../../../../engine/simulate/testCluster/real/consul.ts";
import { itOnUnix } from "../../../../support/system.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-consul-"));
afterEach(() => vi.unstubAllEnvs());
afterAll(() => rmSync(folder, { recursive: true }));

it("passes on Enterprise's license, but no other variable of Consul", () => {
  vi.stubEnv("CONSUL_LICENSE", "invented");
  vi.stubEnv("CONSUL_LICENSE_PATH", "/licenses/consul.hclic");
  vi.stubEnv("CONSUL_HTTP_TOKEN", "of-the-user");
  vi.stubEnv("OPTOUT_LICENSE_REPORTING", "false");

  expect(agentVariables()).not.toHaveProperty("CONSUL_HTTP_TOKEN");
  expect(agentVariables()).toMatchObject({
    CONSUL_LICENSE: "invented",
    CONSUL_LICENSE_PATH: "/licenses/consul.hclic",
    OPTOUT_LICENSE_REPORTING: "true",
  });
});

async function reportingOf(version: string): Promise<unknown> {
  const program = path.join(folder, version);
  writeFileSync(program, `#!/bin/sh\necho "Consul v${version}"`, { mode: 0o700 });
  const consul = await findConsul(program);
  assert(consul.ok);

  const ports = { http: 1, dns: 2, lan: 3, wan: 4, rpc: 5 };
  const agent = {
    name: "a",
    datacenter: "dc1",
    role: "server",
    url: "",
    ports,
    dataDir: "",
    logFile: "",
  } as const;
  return Reflect.get(
    agentConfig(agent, { consul: consul.value, agents: [agent], gossipKey: "" }, false),
    "reporting",
  );
}

itOnUnix("turns license reports off in the releases that have that setting", async () => {
  for (const version of ["1.13.9+ent", "1.15.10+ent", "1.21.4+ent.fips1402", "2.0.0-rc1+ent"])
    expect(await reportingOf(version), version).toEqual({ license: { enabled: false } });
  for (const version of ["1.10.12+ent", "1.14.7+ent", "1.21.4"])
    expect(await reportingOf(version), version).toBeUndefined();
});
