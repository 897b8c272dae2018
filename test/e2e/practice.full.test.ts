/** A person practises a whole runbook on a test cluster, with clicks alone. Its waits are real, so it takes minutes. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { skip } from "../agents/agents.ts";
import { LOOPBACK } from "../agents/loopback.ts";
import { seriousFindings } from "../vscode/accessibility.ts";
import { canBoot, Workbench } from "../vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-cluster-"));
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  // Not the default range, where a developer's own cluster may run.
  const settings = { "lanekeeper.testCluster.addressRange": `${LOOPBACK}.0.0/16` };
  workbench = await Workbench.open({ folder, extension: path.resolve("."), settings });
});

afterAll(async () => {
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

it.skipIf(isSkipped)("separates two merged pools of a test cluster, and reports on it", async () => {
  const choose = (text: string) =>
    workbench.quickInput.locator(".monaco-list-row", { hasText: text }).first().click();
  await workbench.run("Lanekeeper: Start Test Cluster…");
  await choose("Two merged pools");
  const page = await workbench.webview(".findings");
  const button = (text: string) => page.locator("vscode-button", { hasText: text }).first();
  const step = (number: number) => page.getByText(`Step ${number} of 10`).waitFor();
  await page.getByRole("tab", { name: "Remediate" }).click();
  await button("Start Unmix Runbook").click();
  await choose("nftables");
  await button("Mark as Done").click();
  await step(4);
  await button("Apply to Test Cluster").click();
  await page.getByText("Active fault").waitFor();
  await workbench.screenshot("practice-rules");
  expect(await seriousFindings(page)).toEqual([]);
  for (let i = 0; i < 55; i++) {
    await workbench.page.waitForTimeout(8000);
    const text = await page.locator(".runbook-main > .card").first().innerText();
    console.log(
      i,
      text
        .replace(/\n+/g, " | ")
        .replace(/\| [^|]{130,}/g, "")
        .slice(0, 520),
    );
    if (text.includes("All steps")) break;
    for (const b of ["Apply to Test Cluster", "Mark as Done"])
      if (await button(b).isVisible())
        await button(b)
          .click({ timeout: 2000 })
          .catch(() => 0);
  }
  await page.getByText("All steps are done").waitFor({ timeout: 1000 });
  await page.getByRole("button", { name: "Save Incident Report…" }).click();
  await choose("With real names");
  const report = await workbench.webview("h3#what-was-done");
  await report.getByText("Separate again").waitFor();
  await report.getByText("3 at the peak, 0 alive").waitFor();
  await workbench.screenshot("practice-report");
});
