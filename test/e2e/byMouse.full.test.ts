/** A new user practices an outage on real Consul in a real VS Code, with only the mouse. No act takes more than two clicks. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Frame, Locator } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findAgent, skip } from "../support/agents/agents.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";

const consul = findAgent("consul");
const isSkipped = skip("vscode", canBoot() && consul !== undefined, "chromium or consul is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-mouse-"));
let workbench: Workbench;
let page: Frame;

beforeAll(async () => {
  if (isSkipped) return;
  const settings = { "window.autoDetectColorScheme": true };
  const viewport = { width: 1440, height: 900 };
  workbench = await Workbench.open({ folder, extension: path.resolve("."), settings, viewport });
  await workbench.showViews();
});

afterAll(async () => {
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

const button = (name: string | RegExp) => page.getByRole("button", { name, exact: true });
const dot = (name: string) => page.locator("button.dot", { hasText: new RegExp(`^\\s*${name}`) });
/** Not the row of a fault or a suspicion, whose label goes on after the name. */
const row = (name: string) => workbench.row(new RegExp(`^${name}(?![ -])`));
const headline = (hasText: RegExp) => page.locator(".headline", { hasText }).waitFor();
const startLink = () => workbench.page.getByText("start a test cluster");
const menuItems = () => workbench.page.getByRole("menuitem").locator(".action-label");

async function menuOf(member: Locator): Promise<string[]> {
  await member.click({ button: "right" });
  await menuItems().getByText("Copy Name").waitFor();
  return menuItems().allInnerTexts();
}

/** A menu ignores a quick click just after it has opened. */
const choose = (item: string) => menuItems().getByText(item).click({ delay: 300 });

/** One of the icons that a row shows under the pointer. The row moves away when its member fails. */
async function iconOnRow(name: string, action: string): Promise<Locator> {
  const icon = row(name).getByRole("button", { name: action });
  await workbench.until(icon, () => row(name).hover());
  return icon;
}

const clickOnRow = async (name: string, action: string) => (await iconOnRow(name, action)).click();

async function leaderOfDc1(): Promise<string> {
  const leaders = await workbench.row(/^dc1-server-\d.*leader/).allInnerTexts();
  return /dc1-server-\d/.exec(leaders.join())?.[0] ?? "";
}

/** Takes pictures in both themes and at two widths. `shown` must be in sight in each. */
async function look(name: string, shown: Locator): Promise<void> {
  for (const colorScheme of ["light", "dark"] as const) {
    await workbench.page.emulateMedia({ colorScheme });
    await page.locator(`body.vscode-${colorScheme}`).waitFor();
    for (const width of [820, 1440]) {
      await workbench.page.setViewportSize({ width, height: 900 });
      await expect
        .poll(() => page.evaluate(() => innerWidth < 820), { timeout: PATIENCE_MS })
        .toBe(width === 820);
      await shown.hover();
      await workbench.screenshot(`mouse-${name}-${colorScheme}-${width}`);
    }
  }
}

describe.skipIf(isSkipped)("without a working consul", () => {
  const standIn = path.join(folder, "stand-in");

  it("has built-in members first, and leaves no row if the agents don't start", async () => {
    workbench.setForMachine({ "lanekeeper.testCluster.consulPath": standIn });
    await workbench.until(workbench.choice("needs the consul program"), () => startLink().click());
    expect(await workbench.choice("").innerText()).toContain("Two Consul datacenters");

    const script = `#!/bin/sh\n[ "$1" = version ] && echo "Consul v1.21.4+ent" || echo "no license"`;
    writeFileSync(standIn, script, { mode: 0o700 });
    await workbench.choice("Real Consul").click();
    await workbench.notice("didn't start: no license").waitFor();
    await startLink().waitFor();
    expect(await workbench.row("· test cluster").count()).toBe(0);
  });

  it("offers to choose the program, and starts with the chosen one", async () => {
    await workbench.run("Notifications: Clear All Notifications");
    rmSync(standIn);
    await startLink().click();
    await workbench.choice("Real Consul").click();

    const message = workbench.notice("stand-in doesn't exist");
    await message.waitFor();
    await workbench.screenshot("mouse-missing");
    expect(await workbench.row("· test cluster").count()).toBe(0);

    await message.getByRole("button", { name: "Choose the Program…" }).click();
    await workbench.quickInput.getByText("Choose the consul program").waitFor();
    // Until the dialog has read its first folder, it may overwrite what is typed.
    const program = workbench.quickInput.getByText("consul", { exact: true });
    const input = workbench.quickInput.locator("input.input").first();
    const isListed = () => input.fill(`${path.dirname(consul ?? "")}/`).then(() => program.isVisible());
    await expect.poll(isListed, { timeout: PATIENCE_MS, interval: 2_000 }).toBe(true);
    await program.click();
    await workbench.row(/8 alive.*with real Consul/).waitFor();

    await workbench.row("with real Consul").click({ button: "right" });
    await choose("Delete Test Cluster");
    await workbench.run("View: Close All Editors");
  });
});

describe.skipIf(isSkipped)("real Consul", () => {
  it("is the first choice, and starts with two clicks", async () => {
    await startLink().click();
    await workbench.choice("Custom…").waitFor();
    await workbench.screenshot("mouse-choices");
    const choices = await workbench.quickInput.locator(".monaco-list-row").allInnerTexts();
    expect(choices).toHaveLength(4);
    expect(choices[0]).toContain("Real Consul");

    await workbench.choice("Real Consul").click();
    page = await workbench.webview(".cluster-bar");
    await headline(/dc1 and dc2 are healthy/);
  });

  it("stops the leader from its dot, and shows the new one", async () => {
    const leaders = page
      .getByRole("group", { name: "dc1", exact: true })
      .locator("button.dot", { hasText: "leader" });
    const leader = (await leaders.getAttribute("data-member")) ?? "";

    const items = await menuOf(dot(leader));
    await workbench.screenshot("mouse-dot-menu");
    expect(items.slice(0, 3)).toEqual(["Stop Member", "Pause Member", "Open Log"]);
    expect(items.join()).not.toMatch(/Force-Leave|Start/);
    await choose("Stop Member");

    await leaders.filter({ hasNotText: leader }).waitFor();
    const start = button("Start the Agent").and(page.getByTitle(leader, { exact: true }));
    await start.waitFor();
    await expect.poll(leaderOfDc1, { timeout: PATIENCE_MS }).toMatch(new RegExp(`^(?!${leader})dc1`));
    await look("new-leader", start);
  });

  it("loses the quorum with one click, and gets it back with the step's button", async () => {
    await button("Lose the Quorum").click();
    await headline(/dc1 has (no leader|lost its quorum)/);
    const startBoth = button("Start 2 Agents");
    await look("quorum-lost", startBoth);
    expect(await button("Lose the Quorum").count()).toBe(0);
    expect(await page.locator(".overview-page").innerText()).not.toContain("lanekeeper cluster");

    await startBoth.click();
    await workbench.row(/8 alive.*with real Consul/).waitFor();
    await workbench.screenshot("mouse-recovering");
    await headline(/dc1 and dc2 are healthy/);
    await look("back", button("Lose the Quorum"));
  });

  it("pauses a member from its row, lets it go on, and opens its log", async () => {
    await row("dc2").click();
    await clickOnRow("dc2-server-1", "Pause Member");
    await page.getByText("Active fault: dc2-server-1 is paused").waitFor();
    await workbench.row(/^dc2-server-1failed/).waitFor();
    await iconOnRow("dc2-server-1", "Start Member");
    await workbench.screenshot("mouse-row");
    await clickOnRow("dc2-server-1", "Start Member");
    await page.getByText("Active fault").waitFor({ state: "detached" });

    // A datacenter folds when its trouble is over.
    await row("dc2-server-1").waitFor({ state: "detached" });
    await row("dc2").click();
    await clickOnRow("dc2-server-1", "Open Log");
    await workbench.page.locator(".tab.active", { hasText: "dc2-server-1.log" }).waitFor();
    await workbench.page.locator(".tab", { hasText: "consul" }).click();
    page = await workbench.webview(".cluster-bar");
  });

  it("stops clients from their details, and cleans them up", async () => {
    await page.getByRole("tab", { name: "Overview" }).click();
    for (const client of ["dc1-client-1", "dc2-client-1"]) {
      await dot(client).click();
      await page.getByRole("complementary", { name: `Details of ${client}` }).waitFor();
      await button("Stop").click();
      await dot(`${client}: failed`).waitFor();
    }
    await look("details", button("Start"));
    expect(await seriousFindings(page)).toEqual([]);

    await page.getByRole("tab", { name: "Members" }).click();
    await page.getByRole("gridcell", { name: "dc1-client-1" }).click({ modifiers: ["Control"] });
    await button("Force-Leave…").click();
    const apply = (name: string) =>
      page.locator(".command-group", { hasText: name }).getByText("Apply to Test Cluster");
    await look("clean-up", apply("dc1-client-1"));
    await apply("dc1-client-1").click();
    await apply("dc1-client-1").waitFor({ state: "detached" });
    await apply("dc2-client-1").click();
    await page.getByRole("gridcell", { name: /left/ }).nth(1).waitFor();
    expect(workbench.violations).toEqual([]);
  });
});

describe.skipIf(isSkipped)("built-in members", () => {
  it("have the same actions, but no log", async () => {
    await workbench.run("Lanekeeper: Delete Test Cluster");
    await workbench.run("View: Close All Editors");
    await startLink().click();
    await workbench.choice("Custom…").click();
    await workbench.choice("Ten thousand").waitFor();
    await workbench.screenshot("mouse-custom");
    await workbench.choice("Three members").click();
    page = await workbench.webview(".cluster-bar");

    expect((await menuOf(dot("dc1-client-3"))).join()).not.toContain("Log");
    await choose("Pause Member");
    await dot("dc1-client-3: failed").waitFor();
    await button("Start the Agent").click();
    await workbench.row(/3 alive.*on loopback/).waitFor();
  });

  it("have a step that undoes a fault which has stopped none of them", async () => {
    await dot("dc1-client-2").click();
    await page.getByTitle("More actions for this member").click();
    await button("Disconnect").click();
    await headline(/dc1-client-2/);
    await workbench.screenshot("mouse-undo");
    await button("Undo the Fault").click();
    await page.getByText("Active fault").waitFor({ state: "detached" });
  });
});
