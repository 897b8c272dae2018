/** fra-0 was rebuilt as fra-3, at its old address. Both the LAN and the WAN pool still list it as failed. */
import { afterEach, expect, it, vi } from "vitest";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { runInProcess } from "../../../support/inProcess.ts";
import { ShellFolder } from "../../../support/shell.ts";
import { StandInCluster } from "../../../support/standInCluster.ts";

const REMOVAL = "consul force-leave -prune fra-0";

afterEach(() => vi.unstubAllEnvs());

/** On one host's loopback, a shared address is another finding than between hosts. */
function rebuilt(network = "10.1.0"): StandInCluster {
  const fra = new StandInCluster("fra", network);
  fra.agents.push({ ...fra.agent("fra-3"), name: "fra-0", status: "failed", raft: "removed" });
  vi.stubEnv("CONSUL_HTTP_TOKEN", fra.token);
  return fra;
}

async function run(fra: StandInCluster, ...words: string[]): ReturnType<typeof runInProcess> {
  return runInProcess(...words, await fra.serve("fra-1", "127.0.0.1"));
}

it.each(["10.1.0", `${LOOPBACK}.1`])("a rebuilt server gets one line, and is no error", async (network) => {
  const { status, stdout } = await run(rebuilt(network), "check-pool", "--fail-on", "warning");
  expect(status).toBe(0);
  expect(stdout).toMatch(/OK.*Servers.* one may fail/);
  expect(stdout.split("\n").filter((line) => line.includes("fra-0"))).toEqual([
    `Retired: fra-0 was rebuilt as fra-3. To remove the old name, run \`${REMOVAL}\` on a server of fra. Then restart fra-3, or writes can fail when it leads.`,
  ]);
});

it.each<[string, (fra: StandInCluster) => unknown]>([
  ["Raft still has its ID", (fra) => (fra.agent("fra-0").raft = "voter")],
  ["its successor has no vote yet", (fra) => (fra.agent("fra-3").raft = "nonvoter")],
  ["another voter is down", (fra) => (fra.agent("fra-2").status = "failed")],
  ["the token may not read Raft's IDs", (fra) => (fra.refused = /operator/)],
  ["no server has its address", (fra) => (fra.agent("fra-0").ip = "10.1.0.9")],
])("it isn't retired while %s", async (_, change) => {
  const fra = rebuilt();
  change(fra);
  const { status, stdout } = await run(fra, "check-pool", "--fail-on", "warning");
  expect(status).toBe(1);
  expect(stdout).not.toContain("Retired");
});

it("hides no failed client", async () => {
  const fra = rebuilt();
  fra.agents.push({ name: "web-1", ip: "10.1.0.11", datacenter: "fra", status: "failed" });
  const { stdout } = await run(fra, "check-pool");
  expect(stdout).toMatch(/Client web-1 [^]*Members +3 alive, 1 failed\n[^]*Retired: fra-0/);
});

it("force-leave prints the same command, with what must follow", async () => {
  expect(await run(rebuilt(), "force-leave", "fra-0")).toEqual({
    status: 0,
    stdout: `${REMOVAL}\n`,
    stderr: expect.stringContaining("Then restart fra-3"),
  });
});

it("force-leave has it for a name that has left too, if Nomad would keep dropping its successor", async () => {
  const row = (name: string, host: number, status: string): string =>
    `${name}.fra  10.1.0.${host}  4648  ${status}  ${host === 1}  3  1.11.3  dc1  fra\n`;
  const header = "Name  Address  Port  Status  Leader  Raft Version  Build  Datacenter  Region\n";
  const rows = [row("s1", 1, "alive"), row("s2", 2, "alive"), row("new", 3, "alive"), row("old", 3, "left")];
  const folder = new ShellFolder({ "members.txt": header + rows.join("") });

  expect(await runInProcess("force-leave", "old.fra", `${folder.path}/members.txt`)).toEqual({
    status: 0,
    stdout: "nomad server force-leave -prune old.fra\n",
    stderr: expect.stringContaining("costs new.fra its vote"),
  });
});
