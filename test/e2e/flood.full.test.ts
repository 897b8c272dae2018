/** A member of an observed pool forges names and floods us: VS Code and the dashboard must still answer every click. */
import { spawn, type ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { enterAddress, OBSERVE } from "../support/vscode/observing.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const IP = `${LOOPBACK}.1.1`;
const MEMBERS = 900;
/** If the packets were kept, the flood would need this much memory in two seconds. */
const GROWTH_BYTES_MAX = 150 * 1_048_576;
const folder = mkdtempSync(path.join(tmpdir(), "lk-workspace-"));
let workbench: Workbench;
let member: ChildProcess;
let said = "";

beforeAll(async () => {
  if (isSkipped) return;
  const program = path.join(folder, "hostileMember.mjs");
  buildSync({
    entryPoints: [fileURLToPath(new URL("../support/agents/hostileMember.ts", import.meta.url))],
    outfile: program,
    bundle: true,
    platform: "node",
    format: "esm",
    logLevel: "error",
  });
  member = spawn(process.execPath, [program, IP, "7946", String(MEMBERS)], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  member.stdout?.on("data", (chunk: Buffer) => (said += chunk.toString()));
  await eventually("a hostile member", () => Promise.resolve(said.includes("ready")));
  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
});

afterAll(async () => {
  if (isSkipped) return;
  member.kill("SIGKILL");
  await workbench.close();
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("a pool under a hostile member", () => {
  it("shows its forged names as text", async () => {
    await workbench.showViews();
    await workbench.run(OBSERVE);
    await enterAddress(workbench, `${IP}:7946`);
    await workbench
      .row(/\d alive/)
      .first()
      .waitFor();
    await workbench.run("Lanekeeper: Open Dashboard");
    const dashboard = await workbench.webview(".age");
    await dashboard.getByRole("tab", { name: "Members" }).click();
    await dashboard.getByText("<img src=x").first().waitFor();
    expect(await dashboard.locator("img[src=x]").count()).toBe(0);
    expect(await dashboard.title()).not.toBe("hacked");
    expect(workbench.violations).toEqual([]);
    await workbench.screenshot("flood-members");
  });

  it("answers every click while 50,000 packets a second come, and keeps none of them", async () => {
    const dashboard = await workbench.webview(".age");
    const before = workbench.memoryBytes();
    said = "";
    member.kill("SIGUSR2");
    await eventually("a flood", () => Promise.resolve(/sent \d{4,}/.test(said)));
    for (let round = 0; round < 5; round += 1) {
      await dashboard.getByRole("tab", { selected: true }).press("Alt+4");
      for (const name of ["Separate", "Overview", "Timeline", "Members"]) {
        await dashboard.getByRole("tab", { name }).click();
        await dashboard.getByRole("tab", { name, selected: true }).waitFor();
      }
      await workbench.run("Lanekeeper: Open Dashboard");
    }
    await workbench.screenshot("flood-under-way");
    expect(workbench.memoryBytes() - before).toBeLessThan(GROWTH_BYTES_MAX);
  });

  it("detaches as asked, the flood still running", async () => {
    await workbench.run("Lanekeeper: Detach from Pool");
    await workbench.row("not observed").first().waitFor();
  });
});
