/** In a VS Code with another language, our views and the dashboard show the translated texts. */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { canBoot, Workbench } from "../support/vscode/workbench.ts";
import { allPatterns } from "../buildScripts/words.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lk-translated-"));
const extension = path.join(folder, "extension");
const workspace = path.join(folder, "workspace");
let workbench: Workbench;

/** Copies our extension, with a translation that puts every text into brackets. */
function translate(): void {
  // Copies, not links: VS Code identifies an extension by the real path of its code.
  for (const name of ["package.json", "package.nls.json", "dist", "extension/media", "syntaxes"])
    cpSync(name, path.join(extension, name), { recursive: true });
  mkdirSync(path.join(extension, "extension/l10n"));
  const bracketed = allPatterns().map((pattern) => [pattern, `[${pattern}]`]);
  writeFileSync(
    path.join(extension, "extension/l10n/bundle.l10n.de.json"),
    JSON.stringify(Object.fromEntries(bracketed)),
  );
}

beforeAll(async () => {
  if (isSkipped) return;
  translate();
  mkdirSync(workspace);
  writeFileSync(
    path.join(workspace, "members.txt"),
    "$ serf members\na  10.1.0.1:7946  alive  dc=east\nb  10.2.0.1:7946  alive  dc=west\n",
  );
  workbench = await Workbench.open({ folder: workspace, extension, language: "de" });
});

afterAll(async () => {
  if (!isSkipped) await workbench.close();
  rmSync(folder, { recursive: true });
});

it.skipIf(isSkipped)("shows the pool in the language of the editor", async () => {
  await workbench.showViews();
  await workbench.run("Lanekeeper: Start Test Cluster…");
  await workbench.choice("Custom…").click();
  await workbench.row("Three members, loopback").click();
  const dashboard = await workbench.webview(".age");
  await dashboard.getByRole("tab", { name: "[Overview]" }).waitFor();
  await dashboard.getByRole("button", { name: "[Members] 3 [alive]" }).waitFor();
  await workbench.row("[3 alive]").first().waitFor();
  await workbench.screenshot("dashboard-translated");
  expect(workbench.violations).toEqual([]);
});

it.skipIf(isSkipped)("shows the engine's findings in that language too", async () => {
  await workbench.openFile("members.txt");
  await workbench.page.locator(".view-lines", { hasText: "serf members" }).click();
  await workbench.run("Lanekeeper: Diagnose Pasted Output…");
  const answer = await workbench.webview("h1#diagnosis-of-pasted-output");
  await answer.getByText("[One member of west is in the LAN pool of east.]").first().waitFor();
  expect(await answer.locator("body").innerText()).toContain("[Do first]");
});
