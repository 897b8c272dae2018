/** Two datacenters were merged before anybody looked: from the first look to the runbook, beside a pool that is well. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Frame } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { commit } from "../support/vscode/git.ts";
import { observeSerf } from "../support/vscode/observing.ts";
import { closeDrawer, openChecks, openStep } from "../support/vscode/overview.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";
import { isFullRun } from "../support/fullRun.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("serf") !== undefined,
  "chromium or serf is not installed",
);
const agents: RunningAgent[] = [];
const folder = mkdtempSync(path.join(tmpdir(), "lk-oncall-"));
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  const start = async (name: string, dc: string, ip: string, join?: string): Promise<void> => {
    const member = { name, ip: `${LOOPBACK}.${ip}`, tags: { dc, role: "web" } };
    agents.push(
      await startAgent("serf", join === undefined ? member : { ...member, join: `${LOOPBACK}.${join}` }),
    );
  };
  await start("prod-1", "prod", "41.1");
  await start("prod-2", "prod", "41.2", "41.1");
  await start("dc1-1", "dc1", "42.1");
  await start("dc1-2", "dc1", "42.2", "42.1");
  await start("dc2-1", "dc2", "43.1", "42.1");
  await eventually("a merged pool", async () => (await agents[2]?.members())?.length === 3);
  for (const [dc, ips] of Object.entries({ dc1: ["42.1"], dc2: ["43.1", "42.1"] })) {
    const config = {
      tags: { dc },
      retry_join: ips.map((ip) => `${LOOPBACK}.${ip}`),
      rpc_addr: "127.0.0.1:7373",
    };
    mkdirSync(path.join(folder, dc));
    writeFileSync(path.join(folder, dc, "serf.json"), JSON.stringify(config, undefined, 2));
  }
  const config = path.join(folder, "dc2/serf.json");
  const mistaken = readFileSync(config, "utf8");
  writeFileSync(config, mistaken.replace(`${LOOPBACK}.42.1`, `${LOOPBACK}.43.2`));
  commit(folder, "First author", "Add both datacenters");
  writeFileSync(config, mistaken);
  commit(folder, "Second author", "Copy the join list");
  const settings = { "workbench.colorTheme": "Default High Contrast" };
  workbench = await Workbench.open({ folder, extension: path.resolve("."), settings });
  await workbench.showViews();
});

afterAll(async () => {
  if (isSkipped) return;
  await Promise.all(agents.map((agent) => agent.stop()));
  rmSync(folder, { recursive: true });
  await workbench.close();
});

const THEMES = {
  dark: "Default Dark Modern",
  light: "Default Light Modern",
  "high-contrast": "Default High Contrast",
};

/** In high contrast, and in a full run in the other themes first. */
async function look(page: Frame, name: string): Promise<void> {
  for (const [kind, theme] of Object.entries(THEMES).slice(isFullRun ? 0 : -1)) {
    workbench.setForMachine({ "workbench.colorTheme": theme });
    await page.locator(`body.vscode-${kind}`).waitFor();
    await workbench.screenshot(`${name}-${kind}`);
    expect(await seriousFindings(page), kind).toEqual([]);
  }
}

describe.skipIf(isSkipped)("a pool that was merged before it was observed", () => {
  it("raises the alarm in a notification, the status bar, the tree and the tab", async () => {
    await observeSerf(workbench, `${LOOPBACK}.41.1:7946`, 2);

    await observeSerf(workbench, `${LOOPBACK}.42.1:7946`, 3);
    await workbench.notice("Likely merged").waitFor();
    await workbench.row("likely merged with dc2").first().waitFor();
    await workbench.page.locator(".tab", { hasText: "likely merged with dc2" }).waitFor();
    await workbench.screenshot("oncall-alarm");
  });

  it("is shown on the dashboard of the pool that is well", async () => {
    // The merged pool's dashboard is still opening, and its rows are still appearing.
    await workbench.webview(".head h1:text-is('dc1 LAN')");
    await workbench.row(/^dc2.*merged with dc1/).waitFor();
    await workbench.row("prod LAN").first().click();
    const dashboard = await workbench.webview(".head h1:text-is('prod LAN')");
    await dashboard.locator(".other-pool", { hasText: "dc1 LAN: likely merged with dc2" }).waitFor();
    await workbench.screenshot("oncall-other");
    expect(await seriousFindings(dashboard)).toEqual([]);
  });

  it("opens with one click on the alarm", async () => {
    await workbench.page.locator(".statusbar-item", { hasText: "likely merged: dc1+dc2" }).click();
    const dashboard = await workbench.webview(".head h1:text-is('dc1 LAN')");
    await dashboard.locator(".banner", { hasText: "Don't force-leave any member yet." }).waitFor();
    await openChecks(dashboard);
    await dashboard.locator(".findings", { hasText: "since before observing began" }).waitFor();
    await closeDrawer(dashboard);
    await openStep(dashboard);
    await dashboard.locator(".join-lines", { hasText: /dc2.serf.json:7.*which is dc1-1 of dc1/s }).waitFor();
    await dashboard.getByRole("button", { name: "Who Changed It" }).click();
    await dashboard.getByText(/Changed by Second author on 2026-03-01 in \w+: Copy the join list/).waitFor();
    await look(dashboard, "oncall-mix");
  });

  it("is quiet once a person says that it is meant, shows that, and raises the alarm again when that is undone", async () => {
    const dashboard = await workbench.webview(".head h1:text-is('dc1 LAN')");
    const alarm = workbench.page.locator(".statusbar-item", { hasText: "likely merged: dc1+dc2" });
    await dashboard.getByTitle("More actions").click();
    await dashboard.getByRole("button", { name: "They Are Meant to Be One Pool" }).click();
    await dashboard.getByText("You said that dc1 and dc2 are meant to be one pool.").waitFor();
    await alarm.waitFor({ state: "detached" });
    await workbench.row(/^dc2.*merged with dc1/).waitFor({ state: "detached" });
    await workbench.row("one pool or two?").waitFor({ state: "detached" });
    await look(dashboard, "oncall-one-pool");
    await dashboard.getByRole("button", { name: "Undo" }).click();
    await alarm.waitFor();
    await openStep(dashboard);
    await dashboard.locator(".join-lines.has-lines").waitFor();
  });

  it("is saved as a report without names, whose recording shows the merge", async () => {
    await workbench.run("Lanekeeper: Save Incident Report…");
    await workbench.quickInput.getByText("Redacted").click();
    const report = await workbench.webview("h3#history");
    await report.getByText("1 at the peak, 1 alive").waitFor();
    await workbench.screenshot("oncall-report");
    const saved = path.join(folder, readdirSync(folder).find((name) => name.startsWith("incident")) ?? "");
    const texts = readdirSync(saved).map((name) => readFileSync(path.join(saved, name), "utf8"));
    expect(texts).toHaveLength(3);
    expect(texts.join()).not.toMatch(new RegExp(`\\bdc[12]\\b|serf\\.json|${LOOPBACK}\\.4[23]\\.`));
    await report.getByRole("link", { name: "the recording" }).click();
    const recording = await workbench.webview(".is-recording .headline");
    await openChecks(recording);
    expect(texts.join()).toContain(
      (await recording.locator(".finding-sentence").first().innerText()).replace("likely ", "(likely): "),
    );
  });

  it("comes first on the page of all pools, with a button to the next step", async () => {
    await workbench.run("Lanekeeper: Open Dashboard");
    const page = await workbench.webview(".pools-page");
    await page.locator("tbody tr:first-child", { hasText: "dc1 LAN" }).waitFor();
    await workbench.screenshot("oncall-pools");
    expect(await seriousFindings(page)).toEqual([]);
    await page.locator("vscode-button", { hasText: "Separate Pools" }).click();
    const dashboard = await workbench.webview(".separate-page");
    await dashboard.getByText("Start Runbook…").waitFor();
    expect(workbench.violations).toEqual([]);
  });

  it("has the line that did it in the runbook's first step, until a click removes it", async () => {
    const dashboard = await workbench.webview(".separate-page");
    await dashboard.getByText("Start Runbook…").click();
    await workbench.choice("nftables").click();
    const remove = dashboard.getByRole("button", { name: `Remove ${LOOPBACK}.42.1` });
    await remove.waitFor();
    // The question that is closing may cover this button, which Playwright can't see from inside the webview.
    await remove.dispatchEvent("click");
    await dashboard.getByText("No address found in this workspace").waitFor();
    await dashboard.getByRole("button", { name: "Compare with Configs" }).waitFor();
    await workbench.screenshot("oncall-removed");
    await workbench.run("File: Save All Files");
    const saved = (): unknown => JSON.parse(readFileSync(path.join(folder, "dc2/serf.json"), "utf8"));
    await expect.poll(saved, { timeout: PATIENCE_MS }).toMatchObject({ retry_join: [`${LOOPBACK}.43.1`] });
  });

  it("has the runbook's current step in place of the finding's advice", async () => {
    await workbench.page.locator(".statusbar-item", { hasText: "likely merged: dc1+dc2" }).click();
    const dashboard = await workbench.webview(".overview-page");
    await dashboard.getByText("Separating dc1 and dc2. Next: Remove what rejoins the pools").waitFor();
    expect(await dashboard.locator(".overview-page").innerText()).not.toMatch(
      /First step|Remove the other side/,
    );
  });

  it("asks for the kind of merge, not for the firewall, where no finding says which it is", async () => {
    await workbench.run("Lanekeeper: Remove Runbook…");
    await workbench.page.locator(".monaco-dialog-box").getByRole("button", { name: "Remove" }).click();
    const dashboard = await workbench.webview(".overview-page");
    await dashboard.getByTitle("More actions").click();
    await dashboard.getByRole("button", { name: "They Are Meant to Be One Pool" }).click();
    await dashboard.getByText("You said that dc1 and dc2 are meant to be one pool.").waitFor();
    await workbench.run("Lanekeeper: Separate Pools…");
    await workbench.choice("dc1 | dc2").click();
    await workbench.quickInput.getByPlaceholder("What kind of merge is it?").waitFor();
    await workbench.choice("Two pools have become one.").waitFor();
    expect(await workbench.choice("Merged pools and Raft").count()).toBe(0);
    for (const answer of ["Change Firewall Format…", "iptables"]) await workbench.choice(answer).click();
    await workbench.choice("Change Firewall Format…").filter({ hasText: "iptables" }).waitFor();
    await workbench.choice("Bridging agent").click();
    await dashboard.locator(".runbook-head .chip", { hasText: /bridg.* · possible/i }).waitFor();
  });
});
