/** A person cuts one link of a test cluster by a click, and finds it with the button on the overview. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { members } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");

it.skipIf(isSkipped)("asks before it sends, and then shows the cut link", { timeout: 400_000 }, async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lk-check-"));
  const workbench = await Workbench.open({ folder, extension: path.resolve(".") });
  onTestFinished(async () => {
    await workbench.close();
    rmSync(folder, { recursive: true });
  });
  await workbench.showViews();
  await workbench.run("Lanekeeper: Start Test Cluster…");
  await workbench.row("Two Consul datacenters, and a Serf cluster").click();
  const dashboard = await workbench.webview(".age");

  await workbench.run("Lanekeeper: Inject Fault…");
  const input = workbench.quickInput.locator("input.input").first();
  await input.fill("dc1-client-7");
  await workbench.row("dc1-client-7").first().waitFor();
  await workbench.answer();
  await workbench.row("dc1-client-7 is stopped").first().waitFor();
  await input.fill("dc1-client-8");
  await workbench.row("dc1-client-7 is cut off from dc1-client-8").first().click();
  await dashboard.getByText("dc1-client-7 is cut off").first().waitFor();

  await dashboard.getByRole("button", { name: "Check Pool Health…" }).first().click();
  const report = await dashboard.getByRole("region", { name: /^Health check at/ }).innerText();
  await workbench.screenshot("check-health-report");
  expect(report).toMatch(/The link between dc1-client-7 .* and dc1-client-8/);
  expect(report).toMatch(/dc1 LAN.*dc2 LAN/s);
  expect(report).toContain("Checked 15 of 15 members");
  expect(await dashboard.locator(".headline").innerText()).not.toContain("healthy");
  expect(await members(dashboard).innerText()).toMatch(/^33 alive \(2 (flagged by a check|broken link)\)$/);
  expect(await seriousFindings(dashboard)).toEqual([]);
  await workbench.run("Help: Welcome");
  await eventually("the page to be discarded", () => Promise.resolve(dashboard.isDetached()));
  await workbench.page.locator(".tab", { hasText: "loopback" }).click();
  const again = await workbench.webview(".result");
  await again.getByRole("button", { name: "Close" }).click();
  await again.locator(".result").waitFor({ state: "detached" });
  expect(workbench.violations).toEqual([]);
});
