/** A person practises a whole runbook on a test cluster, with clicks alone. Its waits are real, so it takes minutes. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-cluster-"));
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  // Not the default range, where a developer's own cluster may run.
  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
});

afterAll(async () => {
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

it.skipIf(isSkipped)("separates two merged pools of a test cluster, and reports on it", async () => {
  const choose = (text: string) =>
    workbench.quickInput.locator(".monaco-list-row", { hasText: text }).first().click();
  await workbench.run("Lanekeeper: Start Test Cluster…");
  await choose("Custom…");
  await choose("Two merged pools");
  const page = await workbench.webview(".banner, .findings");
  const button = (text: string) => page.locator("vscode-button", { hasText: text }).first();
  const apply = (title: RegExp) =>
    page.getByRole("region", { name: title }).getByText("Apply to Test Cluster").first().click();
  const step = (title: string) => page.locator("#now-title", { hasText: `: ${title}` }).waitFor();
  await button("Start Runbook").click();
  await choose("nftables");
  await button("Mark as Done").click();
  await step("Isolate");
  await apply(/Block dc1 from dc2/);
  await page.getByText(/faults? (is|are) in effect/).waitFor();
  await workbench.screenshot("practice-rules");
  expect(await seriousFindings(page)).toEqual([]);
  await button("Mark as Done").click();
  await step("Force-leave");
  await apply(/on dc1\b/);
  await apply(/on dc2\b/);
  await step("Fix the cause");
  await button("Mark as Done").click();
  await step("Remove the rules");
  await button("Show Commands: Remove the rules").click();
  await apply(/Remove the rules/);
  await button("Mark as Done").click();
  await step("Check that no member returns");
  await page.getByText("All steps are done").waitFor({ timeout: 2 * PATIENCE_MS });
  await page.getByRole("button", { name: "Save Incident Report…" }).click();
  await choose("With real names");
  const report = await workbench.webview("h3#what-was-done");
  await report.getByText("Separate again").waitFor();
  await report.getByText("3 at the peak, 0 alive").waitFor();
  await workbench.screenshot("practice-report");
});
