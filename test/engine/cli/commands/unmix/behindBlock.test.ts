/** What a single look says behind a runbook's rules, in the folder that has `./unmix`. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { membersAgainstRest } from "../../../../../engine/diagnose/census/sides.ts";
import { createRunbook } from "../../../../../engine/io/files/runbookFolder.ts";
import { openCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { openJournal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { LOOPBACK } from "../../../../support/agents/loopback.ts";
import { runInProcess } from "../../../../support/inProcess.ts";
import { StandInCluster } from "../../../../support/standInCluster.ts";
import { member, roster } from "../../../remediate/firewall/rosters.ts";

/** The other side's servers have left both pools, and its client has failed. The runbook has its agents in `network`. */
async function behindBlock(network: string): Promise<string> {
  const cluster = new StandInCluster("dc1", `${LOOPBACK}.1`);
  const gone = { datacenter: "dc1", status: "left", raft: "removed" } as const;
  cluster.agents.push(...[4, 5, 6].map((at) => ({ ...gone, name: `stg-${at}`, ip: `${LOOPBACK}.1.${at}` })), {
    name: "stg-7",
    ip: `${LOOPBACK}.1.7`,
    datacenter: "dc1",
    status: "failed",
  });

  const [before, folder] = [process.cwd(), mkdtempSync(path.join(tmpdir(), "lk-block-"))];
  process.chdir(folder);
  vi.stubEnv("CONSUL_HTTP_TOKEN", cluster.token);
  onTestFinished(() => {
    process.chdir(before);
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });

  const members = cluster.agents.map(({ name, raft }, id) =>
    member({ id, name, ip: `${network}.${id + 1}`, isServer: raft !== undefined }),
  );
  const nowMs = Date.now();
  const options = { firewallFormat: "nftables", findings: [], kind: "pools", nowMs } as const;
  const opened = openCase(roster(members), membersAgainstRest("stg", [3, 4, 5, 6]), options);
  if (!opened.ok) throw new Error(opened.error);
  const verified = { freeze: nowMs, evidence: nowMs, lanes: nowMs, isolate: nowMs };
  createRunbook("unmix", {
    journal: { ...openJournal(opened.value, nowMs), verified },
    document: "",
    files: [],
  });
  return cluster.serve("dc1-1");
}

it("names the runbook's next step, counts no member as down, and offers no cleanup of one side", async () => {
  const url = await behindBlock(`${LOOPBACK}.1`);
  const check = await runInProcess("check-pool", url);
  expect(check.stdout).toMatch(/^.*Separating .*Next: Wait until failed/);
  expect(check.stdout).toMatch(/Members +3 alive(?!.*failed)/);
  expect(check.stderr).toContain("using the runbook in ./unmix");
  expect(check.status).not.toBe(0);

  const leave = await runInProcess("force-leave", "--failed", url);
  expect([leave.stdout, leave.stderr]).toEqual(["", expect.stringContaining("Each side must force-leave")]);
});

it("takes nothing from the runbook of another cluster with the same names", async () => {
  const url = await behindBlock("10.9.0");
  expect((await runInProcess("check-pool", url)).stdout).toMatch(/^.*stg-7 .* is down/);
  expect((await runInProcess("force-leave", "--failed", url)).stdout).toContain("consul force-leave stg-7");
});
