/** What `lanekeeper collect` gathers from real agents, as `diagnose` reads it. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { hideSecrets } from "../../engine/base/hideSecrets.ts";
import { COLLECT_SCRIPT } from "../../engine/cli/commands/collect.ts";
import { diagnose } from "../../engine/diagnose/answer/diagnosis.ts";
import { eventually, findAgent, skip, untilLeader } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { everySees } from "./watching.ts";

const KEY = "nT2mB8Qe0yHq5o1rKX3uJA==";
const PROGRAMS = ["consul", "nomad", "serf"] as const;
const folder = mkdtempSync(path.join(tmpdir(), "lk-collect-"));
const running: RunningAgent[] = [];
afterAll(async () => {
  await Promise.all(running.map((agent) => agent.stop()));
  rmSync(folder, { recursive: true });
});

async function started<Agent extends RunningAgent>(agent: Promise<Agent>): Promise<Agent> {
  running.push(await agent);
  return agent;
}

const hasAll = PROGRAMS.every((program) => findAgent(program) !== undefined);

it.skipIf(skip("interop", hasAll, "consul, nomad or serf is not installed"))(
  "one file of a host with servers of Consul, Nomad and Serf has all their lists, and no key",
  async () => {
    const ip = (last: number): string => `${LOOPBACK}.7.${last}`;
    const server = { server: true, key: KEY };
    const consul = await started(
      startAgent("consul", { ...server, name: "oak-1", ip: ip(1), datacenter: "oak" }),
    );
    const joinWan = `${ip(1)}:8302`;
    const elm = await started(
      startAgent("consul", { ...server, name: "elm-1", ip: ip(2), datacenter: "elm", joinWan }),
    );
    const nomad = await started(
      startAgent("nomad", { name: "ash-1", ip: ip(3), datacenter: "ash", key: KEY }),
    );
    await started(startAgent("serf", { name: "fir-1", ip: ip(4), key: KEY }));

    await everySees([consul, elm], 2, true);
    for (const { http } of [consul, elm, nomad]) await untilLeader(http);
    await eventually("the first sync in the log", () =>
      Promise.resolve(consul.log().includes("Synced node info")),
    );
    const programs = path.join(folder, "bin");
    mkdirSync(programs);
    for (const program of PROGRAMS) symlinkSync(findAgent(program) ?? "", path.join(programs, program));
    // This machine's own journal and units are not asked.
    for (const name of ["journalctl", "systemctl"])
      writeFileSync(path.join(programs, name), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
    writeFileSync(path.join(folder, "consul.log"), consul.log());
    const { stdout, stderr, status } = spawnSync("sh", ["-s", "--", "-", "consul.log"], {
      cwd: folder,
      input: COLLECT_SCRIPT,
      encoding: "utf8",
      env: {
        PATH: `${programs}:${process.env["PATH"] ?? ""}`,
        CONSUL_HTTP_ADDR: consul.http,
        NOMAD_ADDR: nomad.http,
        SERF_RPC_ADDR: `${ip(4)}:7373`,
      },
    });
    expect({ stderr, status }).toEqual({ stderr: "", status: 0 });
    expect(stdout).not.toContain(KEY);
    // Newer Autopilots list node ids alone in their lines, as a token may stand.
    const withoutIds = stdout.replace(/^ +[\da-f-]{36}$/gm, (line) =>
      stdout.includes(`id=${line.trim()}`) ? "" : line,
    );
    expect(withoutIds).toBe(hideSecrets(withoutIds));
    expect(diagnose([{ name: "here.txt", text: stdout }], [])).toMatchObject({
      report: { problems: [], notes: [] },
      read: { lists: 4, raftConfigurations: expect.toBeOneOf([3, 4]), logs: 1 },
      unread: [],
    });
  },
);
