/** Starts that fail. A shell script stands in for `consul`; `interop/realCluster.test.ts` runs the real one. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, afterEach, expect, it, vi } from "vitest";
import { launch } from "../../../../../engine/simulate/testCluster/real/launch.ts";
import { itOnUnix } from "../../../../support/system.ts";
import { specOf } from "../clusters.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-launch-"));
const read = (name: string): string => readFileSync(path.join(folder, name), "utf8");
afterEach(() => vi.unstubAllEnvs());
afterAll(() => rmSync(folder, { recursive: true }));

async function errorOf(servers: number, clients: number, consulPath?: string): Promise<string> {
  const spec = specOf({ runs: "real", datacenters: [{ name: "dc1", servers, clients }] });
  const launched = await launch(spec, { consulPath });
  return launched.ok ? launched.value.end().then(() => "") : launched.error;
}

it("refuses more than 30 agents, and a datacenter without a server", async () => {
  expect(await errorOf(3, 28)).toContain("31 real agents are too many");
  expect(await errorOf(0, 2)).toContain("needs a server in dc1");
});

itOnUnix("says where to get Consul", async () => {
  vi.stubEnv("PATH", folder);
  expect(await errorOf(1, 0)).toContain("developer.hashicorp.com/consul/install");
});

itOnUnix(
  "shows an agent's own error, stops the others, and has given them nothing of the user's",
  async () => {
    const standIn = `#!/bin/sh
    cd '${folder}'
    case "$*" in
      version) echo "Consul v1.21.4" ;;
      *server*) env > env; cp "\${3#*=}" config; echo $$ > pid; exec sleep 600 ;;
      *) until [ -s pid ]; do sleep 0.05; done; echo "==> no space left on device"; exit 1 ;;
    esac`;
    writeFileSync(path.join(folder, "stand-in"), standIn, { mode: 0o700 });
    vi.stubEnv("CONSUL_HTTP_TOKEN", "of-the-user");
    vi.stubEnv("VAULT_TOKEN", "of-the-user");

    expect(await errorOf(1, 1, path.join(folder, "stand-in"))).toBe(
      "dc1-client-1 didn't start: ==> no space left on device",
    );
    expect(() => process.kill(Number(read("pid")), 0)).toThrow("ESRCH");
    expect(read("env")).not.toMatch(/CONSUL_|of-the-user/);

    const config = JSON.parse(read("config")) as Record<"data_dir", string>;
    expect(config).toMatchObject({
      bind_addr: "127.0.0.1",
      disable_update_check: true,
      ports: { grpc_tls: -1 },
    });
    expect(existsSync(config.data_dir)).toBe(false);
  },
);
