/**
 * The VSIX as it is packed, installed into a VS Code that has never seen us. A person asks it about files: whether an output
 * shows a merge, what a log line means, and what a deployment would do.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { expectCompleteManual } from "../packaging/manual.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-vsix-"));
const vsix = path.join(folder, "lanekeeper.vsix");
const workspace = path.join(folder, "workspace");
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  const packed = spawnSync("npx", ["vsce", "package", "-o", vsix], { encoding: "utf8" });
  expect(packed.status, packed.stderr).toBe(0);
  mkdirSync(workspace);
  const rows = ["a1  10.1.0.1:7946  alive  dc=dc1", "b1  10.2.0.1:7946  alive  dc=dc2"];
  writeFileSync(path.join(workspace, "members.txt"), `$ serf members\n${rows.join("\n")}\n`);
  const refused = "Failed push/pull merge: Member 'web-3' part of wrong datacenter 'dc2' from=10.2.0.3:43124";
  writeFileSync(path.join(workspace, "consul.log"), `2026/01/01 03:00:00 [ERR] memberlist: ${refused}\n`);
  const lines = [
    "2026/11/23 01:36:39 [INFO] memberlist: Suspect web-3 has failed, no acks received",
    "2026/11/23 01:36:40 [INFO] memberlist: Suspect web-3 is fine",
  ];
  writeFileSync(path.join(workspace, "agent.log"), `${lines.join("\n")}\n`);
  mkdirSync(path.join(workspace, "dc1"));
  mkdirSync(path.join(workspace, "dc2"));
  const server = (dc: string, ip: string, join: string): string =>
    `datacenter = "${dc}"\nserver = true\nbind_addr = "${ip}"\ndata_dir = "/d"\nretry_join = ["${join}"]\n`;
  writeFileSync(path.join(workspace, "dc1/s.hcl"), server("dc1", "10.1.0.1", "10.1.0.2"));
  writeFileSync(path.join(workspace, "dc2/s.hcl"), server("dc2", "10.2.0.1", "10.1.0.1"));

  workbench = await Workbench.open({ folder: workspace, extension: vsix });
}, 480_000);

afterAll(async () => {
  if (isSkipped) return;
  await workbench.close();
  rmSync(folder, { recursive: true, force: true });
});

describe.skipIf(isSkipped)("the VSIX in a clean VS Code", () => {
  it("has the demo, the whole manual, and every file that a page links to", () => {
    expect(spawnSync("unzip", ["-q", vsix, "-d", folder]).status).toBe(0);
    expectCompleteManual(path.join(folder, "extension"));
    expect(readdirSync(path.join(folder, "extension/extension/demo"))).toEqual(readdirSync("extension/demo"));
  });

  it("is installed, activates, and its linter's thread runs", async () => {
    await workbench.showViews();
    await workbench.page.locator(".pane-header", { hasText: "Agent Configs" }).waitFor();
    await workbench.row("dc2").first().waitFor();
    await workbench.run("Lanekeeper: Lint Workspace");
    await workbench.row("lan-join-other-datacenter").first().waitFor();
  });
});

describe.skipIf(isSkipped)("Diagnose Pasted Output…", () => {
  it("opens a page that names the kind, how sure it is, and the first safe step", async () => {
    const { page } = workbench;
    await workbench.openFile("members.txt");
    await page.locator(".view-lines", { hasText: "serf members" }).click();
    await page.evaluate(() => navigator.clipboard.writeText("something else"));
    await workbench.run("Lanekeeper: Diagnose Pasted Output…");
    const answer = await workbench.webview("h1#diagnosis-of-pasted-output");
    await answer.getByText("Merged pools (likely)").waitFor();
    await answer.getByText("Do first").first().waitFor();
    expect(await answer.locator("body").innerText()).not.toContain("--lane");
    await workbench.screenshot("diagnose");
  });

  it("asks which members are meant to be one pool, and is then certain", async () => {
    await workbench.run("Notifications: Show Notifications");
    await workbench.page
      .locator(".notifications-center")
      .getByRole("button", { name: "Name the Pools…" })
      .click();
    const input = workbench.quickInput.getByPlaceholder("dc1 | dc2");
    await input.fill("10.1.0.1/16 | dc2");
    await workbench.quickInput.getByText("has host bits set").waitFor();
    await input.fill("dc1 | dc2");
    await workbench.quickInput.getByText("has host bits set").waitFor({ state: "detached" });
    await workbench.answer();
    await workbench.webview(":text('Merged pools (certain)')");
  });

  it("explains an open log in place, and diagnoses its file", async () => {
    const { page } = workbench;
    await workbench.run("View: Close All Editors");
    await workbench.openFile("consul.log");
    await page.locator(".codelens-decoration .codicon-warning").waitFor();
    await workbench.run("Show or Focus Hover");
    await page.locator(".monaco-hover", { hasText: "What to do" }).waitFor();
    await workbench.screenshot("log-explained");
    await page.keyboard.press("Escape");
    await page.locator(".monaco-hover", { hasText: "What to do" }).waitFor({ state: "hidden" });
    // A CodeLens that is drawn again loses its click.
    const answerTab = page.getByRole("tab", { name: /diagnos/i });
    await eventually("the diagnosis", async () => {
      await page.getByText("Check this log for merged pools").click();
      return answerTab
        .first()
        .waitFor({ timeout: 10_000 })
        .then(
          () => true,
          () => false,
        );
    });
    await (await workbench.webview("h1#diagnosis")).getByText("dc2").first().waitFor();
    await workbench.screenshot("diagnose-files");
  });
});

describe.skipIf(isSkipped)(
  "Explain Log Line or Message, by the tools that the VSIX loads for commands",
  () => {
    it("shows what the selected lines mean, and which of them is not known", async () => {
      const { page } = workbench;
      await workbench.openFile("agent.log");
      await page.locator(".view-lines", { hasText: "Suspect web-3 has failed" }).click();
      await page.keyboard.press("Control+A");
      await workbench.run("Lanekeeper: Explain Log Line or Message");
      const answer = await workbench.webview("h3:has-text('Suspect web-3 has failed')");
      await answer.getByText("This agent got no answer from web-3").waitFor();
      await answer.getByText("Unknown: Lanekeeper has no explanation").waitFor();
      expect(workbench.violations).toEqual([]);
      await workbench.screenshot("explain");
    });
  },
);

describe.skipIf(isSkipped)("Rehearse Deployment in the Simulator…", () => {
  it("shows which line reaches another pool, what stops it, and that the quick fix helps", async () => {
    await workbench.run("Lanekeeper: Rehearse Deployment in the Simulator…");
    const page = await workbench.webview("h1:has-text('Rehearsal of a deployment')");
    await page.getByText("the datacenter names differ").first().waitFor();
    await page.getByText("Remove this address").waitFor();
    await page.getByText(/With these fixes: .*(No pools merge|merge no pools)/).waitFor();
    await workbench.screenshot("rehearse");
  });
});
