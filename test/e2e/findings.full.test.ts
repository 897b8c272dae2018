/** The buttons above a test cluster's dashboard make trouble, and each finding's card leads on. Takes pictures in three themes. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { openChecks } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const THEMES = {
  light: "Default Light Modern",
  "high-contrast": "Default High Contrast",
  dark: "Default Dark Modern",
};

it.skipIf(isSkipped)(
  "leads from a sick member and from a merge to what helps",
  { timeout: 400_000 },
  async () => {
    const folder = mkdtempSync(path.join(tmpdir(), "lk-findings-"));
    const workbench = await Workbench.open({ folder, extension: path.resolve(".") });
    onTestFinished(async () => {
      await workbench.close();
      rmSync(folder, { recursive: true });
    });
    await workbench.run("Lanekeeper: Start Test Cluster…");
    await workbench.choice("Two Consul datacenters").click();
    const page = await workbench.webview(".cluster-bar");
    const button = (name: string) => page.getByRole("button", { name, exact: true }).first();
    const wrong: string[] = [];
    const look = async (name: string): Promise<void> => {
      for (const [kind, theme] of Object.entries(THEMES)) {
        workbench.setForMachine({ "workbench.colorTheme": theme });
        await page.locator(`body.vscode-${kind}`).waitFor();
        await workbench.page.setViewportSize({ width: kind === "light" ? 820 : 1400, height: 900 });
        wrong.push(...(await seriousFindings(page)).map((each) => `${name}, ${kind}: ${each}`));
        await workbench.screenshot(`findings-${name}-${kind}`);
      }
    };

    await button("Make a Member Unhealthy").click();
    await openChecks(page);
    await page
      .getByRole("heading", { name: /^(Members|Network): failed/ })
      .first()
      .waitFor();
    await page.locator(".finding", { hasText: "dc1-client-12" }).first().waitFor();
    expect(await page.locator(".finding").first().innerText()).not.toContain("before observing began");
    await look("sick");
    await page.getByRole("tab", { name: "Timeline" }).click();
    await look("timeline");
    await page.getByRole("tab", { name: "Overview" }).click();
    await page.getByRole("button", { name: /^Undo: / }).click();

    await button("Merge the Pools").click();
    await page.getByRole("tab", { name: "Separate" }).click();
    await page.locator(".finding.is-merge").waitFor();
    expect(await button("Merge the Pools").isDisabled()).toBe(true);
    await page.getByTitle("More actions", { exact: true }).click();
    await look("merge");
    await button("Block Traffic…").click();
    await page.locator("dialog .plain").waitFor();
    await look("rules");
    await page.locator("dialog").getByRole("button", { name: "Close" }).click();
    await button("Start Runbook…").click();
    await workbench.choice("nftables").click();
    await button("Mark as Done").click();
    await page.locator("#now-title", { hasText: "Isolate" }).waitFor();
    await look("runbook");
    await button("Apply to Test Cluster").click();
    await page.getByText("1 fault is in effect").waitFor();
    expect(wrong).toEqual([]);
    expect(workbench.violations).toEqual([]);
  },
);
