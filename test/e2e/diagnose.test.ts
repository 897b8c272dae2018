/** A person has the output of a mixed pool in an editor and asks what it is. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, it } from "vitest";
import { skip } from "../agents/agents.ts";
import { canBoot, Workbench } from "../vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-workspace-"));
let workbench: Workbench;

beforeAll(async () => {
  if (isSkipped) return;
  const rows = ["a1  10.1.0.1:7946  alive  dc=dc1", "b1  10.2.0.1:7946  alive  dc=dc2"];
  writeFileSync(path.join(folder, "members.txt"), `$ serf members\n${rows.join("\n")}\n`);
  const refused = "Failed push/pull merge: Member 'web-3' part of wrong datacenter 'dc2' from=10.2.0.3:43124";
  writeFileSync(path.join(folder, "consul.log"), `2026/01/01 03:00:00 [ERR] memberlist: ${refused}\n`);
  workbench = await Workbench.open({ folder, extension: path.resolve(".") });
});

afterAll(async () => {
  if (isSkipped) return;
  await workbench.close();
  rmSync(folder, { recursive: true });
});

describe.skipIf(isSkipped)("Diagnose Pasted Output…", () => {
  it("opens a page that names the kind, how sure it is, and the first safe step", async () => {
    const { page } = workbench;
    await workbench.row("members.txt").dblclick();
    await page.locator(".view-lines", { hasText: "serf members" }).click();
    await page.evaluate(() => navigator.clipboard.writeText("something else"));
    await workbench.run("Lanekeeper: Diagnose Pasted Output…");
    const answer = await workbench.webview("h1#diagnosis-of-pasted-output");
    await answer.getByText("Merged pools (likely)").waitFor();
    await answer.getByText("Do first").first().waitFor();
    await workbench.screenshot("diagnose");
  });

  it("explains an open log in place, and diagnoses its file", async () => {
    const { page } = workbench;
    await workbench.run("View: Close All Editors");
    await workbench.row("consul.log").dblclick();
    await page.locator(".codelens-decoration .codicon-warning").waitFor();
    await workbench.run("Show or Focus Hover");
    await page.locator(".monaco-hover", { hasText: "What to do" }).waitFor();
    await workbench.screenshot("log-explained");
    await page.keyboard.press("Escape");
    await page.getByText("Check this log for merged pools").click();
    await (await workbench.webview("h1#diagnosis")).getByText("dc2").first().waitFor();
    await workbench.screenshot("diagnose-files");
  });
});
