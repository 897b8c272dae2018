/** The dashboard by keyboard alone: the focus is never lost, and each key acts on the focused element. */
import { build } from "esbuild";
import { chromium, type Browser, type Page } from "playwright-core";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { canBoot, CHROMIUM, CHROMIUM_FLAGS, PATIENCE_MS } from "../support/vscode/workbench.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");
let browser: Browser;
let page: Page;
let host: string;

beforeAll(async () => {
  if (isSkipped) return;
  const options = { bundle: true, format: "iife", write: false, logLevel: "error" } as const;
  const { outputFiles } = await build({ ...options, entryPoints: ["test/support/vscode/stage/alone.ts"] });
  host = outputFiles[0]?.text ?? "";
  browser = await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS });
});

beforeEach(async () => {
  if (isSkipped) return;
  page = await browser.newPage({ viewport: { width: 1200, height: 700 } });
  page.setDefaultTimeout(PATIENCE_MS);
  await page.setContent('<!DOCTYPE html><html lang="en"><body><div id="app"></div></body></html>');
  await page.addStyleTag({ path: "dist/webview/dashboard.css" });
  await page.addScriptTag({ content: host });
  await page.addScriptTag({ path: "dist/webview/dashboard.js" });
  await page.getByRole("tab", { name: "Members" }).click();
});

afterAll(async () => {
  if (!isSkipped) await browser.close();
});

async function hasFocus(role: "tab" | "grid"): Promise<void> {
  await eventually(`the focus on a ${role}`, async () =>
    page.evaluate((wanted) => document.activeElement?.getAttribute("role") === wanted, role),
  );
}

describe.skipIf(isSkipped)("by keyboard", () => {
  it("a column's header sorts even if a member is selected", async () => {
    await page.locator(".table-body [role=row]").first().click();
    await page.locator("[role=columnheader] button", { hasText: "Address" }).focus();
    await page.keyboard.press("Enter");
    await page.locator('[role=columnheader][aria-sort="ascending"]', { hasText: "Address" }).waitFor();
  });

  it("the table fills the screen, and says at once how many rows it has", async () => {
    expect(await page.getByRole("grid").getAttribute("aria-rowcount")).toBe("501");
    const last = page.locator(".table-body [role=row]").last();
    const { height } = page.viewportSize() ?? { height: 0 };
    await eventually("rows down to the edge", async () => ((await last.boundingBox())?.y ?? 0) > height);
  });

  it("Page Down and End continue from the row that was clicked", async () => {
    await page.locator(".table-body [role=row]").first().click();
    for (let press = 0; press < 6; press += 1) await page.keyboard.press("PageDown");
    await hasFocus("grid");
    await page.locator(".table-row.is-focused").waitFor();
    await page.keyboard.press("End");
    await page.locator('.table-row.is-focused[aria-rowindex="501"]').waitFor();
  });

  it("a member that was searched for is scrolled into view", async () => {
    await page.evaluate(() =>
      window.dispatchEvent(
        new MessageEvent("message", { data: { kind: "push", push: { kind: "select", members: [420] } } }),
      ),
    );
    await page.locator("#member-420.is-focused").waitFor();
  });

  it("the focus stays in the page when the focused element disappears", async () => {
    await page.locator(".table-body [role=row]").first().click();
    await page.getByRole("button", { name: "Close details" }).press("Enter");
    await hasFocus("grid");
    await page.keyboard.press("[");
    await page.getByRole("button", { name: "Back to Live" }).press("Enter");
    await page.locator(".past").waitFor({ state: "detached" });
    await hasFocus("grid");
    await page.getByRole("tab", { name: "Separate" }).click();
    await page.keyboard.press("[");
    await page.getByRole("button", { name: "Back to Live" }).press("Enter");
    await hasFocus("tab");
  });

  it("single keys can be turned off, all of them", async () => {
    const tab = page.getByRole("tab", { name: "Members" });
    await tab.press("?");
    await page.getByLabel("Use single-key shortcuts").uncheck();
    await page.keyboard.press("Escape");
    await page.locator("dialog").waitFor({ state: "detached" });
    await tab.press("?");
    await tab.press("/");
    await hasFocus("tab");
    expect(await page.locator("dialog").count()).toBe(0);
  });
});
