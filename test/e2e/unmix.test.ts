/**
 * Two pools were merged before anybody looked: how few clicks lead to the right rules, and the first steps of
 * the runbook.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { seriousFindings } from "../support/vscode/accessibility.ts";
import { enterAddress, observeSerf } from "../support/vscode/observing.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip(
  "vscode",
  canBoot() && findAgent("serf") !== undefined,
  "chromium or serf is not installed",
);
const agents: RunningAgent[] = [];
const folder = mkdtempSync(path.join(tmpdir(), "lk-unmix-"));
let workbench: Workbench;

function start(dc: number, index: number, join: string | undefined): Promise<RunningAgent> {
  const member = { name: `dc${dc}-web-${index}`, ip: `${LOOPBACK}.3${dc}.${index}` };
  const tags = { dc: `dc${dc}`, role: "web" };
  return startAgent("serf", { ...member, tags, ...(join === undefined ? {} : { join }) });
}

beforeAll(async () => {
  if (isSkipped) return;
  for (const dc of [1, 2])
    for (const index of [1, 2]) {
      agents.push(await start(dc, index, agents.length === 0 ? undefined : `${LOOPBACK}.31.1`));
    }
  await eventually("four members", async () => (await agents[0]?.members())?.length === 4);
  workbench = await Workbench.open({
    folder,
    extension: path.resolve("."),
    settings: {
      "lanekeeper.observe.interval": 1_000,
      "lanekeeper.lint.livePool": "attached",
      "workbench.colorTheme": "Default Light Modern",
    },
  });
  await workbench.showViews();
});

afterAll(async () => {
  if (isSkipped) return;
  await Promise.all(agents.map((agent) => agent.stop()));
  rmSync(folder, { recursive: true });
  await workbench.close();
});

/** The text of the active editor, however the editor draws it. */
async function editorText(): Promise<string> {
  const lines = workbench.page.locator(".editor-instance .view-lines").first();
  return ((await lines.textContent()) ?? "").replaceAll("\u00a0", " ");
}

/** Removes the runbook that the rules have led on to. */
async function removeRunbook(): Promise<void> {
  await workbench.run("Lanekeeper: Remove Runbook…");
  await workbench.page.locator(".monaco-dialog-box").getByRole("button", { name: "Remove" }).click();
  await workbench.row("1 of 8: Isolate").waitFor({ state: "detached" });
}

/** Counts what a person does: clicks, Enter, and the questions into which they type or that they see. */
async function countInput(): Promise<{ clicks: number; typedInto: Set<string>; seen: Set<string> }> {
  const counted = { clicks: 0, typedInto: new Set<string>(), seen: new Set<string>() };
  await workbench.page.exposeFunction("count", (type: string, question: string) => {
    if (question !== "") counted.seen.add(question);
    if (type === "beforeinput") counted.typedInto.add(question);
    // The Enter that ends a typed answer belongs to it.
    else if (!counted.typedInto.has(question)) counted.clicks += 1;
  });
  await workbench.page.evaluate(() => {
    const { count } = globalThis as unknown as { count: (type: string, question: string) => void };
    for (const type of ["mousedown", "keydown", "beforeinput"])
      addEventListener(
        type,
        ({ target }) => {
          const widget = (target as Element).closest(".quick-input-widget");
          count(type, widget?.querySelector(".quick-input-title")?.textContent ?? "");
        },
        true,
      );
  });
  return counted;
}

describe.skipIf(isSkipped)("from Observe to the rules", () => {
  it("takes two clicks and one question to the preview, and one more until the rules are on disk", async () => {
    const { page } = workbench;
    writeFileSync(path.join(folder, "README.md"), "ours");
    const counted = await countInput();
    await page.getByRole("button", { name: "Observe a Pool" }).click();
    await enterAddress(workbench, `${LOOPBACK}.31.1:7946`);
    await workbench.notice("Likely merged").getByRole("button", { name: "Block Traffic…" }).click();
    const preview = await workbench.webview("dialog .plain");
    await preview.getByText(`Drops tcp+udp to port 7946 from ${LOOPBACK}.32.1`).waitFor();
    await workbench.screenshot("remedies-preview");
    await preview.getByText("Save in Workspace").click();
    await workbench.webview(".now:has-text('Step 1 of 8: Isolate')");
    await workbench.screenshot("remedies-saved");

    expect(counted.clicks).toBe(2);
    expect([...counted.seen]).toEqual(["Observe Pool"]);
    const saved = path.join(folder, readdirSync(folder).find((name) => name.startsWith("rules-")) ?? "");
    expect(readdirSync(saved)).toEqual(expect.arrayContaining(["README.md", "rules.sh", "undo.sh"]));
    const rules = readFileSync(path.join(saved, "rules.sh"), "utf8");
    for (const ip of ["31.1", "31.2", "32.1", "32.2"]) expect(rules).toContain(`${LOOPBACK}.${ip}`);
    expect(readFileSync(path.join(folder, "README.md"), "utf8")).toBe("ours");
  });

  it("offers to contact the members of the other network too, so that the runbook need not ask", async () => {
    await workbench.page.locator(".tab", { hasText: "dc1 LAN" }).click();
    await removeRunbook();
    const dashboard = await workbench.webview(".banner, .finding");
    await dashboard.getByTitle("More actions").click();
    await dashboard.getByRole("button", { name: "Include These Members…" }).click();
    await workbench.choice("Include These Members").click();
    await workbench.run("Notifications: Clear All Notifications");
  });

  it("saves the rules in a second folder, and opens the runbook again", async () => {
    // The pool is being observed again, and has no members until its first answer.
    await eventually("the preview to take the click", async () => {
      await workbench.run("Lanekeeper: Block Traffic…");
      const save = (await workbench.webview(".age")).getByText("Save in Workspace");
      return save.click({ timeout: 10_000 }).then(
        () => true,
        () => false,
      );
    });
    await eventually("a second folder", () =>
      Promise.resolve(readdirSync(folder).some((name) => /^rules-.*-2$/.test(name))),
    );
    await workbench.row("1 of 8: Isolate").waitFor();
  });
});

describe.skipIf(isSkipped)("one click on a foreign datacenter", () => {
  it("previews the rules with both sides filled in, asks nothing, and opens them", async () => {
    const row = workbench.row(/^dc2.*merged with dc1/).first();
    await row.hover();
    await row.locator(".action-label[aria-label^='Block Traffic']").click();
    await (await workbench.webview("dialog .plain")).getByText("Open rules.sh").click();
    await workbench.page.locator(".tab", { hasText: "rules.sh" }).waitFor();
    await workbench.page.locator(".codelens-decoration", { hasText: "Verify Isolation" }).waitFor();
    await eventually("the rules in the editor", async () =>
      (await editorText()).includes("Lanekeeper rule set"),
    );
    const text = await editorText();
    expect(text).toContain("keeps dc1 (side A) and dc2 (side B) from gossiping");
    expect(text).toContain("drop tcp+udp to port 7946");
    expect(text).toContain(`dc2-web-1  ${LOOPBACK}.32.1`);
    await workbench.screenshot("remedies-rules");
  });

  it("writes no force-leave commands ahead of the runbook, and leads to its step", async () => {
    const row = workbench.row(/^dc2.*merged with dc1/).first();
    await row.click({ button: "right" });
    const item = workbench.page.locator(".context-view .action-label", { hasText: "Force-Leave…" });
    // A menu ignores clicks just after it has opened, because it may have opened under the pointer.
    await eventually("the menu to take the click", async () => {
      await item.click({ timeout: 1_000 }).catch(() => undefined);
      return (await item.count()) === 0;
    });
    const page = await workbench.webview("dialog:has-text('This cluster has an open runbook')");
    expect(await page.locator("dialog pre").count()).toBe(0);
    await workbench.screenshot("remedies-force-leave");
    await page.locator("dialog").getByRole("button", { name: "Show the Step" }).click();
    await page.locator(".now h2", { hasText: "Isolate" }).waitFor();
  });
});

describe.skipIf(isSkipped)("members that are selected in the dashboard", () => {
  it("stay selected while another tab is in front, and can't be force-left while they are alive", async () => {
    await workbench.row("dc1 LAN").first().click();
    const before = await workbench.webview(".age");
    await before.getByRole("tab", { name: "Members" }).click();
    for (const name of ["dc1-web-2", "dc2-web-2"])
      await before.getByRole("row", { name }).click({ modifiers: ["Control"] });
    await before.getByText("2 members can't be force-left: they are still alive.").waitFor();
    await workbench.screenshot("sides-selected");
    await workbench.page.locator(".tab", { hasText: "rules.sh" }).click();
    await eventually("the page to be discarded", () => Promise.resolve(before.isDetached()));
    await workbench.page.locator(".tab", { hasText: "dc1 LAN" }).click();
    const dashboard = await workbench.webview(".bulk");
    expect(await dashboard.locator(".bulk vscode-button[disabled]").textContent()).toContain("Force-Leave");
  });

  it("are offered as a side, beside the groups and typed sides", async () => {
    await workbench.run("Lanekeeper: Block Traffic…");
    await workbench.choice("Selected members").getByText("| dc1-web-2, dc2-web-2").waitFor();
    await workbench.choice("dc1 | dc2").getByText("| dc2-web-1, dc2-web-2").waitFor();
    await workbench.screenshot("sides-offered");
    await workbench.choice("Enter Sides…").click();
    const sideA = workbench.quickInput.getByPlaceholder("Side A");
    await sideA.fill("no-such-member");
    await workbench.choice("Enter what matches some members").waitFor();
    await sideA.fill("*-web-1");
    await workbench.choice("dc1-web-1, dc2-web-1 | ").click();
    await workbench.choice("All other members").click();
    const dashboard = await workbench.webview("dialog .plain:has-text('the hosts of *-web-1')");
    await dashboard.getByLabel("Firewall").selectOption("iptables");
    await dashboard.locator("dialog .plain", { hasText: "-j DROP" }).waitFor();
    await dashboard.locator("dialog").getByRole("button", { name: "Close" }).click();
    await dashboard.getByRole("tab", { name: "Members" }).click();
    await (await workbench.webview(".bulk")).getByRole("button", { name: "Clear Selection" }).click();
  });
});

describe.skipIf(isSkipped)("a config of the observed pool", () => {
  it("says which seed is alive in another datacenter", async () => {
    const { page } = workbench;
    const start_join = [`${LOOPBACK}.31.1:7946`, `${LOOPBACK}.32.1:7946`];
    const config = { node_name: "web-9", bind: "10.1.0.9", tags: { dc: "dc1" }, start_join };
    writeFileSync(path.join(folder, "serf.json"), JSON.stringify(config, null, 2));
    await workbench.row(/^dc1.*1 error/).waitFor();
    await workbench.openFile("serf.json");
    await page.locator(".codelens-decoration", { hasText: "alive now" }).first().waitFor();
    await workbench.screenshot("live-lint");
    await workbench.run("Lanekeeper: Compare Configuration with Live Pool…");
    const answer = await workbench.webview("h1:has-text('Configuration and live pools')");
    await answer.getByText("dc2-web-1, alive in dc2").first().waitFor();
    await workbench.screenshot("live-compare");
    await workbench.run("View: Join All Editor Groups");
  });
});

describe.skipIf(isSkipped)("the unmix runbook in the editor", () => {
  it("starts with one question, which remembers the last format, and its back button leads to the sides", async () => {
    await removeRunbook();
    await workbench.run("Lanekeeper: Separate Pools…");
    await workbench.quickInput.locator(".monaco-list-row.focused", { hasText: "iptables" }).waitFor();
    await workbench.quickInput.locator(".action-label[aria-label^=Back]").click();
    for (const answer of ["dc1 | dc2", "nftables"]) await workbench.choice(answer).click();
    await workbench.row("1 of 9: Remove what rejoins the pools").waitFor();
    const page = await workbench.webview(".separate-page");
    await page.locator("h2", { hasText: ": Remove what rejoins the pools" }).waitFor();
    await page.getByText("Confirm that no configuration on either side").waitFor();
    await workbench.page.locator(".statusbar-item", { hasText: "Separating 1/9" }).waitFor();
    await workbench.screenshot("unmix-started");
  });

  it("can be rehearsed on a simulated copy before anything is done", async () => {
    await workbench.run("Lanekeeper: Rehearse on a Simulated Copy");
    const page = await workbench.webview("h1:has-text('Separation rehearsed')");
    await page.getByText("It holds:").first().waitFor();
    await page.getByText("Check that no member returns: done").first().waitFor();
    await workbench.screenshot("unmix-rehearsed");
  });

  it("needs a person's word only for what it cannot observe, and does the other steps by itself", async () => {
    await workbench.run("Lanekeeper: Open Runbook");
    await (await workbench.webview(".now")).getByText("Mark as Done").click();
    await workbench.row("4 of 9: Isolate").waitFor();
  });

  it("has the step and the matrix on the Separate page, and sends nothing by that", async () => {
    await workbench.page.locator(".statusbar-item", { hasText: "Separating 4/9" }).click();
    const dashboard = await workbench.webview(".age");
    await dashboard.locator("h2", { hasText: ": Isolate" }).waitFor();
    await dashboard.getByRole("button", { name: "Copy: sh rules.sh check" }).click();
    await expect
      .poll(() => workbench.clipboard(), { timeout: PATIENCE_MS })
      .toBe("sh rules.sh check\nsh rules.sh apply");
    await dashboard.getByText(/What was read: 4 of 4 member lists \(oldest .* ago\)/).waitFor();
    await dashboard.getByText("Test the isolation with pings").click();
    await dashboard.locator(".isolation", { hasText: "Sends 20 small UDP packets in 4 rounds" }).waitFor();
    await dashboard.getByRole("row", { name: /dc1-web-1.*not asked yet/ }).waitFor();
    await dashboard.locator(".step-done", { hasText: "3 Give every member a side" }).waitFor();
    await dashboard.getByRole("button", { name: "rules.sh", exact: true }).waitFor();
    await workbench.screenshot("unmix-page");
    expect(await seriousFindings(dashboard)).toEqual([]);
    expect(workbench.violations).toEqual([]);
  });

  it("verifies from the page after a person agreed, and says that nothing is cut", async () => {
    const dashboard = await workbench.webview(".age");
    await dashboard.locator("vscode-button", { hasText: "Verify Isolation" }).click();
    await workbench.page
      .locator(".notification-list-item .monaco-button", { hasText: "Rules Are Confirmed" })
      .click();
    await dashboard.locator(".hole", { hasText: "Nothing is blocked" }).waitFor();
    await dashboard.getByRole("cell", { name: "reachable" }).first().waitFor();
    await dashboard.getByText("Nine firewall rules that look right").click();
    await dashboard.getByRole("row", { name: /TCP only possible/ }).waitFor();
    await workbench.screenshot("unmix-matrix");
    expect(
      await dashboard.evaluate(() => document.documentElement.scrollHeight - innerHeight),
    ).toBeLessThanOrEqual(1);
    expect(await seriousFindings(dashboard)).toEqual([]);
  });

  it("is still there after the window was loaded anew", async () => {
    await workbench.page.reload();
    await workbench.row("4 of 9: Isolate").waitFor();
    // VS Code may or may not restore the tab of the page, so open the page again.
    await workbench.run("Lanekeeper: Open Runbook");
    const page = await workbench.webview(".separate-page");
    await page.locator("h2", { hasText: ": Isolate" }).waitFor();
    await workbench.screenshot("unmix-reloaded");
  });
});

describe.skipIf(isSkipped)("a runbook of pools that no longer hear each other", () => {
  it("sees only one side through one pool, and goes on when the other side is observed too", async () => {
    await observeSerf(workbench, `${LOOPBACK}.31.1:7946`, 4);

    await workbench.run("Lanekeeper: Separate Pools…");
    await workbench.choice("nftables").click();
    await workbench.row("1 of 9: Remove what rejoins the pools").waitFor();
    await workbench.run("Lanekeeper: Detach from Pool");
    await workbench.row("not observed").first().waitFor();
    // Restart the agents as after a cut: each side knows only its own members.
    await Promise.all(agents.splice(0).map((agent) => agent.stop()));
    for (const dc of [1, 2])
      for (const index of [1, 2])
        agents.push(await start(dc, index, index === 1 ? undefined : `${LOOPBACK}.3${dc}.1`));
    for (const agent of agents)
      await eventually("two members on each side", async () => (await agent.members()).length === 2);

    await observeSerf(workbench, `${LOOPBACK}.31.1:7946`, 2);
    await workbench.row("1 of 9: Remove what rejoins the pools").click();
    await (await workbench.webview(".now:has-text('Remove what rejoins')")).getByText("Mark as Done").click();
    await workbench.row("2 of 9: Read every agent").waitFor();
    await workbench.screenshot("unmix-one-side");
    await observeSerf(workbench, `${LOOPBACK}.32.1:7946`, 2);
    await workbench.row("2 of 9: Read every agent").waitFor({ state: "detached" });
    await workbench.row("4 of 9: Isolate").first().waitFor();
    await workbench.screenshot("unmix-both-sides");
  });

  it("offers one line to copy for a member that has failed, and says when it has worked", async () => {
    await agents.pop()?.stop();
    const row = workbench.row(/^dc2-web-2failed/).first();
    await row.click({ button: "right" });
    const item = workbench.page.locator(".context-view .action-label", { hasText: "Force-Leave…" });
    await eventually("the menu to take the click", async () => {
      await item.click({ timeout: 1_000 }).catch(() => undefined);
      return (await item.count()) === 0;
    });
    await (await workbench.webview(".command-group")).getByRole("button", { name: "Copy: " }).click();
    await expect
      .poll(() => workbench.clipboard(), { timeout: PATIENCE_MS })
      .toBe("serf force-leave dc2-web-2");

    const page = await workbench.webview(".sheet-mark:has-text('Waiting until dc2-web-2')");
    await workbench.screenshot("force-leave-waiting");
    await agents.at(-1)?.command("force-leave", "dc2-web-2");
    await page.locator(".sheet-mark", { hasText: "It has worked" }).waitFor();
    await workbench.screenshot("force-leave-worked");
  });
});
