/** A person starts a test cluster in a real VS Code, kills a member, merges its pools, and plays a guided accident. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { members } from "../support/vscode/overview.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-cluster-"));
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  const settings = { "workbench.colorTheme": "Default Light Modern" };
  workbench = await Workbench.open({ folder, extension: path.resolve("."), settings });
});

afterAll(async () => {
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("Test Clusters", () => {
  it("starts the default cluster from the side bar", async () => {
    await workbench.showViews();
    await workbench.run("Lanekeeper: Start Test Cluster…");
    await workbench.choice("Two Consul datacenters").click();
    const dashboard = await workbench.webview(".drawing");
    await dashboard.locator(".headline.kind-well", { hasText: "cache, dc1 and dc2 are healthy" }).waitFor();
    await workbench.row("loopback33 alive").waitFor();
    expect(workbench.violations).toEqual([]);
  });

  it("lets a person listen to its members: a ping, and the ack with the same number", async () => {
    const dashboard = await workbench.webview(".age");
    await dashboard.getByTitle("Advanced").click();
    await dashboard.getByRole("button", { name: "Gossip Messages" }).click();
    const ping = dashboard
      .getByRole("row")
      .filter({ hasText: /Ping to dc1-.*#/ })
      .first();
    const number = /#\d+/.exec(await ping.innerText())?.[0] ?? "";
    await dashboard
      .getByRole("row")
      .filter({ hasText: `Ack ${number}` })
      .first()
      .waitFor();
    await ping.click();
    await dashboard.getByRole("complementary", { name: "Details of a message: ping" }).waitFor();
    await workbench.screenshot("cluster-messages");
    expect(workbench.violations).toEqual([]);
    await dashboard.getByRole("tab", { name: "Overview" }).click();
  });

  it("shows a killed member as suspected, then failed, and as alive again when that is undone", async () => {
    await workbench.run("Lanekeeper: Inject Fault…");
    await workbench.quickInput.locator("input.input").first().fill("dc1-client-3");
    await workbench.row("dc1-client-3").first().waitFor();
    await workbench.answer();
    await workbench.choice("dc1-client-3 is stopped").waitFor();
    // A look elsewhere leaves the question open.
    const dashboard = await workbench.webview(".age");
    await dashboard.locator(".recent h2").click();
    await workbench.choice("dc1-client-3 is stopped").click();
    await workbench.row("dc1-client-3 suspect").first().waitFor();
    await workbench.screenshot("cluster-suspect");
    await workbench.row("dc1-client-3 failed").first().waitFor();
    await workbench
      .row(/^loopback/)
      .locator(".codicon-warning")
      .waitFor();
    await dashboard.getByRole("button", { name: /^dc1-client-3: failed/ }).waitFor();
    await workbench.screenshot("cluster-failed");
    await workbench.run("Lanekeeper: Clear Faults");
    await workbench
      .row(/loopback\S+ (is recovering|came back)$/)
      .first()
      .waitFor();
  });

  it("pings the member that is open, disconnects it from its details, and undoes that in Recent", async () => {
    const dashboard = await workbench.webview(".age");
    await dashboard.getByRole("tab", { name: "Members" }).click();
    await dashboard.getByRole("gridcell", { name: "dc1-client-2", exact: true }).click();
    await workbench.run("Lanekeeper: Ping Member");
    await workbench.notice("dc1-client-2 answered").waitFor();
    await dashboard.getByTitle("More actions for this member").click();
    await dashboard.getByRole("button", { name: "Disconnect" }).click();
    await dashboard.getByText("1 fault is in effect").waitFor();
    await workbench.screenshot("cluster-details");
    expect(await seriousFindings(dashboard)).toEqual([]);
    await dashboard.getByRole("tab", { name: "Overview" }).click();
    await dashboard.getByRole("button", { name: /^Undo: .*dc1-client-2/ }).click();
    await dashboard.getByText("Active fault").waitFor({ state: "detached" });
  });

  it("merges its pools, and starts again as it was when a stopped pool is observed again", async () => {
    const dashboard = await workbench.webview(".head");
    await dashboard.getByRole("button", { name: "Merge the Pools" }).click();
    await workbench.page.locator(".statusbar-item", { hasText: "merged: cache+dc1" }).waitFor();
    await workbench.run("Lanekeeper: Stop Test Cluster");
    await workbench.row("loopbackstopped · test cluster").waitFor();
    expect(await workbench.page.locator(".sidebar .codicon-pass-filled").count()).toBe(0);
    await dashboard.getByRole("heading", { name: "The test cluster is stopped" }).waitFor();
    await dashboard.getByRole("button", { name: "Start Again" }).click();
    await workbench.row("loopback33 alive").waitFor();
    await workbench.run("View: Close All Editors");
  });

  it("plays a guided accident in virtual time, beside it, with a verdict", async () => {
    await workbench.run("Lanekeeper: Start Test Cluster…");
    await workbench.choice("A guided accident…").click();
    await workbench.row("Accidental join").first().click();
    await workbench.row("simulated, 1×").first().waitFor();
    const bar = (await workbench.webview(".cluster-bar")).locator(".cluster-bar");
    await bar.getByRole("button", { name: "Stop Time" }).click();
    await bar.getByText("Simulated time is paused.").waitFor();
    await workbench.screenshot("cluster-scenario");
    for (let step = Number(/Step (\d)/.exec(await bar.innerText())?.[1]); step <= 5; step += 1) {
      await bar.getByText(`Step ${step} of 5`).waitFor();
      await bar.getByRole("button", { name: "Next Step" }).click();
    }
    await bar.getByText("Ended as expected").waitFor();
    await bar.getByRole("button", { name: "End Scenario" }).click();
    await bar.waitFor({ state: "detached" });
  });

  it("shows all of 1,000 members in ten datacenters", async () => {
    const clients = [88, 90, 92, 94, 96, 98, 100, 102, 104, 106];
    const sizes = clients.map((count, at) => `site${at}=3+${count}`).join();
    await workbench.run("View: Close All Editors");
    await workbench.run("Lanekeeper: Start Test Cluster…");
    await workbench.choice("Custom…").click();
    await workbench.quickInput.getByText("NAME=SERVERS+CLIENTS").waitFor();
    await workbench.quickInput.locator("input.input").first().fill(sizes);
    await workbench.answer();
    await workbench.choice("Consul in simulated time").click();
    await workbench.choice("Not encrypted").click();
    const dashboard = await workbench.webview(".drawing");
    await dashboard.locator(".headline.kind-well", { hasText: "are healthy" }).waitFor();
    for (const [at, count] of clients.entries()) {
      const box = dashboard.getByRole("group", { name: `site${at}`, exact: true });
      await box.getByText(`3 of 3 servers · ${count} clients`, { exact: true }).waitFor();
    }
    expect(await dashboard.locator("button.cell").count()).toBe(90);
    await members(dashboard, /^1,000 alive\s*$/).waitFor();
    await workbench.screenshot("cluster-1000");
    await dashboard.getByRole("tab", { name: "Members" }).click();
    expect(await dashboard.getByRole("grid").getAttribute("aria-rowcount")).toBe("1001");
  });

  it("shows an error and no members after a damaged message, until it is loaded again", async () => {
    const dashboard = await workbench.webview(".age");
    await dashboard.evaluate(() => {
      const data = { kind: "update", number: 0, pushes: [], checksum: 1 };
      window.dispatchEvent(new MessageEvent("message", { data }));
    });
    await dashboard.getByRole("alert").getByText("damaged data").waitFor();
    expect(await dashboard.locator(".frame").innerText()).not.toMatch(/alive|failed/);
    await dashboard.getByRole("button", { name: "Load Again" }).click();
    await dashboard.getByRole("button", { name: "all 1,000" }).waitFor();
  });
});
