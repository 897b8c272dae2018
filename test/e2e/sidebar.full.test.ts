/** The side bar while its rows change, after an attempt that fails, and at 300 members. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { enterAddress, observeSerf } from "../support/vscode/observing.ts";
import { members } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("serf") !== undefined,
  "chromium or serf is not installed",
);
const folder = mkdtempSync(path.join(tmpdir(), "lk-sidebar-"));
const agents: RunningAgent[] = [];
const ADDRESS = `${LOOPBACK}.51.1:7946`;
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  agents.push(await startAgent("serf", { name: "web-1", ip: `${LOOPBACK}.51.1` }));
  agents.push(await startAgent("serf", { name: "web-2", ip: `${LOOPBACK}.51.2`, join: ADDRESS }));
  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
  await workbench.showViews();
});

afterAll(async () => {
  await Promise.all(agents.map((agent) => agent.stop()));
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("the side bar", { timeout: 300_000 }, () => {
  it("takes a click on a row that the extension has refreshed meanwhile", async () => {
    await observeSerf(workbench, ADDRESS, 2);
    const page = await workbench.webview(".drawing");
    const row = await workbench
      .row(/^web-2/)
      .getByText("web-2")
      .elementHandle();
    // The window is busy for two reads of the pool, so it still has the old rows.
    const clicked = row?.evaluate((label) => {
      const endMs = Date.now() + 12_000;
      while (Date.now() < endMs);
      label.dispatchEvent(new MouseEvent("click", { bubbles: true, detail: 1 }));
    });
    agents.push(await startAgent("serf", { name: "web-3", ip: `${LOOPBACK}.51.3`, join: ADDRESS }));
    await clicked;
    await page.locator(".details", { hasText: "web-2" }).waitFor();
  });

  it("offers the old address after an attempt that fails, and replaces that attempt", async () => {
    await Promise.all(agents.map((agent) => agent.stop()));
    await workbench.reload();
    await workbench.row(/^Serf at.*no answer/).click();
    const page = await workbench.webview(".notice");
    await page.getByText("Lanekeeper keeps trying.").waitFor();
    await page.getByRole("button", { name: "Observe Again" }).click();
    expect(await workbench.quickInput.locator("input.input").first().inputValue()).toBe(ADDRESS);
    agents.push(await startAgent("serf", { name: "web-4", ip: `${LOOPBACK}.51.4` }));
    await enterAddress(workbench, `${LOOPBACK}.51.4:7946`);
    await workbench.row(`${ADDRESS}not observed`).waitFor();
    await workbench.row(/^web-4/).waitFor();
  });

  it("has the lines of the picture at 300 members", async () => {
    await workbench.run("View: Close All Editors");
    await workbench.run("Lanekeeper: Start Test Cluster…");
    await workbench.choice("Custom…").click();
    await workbench.quickInput.getByText("NAME=SERVERS+CLIENTS").waitFor();
    await workbench.quickInput
      .locator("input.input")
      .first()
      .fill("us-east-1=5+135,us-west-2=3+87,eu-central-1=3+67");
    await workbench.answer();
    await workbench.choice("Consul in simulated time").click();
    await workbench.choice("Not encrypted").click();
    const page = await workbench.webview(".cluster-bar");
    await members(page, "300 alive").waitFor();
    await workbench.row("us-west-290 members").click();
    await workbench.row(/^87 clients/).click();

    await workbench.page.setViewportSize({ width: 1440, height: 900 });
    await page.getByRole("tab", { name: "Members" }).click();
    await page.getByRole("columnheader", { name: "RTT" }).waitFor();
    await workbench.screenshot("sidebar-300");
    const clipped = await page
      .locator(".table, .table-head > *, [role=gridcell]")
      .evaluateAll((all) => all.filter((each) => each.scrollWidth > each.clientWidth).length);
    expect(clipped).toBe(0);

    await workbench.row(/^us-west-2-client-2$/).click();
    await page.getByRole("row", { name: /us-west-2-client-2 /, selected: true }).waitFor();
  });
});
