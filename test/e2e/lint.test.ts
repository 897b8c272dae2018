/** A person sees in a real VS Code that two datacenters could merge, looks at both files, and fixes it. */
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { canBoot, PATIENCE_MS, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-lint-"));
let workbench: Workbench;

const FILES: Readonly<Record<string, string>> = {
  "dc1/server.hcl": `# The server of dc1.
datacenter = "dc1"
node_name  = "node1"
server     = true
bind_addr  = "10.1.0.10"
encrypt    = "gX7ehz4nf12ukbkOUXj4gkwNCaUAjUVgYQ/9sBwVKRw="
retry_join = ["10.1.0.11"]
`,
  "dc2/server.hcl": `# The server of dc2; somebody copied a line too much.
datacenter = "dc2"
node_name  = "node2"
server     = true
bind_addr  = "10.2.0.10"
encrypt    = "gX7ehz4nf12ukbkOUXj4gkwNCaUAjUVgYQ/9sBwVKRw="
retry_join = ["10.2.0.11", "10.1.0.10"]
`,
  "lab.hcl": 'datacenter = "lab"\nbind_addr = "10.9.0.1"\nretry_join = ["10.9.0.2:8302"]\n',
  "dc2/app.json":
    '{"datacenter": "dc2", "node_name": "app1", "bind_addr": "10.2.0.30", "retry_join": ["10.2.0.10:8302"]}\n',
};

beforeAll(async () => {
  if (isSkipped) return;
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
});

afterAll(async () => {
  if (isSkipped) return;
  await workbench.close();
  rmSync(folder, { recursive: true });
});

/** Puts the cursor into the value that is underlined. */
async function goTo(line: number, column: number): Promise<void> {
  const { page, quickInput } = workbench;
  await page.keyboard.press("Control+G");
  await quickInput.locator("input.input").first().fill(`:${line}:${column}`);
  // Before its answer is in the list, Enter does nothing.
  await quickInput.locator(".monaco-list-row.focused", { hasText: `line ${line} ` }).waitFor();
  await page.keyboard.press("Enter");
  await quickInput.waitFor({ state: "hidden" });
  await page.locator(".statusbar", { hasText: `Ln ${line}, Col ${column}` }).waitFor();
}

/** Picks one of the quick fixes at the cursor. */
async function chooseFix(text: string): Promise<void> {
  const { page } = workbench;
  const rows = page.locator(".action-widget .monaco-list-row");
  await workbench.showFix(text);
  const titles = (await rows.allTextContents()).filter((title) => title !== "Quick Fix");
  for (let steps = titles.findIndex((title) => title.includes(text)); steps > 0; steps--) {
    await page.keyboard.press("ArrowDown");
  }
  await page.keyboard.press("Enter");
}

/** Colour themes, by the CSS class that the workbench has with each. */
const THEMES = {
  vs: "Light Modern",
  "hc-black": "Dark High Contrast",
  "hc-light": "Light High Contrast",
  "vs-dark": "Dark Modern",
} as const;

async function chooseTheme(kind: keyof typeof THEMES): Promise<void> {
  const { page, quickInput } = workbench;
  await workbench.run("Preferences: Color Theme");
  await quickInput.locator("input.input").first().fill(THEMES[kind]);
  await quickInput.locator(".monaco-list-row.focused", { hasText: THEMES[kind] }).waitFor();
  await page.keyboard.press("Enter");
  await quickInput.waitFor({ state: "hidden" });
  await page.locator(`.monaco-workbench.${kind}`).waitFor();
}

afterEach(async ({ task }) => {
  if (!isSkipped && task.result?.state === "fail")
    await workbench.screenshot(`lint-failed-${task.name.slice(0, 20)}`);
});

describe.skipIf(isSkipped)("two datacenters that could merge", () => {
  it("are underlined in the file that does it", async () => {
    const { page } = workbench;
    await workbench.openFile("dc2/server.hcl");
    // No HCL extension is installed here. The colours are there again when the file is opened again.
    const language = page.locator('[id="status.editor.mode"]');
    await language.filter({ hasText: "HCL" }).waitFor();
    await workbench.run("View: Close All Editors");
    await language.waitFor({ state: "detached" });
    await workbench.openFile("dc2/server.hcl");
    await language.filter({ hasText: "HCL" }).waitFor();
    await page.locator(".squiggly-error").first().waitFor();
    await workbench.run("Lanekeeper: Lint Workspace");
    await workbench
      .row(/10\.1\.0\.10' is an agent of .*"dc1"/)
      .first()
      .waitFor();
    await workbench.screenshot("lint-problems-dark");
  });

  it("are lanes in the Agent Configs view, and a click opens both places", async () => {
    const { page } = workbench;
    await page.locator(".activitybar .action-label[aria-label^=Lanekeeper]").click({ force: true });
    await workbench.row("could merge with dc1").first().click();
    await page.locator(".editor-group-container").nth(1).waitFor();
    // One in each group.
    await page.locator('.tab.active[data-resource-name="server.hcl"]').nth(1).waitFor();
    await page.locator(".codelens-decoration", { hasText: "dc2" }).first().waitFor();
    await page.locator(".codelens-decoration", { hasText: "could merge with dc1" }).first().waitFor();
    await workbench.screenshot("lint-conflict-dark");
  });

  it("can be cut apart from there; the user is asked only about addresses that no file explains", async () => {
    const { page, quickInput } = workbench;
    const row = workbench.row("could merge with dc1").first();
    await row.hover();
    await row.locator(".action-label[aria-label^='Block Traffic']").click();
    await workbench.choice("nftables").click();
    for (const [seed, side] of [
      ["10.2.0.11 (joined by dc2)", "Side A: dc2"],
      ["10.1.0.11 (joined by dc1)", "Side B: dc1"],
    ] as const) {
      await quickInput.getByText(`The datacenter of ${seed} is unknown`).waitFor();
      await workbench.screenshot("lint-cut-question");
      await quickInput.locator(".monaco-list-row", { hasText: side }).click();
    }
    await page.locator(".tab", { hasText: "rules.sh" }).waitFor();
    const lines = page.locator(".editor-instance:visible .view-lines", { hasText: "Lanekeeper rule set" });
    await lines.first().waitFor();
    await workbench.screenshot("lint-cut-rules");
    await workbench.run("View: Revert and Close Editor");
  });

  it("have a hover that says what a key is without showing it", async () => {
    const { page } = workbench;
    await workbench.openFile("dc2/server.hcl");
    await goTo(6, 20);
    await workbench.run("Show or Focus Hover");
    const hover = page
      .locator(".monaco-hover:visible", { hasText: "Gossip key with the fingerprint" })
      .first();
    await hover.waitFor();
    expect(await hover.textContent()).not.toContain("gX7ehz");
    await workbench.screenshot("lint-hover-dark");
    await page.keyboard.press("Escape");
  });

  it("are underlined in every theme", async () => {
    for (const theme of ["vs", "hc-black", "hc-light", "vs-dark"] as const) {
      await chooseTheme(theme);
      await workbench.page.locator(".squiggly-error").first().waitFor();
      await workbench.screenshot(`lint-theme-${theme}`);
    }
  });

  it("have the fixes of all selected findings before any way to disable one", async () => {
    const { page } = workbench;
    await workbench.openFile("dc2/server.hcl");
    await goTo(7, 34);
    await workbench.showFix("Disable encryption", { selectAll: true });
    const titles = await page.locator(".action-widget .monaco-list-row.action").allTextContents();
    await page.keyboard.press("Escape");

    const [beforeDisable, ...disables] = titles.join("\n").split("Disable ");
    expect(disables).toHaveLength(2);
    expect(titles.join("\n")).not.toContain("Generate");
    expect(beforeDisable).toContain("Remove this address");
    expect(beforeDisable).toContain("Join 10.1.0.10 over the WAN pool instead");
  });

  it("are kept apart by the quick fix, and the finding goes away", async () => {
    const { page } = workbench;
    await workbench.openFile("dc2/server.hcl");
    await goTo(7, 34);
    await workbench.showFix("Join 10.1.0.10 over the WAN pool instead");
    const fixes = page.locator(".action-widget .monaco-list-row.action");
    expect(await fixes.first().textContent()).toContain("Remove this address");
    await workbench.screenshot("lint-fixes-dark");
    await page.keyboard.press("Enter");
    await page.locator(".squiggly-error").first().waitFor({ state: "detached" });
    await page.keyboard.press("Control+S");
    const text = (): string => readFileSync(path.join(folder, "dc2/server.hcl"), "utf8");
    await expect.poll(text, { timeout: PATIENCE_MS }).not.toContain("10.1.0.10");
    await workbench.screenshot("lint-fixed-dark");
  });

  it("are helped by completion of settings", async () => {
    const { page } = workbench;
    await page.keyboard.press("Control+End");
    const unrelated = page.locator(".suggest-widget .monaco-list-row", { hasText: "autopilot" });
    await page.keyboard.type("a");
    await page.keyboard.press("Control+Space");
    await unrelated.waitFor();
    await page.keyboard.type("cl");
    await unrelated.waitFor({ state: "hidden" });

    await page.keyboard.press("Control+Backspace");
    await page.keyboard.type("gossip_");
    await page.keyboard.press("Control+Space");
    await page.locator(".suggest-widget .monaco-list-row.focused", { hasText: "gossip_lan" }).waitFor();
    await workbench.screenshot("lint-completion-dark");
    await page.keyboard.press("Enter");
    await page.keyboard.press("Control+S");
    const text = (): string => readFileSync(path.join(folder, "dc2/server.hcl"), "utf8");
    await expect.poll(text, { timeout: PATIENCE_MS }).toMatch(/gossip_lan \{\s+\}/);
  });

  it("are allowed with a reason, which is written to the file", async () => {
    const { page, quickInput } = workbench;
    await workbench.openFile("lab.hcl");
    await page.locator(".squiggly-error").first().waitFor();
    await goTo(3, 18);
    await chooseFix("for this line…");
    await quickInput.locator("input.input").first().fill("a lab of one host");
    await page.keyboard.press("Enter");
    await page.locator(".squiggly-error").first().waitFor({ state: "detached" });
    await page.keyboard.press("Control+S");
    const text = (): string => readFileSync(path.join(folder, "lab.hcl"), "utf8");
    const comment = "# lanekeeper-disable-next-line lan-join-wan-port -- a lab of one host\nretry_join";
    await expect.poll(text, { timeout: PATIENCE_MS }).toContain(comment);
  });

  it("are allowed in lanekeeper.yaml if a file cannot have comments", async () => {
    const { page } = workbench;
    await workbench.openFile("dc2/app.json");
    await goTo(1, 90);
    await chooseFix("in lanekeeper.yaml");
    await page.locator(".tab.active", { hasText: "lanekeeper.yaml" }).waitFor();
    await page.keyboard.press("Control+S");
    // The two datacenters still have one key.
    const file = path.join(folder, "dc2/server.hcl");
    writeFileSync(file, readFileSync(file, "utf8").replace("gX7ehz", "tWH1ux"));
    await workbench.row("could merge with").first().waitFor({ state: "detached" });
    await workbench.row(/^dc2(\d files?|not fully checked)$/).waitFor();
    await workbench.screenshot("lint-all-clear-dark");
  });

  it("are found in a folder that is moved in, and followed when it is renamed or deleted", async () => {
    const outside = mkdtempSync(path.join(tmpdir(), "lk-lint-moved-"));
    const text = 'datacenter = "oslo"\nbind_addr = "10.7.0.1"\nretry_join = ["10.7.0.2:8302"]\n';
    writeFileSync(path.join(outside, "moved.hcl"), text);
    await workbench.run("Problems: Focus on Problems View");
    const inProblems = (name: string) =>
      workbench.page.locator(".markers-panel .monaco-list-row", {
        hasText: new RegExp(`moved\\.hcl.*${name}`),
      });

    renameSync(outside, path.join(folder, "first.d"));
    await inProblems("first").waitFor();
    renameSync(path.join(folder, "first.d"), path.join(folder, "second.d"));
    await inProblems("second").waitFor();
    await inProblems("first").waitFor({ state: "detached" });
    rmSync(path.join(folder, "second.d"), { recursive: true });
    await inProblems("second").waitFor({ state: "detached" });
  });

  it("have a rule page that opens without a network", async () => {
    await workbench.run("Lanekeeper: Open Rule Page…");
    await workbench.quickInput.locator("input.input").first().fill("lan-join-other-datacenter");
    await workbench.row("lan-join-other-datacenter").first().waitFor();
    await workbench.page.keyboard.press("Enter");
    const page = await workbench.webview("h1");
    expect(await page.locator("h1").first().textContent()).toMatch(/lan-join-other-datacenter|GM101/);
    await workbench.screenshot("lint-rule-page-dark");
  });
});
