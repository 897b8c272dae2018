/** A user selects, filters and copies in the dashboard of a small test cluster, kills a member, follows the events, and replays them. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Frame } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-dashboard-"));
const file = path.join(folder, "kill.lkrec");
const copy = path.join(folder, "copy.lkrec");
/** Not redacted, so that the test can look for a name. */
const SETTINGS = { "lanekeeper.recording.redactByDefault": false };
let workbench: Workbench;
let dashboard: Frame;

beforeAll(async () => {
  if (isSkipped) return;
  workbench = await Workbench.open({ folder, extension: path.resolve("."), settings: SETTINGS });
  await workbench.showViews();
  await workbench.run("Lanekeeper: Start Test Cluster…");
  await workbench.choice("Custom…").click();
  await workbench.row("Three members, loopback").click();
  dashboard = await workbench.webview(".age");
  await dashboard.getByText("3 alive").first().waitFor();
});

afterAll(async () => {
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("at the dashboard a person", () => {
  it("goes through the picture's members by keys, opens one, and reads the same as a table", async () => {
    const members = dashboard.locator(".drawing .dot");
    const last = await members.last().locator(".dot-name").innerText();
    await members.first().focus();
    for (const key of ["ArrowRight", "ArrowDown", "Enter"]) await workbench.page.keyboard.press(key);
    await dashboard.locator(".details", { hasText: last }).waitFor();
    await workbench.page.keyboard.press("Escape");
    await dashboard.locator(".dot:focus", { hasText: last }).waitFor();
    await dashboard.getByRole("button", { name: "Show as Table" }).click();
    await dashboard.getByRole("cell", { name: "3 members" }).waitFor();
    await dashboard.getByRole("button", { name: "Show as Picture" }).click();
  });

  it("filters by keyboard alone, with suggestions, and copies the filter as the agents' own command", async () => {
    const { keyboard } = workbench.page;
    await dashboard.getByRole("tab", { name: "Members" }).click();
    await keyboard.press("/");
    await keyboard.type("name:client-1 sta");
    await keyboard.press("ArrowDown");
    await keyboard.press("Enter");
    await dashboard.getByRole("option", { name: /state:alive/ }).waitFor();
    expect(await seriousFindings(dashboard), "suggestions").toEqual([]);
    await workbench.screenshot("dashboard-suggestions");
    await keyboard.press("ArrowDown");
    await keyboard.press("Enter");
    await eventually(
      "one row",
      async () => (await dashboard.locator(".table-body [role=row]").count()) === 1,
    );
    await dashboard.getByText("Copy", { exact: false }).first().click();
    await dashboard.getByRole("button", { name: "The filter as serf members" }).click();
    const command = `serf members | awk '(index(tolower($1), "client-1")) && ($3 == "alive")'`;
    await eventually("the command", async () => (await workbench.clipboard()) === command);
  });

  it("finds what can be done with a member in its own menu", async () => {
    await dashboard.locator(".table-body [role=row]").first().click({ button: "right" });
    const entry = workbench.page.locator(".action-menu-item", { hasText: "Copy Name" });
    await entry.waitFor();
    await workbench.screenshot("dashboard-menu");
    // A menu ignores clicks in its first moments.
    await eventually("the menu to close", async () => {
      await entry.click({ timeout: 2_000 }).catch(() => undefined);
      return (await entry.count()) === 0;
    });
    // Reading the clipboard moves the focus, which would stop the command of a menu that is still open.
    await entry.waitFor({ state: "detached" });
    await eventually("the name", async () => (await workbench.clipboard()) === "dc1-client-1");
  });

  it("opens the list of keys, and closes it by a key", async () => {
    await dashboard.getByRole("tab", { name: "Overview" }).press("?");
    await dashboard.getByRole("dialog", { name: "Shortcuts" }).waitFor();
    expect(await seriousFindings(dashboard), "keys").toEqual([]);
    await workbench.screenshot("dashboard-keys");
    await workbench.page.keyboard.press("Escape");
    await dashboard.locator("dialog").waitFor({ state: "detached" });
  });

  it("copies what was counted as OpenMetrics", async () => {
    await workbench.run("Lanekeeper: Copy Metrics as OpenMetrics");
    await eventually("metrics", async () => (await workbench.clipboard()).endsWith("# EOF\n"));
    const lines = (await workbench.clipboard()).split("\n");
    expect(lines).toContain("# TYPE lanekeeper_members gauge");
    expect(lines.find((line) => /^lanekeeper_members\{.*state="alive".*\} 3$/.test(line))).toBeDefined();
    expect(lines.find((line) => /^lanekeeper_up\{.*\} 1$/.test(line))).toBeDefined();
    expect(workbench.violations).toEqual([]);
  });
});

describe.skipIf(isSkipped)("Timeline and Health of a test cluster", () => {
  it("are recorded from now on, which the side bar and the status bar say", async () => {
    await workbench.run("Lanekeeper: Start Recording");
    await saveAs(file);
    await workbench.row("kill.lkrec").first().waitFor();
    await workbench.page.locator(".statusbar-item", { hasText: "· rec" }).first().waitFor();
    await workbench.screenshot("recording-runs");
    await expect.poll(() => existsSync(file), { timeout: 60_000 }).toBe(true);
  });

  it("says since when nothing has happened", async () => {
    await dashboard.getByRole("button", { name: "Clear filter" }).click();
    await dashboard.getByRole("tab", { name: "Timeline" }).click();
    await dashboard.locator(".events > summary").click();
    await dashboard.getByText("No events since").waitFor();
  });

  it("shows a killed member as suspected, then failed, after the fault that did it", async () => {
    await workbench.run("Lanekeeper: Inject Fault…");
    await workbench.quickInput.locator("input.input").first().fill("client-1");
    await workbench.choice("client-1").click();
    await workbench.choice("is stopped").click();
    const rows = dashboard.locator(".event-table tbody tr");
    await rows.filter({ hasText: "failed" }).first().waitFor();
    const what = (await rows.locator("td:nth-child(3)").allTextContents()).reverse();
    expect(what[0]).toMatch(/^⚑ fault: .*client-1 is stopped/);
    expect(what.findIndex((words) => words.startsWith("suspected"))).toBeLessThan(what.indexOf("failed"));
    await workbench.screenshot("timeline-failed");
  });

  it("reads the same in the picture by keyboard: first the fault, then the member's events", async () => {
    await dashboard.locator(".swimlanes [role=grid]").focus();
    const cell = dashboard.locator("#swimlanes-cell");
    await workbench.page.keyboard.press("Home");
    expect(await cell.textContent()).toMatch(/^Fault: .*client-1 is stopped, since/);
    await workbench.page.keyboard.press("ArrowDown");
    expect(await cell.textContent()).toMatch(/client-1 at .*failed since/);
    const states: string[] = [];
    for (let presses = 0; presses < 6 && !states.includes("alive"); presses += 1) {
      await workbench.page.keyboard.press("ArrowLeft");
      const state = /; (\w+) since|: (\w+) since/.exec((await cell.textContent()) ?? "");
      states.push(state?.[1] ?? state?.[2] ?? "");
    }
    expect(states).toContain("suspect");
    expect(workbench.violations).toEqual([]);
    await fresh();
    expect(await seriousFindings(dashboard)).toEqual([]);
    await workbench.screenshot("timeline-keyboard");
  });

  it("moves all pages to the moment that was chosen there, and back to now", async () => {
    const member = dashboard.locator("[role=row]", { hasText: "client-1" }).first();
    await dashboard.locator(".past", { hasText: /Showing \d\d:\d\d:\d\d/ }).waitFor();
    await dashboard.getByRole("tab", { name: "Timeline" }).click();
    await dashboard
      .locator(".event-table tr", { hasText: /fault: .*client-1 is stopped/ })
      .getByRole("button")
      .first()
      .click();
    await dashboard.getByRole("tab", { name: "Members" }).click();
    await member.filter({ hasText: "alive" }).waitFor();
    await dashboard.getByRole("button", { name: "failed 1" }).waitFor({ state: "detached" });
    expect(await seriousFindings(dashboard), "the past").toEqual([]);
    await workbench.screenshot("members-past");
    await dashboard.getByRole("tab", { name: "Members" }).press("l");
    await member.filter({ hasText: "failed" }).waitFor();
    expect(await dashboard.locator(".past").count()).toBe(0);
    await dashboard.getByRole("tab", { name: "Timeline" }).click();
  });

  it("holds the member's death in the recording, which ends in good order when it is stopped", async () => {
    await workbench.run("Lanekeeper: Stop Recording");
    await workbench.page.getByText("was recorded to").first().waitFor();
    const last = readFileSync(file, "utf8").trimEnd().split("\n").at(-1) ?? "";
    expect(last).toContain('"kind":"end"');
    // The rows below move up, and a click at that moment would be lost.
    await workbench.row("kill.lkrec ·").waitFor({ state: "detached" });
  });

  it("copies the address of a member that needs attention by key after a click on its row, which also shows it here", async () => {
    await workbench.row("dc1-client-1failed").first().click();
    await dashboard.getByRole("button", { name: "Close details" }).waitFor();
    await workbench.page.keyboard.press("Control+C");
    await eventually("the address", async () => /^127\.[\d.]+:\d+$/.test(await workbench.clipboard()));
    await dashboard.getByRole("tab", { name: "Timeline" }).click();
  });

  it("marks the end of the fault, and that the member is back", async () => {
    await workbench.run("Lanekeeper: Clear Faults");
    const rows = dashboard.locator(".event-table tbody tr");
    await rows.filter({ hasText: /undone: .*client-1 is stopped/ }).waitFor();
    await rows.filter({ hasText: "joined" }).first().waitFor();
    await workbench.screenshot("timeline-back");
    await dashboard.getByText("Show as Table").click();
    await dashboard.locator(".swimlanes").waitFor({ state: "detached" });
    expect(await seriousFindings(dashboard), "table").toEqual([]);
    await dashboard.getByText("Show as Picture").click();
  });

  it("shows how gossip did meanwhile: states, failures and round trips, with a table of each", async () => {
    await dashboard.getByTitle("Advanced").click();
    await dashboard.getByRole("button", { name: "Health Charts" }).click();
    await dashboard.getByRole("img", { name: /^Members by state, members: alive 3, at most 3;/ }).waitFor();
    await dashboard.getByRole("img", { name: /^Round trips, ms, .*: median \d/ }).waitFor();
    expect(await dashboard.locator(".chart").count()).toBe(3);
    await dashboard.getByRole("img", { name: /^Suspicions and failures.* failed 0, at most 1;/ }).waitFor();
    expect(workbench.violations).toEqual([]);
    await workbench.screenshot("health");
    await fresh();
    expect(await seriousFindings(dashboard), "health").toEqual([]);
    await dashboard.getByText("Show as Table").click();
    await dashboard.getByRole("columnheader", { name: "slowest", exact: true }).waitFor();
    expect(await seriousFindings(dashboard), "health as table").toEqual([]);
    await workbench.screenshot("health-table");
    await dashboard.getByText("Show as Picture").click();
  });
});

/** Waits until the page is not dimmed, as it is on purpose while its data is old: that would spoil the contrast. */
async function fresh(): Promise<void> {
  await dashboard.locator(".frame:not(.is-stale)").waitFor();
}

describe.skipIf(isSkipped)("a recording", () => {
  it("is shown as it was before the kill, and after it", async () => {
    await workbench.run("Lanekeeper: Delete Test Cluster");
    await workbench.row("3 alive").first().waitFor({ state: "detached" });
    // Its notification hides after some seconds.
    await workbench.run("Notifications: Show Notifications");
    await workbench.page
      .locator(".notifications-center")
      .getByRole("button", { name: "Open Recording" })
      .click();
    const dashboard = await timebar();
    await workbench.row("kill.lkrec").first().waitFor();
    await dashboard.getByRole("tab", { name: "Members" }).click();
    const member = dashboard.locator("[role=row]", { hasText: "dc1-client-1" }).first();
    await member.getByText("alive").waitFor();
    const slider = dashboard.getByRole("slider");
    const before = await slider.getAttribute("aria-valuetext");
    await slider.press("End");
    await member.getByText("failed").waitFor();
    expect(await slider.getAttribute("aria-valuetext")).not.toBe(before);
    await workbench.screenshot("recording-end-dark");
    await slider.press("Home");
    await member.getByText("alive").waitFor();
    await dashboard.getByRole("button", { name: "Next event" }).click();
    await dashboard.locator(".timebar-event", { hasText: "dc1-client-1" }).waitFor();
    await dashboard.getByRole("button", { name: "Play" }).click();
    await dashboard.getByRole("button", { name: "Pause" }).click();
    const track = await slider.boundingBox();
    await slider.click({ position: { x: (track?.width ?? 0) - 2, y: (track?.height ?? 0) / 2 } });
    await member.getByText("failed").waitFor();
    expect(workbench.violations).toEqual([]);
  });

  it("offers nothing that would act on a pool, because it shows the past", async () => {
    const dashboard = await timebar();
    await dashboard.locator("[role=row]", { hasText: "dc1-client-1" }).first().click();
    await dashboard.getByText("1 member selected").waitFor();
    expect(await dashboard.getByText("Block Traffic…").isVisible()).toBe(false);
    expect(await dashboard.getByText("Force-Leave…").isVisible()).toBe(false);
  });

  it("is copied without names", async () => {
    await workbench.run("Lanekeeper: Save Redacted Copy…");
    await saveAs(copy);
    await workbench.page.getByText("pseudonyms for names").first().waitFor();
    const text = readFileSync(copy, "utf8");
    expect(text).not.toContain("dc1-client-1");
    expect(text).toContain('"redacted":true');
  });

  it("that was cut off is shown as far as it goes, and says what is wrong and where", async () => {
    writeFileSync(path.join(folder, "cut.lkrec"), readFileSync(file, "utf8").slice(0, -300));
    await workbench.run("View: Close All Editors");
    await eventually("no editor", async () => (await workbench.row("kill.lkrec").count()) === 0);
    await workbench.openFile("cut.lkrec");
    const dashboard = await workbench.webview(".timebar");
    await dashboard.getByText("cannot be read").first().waitFor();
    await workbench.screenshot("recording-cut");
  });
});

/** Answers the dialog that asks where to save. First waits for its proposal, which would overwrite what was typed. */
async function saveAs(where: string): Promise<void> {
  const input = workbench.quickInput.locator("input.input").first();
  await eventually("a proposal", async () => /^\/.*\.lkrec$/.test(await input.inputValue()));
  await input.fill(where);
  await workbench.answer();
}

const timebar = (): Promise<Frame> => workbench.webview(".timebar");
