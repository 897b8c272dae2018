/** First steps and help: join addresses, status bar, compatibility, finding a member, walkthrough. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { confirmSerf } from "../support/vscode/observing.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("serf") !== undefined,
  "chromium or serf is not installed",
);
const agents: RunningAgent[] = [];
const folder = mkdtempSync(path.join(tmpdir(), "lk-workspace-"));
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  // These agents claim to be Consul clients.
  const tags = { dc: "dc1", role: "node", build: "1.99.0:abc" };
  agents.push(await startAgent("serf", { name: "web-1", ip: `${LOOPBACK}.2.1`, tags }));
  agents.push(
    await startAgent("serf", { name: "web-2", ip: `${LOOPBACK}.2.2`, tags, join: `${LOOPBACK}.2.1` }),
  );
  await eventually("two members", async () => (await agents[0]?.members())?.length === 2);
  const seed = `datacenter = "dc1"\nretry_join = ["${LOOPBACK}.2.1:7946"]\n`;
  writeFileSync(path.join(folder, "agent.hcl"), seed);
  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
  await workbench.showViews();
});

afterAll(async () => {
  if (isSkipped) return;
  await workbench.close();
  await Promise.all(agents.map((agent) => agent.stop()));
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("a person who comes for the first time", () => {
  it("is greeted with the seeds that the workspace names, and can observe one of them", async () => {
    const { page } = workbench;
    await page.getByText("The agent configs in this workspace name").waitFor();
    await workbench.screenshot("surface-welcome");
    await page.getByRole("button", { name: "Observe One of Them" }).click();
    await workbench.row(`${LOOPBACK}.2.1:7946`).first().waitFor();
    await workbench.screenshot("surface-seeds");
    await workbench.row("join address in agent.hcl:2").first().click();
    await workbench.choice("plain Serf agents, LAN").click();
    await confirmSerf(workbench, 2);
    await workbench.row("2 alive").first().waitFor();
  });

  it("observes it again with one click on its row, and reaches its dashboard from the status bar", async () => {
    await workbench.run("Lanekeeper: Detach from Pool");
    await workbench.run("View: Close All Editors");
    await workbench.row("dc1 LANnot observed").click();
    await workbench.page.locator(".tab", { hasText: "dc1 LAN" }).waitFor();
    await workbench.run("View: Close All Editors");
    await workbench.page.locator(".statusbar-item", { hasText: "dc1 LAN: 2 alive" }).click();
    const dashboard = await workbench.webview(".age");
    await dashboard.getByRole("tab", { name: "Members" }).click();
    await dashboard.getByText("web-2").first().waitFor();
  });

  it("finds the tested versions", async () => {
    await workbench.run("Lanekeeper: Show Compatibility");
    await workbench.page.locator(".tab", { hasText: /compatibility/i }).waitFor();
    const preview = await workbench.webview("h1:has-text('Compatibility')");
    await preview.locator("h1").first().waitFor();
    await workbench.screenshot("surface-compatibility");
  });

  it("finds a member by a filter", async () => {
    await workbench.run("Lanekeeper: Find Member…");
    await workbench.quickInput.locator("input.input").first().fill("state:alive name:web-2");
    await workbench.choice("web-2").waitFor();
    await workbench.screenshot("surface-find");
    await workbench.answer();
    const dashboard = await workbench.webview(".age");
    await dashboard.getByText(`${LOOPBACK}.2.2:7946`).first().waitFor();
  });

  it("opens the walkthrough, also over the Welcome page of a new window", async () => {
    await workbench.run("Help: Welcome");
    await workbench.page.locator(".gettingStartedCategoriesContainer").waitFor();
    await workbench.run("Lanekeeper: Open Walkthrough");
    const { page } = workbench;
    await page.getByText("Get started with Lanekeeper").first().waitFor();
    await page.getByText("Generate firewall and force-leave commands").first().click();
    await workbench.screenshot("surface-walkthrough-dark");
    expect(await page.locator(".getting-started-step").count()).toBe(4);
  });

  it("observes again what was attached when the window was closed, if that is wanted", async () => {
    workbench.setForMachine({
      "lanekeeper.observe.onStartup": "lastSession",
      "workbench.colorTheme": "Default Light Modern",
    });
    await workbench.page.reload();
    await workbench.row("2 alive").first().waitFor();
    await workbench.screenshot("surface-again-light");
  });
});
